import {fromUtf8, utf8} from '../../../base/bytes.ts'
import type {GroupAddress, Index, Term} from '../../../base/ids.ts'

/** Ticks between two heartbeats, for both group and node heartbeats. */
export const HEARTBEAT_TICKS = 4

/** The body of a heartbeat frame, as JSON. */
export interface NodeHeartbeat {
  /** The id of the sender's process: a new one has forgotten what it promised. */
  i: string
  /** The number of this heartbeat, from 1. */
  n: number
  /** The newest heartbeat that the sender has received from the other node; 0: none. */
  e: number
  /** The recurring delay (ms) of the sender's timers (group/adaptive-timeout.ts); absent: none. */
  late?: number
  /** Groups that the sender leads: those that are new, and from time to time all. */
  led?: Array<[GroupAddress, Term]>
  /** In a large cluster: the sender shares a group with the receiver, and wants every heartbeat. */
  near?: true
  /** From a leader: these groups may sleep, if the receiver has them up to that index. */
  rest?: Array<[GroupAddress, Term, Index]>
  /** The receiver's offer was accepted: these groups sleep at the sender. */
  slept?: Array<[GroupAddress, Term, Index]>
  /** From a leader, or a former one: the receiver must wake these groups. */
  wake?: GroupAddress[]
  /** From a follower: it has woken these groups. */
  awoke?: GroupAddress[]
}

export type Led = ReadonlyArray<[GroupAddress, Term]>

export function encodeBeat(beat: NodeHeartbeat): Uint8Array {
  return utf8(JSON.stringify(beat))
}

/** Undefined when the bytes are not a heartbeat. */
export function readBeat(body: Uint8Array): NodeHeartbeat | undefined {
  let beat: Partial<NodeHeartbeat>
  try {
    beat = JSON.parse(fromUtf8(body)) as Partial<NodeHeartbeat>
  } catch {
    return undefined
  }
  if (typeof beat !== 'object' || beat === null || typeof beat.i !== 'string') return undefined
  if (!isCount(beat.n) || !isCount(beat.e)) return undefined
  if (beat.late !== undefined && !isCount(beat.late)) return undefined
  const {led = [], rest = [], slept = [], wake = [], awoke = []} = beat
  for (const list of [led, rest, slept, wake, awoke]) if (!Array.isArray(list)) return undefined
  for (const name of [...wake, ...awoke]) if (typeof name !== 'string') return undefined
  for (const one of led) if (!isRow(one, 2)) return undefined
  for (const one of [...rest, ...slept]) if (!isRow(one, 3)) return undefined
  return beat as NodeHeartbeat
}

/** Is it a group's name followed by whole numbers? */
function isRow(row: unknown, length: number): boolean {
  return Array.isArray(row) && row.length === length && typeof row[0] === 'string' && row.slice(1).every(isCount)
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0
}
