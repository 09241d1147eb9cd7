import type {NodeId} from '../base/ids.ts'

/** The largest cluster that `cluster up` makes. */
export const NODES_MAX = 51
/** In a new cluster of up to so many nodes, all vote in the metadata group. */
export const ALL_VOTE_MAX = 9
const VOTERS_OF_MANY = 5

/** The members with which the log of the metadata group begins. */
export interface FirstMembers {
  voters: NodeId[]
  /**
   * Nodes that get the metadata and have no vote: Kafka's observers, Raft's learners. Where there are some, every node
   * that is added later is one, too. Absent: every node votes.
   */
  observers?: NodeId[]
}

/** Who votes in a new cluster of these nodes. */
export function firstMembers(nodes: readonly NodeId[]): FirstMembers {
  if (nodes.length <= ALL_VOTE_MAX) return {voters: [...nodes]}
  return {voters: nodes.slice(0, VOTERS_OF_MANY), observers: nodes.slice(VOTERS_OF_MANY)}
}

/** Is this node without a vote, whenever it joined? */
export function isObserver({voters, observers}: Partial<FirstMembers>, node: NodeId): boolean {
  return observers !== undefined && !voters?.includes(node)
}
