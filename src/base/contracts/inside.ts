/** Faults inside a running node. Its engine passes them on. */
export type InsideRequest =
  /** Replaces the faults of its disk; `{}`: none. */
  | {call: 'disk'; trouble: DiskFaults}
  /** The offset (ms) of its wall clock from the machine's, and the speed of all its clocks. */
  | {call: 'clock'; byMs: number; rate?: number}
  /**
   * The node crashes, as by SIGKILL, when it reaches that point for the `times`-th time. Without a name the points are
   * disarmed.
   */
  | {call: 'point'; name?: string; times?: number}

/** The speeds that a node's clocks can be given. */
export const CLOCK_RATES = {min: 0.1, max: 10}

export interface DiskFaults {
  /** Free space in bytes; 0: the disk is full. */
  roomBytes?: number
  /** Calls that fail with EIO; without `times`, all of them. */
  eio?: {on: 'read' | 'write' | 'sync'; times?: number}
  /** Extra latency (ms) of every fsync. */
  syncDelayMs?: number
  /** Every fsync of unsynced data waits until the fault is healed, and so does every write with O_DSYNC. */
  holdsSyncs?: boolean
  /** Extra latency (ms) of every write. This and the following fields are for external brokers only. */
  writeDelayMs?: number
  /** The next such call waits until the fault is healed. */
  hold?: 'write' | 'sync'
  /** Restricts the fault to these files: a glob for the last components of a path, such as `*.log`. */
  file?: string
}

export function causesErrors({eio, roomBytes}: DiskFaults): boolean {
  return eio !== undefined || roomBytes !== undefined
}

/** The node's immediate measurement of its disk or clock, which confirms the fault. */
export interface InsideResponses {
  disk: {freeBytes: number; syncMs?: number; heldSyncs?: number; trouble: DiskFaults}
  clock: {wallMs: number; monotonicMs: number}
  point: {armed: string | null}
}
