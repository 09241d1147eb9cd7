// The one definition of a replica that has caught up. The length of its log does not show that: a log can be as long as
// its leader's, and end in entries that were never committed.
import type {Index} from '../ids.ts'
import type {GroupState} from './node-state.ts'
import {hasCommitIndex, reportedIndexes} from './reported-indexes.ts'

type Progress = Pick<GroupState, 'synced' | 'commit' | 'applied'>

/** The last entry that the replica has stored, knows to be committed, and has applied. */
export function progressOf({synced, commit, applied}: Progress): Index {
  return Math.min(synced, commit, applied)
}

/** `committed` is a commit index from the beginning of the wait, because a later one keeps moving under load. */
export function hasCaughtUp(replica: Progress, committed: Index): boolean {
  return progressOf(replica) >= committed
}

/** The committed entries that it lacks. Without commit indexes, the lengths of the logs are all there is. */
export function lagOf(replica: GroupState, leader: GroupState): number | undefined {
  if (hasCommitIndex(leader)) return Math.max(0, leader.commit - progressOf(replica))
  const {lastIndex} = reportedIndexes(leader)
  return lastIndex === undefined ? undefined : Math.max(0, lastIndex - replica.synced)
}
