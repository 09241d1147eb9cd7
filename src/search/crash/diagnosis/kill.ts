// Finds the operation from which on a kill does harm.
import {isChange} from '../../../disk/power-loss/states/disk-history.ts'
import {nameOfSite} from '../../../disk/power-loss/states/power-loss.ts'
import type {Failure} from '../subject.ts'
import {firstWrites} from '../trace/acknowledgements.ts'
import {
  type CrashState,
  cutOf,
  killAfter,
  killAt,
  killBefore,
  MOMENT_MS,
  type NodeStep,
  type Timeline,
} from '../trace/timeline.ts'
import {type Experiments, fails, firstHarmful, type Hypothesis, type Probe} from './hypothesis.ts'
import {explainMappedWrites} from './mapped.ts'
import {type Culprit, culprit, updatesAt} from './patterns.ts'

/** If a kill still does harm after so many more changes, it has not interrupted an update. */
export const UPDATE_STEPS_MAX = 32

/** The state of a kill lacks the unsynced writes through mappings, so they may be the cause, and not the kill. */
export async function explainKill(failure: Failure, experiments: Experiments): Promise<Hypothesis | undefined> {
  const {probe, failsAfterRealKill} = experiments
  const ofMapping = failsAfterRealKill && (await explainMappedWrites(failure.state, probe))
  // Only a real kill shows whether those writes had been made by then.
  const isOfKill = !ofMapping || (await failsAfterRealKill(failure.state))
  if (isOfKill === undefined) return undefined
  return isOfKill ? explainByChange(failure, experiments) : ofMapping
}

async function explainByChange(failure: Failure, {probe, separatesBugs}: Experiments): Promise<Hypothesis | undefined> {
  const early = acknowledgedBeforeWrite(failure)
  if (early && !(await fails(probe, early.control))) return early
  const {timeline} = failure.state
  const changes = changesBefore(failure)
  if (changes.length === 0) return acknowledgedEarly(failure.state, probe)
  const isHarmful = (last: number): Promise<boolean> => fails(probe, killBefore(timeline, changes[last + 1]))
  const at = await firstHarmful(changes.length - 1, isHarmful, separatesBugs ? UPDATE_STEPS_MAX : 1)
  const {node, step} = changes[at]
  // The two states differ in this operation alone, and not in what was acknowledged after it.
  const state = {...killAt(timeline, node, step.operation.endedMs), step}
  if (!(await fails(probe, state)))
    return acknowledgedEarly(changes[at + 1] ? killBefore(timeline, changes[at + 1]) : failure.state, probe)
  const control = killBefore(timeline, changes[at])
  if (at === 0 && timeline.printedBy && (await fails(probe, control))) return acknowledgedEarly(control, probe)
  const found = await classify(timeline, changes[at], probe)
  return found && {culprit: found, state, control}
}

/** All nodes crash in every state, so any of them may have made the change, unless one node alone fails to start. */
function changesBefore({state, violation: {harm, nodes = [], isLocal}}: Failure): NodeStep[] {
  const {timeline} = state
  return (isLocal || (harm === 'exit' && nodes.length === 1) ? nodes : [...timeline.disks.keys()])
    .flatMap(node => timeline.ownSteps(node, cutOf(state, node)).map(step => ({node, step})))
    .filter(({step}) => isChange(step))
    .sort((a, b) => a.step.operation.endedMs - b.step.operation.endedMs)
}

async function classify(timeline: Timeline, {node, step}: NodeStep, probe: Probe): Promise<Culprit | undefined> {
  const {injected} = timeline
  // That run ended at the site, so only the one that it repeats shows how the update goes on.
  if (injected?.fault === 'all-nodes' && nameOfSite(injected.step) === nameOfSite(step)) {
    const [update] = updatesAt(injected.source.disk(injected.node), injected.step)
    return update && {...update.culprit, step}
  }
  const updates = updatesAt(timeline.disk(node), step)
  for (const {culprit: found, ends} of updates)
    for (let count = 1; count < 2 * ends.length && count <= UPDATE_STEPS_MAX; count *= 2) {
      const end = ends[Math.min(count, ends.length) - 1]
      if ((await probe(killAfter(timeline, {node, step: end}))).passed > 0) return {...found, harmlessAfter: end}
    }
  // A run that was cut short does not show whether the harm would have lasted.
  const isCutShort = (injected || timeline.origin) && (updates.at(-1)?.ends.length ?? 0) < UPDATE_STEPS_MAX
  return isCutShort ? updates[0]?.culprit : culprit('not-recovered', step)
}

/** The same disk passes before the last acknowledgements. The guilty change is the later one that ends the harm. */
async function acknowledgedEarly(state: CrashState, probe: Probe): Promise<Hypothesis | undefined> {
  const {timeline, node} = state
  if (!timeline.printedBy) return undefined
  const changes = timeline.ownSteps(node).filter(isChange)
  const cut = cutOf(state, node)
  const control = killAt(timeline, node, changes.findLast(({index}) => index < cut)?.operation.endedMs ?? -Infinity)
  for (const step of changes.filter(({index}) => index >= cut).slice(0, UPDATE_STEPS_MAX)) {
    const later = {...killAt(timeline, node, step.operation.endedMs), atMs: state.atMs}
    if (!(await fails(probe, later))) return {culprit: culprit('acknowledged-before-write', step), state, control}
  }
  return undefined
}

/** The first lost value is one that most nodes write only after the crash. */
function acknowledgedBeforeWrite({state, violation}: Failure): Hypothesis | undefined {
  const {timeline, cuts} = state
  const lost = new Set(violation.lost)
  const first = timeline.acknowledgements().find(({id, atMs}) => atMs <= state.atMs && lost.has(id))
  if (!first) return undefined
  const late = [...cuts].flatMap(([node, cut]) => {
    const step = firstWrites(timeline, node).get(first.id)
    return step && step.index >= cut ? {node, step} : []
  })
  if (2 * late.length <= cuts.size) return undefined
  const [{node, step}] = late
  // The first early acknowledgement of all is the one before which nothing can be lost in this way.
  const isEarly = ({id, atMs}: typeof first): boolean =>
    (firstWrites(timeline, node).get(id)?.operation.endedMs ?? 0) > atMs
  const earliest = timeline.acknowledgements().find(isEarly) ?? first
  const control = killAt(timeline, node, earliest.atMs - MOMENT_MS)
  return {culprit: culprit('acknowledged-before-write', step), state: {...state, node}, control}
}
