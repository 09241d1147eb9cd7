import type {FollowerLog} from '../raft/types.ts'

/**
 * Truncates a log at its commit index, as far as the format allows: entries only disappear when they are overwritten.
 * The first uncommitted entry is therefore appended again, which drops all later ones. Returns false if that entry is
 * not in memory.
 */
export function cutAfterCommit(log: FollowerLog): boolean {
  const low = log.committed + 1
  if (low >= log.lastIndex) return true
  const first = log.slice(low, low + 1, Number.MAX_SAFE_INTEGER, {low, high: low + 1, why: 'apply'})
  if (typeof first === 'string') return false
  log.append(first)
  return true
}
