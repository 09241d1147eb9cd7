import type {GroupName, NodeId} from '../../base/ids.ts'

/** The calls of a transaction: its first record, a later record, the group's offsets, and its commit or abort. */
export type TransactionCall = 'begin' | 'send' | 'sendOffsets' | 'commit' | 'abort'

/** The nodes and partitions involved in a transaction that `load.before` has suspended. */
export interface TransactionHeld {
  /** The transaction coordinator. */
  coordinator: NodeId
  /** The coordinator of the group whose offsets it commits. */
  groupCoordinator: NodeId
  /** The Raft groups of the partitions that it writes to. */
  writesTo: GroupName[]
}
