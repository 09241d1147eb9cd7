// Gives each group of a run's failures its finding, and accepts those that the list names.

import type {AcceptedList, CheckSignature} from '../base/contracts/accepted-findings.ts'
import type {Finding} from '../base/contracts/finding.ts'
import type {Limit} from '../base/contracts/limits.ts'
import {BROKEN_RULE} from '../base/contracts/raft-story.ts'
import {distinct, groupedBy} from '../base/lists.ts'
import {asAccepted, isMetBy, isOfCheck, withAcceptance} from '../checks/accepted-findings.ts'
import {ASSERTION} from '../checks/timeouts.ts'
import {worstLoss, worstOfStep} from '../checks/verdict.ts'
import {optionArguments, type RunRequest} from '../lab/request.ts'
import type {NumberedVerdict, StepReport} from '../lab/results.ts'
import {type Failure, failuresOf, groupFailures, isOfSearch} from './failure-groups.ts'

const AFTER_ACCEPTED: Limit = {
  id: 'after-accepted',
  what: 'the faults after an accepted finding',
  why:
    'A failure ends the faults on its cluster, or its step, even if it is accepted, and the final read may be missing. ' +
    'verify all --for and explore go on with new clusters.',
}

export interface RunOfFindings {
  suite: string
  seed: string
  request?: Pick<RunRequest, 'acks' | 'powerLoss'>
  accepted?: AcceptedList
  /** False for a command that takes no list, so its findings get no signature. */
  mayAccept?: boolean
}

/** The failures that begin with one verdict. It may have several, such as two kinds of a workload's anomalies. */
interface Found {
  first: Failure
  others: Failure[]
}

export function withFindings(steps: readonly StepReport[], run: RunOfFindings): StepReport[] {
  const failures = failuresOf(steps).filter(failure => !isOfSearch(failure))
  const reasonOf = reasonsIn(failures, run)
  const judged = new Map<NumberedVerdict, NumberedVerdict>()
  for (const {first, others} of findingsAmong(failures)) {
    const {verdict} = first
    const reasons = [first, ...others].map(reasonOf)
    // The list accepts all failures of a finding, or none.
    const reason = reasons.includes(undefined) ? undefined : reasons[0]
    const marked = {...verdict, finding: findingOf(first, others)}
    const signature = signatureOf(first, run, others)
    const lead = run.mayAccept === false ? marked : withAcceptance(marked, signature, run.accepted, () => reason)
    const {accepted} = lead
    judged.set(verdict, accepted ? {...lead, limit: AFTER_ACCEPTED} : lead)
    if (accepted) for (const {verdict: other} of others) judged.set(other, asAccepted(other, accepted))
  }
  return steps.map(step => {
    const checks = step.checks.map(verdict => judged.get(verdict) ?? verdict)
    const hasAccepted = step.result === 'fail' && checks.some(({accepted}) => accepted)
    return {...step, checks, ...(hasAccepted && {result: worstOfStep(checks), loss: worstLoss(checks)})}
  })
}

/** Each verdict belongs to one finding: its own if it begins a group, and otherwise that of its first group. */
function findingsAmong(failures: readonly Failure[]): Found[] {
  const groups = groupFailures(failures)
  const taken = new Set(groups.map(([{verdict}]) => verdict))
  return [...groupedBy(groups, ([{verdict}]) => verdict).values()].map(own => {
    const others = [...groupedBy(own.flat(), ({verdict}) => verdict)].flatMap(([verdict, [first]]) =>
      taken.has(verdict) ? [] : first,
    )
    for (const {verdict} of others) taken.add(verdict)
    others.sort((a, b) => a.verdict.number.localeCompare(b.verdict.number, 'en', {numeric: true}))
    return {first: own[0][0], others}
  })
}

function findingOf({name, under}: Failure, others: readonly Failure[]): Finding {
  const common = {name, consequences: others.map(({verdict}) => verdict.number)}
  return under
    ? {...common, of: 'faults', details: under === 'rapid faults' ? {isRapid: true} : {}}
    : {...common, of: 'run'}
}

