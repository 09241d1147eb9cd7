import type {NodeId} from '../base/ids.ts'
import {oneLine} from '../base/one-line.ts'
import {clockTime} from '../base/units.ts'

/** A line of `events.jsonl`. It holds everything that was done and seen, numbered from 1 without a gap. */
export interface JournalEvent {
  number: number
  wallMs: number
  /** Monotonic clock of the supervisor in nanoseconds, as a decimal string. */
  monotonicNs: string
  /** Short class for a column. */
  kind: JournalKind
  node?: NodeId
  /** One line for people. */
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

/** Is it one of the figures that a load reports every second? They are for the dashboard, and too many for a list. */
export function isFigure(event: JournalEvent): boolean {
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
