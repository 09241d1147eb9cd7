import type {NodeId} from '../ids.ts'
import {oneLine} from '../one-line.ts'
import {clockTime} from '../units.ts'

/** A line of `events.jsonl`, which holds all actions and observations, numbered from 1 without gaps. */
export interface JournalEvent {
  number: number
  wallMs: number
  /** Monotonic clock of the supervisor in nanoseconds, as a decimal string. */
  monotonicNs: string
  /** A short category, shown as a column. */
  kind: JournalKind
  node?: NodeId
  /** One line for display. */
  text: string
  /** The facts that the text describes. */
  data?: Record<string, unknown>
}

export type JournalKind =
  | 'cluster'
  | 'fault'
  | 'proven'
  | 'healed'
  | 'raft'
  | 'node'
  | 'load'
  | 'mark'
  | 'verify'
  | 'slept'

/** Is it the statistics that a workload reports every second? Only the dashboard shows them. */
export function isLoadStats(event: JournalEvent): boolean {
  return event.kind === 'load' && event.data?.perSecond !== undefined
}

// These read the fields of an event, not its text. Every release has written the same fields.

export function isClusterStart({kind, data}: JournalEvent): boolean {
  return kind === 'cluster' && data?.version !== undefined
}

export function isClusterEnd({kind, data, node}: JournalEvent): boolean {
  return kind === 'cluster' && data === undefined && node === undefined
}

/** A node exited although no action asked for that. */
export function isCrash({kind, data}: JournalEvent): boolean {
  return kind === 'node' && data?.how !== undefined
}

export function isElection({kind, data}: JournalEvent): boolean {
  return kind === 'raft' && data?.votes !== undefined
}

/** ` 12:40:58.101  fault    n3 kill SIGKILL pid 48213 (leader) by dashboard` */
export function eventLine(event: JournalEvent): string {
  return `${clockTime(event.wallMs)}  ${event.kind.padEnd(7)}  ${oneLine(event.text)}`
}
