/** Faults inside a running node, requested over its control socket. */
export type InsideRequest =
  /** Replaces the faults of its disk; `{}`: none. */
  | {call: 'disk'; trouble: DiskFaults}
  /** The offset (ms) of its wall clock from the machine's. */
  | {call: 'clock'; byMs: number}
  /**
   * The node crashes, as by SIGKILL, when it reaches that point for the `times`-th time. Without a name the points are
   * disarmed.
   */
  | {call: 'point'; name?: string; times?: number}

export interface DiskFaults {
  /** Free space in bytes; 0: the disk is full. */
  roomBytes?: number
  /** Calls that fail with EIO; without `times`, all of them. */
  eio?: {on: 'read' | 'write' | 'sync'; times?: number}
  /** Extra latency (ms) of every fsync. */
  syncDelayMs?: number
}

/** The node's immediate measurement of its disk or clock, which confirms the fault. */
export interface InsideResponses {
  disk: {freeBytes: number; syncMs?: number; trouble: DiskFaults}
  clock: {wallMs: number; monotonicMs: number}
  point: {armed: string | null}
}
