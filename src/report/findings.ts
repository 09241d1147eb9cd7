// The findings and the unknown verdicts of a run, in the order in which they are shown.

import {ANOMALY_HARMS, harmRank} from '../base/contracts/anomaly.ts'
import type {KillTrace} from '../base/contracts/kill-trace.ts'
import {BROKEN_RULE} from '../base/contracts/raft-story.ts'
import {groupedBy} from '../base/lists.ts'
import {isFoundBySearch, isViolation} from '../checks/verdict.ts'
import type {NumberedVerdict} from '../lab/results.ts'

/** Verdicts that belong together. The first stands for them all. */
export type VerdictGroup = [NumberedVerdict, ...NumberedVerdict[]]

/** Each finding with its consequences, and any other failure or warning alone. Warnings come last. */
export function findingsIn(verdicts: readonly NumberedVerdict[]): VerdictGroup[] {
  const violations = verdicts.filter(isViolation)
  const followers = new Set(violations.flatMap(({finding}) => finding?.consequences ?? []))
  return violations
    .filter(({number}) => !followers.has(number))
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .map(first => [first, ...violations.filter(({number}) => first.finding?.consequences.includes(number))])
}

/** A search has put its own findings in order. */
function rankOf({anomalies = [], finding, warning}: NumberedVerdict): number {
  if (warning) return 2 * ANOMALY_HARMS.length
  if (isFoundBySearch({finding})) return ANOMALY_HARMS.length
  if (anomalies[0]?.kind === BROKEN_RULE) return -1
  return Math.min(ANOMALY_HARMS.length, ...anomalies.map(harmRank))
}

/** The kills of the first failure that has any. */
export function killsIn(verdicts: readonly NumberedVerdict[]): KillTrace[] {
  return (
    findingsIn(verdicts)
      .flat()
      .find(v => v.kills)?.kills ?? []
  )
}

/** The unknown verdicts, by their cause. */
export function unknownsIn(verdicts: readonly NumberedVerdict[]): VerdictGroup[] {
  const unknown = verdicts.filter(v => v.result === 'unknown')
  return [...groupedBy(unknown, causeOf).values()]
}

export function causeOf({because, cause}: NumberedVerdict): string {
  return cause ?? because
}
