// Turns a suspect into a finding: its diagnosis, and the further experiments that only a new finding is worth.
import {FILE_SYSTEM_MODELS, type FileSystemModel} from '../../contracts/power-loss.ts'
import type {Checker} from '../check/checker.ts'
import type {Finding, Suspect} from '../finding/finding.ts'
import {fileSystemsAllowing, keeping, withPowerLoss} from '../model/crash-state.ts'
import {nameOfSite} from '../model/power-loss.ts'
import {killsAt} from '../plan/injections.ts'
import type {SearchState} from '../search-state.ts'
import {type Failed, harmKindOf, type Replay, SearchTimeOver, type Subject, symptomOf} from '../subject.ts'
import {canMeetFault} from '../trace/sites.ts'
import {type CrashState, endOf, type Injection} from '../trace/timeline.ts'
import {culprit} from './causes.ts'
import {type Diagnosis, diagnose, REPEATS} from './diagnose.ts'
import {injectedStep} from './error.ts'
import {fails, type Probe} from './hypothesis.ts'
import {withInterpreterStacks} from './interpreter-stacks.ts'

export async function investigate(suspect: Suspect, checker: Checker, search: SearchState): Promise<Finding> {
  const finding = await findingOf(suspect, checker, search)
  const isDiscarded = search.findings.isKnown(finding) || finding.undecided === 'no time'
  return isDiscarded ? finding : withInterpreterStacks(finding, search.budget)
}

async function findingOf(suspect: Suspect, checker: Checker, search: SearchState): Promise<Finding> {
  const {subject, scope, violation} = suspect
  const {findings, budget, options} = search
  const separatesBugs = options.accepted !== undefined
  const fsyncs = options.powerLoss === 'all-nodes'
  const diagnosed = async (isExact: boolean): Promise<[Diagnosis, Probe]> => {
    const probe = checker.probeFor(violation, scope, () => budget.canDiagnose && !search.isOver, isExact)
    const diagnosis = await diagnose(suspect, {
      probe,
      separatesBugs,
      isKnown: hypothesis => findings.isKnown(hypothesis),
      failsAfterRealKill: fsyncs ? state => failsAfterRealKill(state, subject, probe) : undefined,
    })
    return [diagnosis, probe]
  }
  const first = await diagnosed(separatesBugs)
  // The search for the cause has ended at a known bug with other harm, which may have hidden this one.
  const isHidden = findings.isKnown(first[0]) && harmKindOf(first[0]) !== harmKindOf(suspect)
  const second = isHidden && !separatesBugs && search.knownBugs.hasNewHarm(suspect) ? await diagnosed(true) : undefined
  const [diagnosis, probe] = second && findings.isOfOtherFile(second[0]) ? second : first
  const finding: Finding = {...diagnosis, subject, scope, fileSystems: fileSystemsAllowing(diagnosis.state)}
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

/** A failure during the run with an error. The run without the error is its control. */
export async function investigateReplay(
  {timeline, failed}: Replay & {failed: Failed},
  injection: Injection,
  subject: Subject,
  {findings, budget}: SearchState,
): Promise<Finding> {
  const state = endOf(timeline, injection.node)
  const step = injectedStep(state)
  const repeats = {tried: 1, failed: 1}
  const seen = {
    state,
    violation: failed.violations[0],
    evidence: failed.evidence,
    repeats,
    subject,
    scope: {skipped: []},
  }
  const finding = {...seen, fileSystems: fileSystemsAllowing(state), culprit: step && culprit('error-ignored', step)}
  if (findings.isKnown(finding)) return finding
  for (; repeats.tried < REPEATS && budget.canDiagnose; repeats.tried++) {
    const again = await subject.replay(injection)
    if ('failed' in again && again.failed) repeats.failed++
  }
  if (repeats.failed === REPEATS) return withInterpreterStacks(finding, budget)
  const undecided = repeats.failed < repeats.tried ? 'intermittent' : 'no time'
  return withInterpreterStacks({...finding, culprit: undefined, undecided}, budget)
}
