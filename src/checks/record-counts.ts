import type {Lacks} from '../base/contracts/capabilities.ts'
import {countWithCommas} from '../base/plural.ts'
import {formatCount} from '../base/units.ts'
import {describeAnomaly} from './anomalies/index.ts'
import type {Operation} from './evidence.ts'
import {asKnownAnomaly} from './history/as-known.ts'
import {type AnomalyKind, readHistory} from './history.ts'

/** What became of the records in a client history. It is the same for every engine, promise and `acks`. */
export interface RecordCounts {
  acknowledged: number
  /** Acknowledged, not deleted on request, and missing from the final read. */
  lost: number
  /** Acknowledged, but no final read covers them: they may or may not be lost. */
  unread: number
  duplicated: number
  reordered: number
  /** The engine has no log, so `duplicated` and `reordered` were not measured. */
  unordered?: true
  /** Reads that missed a record acknowledged before they began. Absent: none. */
  staleReads?: number
  /** The first few lost, duplicated and reordered records. */
  examples: string[]
}

const EXAMPLES_OF_EACH = 3
const LOST: readonly AnomalyKind[] = ['lost-write', 'unseen']
const DUPLICATED: readonly AnomalyKind[] = ['duplicate']
const REORDERED: readonly AnomalyKind[] = ['nonmonotonic-send', 'nonmonotonic-poll', 'int-nonmonotonic-poll']

export function recordCounts(history: readonly Operation[], lacks?: Lacks): RecordCounts {
  const {acknowledged, anomalies, counts, lost, unread} = readHistory(history)
  const total = (kinds: readonly AnomalyKind[]): number => kinds.reduce((sum, kind) => sum + (counts[kind] ?? 0), 0)
  const examples = [LOST, DUPLICATED, REORDERED]
    .flatMap(kinds => anomalies.filter(a => kinds.includes(a.kind)).slice(0, EXAMPLES_OF_EACH))
    .map(anomaly => describeAnomaly(asKnownAnomaly(anomaly, history, lacks)))
  const unordered = lacks?.offsets !== undefined
  // Without a log, the end that a read reports is chronik's own, and says nothing about the engine.
  const staleReads = unordered ? 0 : counts['stale-read']
  const totals = {duplicated: total(DUPLICATED), reordered: total(REORDERED), ...(staleReads && {staleReads})}
  return {acknowledged, lost, unread, ...totals, ...(unordered && {unordered}), examples}
}

/** `948 acknowledged: 0 lost, 0 duplicated, 0 reordered`. A zero is only claimed when everything was read back. */
export function recordCountsLine(counts: RecordCounts): string {
  const {acknowledged, lost, unread, duplicated, reordered, staleReads = 0} = counts
  const isMeasured = (name: string): boolean => unread === 0 && (name === 'lost' || !counts.unordered)
  const known = Object.entries({lost, duplicated, reordered}).filter(([name, n]) => n > 0 || isMeasured(name))
  const parts = known.map(([name, n]) => `${formatCount(n)} ${name}`)
  if (unread > 0) parts.push(`${formatCount(unread)} not read back`)
  if (staleReads > 0) parts.push(countWithCommas(staleReads, 'stale read'))
  return `${formatCount(acknowledged)} acknowledged: ${parts.join(', ')}`
}
