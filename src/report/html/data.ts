/**
 * What the page's own script draws. All times are milliseconds after the run began. No text in it is trusted: it is
 * shown as text only.
 */
export interface TimelineData {
  nodes: number[]
  fromMs: number
  toMs: number
  steps: Array<{number: number; title: string; result: string; from: number; to: number}>
  /** A node's role or process state: leader, follower, candidate, pre-candidate, starting, down, paused, unknown. */
  roles: Array<{node: number; from: number; to: number; role: string; term?: number}>
  /**
   * The instances of a service under test, with their partitions. `acknowledged` then counts its outputs, and `sends`
   * has the latency of each input.
   */
  instances?: Array<{number: number; bars: Array<{from: number; to: number; role: string; words: string}>}>
  /** From the action until the node was back. */
  faults: Array<{from: number; to: number; text: string; nodes: number[]; landed: boolean}>
  /** `where`: FILE@BYTE on the copy of its disk, when the record was found there. */
  hardStates: Array<{node: number; at: number; term: number; vote: number; commit?: number; where?: string}>
  events: Array<{at: number; node?: number; kind: string; text: string; number: number}>
  /** Lines that nodes printed. `left`: how many more there were. */
  logs: Array<{node: number; lines: Array<[at: number, text: string]>; left: number}>
  /** Sends, in columns: start time, latency (-1: no response), and result: 0 ok, 1 refused, 2 unknown. */
  sends: {at: number[]; took: number[]; end: number[]; total: number}
  /** Acknowledged writes in each interval of `everyMs`. */
  acknowledged: {everyMs: number; counts: number[]}
  /** Checks that did not pass, where they were judged. */
  marks: Array<{number: string; title: string; result: string; at: number; from: number; calls: CitedCall[]}>
}

/** A workload's call that shows why a check failed. */
export interface CitedCall {
  from: number
  to: number
  node?: number
  text: string
}
