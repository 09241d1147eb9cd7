// Converts the lines of the evidence file of any release to today's. No other code knows what earlier releases wrote.
// It adds no evidence: a check whose evidence a run lacks stays without a verdict.
import type {Lacks} from '../../base/contracts/capabilities.ts'
import {METADATA_GROUP} from '../../base/ids.ts'
import type {About} from '../../checks/evidence.ts'
import {nameOfStoredCheck} from '../../checks/short-ids.ts'

/** A parsed line, such as `{judged: …}`. */
type Line = Record<string, unknown>

/** Returns the lines that stand for this one today. */
export function migrateLine(line: Line): Line[] {
  // 0.1.0 stored only the wall-clock time at 0 on the lab's clock, in the first line.
  if (line.wallAtZeroMs !== undefined) return [{clock: [0, Number(line.wallAtZeroMs)]}]
  if (!line.judged) return [line]
  const judged = line.judged as {check: string; about: About}
  // 0.1.0 listed the checks that an attached cluster could not decide. Without their record, their verdicts stay.
  if (judged.about.lacking?.[judged.check] !== undefined) return []
  return [{judged: {...judged, check: nameOfStoredCheck(judged.check), about: withEngine(withPromise(judged.about))}}]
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
