// Converts the lines of the evidence file of any release to today's. No other code knows what earlier releases wrote.
// It adds no evidence: a check whose evidence a run lacks stays without a verdict.

import type {Lacks} from '../../base/contracts/capabilities.ts'
import {countedBetween} from '../../base/cpu-waits.ts'
import {METADATA_GROUP} from '../../base/ids.ts'
import type {About} from '../../checks/evidence.ts'
import {nameOfStoredCheck} from '../../checks/short-ids.ts'

/** A parsed line, such as `{judged: …}`. */
type Line = Record<string, unknown>

/** Returns the lines that stand for this one today. */
export function migrateLine(line: Line): Line[] {
  if (!line.judged) return [line]
  const judged = line.judged as {check: string; about: About}
  // 0.1.0 listed the checks that an attached cluster could not decide. Without their record, their verdicts stay.
  if (judged.about.lacking?.[judged.check] !== undefined) return []
  return [{judged: {...judged, check: nameOfStoredCheck(judged.check), about: withEngine(withPromise(judged.about))}}]
}

/** A `clock` line: a recorded time, and the wall-clock time at that moment. */
export type ClockPoint = readonly [ms: number, wallMs: number]

/**
 * Up to 0.6.0, recorded times left out the waits for a CPU, and `clock` lines related them to the wall clock. Verdicts
 * quote those times, so they remain the axis of such a run, and its limits need no extension. Returns the function that
 * puts wall-clock times on that axis, or undefined for a run without such lines.
 */
export function migrateClock(points: readonly ClockPoint[]): ((wallMs: number) => number) | undefined {
  if (points.length === 0) return undefined
  const [[firstMs, firstWallMs]] = points
  const waits = points.map(([ms, wallMs]) => [wallMs, wallMs - ms] as const)
  return wallMs => firstMs + countedBetween(waits, firstWallMs, wallMs)
}

/** Early runs have the promise of an engine that does not fsync in `mayLose`. */
function withPromise({mayLose, ...about}: About & {mayLose?: {setting: string; inSyncMin: number}}): About {
  if (!mayLose) return about
  return {...about, promise: {inSyncMin: mayLose.inSyncMin, unsynced: {setting: mayLose.setting, exceptTopics: []}}}
}

/** What the checks assumed of the embedded broker while its runs stored no `engine`. */
const UNSTORED_ENGINE: About['engine'] = {
  metadataGroup: METADATA_GROUP,
  rules: {
    leaderWithinMs: 5_000,
    loadAcks: 'all',
    cutsAndFetchesAgain: false,
    highWatermarkMayLag: false,
    recordOverheadBytes: 4_096,
    differsFromKafka: ['leader-only-reads'],
  },
  offers: ['partition-raft', 'raft-members', 'state-hash', 'pushed-changes'],
}

/** Every other engine lacked `internals`, which stood for the capabilities that an engine now declares. */
function withEngine(about: About): About {
  const {internals, ...others} = (about.lacks ?? {}) as Lacks & {internals?: string}
  const lacks = internals === undefined ? about.lacks : {...others, 'raft-members': internals, 'state-hash': internals}
  return {...about, engine: about.engine ?? UNSTORED_ENGINE, ...(lacks && {lacks})}
}
