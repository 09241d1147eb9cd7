// Finds the operation whose loss does harm.

import {nameOfSite} from '../../../disk/power-loss/states/power-loss.ts'
import {PAGE_BYTES} from '../../../disk/power-loss/states/sparse-file.ts'
import {isChange, isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import type {Failure} from '../subject.ts'
import {asKill, keeping, type LostStep, lostSteps} from '../trace/state-losses.ts'
import {type CrashState, cutOf, killAt, killBefore} from '../trace/timeline.ts'
import {losingSite, sameDamageAfter} from './altered-states.ts'
import {type Experiments, fails, type Hypothesis, type Probe} from './hypothesis.ts'
import {explainKill} from './kill.ts'
import {culprit, emptiedBefore, renameAfter} from './patterns.ts'

/** A kill at the same moment must be harmless. */
export async function explainPowerLoss(failure: Failure, experiments: Experiments): Promise<Hypothesis | undefined> {
  const {probe} = experiments
  const reduced = await withFewerSites(await onOneNode(failure, probe), probe)
  const {state, control, guilty} = await isolate(reduced, probe)
  const {timeline} = state
  const {node, step} = guilty
  const disk = timeline.disk(node)
  const cut = cutOf(state, node)
  const site = nameOfSite(step)
  const last = node === state.node ? state.step : disk.steps[cut - 1]
  const tested = {state: {...state, node, step: last}, control, lost: {site, isTorn: false}}
  const rename = step.entries.length > 0 ? undefined : renameAfter(disk, step, cut)
  if (rename) return {...tested, culprit: culprit('renamed-before-fsync', rename)}
  // The state of an earlier kill lacks a write through a mapping, even if a real kill would leave it.
  const isOwnBug = step.operation.isMapped || (experiments.separatesBugs && isLeftUnsynced(state, guilty))
  const ofKill = isOwnBug ? undefined : await explainByKill(state, guilty, experiments)
  if (ofKill) return ofKill
  if (step.entries.length > 0) return {...tested, culprit: culprit('directory-not-synced', step)}
  // An incomplete write is the cause only if its absence does no harm.
  const whole = losingSite(state, site, state.losses.keys())
  const isIncomplete = !(await fails(probe, whole ?? killBefore(timeline, guilty)))
  if (!isIncomplete || (await isOvertaken(state, guilty, probe)))
    return {...tested, culprit: culprit('not-synced', step)}
  return {...tested, culprit: culprit('incomplete-write', step), lost: {site, isTorn: guilty.isTorn}}
}

/** Has the program acknowledged something without syncing this step? A server may, while that sync is under way. */
function isLeftUnsynced({timeline, atMs}: CrashState, {node, step}: LostStep): boolean {
  const hasAcknowledged = timeline.acknowledgements().some(one => one.atMs > step.operation.endedMs && one.atMs <= atMs)
  return hasAcknowledged && (timeline.printedBy !== undefined || step.durableAt >= timeline.disk(node).steps.length)
}

/** Is the loss harmless until a later change survives that does not merely continue the write? */
async function isOvertaken(state: CrashState, {node, step}: LostStep, probe: Probe): Promise<boolean> {
  const {timeline, losses} = state
  const later = timeline
    .disk(node)
    .steps.slice(step.index + 1, cutOf(state, node))
    .filter(isChange)
  const writes = later.filter(one => isWrite(one) && one.inode === step.inode)
  const last = writes.reduce((previous, next) => (continues(next, previous) ? next : previous), step)
  if (losses.size > 1 || !later.some(({index}) => index > last.index)) return false
  return !(await fails(probe, sameDamageAfter({...state, node}, last)))
}

/** Whole pages that are overwritten one after another are separate updates. */
function continues({operation: {at}, newBlocksFrom}: Step, {operation: before}: Step): boolean {
  return at === before.at + before.length && (at % PAGE_BYTES !== 0 || newBlocksFrom < Infinity)
}

/** If a kill can leave the file in the same condition, an fsync would not be enough, so the kill is reported. */
async function explainByKill(
  state: CrashState,
  guilty: LostStep,
  experiments: Experiments,
): Promise<Hypothesis | undefined> {
  const {probe} = experiments
  const {node, step} = guilty
  // A step that a recovery has inherited can be interrupted only in the run that has made it.
  const {origin} = state.timeline
  const timeline = origin && !state.timeline.ownSteps(node).includes(step) ? origin.timeline : state.timeline
  const [{violation}] = (await probe(state)).failures
  const emptied = step.entries.length > 0 ? undefined : emptiedBefore(timeline.disk(node), step)
  const kills = [...(emptied ? [killAt(timeline, node, emptied.operation.endedMs)] : []), killBefore(timeline, guilty)]
  for (const kill of kills) {
    const [failure] = (await probe(kill)).failures
    const found = failure?.violation.harm === violation.harm ? await explainKill(failure, experiments) : undefined
    // An unsynced write through a mapping is another bug, because no kill loses it.
    if (!found || found.state.losses.size > 0) continue
    // Other writes of the site may still show a missing fsync.
    const isWholeSite = found.culprit.step.operation === emptied?.operation || step.entries.length > 0
    return isWholeSite ? {...found, lost: {site: nameOfSite(step), isTorn: false}} : found
  }
  return undefined
}

async function onOneNode({state, violation: {nodes = []}}: Failure, probe: Probe): Promise<CrashState> {
  const harmed = nodes.find(node => state.losses.has(node))
  if (harmed === undefined) return state
  const alone = keeping(state, ({node}) => node !== harmed)
  return (await fails(probe, alone)) ? alone : state
}

function sitesOf(state: CrashState): string[] {
  return [...new Set(lostSteps(state).map(({step}) => nameOfSite(step)))]
}

/** Halves the sites that are lost, for as long as one half does harm alone. */
async function withFewerSites(state: CrashState, probe: Probe): Promise<CrashState> {
  const sites = sitesOf(state)
  if (sites.length < 2) return state
  for (const half of [sites.slice(0, sites.length / 2), sites.slice(sites.length / 2)]) {
    const smaller = keeping(state, ({step}) => half.includes(nameOfSite(step)))
    if (await fails(probe, smaller)) return withFewerSites(smaller, probe)
  }
  return state
}

/** Lets more and more of the lost operations survive, oldest first. The one that ends the harm is guilty. */
async function isolate(
  state: CrashState,
  probe: Probe,
): Promise<{state: CrashState; control: CrashState; guilty: LostStep}> {
  const lost = lostSteps(state)
  // Whether one surviving copy saves a record depends on the election, so several nodes are treated alike.
  const isOneFile = state.variant?.loses !== 'others' && lost.every(({step}) => step.inode === lost[0].step.inode)
  const isOneUnit = state.losses.size > 1 || isOneFile
  if (isOneUnit && sitesOf(state).length === 1) return {state, control: asKill(state), guilty: lost[0]}
  const keepingFirst = (count: number): CrashState => {
    const kept = new Set(lost.slice(0, count).map(({step}) => step))
    return keeping(state, ({step}) => kept.has(step))
  }
  let harmful = 0
  let harmless = lost.length
  while (harmless - harmful > 1) {
    const count = (harmful + harmless) >> 1
    if (await fails(probe, keepingFirst(count))) harmful = count
    else harmless = count
  }
  return {state: keepingFirst(harmful), control: keepingFirst(harmless), guilty: lost[harmful]}
}
