// Decides whether an injected error has caused a failure, or only happened to precede it.

import {asKill, keeping, withPowerLoss} from '../model/crash-state.ts'
import {isChange, type Step} from '../model/disk-history.ts'
import type {Failure} from '../subject.ts'
import {isSync} from '../trace/sites.ts'
import {type CrashState, cutOf, endOf, killBefore} from '../trace/timeline.ts'
import {culprit} from './causes.ts'
import {type Experiments, fails, type Hypothesis} from './hypothesis.ts'
import {explainKill} from './kill.ts'
import {explainPowerLoss} from './power-loss.ts'

/** The operation that failed or was shortened before this crash. */
export function injectedStep(state: CrashState): Step | undefined {
  const {timeline} = state
  const node = timeline.injected?.node
  return node === undefined ? node : timeline.ownSteps(node, cutOf(state, node)).find(step => step.operation.isInjected)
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
  if (!ofKill && isSync(step.operation) && state.variant) {
    // The same pages can be lost without an error, in a power loss before the fsync.
    const plain = withPowerLoss(before, {loses: 'zeroed', fileSystem: state.variant.fileSystem}, [node])
    const ofFile = plain && keeping(plain, lost => lost.step.inode !== step.inode)
    const [ofLoss] = ofFile ? (await probe(ofFile)).failures : []
    if (ofLoss && (!hasContinued || ofLoss.violation.harm === failure.violation.harm))
      return explainPowerLoss(ofLoss, experiments)
    return {
      culprit: culprit(hasContinued ? 'fsync-error-ignored' : 'incomplete-write', step),
      state,
      control: asKill(state),
    }
  }
  if (!ofKill) return state.losses.get(node)?.size ? explainPowerLoss(failure, experiments) : undefined
  if (!hasContinued && !step.operation.error)
    return {culprit: culprit('incomplete-write', step), state, control: before}
  // Harm that is over by the end of the run comes from the moment of the kill.
  if (!(await fails(probe, endOf(timeline, node)))) return explainKill(ofKill, experiments)
  return {culprit: culprit('error-ignored', step), state: ofKill.state, control: before}
}
