import type {GroupName, Index, NodeId, Term} from '../ids.ts'

/** This file in a group's directory makes the node rebuild the log from the other replicas. */
export const REBUILD_FILE = 'rebuild.json'

/**
 * The state of all other voters, read while this replica was down. The lost log may have held votes and entries that
 * others relied on. So the replica starts in `term`, the highest of the others, with a vote for the leader of that
 * term, and takes no part in elections until it has committed and synced `until`: that leader's last index, which
 * covers every committed entry.
 */
export interface Rebuild {
  group: GroupName
  term: Term
  vote: NodeId
  until: Index
}

/** The contents of `REBUILD_FILE`. */
export interface RebuildFile extends Rebuild {
  formatVersion: 1
}
