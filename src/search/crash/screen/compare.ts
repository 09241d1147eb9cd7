// Compares what a node recovers from a crash with what it recovers from an earlier and a later one. A record, a vote or
// a log exists for one uninterrupted period, so this needs no knowledge of the workload.

import {count} from '../../../base/plural.ts'
import {formatCount} from '../../../base/units.ts'
import type {Violation} from '../subject.ts'
import type {LogReading, Reading} from './reading.ts'

/** The message follows the name of the node. */
export type Deviation = Pick<Violation, 'harm' | 'message'>

export interface Expectation {
  earlier?: Reading
  later?: Reading
  /** At the end of the trace. A write that neither this nor `later` shows may be stored where no reader sees it. */
  last?: Reading
  /**
   * The writes that were acknowledged before the crash. `isDurable`: the node's trace shows its fsync. `isOnDisk`: this
   * state has the node's write of it.
   */
  acknowledged: ReadonlyArray<{id: string; isDurable: boolean; isOnDisk?: boolean}>
}

export function deviationOf(
  reading: Reading,
  {earlier, later, last, acknowledged}: Expectation,
): Deviation | undefined {
  const isShown = (id: string): boolean | undefined => later?.ids.has(id) || last?.ids.has(id)
  const lost = acknowledged.filter(
    ({id, isDurable}) =>
      !reading.ids.has(id) && isShown(id) && (earlier?.ids.has(id) || (isDurable && later?.hasUnapplied)),
  )
  if (lost.length > 0)
    return {harm: 'loss', message: `lacks ${count(lost.length, 'acknowledged write')} that it had stored`}
  // A log that is gone later may be in the middle of its deletion.
  for (const [name, after] of later?.logs ?? []) {
    const before = earlier?.logs.get(name)
    const now = reading.logs.get(name)
    if (before && !now) return {harm: 'loss', message: `lacks ${name}`}
    for (const compare of [inVote, inRecords, inNumbers]) {
      const deviation = now && compare(before ?? {name}, now, after)
      if (deviation) return deviation
    }
  }
  return undefined
}

/**
 * False if the node lacks an acknowledged write that it had stored, and `deviationOf` cannot tell whether that write is
 * lost or only not applied yet.
 */
export function canShowLoss({ids}: Reading, {later, last, acknowledged}: Expectation): boolean {
  const isShown = (id: string): boolean | undefined => later?.ids.has(id) || last?.ids.has(id)
  return acknowledged.every(({id, isDurable, isOnDisk}) => ids.has(id) || !(isDurable || isOnDisk) || !isShown(id))
}

function inVote({name, term, vote}: LogReading, now: LogReading, after: LogReading): Deviation | undefined {
  if (term === undefined || now.term === undefined) return undefined
  const harm = 'forgotten-vote'
  if (now.term < Math.min(term, after.term ?? term))
    return {harm, message: `had term ${term} in ${name}, and restarts with term ${now.term}`}
  // Some programs clear their vote once the term has a leader.
  const isKept = (after.term ?? term) > term ? now.vote !== null : after.vote === vote
  const hasChanged = now.term === term && (vote ?? null) !== null && now.vote !== undefined && now.vote !== vote
  return hasChanged && isKept ? {harm, message: `has forgotten its vote in term ${term} of ${name}`} : undefined
}

function inRecords({name, records, end = 0}: LogReading, now: LogReading, after: LogReading): Deviation | undefined {
  const held = now.records
  const later = after.records
  if (!held) return undefined
  const isLasting = (offset: number): boolean =>
    later?.has(offset) === true && later.get(offset) === records?.get(offset)
  const lost = [...(records?.keys() ?? [])].filter(offset => isLasting(offset) && !held.has(offset))
  // The leader of a later term may replace records.
  const differing = [...held].flatMap(([offset, sum]) =>
    (later?.get(offset) ?? sum) !== sum && (now.term === after.term || isLasting(offset)) ? offset : [],
  )
  const returned = [...held.keys()].filter(offset => records && offset < end && !records.has(offset))
  const which = (offsets: number[]): string =>
    `${count(offsets.length, 'record')} of ${name}, the first at ${formatCount(Math.floor(offsets[0]))}`
  if (lost.length > 0) return {harm: 'loss', message: `lacks ${which(lost)}`}
  if (differing.length > 0) return {harm: 'wrong-data', message: `has other contents in ${which(differing)}`}
  return returned.length > 0 ? {harm: 'wrong-data', message: `has undone the removal of ${which(returned)}`} : undefined
}

function inNumbers(before: LogReading, now: LogReading, after: LogReading): Deviation | undefined {
  const {name, counters = {}} = before
  const end = Math.min(before.end ?? 0, after.end ?? 0)
  // A new leader may have truncated the log. Where the records are known, they show whether it has.
  const mayBeTruncated = before.term !== after.term || (before.records?.has(end - 1) && now.records)
  if (!mayBeTruncated && now.end !== undefined && now.end < end)
    return {harm: 'loss', message: `had ${name} up to ${formatCount(end)}, and restarts at ${formatCount(now.end)}`}
  for (const [counter, least] of Object.entries(counters)) {
    const value = now.counters?.[counter]
    const most = after.counters?.[counter]
    if (value === undefined || most === undefined || (value >= least && value <= Math.max(least, most))) continue
    const message = `restarts with ${counter} ${value} in ${name}, but with ${least} after an earlier crash and ${most} after a later one`
    return {harm: 'wrong-data', message}
  }
  return undefined
}
