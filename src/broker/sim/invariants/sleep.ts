import type {Group} from '../../server/group/group.ts'

/** A sleeping group resends no message and runs no timer, so it must have no pending work. Returns any that it has. */
export function leftUndone({configuration, raft}: Group): string | undefined {
  const {commit, lastIndex} = raft
  if (commit < lastIndex) return `with entries up to ${lastIndex} but commit index ${commit}`
  if (configuration.learners.length > 0 || configuration.votersOutgoing.length > 0) return 'during a membership change'
  return undefined
}
