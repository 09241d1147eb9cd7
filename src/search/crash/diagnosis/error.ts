// Decides whether an injected error has caused a failure, or only happened to precede it.

import {isChange, type Step} from '../../../disk/power-loss/states/disk-history.ts'
import {isSync} from '../../../disk/tracer/sites.ts'
import {type Failure, harmKindOf} from '../subject.ts'
import {asKill, keeping, withPowerLoss} from '../trace/state-losses.ts'
import {type CrashState, cutOf, endOf, killAt, killBefore, type Timeline} from '../trace/timeline.ts'
import {type Experiments, fails, firstHarmful, type Hypothesis, type Probe} from './hypothesis.ts'
import {explainKill} from './kill.ts'
import {culprit} from './patterns.ts'
import {explainPowerLoss} from './power-loss.ts'
import {crashesLike} from './similar-crashes.ts'

/** So many operations after an error may belong to its handler. */
const HANDLER_STEPS_MAX = 12

/** The operation that failed or was shortened before this crash. */
export function injectedStep(state: CrashState): Step | undefined {
  const failed = state.timeline.failedStep
  return failed && failed.step.index < cutOf(state, failed.node) ? failed.step : undefined
}

export async function explainError(
  failure: Failure,
  step: Step,
  experiments: Experiments,
): Promise<Hypothesis | undefined> {
  const {probe} = experiments
  const {state} = failure
  const {timeline, node} = state
  const before = killBefore(timeline, {node, step})
  const [earlier] = (await probe(before)).failures
  const hasAcknowledged = timeline.acknowledgements().some(({atMs}) => atMs > before.atMs && atMs <= state.atMs)
  if (earlier) {
    // The original run shows how the update continues, which the error has prevented.
    const {injected} = timeline
    const [original] = injected ? (await probe(killBefore(injected.source, injected))).failures : []
    const ofUpdate = await explainKill(original ?? earlier, experiments)
    if (!ofUpdate || !experiments.separatesBugs || !hasAcknowledged || !timeline.printedBy) return ofUpdate
    // To go on, and leave that update incomplete, is a second mistake.
    const isIgnored = (await fails(probe, asKill(state))) && (await fails(probe, endOf(timeline, node)))
    return isIgnored
      ? {culprit: culprit('error-ignored', step), state: asKill(state), control: ofUpdate.control}
      : ofUpdate
  }
  const hasContinued =
    hasAcknowledged || timeline.ownSteps(node, cutOf(state, node)).some(one => one.index > step.index && isChange(one))
  const [ofKill] = (await probe(asKill(state))).failures
  if (!ofKill && isSync(step.operation)) return explainFailedSync(failure, step, hasContinued, experiments)
  if (!ofKill) return state.losses.get(node)?.size ? explainPowerLoss(failure, experiments) : undefined
  if (!hasContinued && !step.operation.error)
    return {culprit: culprit('incomplete-write', step), state, control: before}
  const [atEnd] = (await probe(endOf(timeline, node))).failures
  return atEnd ? explainLastingHarm(ofKill, atEnd, step, experiments) : explainPassingHarm(ofKill, step, experiments)
}

/** Harm that is over by the end of the run is due to the kill's moment, unless the failed write was acknowledged. */
async function explainPassingHarm(
  ofKill: Failure,
  failed: Step,
  experiments: Experiments,
): Promise<Hypothesis | undefined> {
  const {probe} = experiments
  const {timeline, node} = ofKill.state
  const acknowledgement = timeline.acknowledgements().find(({atMs}) => atMs > failed.operation.endedMs)
  if (!acknowledgement || !ofKill.violation.lost?.includes(acknowledgement.id)) return explainKill(ofKill, experiments)
  const [failure] = (await probe(killAt(timeline, node, acknowledgement.atMs))).failures
  if (!failure) return explainKill(ofKill, experiments)
  const withoutError = await failureWithoutError(failure, probe)
  if (withoutError) return explainKill(withoutError, experiments)
  const control = killBefore(timeline, {node, step: failed})
  return {culprit: culprit('error-ignored', failed), state: failure.state, control}
}

async function explainLastingHarm(
  ofKill: Failure,
  atEnd: Failure,
  failed: Step,
  experiments: Experiments,
): Promise<Hypothesis | undefined> {
  const {probe} = experiments
  const {timeline, node} = ofKill.state
  const first = await firstHarmfulChange(ofKill.state, failed, probe)
  // A disk that stays full interrupts later updates too, as a kill would.
  const withoutError = first && (await failureWithoutError(first, probe))
  if (withoutError) return explainKill(withoutError, experiments)
  const inHandler = first && (await harmfulCleanUp(first.state, failed, probe))
  // If the run does the same harm when it is left alone, the bug needs no kill.
  const isSameHarm =
    harmKindOf(atEnd) === harmKindOf(ofKill) && atEnd.violation.lost?.[0] === ofKill.violation.lost?.[0]
  return {
    culprit: {...culprit('error-ignored', failed), inHandler},
    state: isSameHarm && timeline.printedBy ? atEnd.state : ofKill.state,
    control: killBefore(timeline, {node, step: failed}),
  }
}

