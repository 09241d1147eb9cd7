import type {NodeId} from '../ids.ts'

/** The largest cluster that `cluster up` makes. */
export const NODES_MAX = 51
/** In a new cluster of at most this size, all nodes vote in the metadata group. */
export const ALL_VOTE_MAX = 9
/** The highest number of a node that is added to an external broker. Numbers are not reused. */
export const NODE_NUMBER_MAX = 32
const VOTERS_OF_MANY = 5

/** The initial configuration of the metadata group. */
export interface FirstMembers {
  voters: NodeId[]
  /**
   * Nodes that replicate the metadata without a vote: Kafka's observers, Raft's learners. If there are any, nodes that
   * are added later are observers too. Absent: every node votes.
   */
  observers?: NodeId[]
}

/** The voters and observers of a new cluster of these nodes. */
export function firstMembers(nodes: readonly NodeId[]): FirstMembers {
  if (nodes.length <= ALL_VOTE_MAX) return {voters: [...nodes]}
  return {voters: nodes.slice(0, VOTERS_OF_MANY), observers: nodes.slice(VOTERS_OF_MANY)}
}

/** Also true for an observer that was added later. */
export function isObserver({voters, observers}: Partial<FirstMembers>, node: NodeId): boolean {
  return observers !== undefined && !voters?.includes(node)
}
