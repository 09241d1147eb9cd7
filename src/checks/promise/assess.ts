// Joins the two steps of a history check: the anomalies that were measured, and the decision on each of them.
import {formatCount} from '../../base/units.ts'
import type {About, Evidence} from '../evidence.ts'
import {type Anomaly, type AnomalyKind, eachAnomaly, readHistory} from '../history.ts'
import type {DataLoss} from '../verdict.ts'
import {type Decision, Permissions} from './permissions.ts'

const EXAMPLES_MAX = 20

/** The anomalies that got one kind of decision. */
export interface Tally {
  count: number
  examples: Anomaly[]
  reasons: Set<string>
}

export type Assessment = Record<Decision['is'], Tally>

/** Decides every anomaly that `matches`, however many there are. */
export function assess(
  evidence: Evidence,
  about: About,
  kinds: readonly AnomalyKind[],
  matches: (anomaly: Anomaly) => boolean = () => true,
): Assessment {
  const tally = (): Tally => ({count: 0, examples: [], reasons: new Set()})
  const all: Assessment = {violation: tally(), 'permitted loss': tally(), documented: tally(), undecided: tally()}
  const permissions = new Permissions(evidence, about)
  eachAnomaly(evidence.history, kinds, anomaly => {
    if (!matches(anomaly)) return
    const decision = permissions.decide(anomaly)
    const own = all[decision.is]
    if (own.count++ < EXAMPLES_MAX) own.examples.push(anomaly)
    if ('why' in decision) own.reasons.add(decision.why)
  })
  return all
}

export function reasonsOf({reasons}: Tally): string {
  return [...reasons].join('; ')
}

/** The records that a history has lost, and whether the promise permits that. Undefined: none is known to be lost. */
export function lostRecords(evidence: Evidence, about: About): DataLoss | undefined {
  const {acknowledged, lost} = readHistory(evidence.history)
  // An acknowledged record that a consumer saw is both a lost write and a vanished record.
  const isLoss = (a: Anomaly): boolean => a.lost !== undefined && !(a.kind === 'vanished' && a.lost.acknowledged)
  const found = assess(evidence, about, ['lost-write', 'unseen', 'vanished'], isLoss)
  const permitted = found['permitted loss']
  const total = found.violation.count + found.undecided.count + permitted.count
  if (total === 0) return undefined
  const onlyRead = `${formatCount(total - lost)} read but never acknowledged`
  const what = [
    ...(lost > 0 ? [`${formatCount(lost)} of ${formatCount(acknowledged)}`] : []),
    ...(total > lost ? [onlyRead] : []),
  ].join(', and ')
  if (permitted.count === total) return permittedLoss(what, reasonsOf(permitted))
  const part = permitted.count > 0 ? ` (${formatCount(permitted.count)} of them permitted)` : ''
  return {permitted: false, summary: `LOST ${what}${part}`}
}

export function permittedLoss(what: string, why: string): DataLoss {
  return {permitted: true, summary: `LOST ${what} (permitted: ${why})`}
}
