import type {Group} from '../../broker/group/group.ts'

/** A group that sleeps repeats no message and runs no timer, so it must have nothing left to do. Says what is left. */
export function leftUndone({configuration, raft}: Group): string | undefined {
  const {commit, lastIndex} = raft
  if (commit < lastIndex) return `with entries up to ${lastIndex} but commit index ${commit}`
  if (configuration.learners.length > 0 || configuration.votersOutgoing.length > 0) return 'during a membership change'
  return undefined
}
