/** Faults inside a running node, ordered over its control socket. */
export type InsideOrder =
  /** Replaces what is wrong with its disk; `{}`: nothing. */
  | {call: 'disk'; trouble: DiskOrder}
  /** How far (ms) its wall clock is from the machine's; 0: not at all. */
  | {call: 'clock'; byMs: number}
  /**
   * The node crashes, as by SIGKILL, when it reaches that point for the `times`-th time. Without a name the points are
   * disarmed.
   */
  | {call: 'point'; name?: string; times?: number}

export interface DiskOrder {
  /** How many bytes still fit; 0: the disk is full. */
  roomBytes?: number
  /** Calls that fail with EIO; `times` absent: for good. */
  eio?: {on: 'read' | 'write' | 'sync'; times?: number}
  /** How much longer (ms) every sync takes. */
  syncDelayMs?: number
}

/** What the node answers at once, from the disk and the clock that it uses. */
export interface InsideResponses {
  disk: {freeBytes: number; syncMs?: number; trouble: DiskOrder}
  clock: {wallMs: number; monotonicMs: number}
  point: {armed: string | null}
}