/**
 * An entry accepts the failure with which it begins, and, in a run that has this failure, the consequences that it
 * names. One bug has other consequences in each run, so its entries count together.
 */
function reasonsIn(failures: readonly Failure[], run: RunOfFindings): (failure: Failure) => string | undefined {
  const entries = run.accepted?.entries.filter(entry => entry.reason !== '') ?? []
  const begun = failures.flatMap(failure => {
    const signature = signatureOf(failure, run)
    return entries.flatMap(entry => (isOfCheck(entry) && isMetBy(entry, signature) ? {entry, failure} : []))
  })
  const consequences = begun.flatMap(({entry}) => entry.consequences ?? [])
  return failure => {
    const own = begun.find(one => one.failure.verdict === failure.verdict)
    const isNamed = namesOf(failure).every(name => consequences.includes(name))
    return (own ?? (isNamed ? begun[0] : undefined))?.entry.reason
  }
}

/**
 * Almost any bug can lose a write or cause a timeout. Such a finding is told from others by its suite and step, or by
 * its seed if the faults are random.
 */
function signatureOf(failure: Failure, run: RunOfFindings, others: readonly Failure[] = []): CheckSignature {
  const {step, under, verdict} = failure
  const anomalies = identitiesOf(failure)
  const isRandom = under !== undefined || step.followsRandomFaults === true
  const callPaths = distinct(
    (verdict.anomalies ?? []).flatMap(({facts}) => (facts.callPath ? String(facts.callPath) : [])),
  )
  const consequences = distinct(others.flatMap(namesOf)).filter(name => !namesOf(failure).includes(name))
  return {
    check: verdict.check,
    anomalies: anomalies.length > 0 ? anomalies : undefined,
    callPaths: callPaths.length > 0 ? callPaths.sort() : undefined,
    suite: under ? undefined : suiteOf(run),
    step: stepOf(failure),
    seed: isRandom && !isSpecific(failure) ? run.seed : undefined,
    consequences: consequences.length > 0 ? consequences.sort() : undefined,
  }
}

/** These flags permit losses, or cause them, that the suite alone must not have. */
function suiteOf({request: {acks, powerLoss} = {}, suite}: RunOfFindings): string {
  return [suite, ...optionArguments({powerLoss, acks: acks === 'all' ? undefined : acks})].join(' ')
}

/**
 * All of a lab's own assertions have the same check. An anomaly without an identity is named by its harm, so that an
 * entry accepts nothing worse than it has seen. Under random faults, the seed does that unless others have identities.
 */
function identitiesOf({under, verdict: {anomalies = [], check, title}}: Failure): string[] {
  const isAssertion = check === 'lab-assertion'
  const identities = anomalies.flatMap(({identity = []}) => identity)
  const harms = anomalies.flatMap(({harm, identity, kind}) =>
    harm === 'timeout' || (isAssertion ? kind === ASSERTION : identity) ? [] : harm,
  )
  const named = under && identities.length === 0 ? [] : distinct(harms).sort()
  return [...(isAssertion ? [title] : distinct(identities).sort()), ...named]
}

/** Does the anomaly itself tell its bug from others? */
function isSpecific({anomaly: {harm, identity, kind}}: Failure): boolean {
  return identity !== undefined && (kind === BROKEN_RULE || harm === 'crash')
}

function stepOf(failure: Failure): string | undefined {
  const {step, under} = failure
  return under || isSpecific(failure) ? undefined : (step.id ?? step.title).replace(/\d+/g, '*')
}

/** How an entry names the failure as a consequence. */
function namesOf(failure: Failure): string[] {
  const {check} = failure.verdict
  const identities = identitiesOf(failure)
  const names = identities.length > 0 ? identities.map(identity => `${check}: ${identity}`) : [check]
  const step = stepOf(failure)
  return step === undefined ? names : names.map(name => `${name} (${step})`)
}
