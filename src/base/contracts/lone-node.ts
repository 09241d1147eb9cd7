// What one node of a cluster recovers from its disk when it is started without its peers.

/**
 * A log, a Raft group, a table or a consumer. The crash search compares it with the one of the same name after an
 * earlier and a later crash, so no field may depend on how long the node has been running.
 */
export interface RecoveredLog {
  /** One that is deleted and created again needs another name, such as `orders/0 8f3a`. */
  name: string
  /** Raft's `currentTerm`, and the vote in it: `null` for none. */
  term?: number
  vote?: string | number | null
  /** The offset or index after the last one that it has ever held. Only a truncation by a leader lowers it. */
  end?: number
  /**
   * All that it holds. Each has its own offset, which may have a fraction. Once a record below `end` has been removed,
   * it must not return.
   */
  records?: ReadonlyArray<{offset: number; value: string}>
  /** The contents of the Raft entries that it holds, and may not have applied to `records`. */
  unapplied?: ReadonlyArray<string | Uint8Array>
  /** Numbers that never decrease, such as the first offset or the number of removed records. */
  counters?: Readonly<Record<string, number>>
}

export type LoneRecovery =
  | {result: 'recovered'; logs: readonly RecoveredLog[]}
  /** `exit`: it has exited, or refuses a part of its disk. `message` follows the node's name: `exits (code 1)`. */
  | {result: 'exit' | 'unavailable'; message: string; output: string[]; error?: string; traceback?: string[]}
  /** This disk cannot be started alone, for example because the node had not joined its cluster yet. */
  | {result: 'not applicable'}

/** Starts nodes of one cluster alone, one at a time, while the whole cluster is down. */
export interface LoneRunner<Node> {
  /**
   * Starts the node on what its directory holds, and reads it. When this returns, nothing uses that directory or the
   * node's ports any more. `signal` aborts at the time limit, which makes the result `unavailable`.
   */
  recover(node: Node, options: {signal: AbortSignal}): Promise<LoneRecovery>
  close(): Promise<void>
}
