// Turns a suspect into a finding: its diagnosis, and the further experiments that only a new finding is worth.
import {FILE_SYSTEM_MODELS, type FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {nameOfSite} from '../../../disk/power-loss/states/power-loss.ts'
import {canMeetFault} from '../../../disk/tracer/sites.ts'
import {Checker} from '../check/checker.ts'
import type {Finding, Suspect} from '../finding/finding.ts'
import type {Findings} from '../finding/findings.ts'
import {guiltyStepOf, isBeforeFirstAcknowledgement} from '../finding/signature.ts'
import {killsAt} from '../plan/injections.ts'
import type {SearchState} from '../search-state.ts'
import {type Failed, harmKindOf, type Replay, type Scope, SearchTimeOver, type Subject, symptomOf} from '../subject.ts'
import {fileSystemsAllowing, keeping, withPowerLoss} from '../trace/state-losses.ts'
import {type CrashState, endOf, type Injection} from '../trace/timeline.ts'
import {type Diagnosis, type DiagnosisContext, diagnose, REPEATS, withCause} from './diagnose.ts'
import {injectedStep} from './error.ts'
import {smallestExampleOf} from './example.ts'
import {fails, type Probe} from './hypothesis.ts'
import {learnInterpreterStack, withInterpreterStacks} from './interpreter-stacks.ts'
import {withMildestFaults} from './milder-faults.ts'
import {culprit} from './patterns.ts'
import {withRecoveryOperation} from './recovery-operation.ts'
import {FaultRepeater, faultsOf, firstRunOf} from './same-faults.ts'
import {crashesLike} from './similar-crashes.ts'
import {trialsFor} from './threads.ts'

/** Adds the finding to the search, unless the time has run out first. */
export async function investigate(suspect: Suspect, checker: Checker, search: SearchState): Promise<Finding> {
  const finding = await findingOf(suspect, checker, search)
  if (finding.undecided !== 'no time') await addWithDetails(finding, search, suspect)
  return finding
}

/** The finding counts at once. Its example and its source lines take time, and it is not printed before it has them. */
async function addWithDetails(finding: Finding, search: SearchState, suspect?: Suspect): Promise<void> {
  const {findings, severity, budget, options} = search
  const isNew = !findings.isKnown(finding)
  search.addFinding(finding, suspect)
  if (!isNew) return
  findings.incomplete.add(finding)
  try {
    const hasTime = (): boolean => budget.canDiagnose && !options.signal.aborted
    const within = (share: number): (() => boolean) =>
      severity.isWarning(finding) ? () => false : budget.forShrinking(share)
    const limits = {hasTime, mayRepeat: within(1 / 2), mayShrink: within(1)}
    const example = await budget.examples.time(() => smallestExampleOf(finding, limits))
    const shown = example ?? finding
    await learnCallPath(finding, finding.subject, search)
    const detailed = await withInterpreterStacks(hasTime() ? await withRecoveryOperation(shown) : shown, budget)
    Object.assign(finding, example ? {example: detailed} : detailed)
  } finally {
    findings.incomplete.delete(finding)
  }
}

/** A list of accepted findings tells bugs apart by their call paths, so it needs the same ones for the whole search. */
async function learnCallPath(diagnosis: Diagnosis, subject: Subject, {budget, options}: SearchState): Promise<void> {
  const step = guiltyStepOf(diagnosis)
  if (step) await learnInterpreterStack(step, {state: diagnosis.state, subject}, budget, options.accepted !== undefined)
}

async function findingOf(suspect: Suspect, checker: Checker, search: SearchState): Promise<Finding> {
  const {subject} = suspect
  const scope = scopeOfDiagnosis(suspect)
  const {findings, budget, options} = search
  const separatesBugs = options.accepted !== undefined
  const fsyncs = options.powerLoss === 'all-nodes'
  const contextOf = (isExact: boolean): DiagnosisContext => {
    const probe = checker.probeFor(suspect.violation, scope, () => budget.canDiagnose && !search.isOver, isExact)
    return {
      probe,
      separatesBugs,
      isKnown: hypothesis => findings.isKnown(hypothesis),
      failsAfterRealKill: fsyncs ? state => failsAfterRealKill(state, subject, probe) : undefined,
    }
  }
  let context = contextOf(separatesBugs)
  let diagnosis = await diagnose(suspect, context)
  if (separatesBugs) await learnCallPath(diagnosis, subject, search)
  // The search for the cause has ended at a known bug with other harm, which may have hidden this one.
  const isHidden = findings.isKnown(diagnosis) && harmKindOf(diagnosis) !== harmKindOf(suspect)
  if (isHidden && !separatesBugs && search.knownBugs.hasNewHarm(suspect)) {
    const exact = contextOf(true)
    const other = await diagnose(suspect, exact)
    if (findings.isOfOtherFile(other)) [context, diagnosis] = [exact, other]
  }
  const isNew = !findings.isKnown(diagnosis) && diagnosis.undecided !== 'no time'
  if (isNew) {
    diagnosis = await withoutNeedlessFaults(diagnosis, {subject, scope}, context, search)
    if (!separatesBugs) diagnosis = await withDataAtStake(diagnosis, context, findings)
    if (await mayBeRace(diagnosis, {subject, scope}, context.probe)) diagnosis = {...diagnosis, cause: undefined}
  }
  if (separatesBugs) await learnCallPath(diagnosis, subject, search)

  const {probe} = context
  const finding: Finding = {...diagnosis, subject, scope, fileSystems: fileSystemsAllowing(diagnosis.state)}
  if (suspect.key === undefined) finding.isOptional = true
  if (!fsyncs && mayLackMappedWrites(diagnosis)) finding.isUnconfirmed = true
  if (findings.isKnown(diagnosis) || diagnosis.undecided === 'no time') return finding
  try {
    if (finding.isUnconfirmed && diagnosis.state.losses.size === 0)
      finding.isUnconfirmed = !(await failsAfterRealKill(diagnosis.state, subject, probe))
    finding.fileSystems = await fileSystemsWithHarm(diagnosis, probe)
  } catch (error) {
    if (!(error instanceof SearchTimeOver)) throw error
  }
  if (diagnosis.violation.harm !== 'exit' || !diagnosis.culprit) return finding
  const again = await subject.check(diagnosis.state, {...scope, isThorough: true})
  const isSame = again.result === 'fail' && symptomOf({violation: again.violations[0]}) === symptomOf(diagnosis)
  return isSame ? {...finding, violation: again.violations[0], evidence: again.evidence} : finding
}

/** A sample of keys depends on the state, so a control could pass only because it does not read the lost key. */
function scopeOfDiagnosis({scope, violation}: Suspect): Scope {
  return scope.keys === 'sample' && violation.harm === 'loss' ? {...scope, keys: 'once'} : scope
}

async function withoutNeedlessFaults(
  diagnosis: Diagnosis,
  {subject, scope}: Pick<Finding, 'subject' | 'scope'>,
  context: DiagnosisContext,
  search: SearchState,
): Promise<Diagnosis> {
  const {findings, severity} = search
  if (diagnosis.undecided === 'intermittent') return diagnosis
  const {probe} = context
  const confirm = async (state: CrashState): Promise<Diagnosis | undefined> => {
    const milder = await diagnose((await probe(state)).failures[0], context)
    if (!severity.isPossible(milder.state)) return undefined
    if (search.options.accepted) await learnCallPath(milder, subject, search)
    if (diagnosis.culprit) return findings.areSameBug(milder, diagnosis) ? milder : undefined
    // A failure without a cause gives way to one with the same harm that has a cause. Nothing proves that they are one
    // bug, so that one must fail the run too.
    const isExcused = severity.isWarning({...milder, fileSystems: fileSystemsAllowing(milder.state)})
    return milder.culprit && !isExcused ? milder : undefined
  }
  try {
    return await withMildestFaults(diagnosis, {repeater: new FaultRepeater(subject, scope), probe, confirm})
  } catch (error) {
    if (error instanceof SearchTimeOver) return diagnosis
    throw error
  }
}

/** A bug looks harmless before the first acknowledgement, so its crash is tried at a later operation of its site. */
async function withDataAtStake(
  diagnosis: Diagnosis,
  context: DiagnosisContext,
  findings: Findings,
): Promise<Diagnosis> {
  const {state, culprit} = diagnosis
  const {timeline} = state
  // On a cluster, a second diagnosis would take too long.
  if (!culprit || !timeline.printedBy || !isBeforeFirstAcknowledgement(state)) return diagnosis
  const later = crashesLike(state, timeline).find(one => !isBeforeFirstAcknowledgement(one))
  if (!later || fileSystemsAllowing(later).length < fileSystemsAllowing(state).length) return diagnosis
  try {
    const [failure] = (await context.probe(later)).failures
    const other = failure && (await diagnose(failure, context))
    return other?.culprit && findings.areSameBug(other, diagnosis) ? other : diagnosis
  } catch (error) {
    if (error instanceof SearchTimeOver) return diagnosis
    throw error
  }
}

/**
 * A race with a background thread can do its harm in a run that happens to have an error, and all states of that run
 * then agree with a cause that blames the error. Such a cause also predicts that a new run with the error fails.
 */
async function mayBeRace(
  {state, culprit, cause}: Diagnosis,
  {subject, scope}: Pick<Finding, 'subject' | 'scope'>,
  probe: Probe,
): Promise<boolean> {
  const run = firstRunOf(state.timeline)
  if (!cause || !culprit?.step.operation.isInjected || !subject.workloads || trialsFor(run) === 1) return false
  try {
    for (let trial = 1; trial < REPEATS; trial++)
      for await (const again of new FaultRepeater(subject, scope).states(faultsOf(state), run))
        if (await fails(probe, again)) return false
  } catch (error) {
    if (!(error instanceof SearchTimeOver)) throw error
  }
  return true
}

/**
 * A killed node lacks what was written to an unobserved mapped file since its last sync. A program that fsyncs must
 * survive that too, as in a power loss. For another one, a real kill has to do the same harm.
 */
function mayLackMappedWrites({state}: Diagnosis): boolean {
  const {timeline, losses, atMs} = state
  const hasInjectedFault = timeline.injected?.fault === 'all-nodes' || injectedStep(state) !== undefined
  const isLacking = [...timeline.disks].some(([node, {unobserved}]) => unobserved.size > 0 && !losses.has(node))
  return isLacking && (timeline.origin !== undefined || (!hasInjectedFault && atMs < timeline.endedAtMs))
}

async function failsAfterRealKill(state: CrashState, subject: Subject, probe: Probe): Promise<boolean | undefined> {
  const {timeline, node} = state
  const step = timeline.ownSteps(node, (state.step?.index ?? -1) + 1).findLast(({operation}) => canMeetFault(operation))
  const killed = step && (await subject.replay(killsAt(timeline, {node, step})))
  return killed && 'timeline' in killed ? fails(probe, endOf(killed.timeline, node)) : undefined
}

/** A model that forbids this very state may lose the guilty operation in another way, with the same harm. */
async function fileSystemsWithHarm({state, lost}: Diagnosis, probe: Probe): Promise<FileSystemModel[]> {
  const models = new Set(fileSystemsAllowing(state))
  for (const fileSystem of FILE_SYSTEM_MODELS) {
    if (models.has(fileSystem) || !lost || !state.variant) continue
    const variant = lost.isTorn ? state.variant : ({loses: 'site', site: lost.site} as const)
    const other = withPowerLoss(state, {...variant, fileSystem}, state.losses.keys())
    if (!other || !fileSystemsAllowing(other).includes(fileSystem) || !(await fails(probe, other))) continue
    if (
      !(await fails(
        probe,
        keeping(other, ({step}) => nameOfSite(step) === lost.site),
      ))
    )
      models.add(fileSystem)
  }
  return FILE_SYSTEM_MODELS.filter(model => models.has(model))
}

/** Adds the finding for a failure during the run with an error. The run without the error is its control. */
export async function investigateReplay(
  {timeline, failed, whyInexact}: Replay & {failed: Failed},
  injection: Injection,
  subject: Subject,
  search: SearchState,
): Promise<Finding> {
  const state = endOf(timeline, injection.node)
  const step = injectedStep(state)
  const repeats = {tried: 1, failed: 1}
  const finding: Finding = {
    state,
    violation: failed.violations[0],
    evidence: failed.evidence,
    repeats,
    subject,
    scope: {skipped: []},
    fileSystems: fileSystemsAllowing(state),
    culprit: step && culprit('error-ignored', step),
    isOfErrorRun: true,
  }
  if (search.options.accepted) await learnCallPath(finding, subject, search)
  if (!search.findings.isKnown(finding)) {
    for (; repeats.tried < REPEATS && search.budget.canDiagnose; repeats.tried++) {
      const again = await subject.replay(injection)
      if ('failed' in again && again.failed) repeats.failed++
    }
    if (repeats.failed < REPEATS) {
      finding.culprit = undefined
      finding.undecided = repeats.failed < repeats.tried ? 'intermittent' : 'no time'
    }
    const checker = new Checker((other, options) => subject.check(other, options))
    const probe = checker.probeFor(finding.violation, finding.scope, () => search.budget.canDiagnose)
    // A trace that does not describe its disk gives no state that could test a prediction.
    if (whyInexact === undefined) finding.cause = (await withCause(finding, probe)).cause
  }
  await addWithDetails(finding, search)
  return finding
}
