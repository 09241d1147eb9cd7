// An engine's `state` need not have indexes. A `GroupState` then holds lower bounds, which prove nothing.
import type {Index} from '../ids.ts'
import type {GroupState} from './node-state.ts'

type Indexes = Record<'commit' | 'applied' | 'lastIndex' | 'synced', Index>

export const NO_COMMIT_INDEX = 'state() reports no commit index'

/** The indexes that the node has really reported. */
export function reportedIndexes(state: (Indexes & Pick<GroupState, 'unreported'>) | undefined): Partial<Indexes> {
  if (!state) return {}
  const {commit, applied, lastIndex, synced, unreported} = state
  return {
    ...(!unreported?.includes('commit') && {commit, applied}),
    ...(!unreported?.includes('lastIndex') && {lastIndex, synced}),
  }
}

export function hasCommitIndex({unreported}: Pick<GroupState, 'unreported'>): boolean {
  return !unreported?.includes('commit')
}
