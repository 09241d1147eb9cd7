import type {NodeId, Offset} from '../base/ids.ts'

/** Writes unique records to partition 0 of a topic until it is stopped. `topics.readBack` checks them. */
export interface Writer {
  /** Waits until `n` more records are acknowledged. False on timeout. */
  acknowledged(n: number, o: {withinMs: number}): Promise<boolean>
  /**
   * Commits the offset after the last acknowledged record, for a group that is named after the topic. Undefined on
   * timeout. Needs `groups`.
   */
  commit(o: {withinMs: number}): Promise<{offset: Offset; coordinator: NodeId} | undefined>
  /**
   * The group's committed offset, or -1 if it has none. A new coordinator may lag, so another offset than the one
   * from `commit` is returned only after the timeout. Undefined: the coordinator did not respond.
   */
  committed(o: {withinMs: number}): Promise<Offset | undefined>
  /** Stops writing. Returns the longest time between two acknowledgements. */
  stop(): Promise<{longestGapMs: number}>
}