/** Returns the kill after the change with which the harm begins. It is undefined unless that follows the error. */
async function firstHarmfulChange(state: CrashState, failed: Step, probe: Probe): Promise<Failure | undefined> {
  const {timeline, node} = state
  const later = timeline.ownSteps(node, cutOf(state, node)).filter(one => one.index > failed.index && isChange(one))
  const killAfterStep = (step: Step): CrashState => killAt(timeline, node, step.operation.endedMs)
  const last = later.at(-1)
  if (!last || (await fails(probe, killAfterStep(failed))) || !(await fails(probe, killAfterStep(last))))
    return undefined
  const at = await firstHarmful(later.length - 1, nth => fails(probe, killAfterStep(later[nth])))
  return (await probe(killAfterStep(later[at]))).failures.at(0)
}

/** Returns the failure of the same kill in the run without the error, if that does the same harm. */
async function failureWithoutError(failure: Failure, probe: Probe): Promise<Failure | undefined> {
  const {injected} = failure.state.timeline
  const [state] = injected ? crashesLike(failure.state, injected.source) : []
  const [other] = state ? (await probe(state)).failures : []
  return other && harmKindOf(other) === harmKindOf(failure) ? other : undefined
}

/**
 * Returns the last step of this kill if it deletes, truncates or renames because of the error. A program that has not
 * noticed the error goes on with the operations of the run without it.
 */
async function harmfulCleanUp(
  {timeline, node, step}: CrashState,
  failed: Step,
  probe: Probe,
): Promise<Step | undefined> {
  const {injected} = timeline
  if (!injected || !step || !isCleanUp(step) || step.index - failed.index > HANDLER_STEPS_MAX) return undefined
  // A short write is followed by an attempt to write the rest.
  const nextSiteAfter = (of: Timeline, {index}: Step): string | undefined =>
    of.ownSteps(node).find(one => one.index > index && one.site !== failed.site)?.site
  const hasNoticed = nextSiteAfter(timeline, failed) !== nextSiteAfter(injected.source, injected.step)
  return hasNoticed && !(await fails(probe, killBefore(timeline, {node, step}))) ? step : undefined
}

function isCleanUp({operation: {kind}}: Step): boolean {
  return kind === 'unlink' || kind === 'rmdir' || kind === 'truncate' || kind === 'rename'
}

/** A kill at the same moment must be harmless. */
async function explainFailedSync(
  failure: Failure,
  sync: Step,
  hasContinued: boolean,
  experiments: Experiments,
): Promise<Hypothesis | undefined> {
  const {probe} = experiments
  const {timeline, node, variant} = failure.state
  if (!variant) return undefined
  const state = withFailedPagesLost(failure.state)
  if (!state || !(await fails(probe, state))) {
    const ofLoss = await explainPowerLoss(failure, experiments)
    const wouldHaveBeenSynced =
      (ofLoss?.culprit.pattern === 'directory-not-synced' || ofLoss?.culprit.pattern === 'not-synced') &&
      isCoveredBy(sync, ofLoss.culprit.step)
    // Other states still lose the same operation without an error, so it is not named as lost.
    return wouldHaveBeenSynced && hasContinued
      ? {culprit: culprit('fsync-error-ignored', sync), state: ofLoss.state, control: ofLoss.control}
      : ofLoss
  }
  // The same pages can be lost without an error, in a power loss before the fsync.
  const before = killBefore(timeline, {node, step: sync})
  const plain = withPowerLoss(before, {loses: 'zeroed', fileSystem: variant.fileSystem}, [node])
  const ofFile = plain && keeping(plain, lost => lost.step.inode !== sync.inode)
  const [ofLoss] = ofFile ? (await probe(ofFile)).failures : []
  if (ofLoss && (!hasContinued || ofLoss.violation.harm === failure.violation.harm))
    return explainPowerLoss(ofLoss, experiments)
  const cause = hasContinued ? 'fsync-error-ignored' : 'incomplete-write'
  return {culprit: culprit(cause, sync), state, control: asKill(state)}
}

/**
 * The program has ended after a failed fsync, and its recovery has relied on the pages that were still in the cache.
 * A kill at the same moment must be harmless. Undefined: those pages are not the cause.
 */
export async function explainByCachedPages({state}: Failure, probe: Probe): Promise<Hypothesis | undefined> {
  const sync = state.timeline.origin?.timeline.failedStep?.step
  const withoutPages = sync && withFailedPagesLost(state)
  if (!sync || !withoutPages || !(await fails(probe, withoutPages))) return undefined
  return {culprit: culprit('fsync-error-ignored', sync), state: withoutPages, control: asKill(state)}
}

/** The same crash, which loses only the pages of a failed fsync. Undefined: there are none. */
function withFailedPagesLost(state: CrashState): CrashState | undefined {
  const {timeline, node, variant} = state
  if (!variant || timeline.disk(node).failedWritesAt(cutOf(state, node)).length === 0) return undefined
  return withPowerLoss(state, {loses: 'nothing', fileSystem: variant.fileSystem}, [node])
}

function isCoveredBy(sync: Step, change: Step): boolean {
  const isOfSameFile = change.inode === sync.inode || change.entries.some(({directory}) => directory === sync.inode)
  return change.index < sync.index && isOfSameFile
}
