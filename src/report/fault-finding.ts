// Turns the failures of rapid faults, or of a schedule, into one finding. One bug fails several checks there.

import type {AcceptedList, CheckSignature} from '../base/contracts/accepted-findings.ts'
import type {Limit} from '../base/contracts/limits.ts'
import {distinct} from '../base/lists.ts'
import {isOfCheck, withAcceptance} from '../checks/accepted-findings.ts'
import {meaningOf} from '../checks/definitions/index.ts'
import {errorsOf, kindsOf, RULES_CHECK} from '../checks/failure-kinds.ts'
import {worstLoss, worstOfStep} from '../checks/verdict.ts'
import type {NumberedVerdict, StepReport} from '../lab/results.ts'
import {incidentStepId} from '../lab/schedule/model.ts'
import {verdictsOf} from './report.ts'

const AFTER_ACCEPTED: Limit = {
  id: 'after-accepted',
  what: 'the faults after an accepted finding',
  why:
    'A failure ends the faults on its cluster, even if it is accepted, and the final read may be missing. ' +
    'verify all --for and explore go on with new clusters.',
}

interface Run {
  seed: string
  accepted?: AcceptedList
}

/**
 * Marks the failure with which the finding begins. The list accepts all of its failures, or none. A cluster that has
 * failed before those faults has no such finding, because they need not be the cause.
 */
export function withFaultFinding(steps: readonly StepReport[], {seed, accepted}: Run): StepReport[] {
  const first = steps.findIndex(step => step.hasRapidFaults || step.id === incidentStepId(0))
  const failures = verdictsOf({steps}).filter(({result}) => result === 'fail')
  if (first < 0 || failures.length === 0 || steps.slice(0, first).some(({result}) => result === 'fail'))
    return [...steps]
  const [cause, ...others] = failures.toSorted((a, b) => rankOf(a) - rankOf(b))
  const isRapid = steps.some(step => step.hasRapidFaults) || undefined
  const judged = {
    ...cause,
    ...withAcceptance(cause, signatureOf(cause, others, seed), accepted),
    faults: {isRapid, consequences: others.map(({number}) => number)},
  }
  const marked = (verdict: NumberedVerdict): NumberedVerdict => {
    if (verdict === cause) return judged.accepted ? {...judged, limit: AFTER_ACCEPTED} : judged
    if (!judged.accepted || !others.includes(verdict)) return verdict
    return {...verdict, result: judged.result, warning: true, accepted: judged.accepted, loss: undefined}
  }
  return steps.map(step => {
    const checks = step.checks.map(marked)
    const isAccepted = judged.accepted !== undefined && step.result === 'fail'
    return {...step, checks, ...(isAccepted && {result: worstOfStep(checks), loss: worstLoss(checks)})}
  })
}

/** A broken rule explains the rest, and a timeout explains nothing. Otherwise the earliest failure comes first. */
function rankOf(verdict: NumberedVerdict): number {
  if (verdict.check === RULES_CHECK) return 0
  return ['unavailability', 'lag'].includes(meaningOf(verdict) ?? 'lag') ? 2 : 1
}

/** Almost any bug can lose a write or cause a timeout, so such a finding is told from others only by its seed. */
function signatureOf(cause: NumberedVerdict, others: readonly NumberedVerdict[], seed: string): CheckSignature {
  const own = cause.signature && isOfCheck(cause.signature) ? cause.signature : undefined
  const isSpecific = own !== undefined || errorsOf(cause).length > 0
  const anomalies = kindsOrTitle(cause)
  const consequences = distinct(others.flatMap(namesOf)).filter(name => !namesOf(cause).includes(name))
  return {
    ...(own ?? {check: cause.check, anomalies: anomalies.length > 0 ? anomalies : undefined}),
    seed: isSpecific ? undefined : seed,
    consequences: consequences.length > 0 ? consequences.sort() : undefined,
  }
}

function namesOf(verdict: NumberedVerdict): string[] {
  const kinds = kindsOrTitle(verdict)
  return kinds.length > 0 ? kinds.map(kind => `${verdict.check}: ${kind}`) : [verdict.check]
}

/** All of a lab's own assertions have the same check. */
function kindsOrTitle(verdict: NumberedVerdict): string[] {
  return verdict.check === 'lab-assertion' ? [verdict.title] : kindsOf(verdict)
}
