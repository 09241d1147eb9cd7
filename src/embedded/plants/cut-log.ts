import type {FollowerLog} from '../raft/types.ts'

/**
 * Cuts a log at its commit index, as far as this format allows: entries only disappear when another one takes their
 * place. So the first entry after the commit index is appended again, and nothing follows it any more. False: that
 * entry has to be read first.
 */
export function cutAfterCommit(log: FollowerLog): boolean {
  const low = log.committed + 1
  if (low >= log.lastIndex) return true
  const first = log.slice(low, low + 1, Number.MAX_SAFE_INTEGER, {low, high: low + 1, why: 'apply'})
  if (typeof first === 'string') return false
  log.append(first)
  return true
}
