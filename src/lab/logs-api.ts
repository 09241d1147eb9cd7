import type {GroupName, Index, NodeId, Offset} from '../base/ids.ts'

/** What a node's data directory holds of one log. */
export interface LogExtent {
  firstIndex: Index
  lastIndex: Index
  /** The last index that its newest snapshot covers; 0 without a snapshot. */
  snapshotIndex: Index
  segments: number
}

/** Observes and moves single logs, such as `orders/0`. */
export interface Logs {
  /**
   * Reads the extent of a log from a node's data directory. The node may be running, and the result may be 250 ms old,
   * so this is cheap enough for `cluster.seen`. Undefined if there is no such log. Needs `disk-details`.
   */
  extent(node: NodeId, group: GroupName): LogExtent | undefined
  /**
   * Waits until the oldest record that a consumer gets from a partition has an offset above `after`, and returns that
   * offset. Undefined after the timeout. Needs `kafka-protocol`.
   */
  compacted(group: GroupName, o: {after: Offset; withinMs: number}): Promise<Offset | undefined>
  /**
   * Makes a replica the preferred leader of a partition and requests its election. False if the brokers do not support
   * that, or the node is not the leader in time.
   */
  transferLeadership(group: GroupName, node: NodeId, o: {withinMs: number}): Promise<boolean>
  /**
   * Appends to the metadata log, by changing the settings of a temporary topic, until this node has a new snapshot.
   * False after the timeout. Needs `kafka-protocol` and `disk-details`.
   */
  forceSnapshot(node: NodeId, o: {withinMs: number}): Promise<boolean>
  /**
   * Raises `metadata.version` and the other feature levels in the metadata log to the highest that the brokers support.
   * Undefined if no broker responds. Needs `kafka-protocol`.
   */
  upgradeFeatures(o: {
    withinMs: number
  }): Promise<Array<{name: string; from: number; to: number; error?: string}> | undefined>
}
