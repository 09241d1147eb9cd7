// Checks the predictions of the causes in causes.ts. Most need one or two states, many of which the search for the
// guilty operation has checked already.
import type {DiskHistory} from '../../../disk/power-loss/states/disk-history.ts'
import {keptBytes} from '../../../disk/power-loss/states/loss.ts'
import {isChange, isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import {isRead} from '../../../disk/tracer/sites.ts'
import {type Failure, harmKindOf} from '../subject.ts'
import {firstWrites} from '../trace/acknowledgements.ts'
import {keeping, lostSteps, withPowerLoss} from '../trace/state-losses.ts'
import {type CrashState, cutOf, firstCrashOf, isOfCommand, killAt, killBefore} from '../trace/timeline.ts'
import {
  losingSite,
  sameDamageAfter,
  type Tear,
  tornAt,
  withoutEarlierContents,
  withoutFile,
  withSteps,
} from './altered-states.ts'
import type {Hypothesis, Probe} from './hypothesis.ts'
import {UPDATE_STEPS_MAX} from './kill.ts'
import {empties, laterOnFile} from './patterns.ts'
import {firstRunOf, runOf} from './same-faults.ts'
import {threadOf} from './threads.ts'
import {contentsAfter, emptiedFor, isContinuedBy, reuseBefore, rewriteWith} from './writes.ts'

/** A failure whose guilty operation is known, and the means to check other states. */
export interface Isolated extends Pick<Failure, 'state' | 'violation'>, Pick<Hypothesis, 'culprit' | 'lost'> {
  probe: Probe
}

/** False: the prediction has failed, or cannot be checked. A step: it holds, and the cause names that step. */
export type Outcome = boolean | Step | undefined

/** A state that does not exist, or whose check has no verdict, neither passes nor fails. */
async function passes({probe}: Isolated, state: CrashState | undefined): Promise<boolean> {
  return state !== undefined && (await probe(state)).passed > 0
}

async function fails({probe}: Isolated, state: CrashState | undefined): Promise<boolean> {
  return state !== undefined && (await probe(state)).failures.length > 0
}

export function diskOf({state}: Pick<Isolated, 'state'>): DiskHistory {
  return state.timeline.disk(state.node)
}

/** The first lost step of the site whose loss does harm. */
export function lostStepOf({state, lost}: Pick<Isolated, 'state' | 'lost'>): Step | undefined {
  return lostSteps(state).find(({node, step}) => node === state.node && step.site === lost?.site)?.step
}

function isKill({state, culprit}: Isolated): boolean {
  return state.losses.size === 0 && !culprit.step.operation.isInjected
}

function killRightAfter({state: {timeline, node}}: Isolated, step: Step): CrashState {
  return killAt(runOf(timeline, step), node, step.operation.endedMs)
}

function killRightBefore({state: {timeline, node}}: Isolated, step: Step): CrashState {
  return killBefore(runOf(timeline, step), {node, step})
}

/** Those that the program has made before its first acknowledgement after this step. */
function beforeAcknowledgement({state}: Isolated, after: Step, steps: readonly Step[]): Step[] {
  const next = state.timeline.acknowledgements().find(({atMs}) => atMs > after.operation.endedMs)
  return steps.filter(({operation}) => operation.endedMs < (next?.atMs ?? Infinity))
}

/** Returns the first of these lists of later steps with which the kill passes. */
async function firstToPass(failure: Isolated, lists: ReadonlyArray<readonly Step[]>): Promise<readonly Step[]> {
  for (const steps of lists)
    if (steps.length > 0 && (await passes(failure, withSteps(failure.state, steps)))) return steps
  return []
}

export async function passesWithoutStaleContents(failure: Isolated): Promise<Outcome> {
  const {state, culprit} = failure
  const reuse = reuseBefore(diskOf(failure), cutOf(state, state.node), culprit.step)
  if (!reuse) return false
  for (const keepsSize of [true, false])
    if (await passes(failure, withoutEarlierContents(state, reuse, keepsSize))) return reuse
  return false
}

export function passesWithoutFile(failure: Isolated): Promise<boolean> {
  return passes(failure, withoutFile(failure.state, failure.culprit.step))
}

/** A log that is renamed when it is full has the same pattern, but recovery needs its records before the rename. */
export async function needsNoFileUntilRename(failure: Isolated): Promise<Outcome> {
  const {step} = failure.culprit
  const rename = laterOnFile(diskOf(failure), step).find(({operation}) => operation.kind === 'rename')
  if (!rename || !(await passesWithoutFile(failure))) return false
  return passes(failure, withoutFile(killRightBefore(failure, rename), step))
}

/** `kind`: the operation that has left the file empty. */
export async function passesOnceFilled(failure: Isolated, kind: 'create' | 'truncate'): Promise<boolean> {
  const {step} = failure.culprit
  const disk = diskOf(failure)
  const emptied = step.operation.kind === 'create' || empties(step) ? step : emptiedFor(disk, step)
  if (emptied?.operation.kind !== kind || step.operation.isInjected) return false
  if (step !== emptied && !(await recoversFromTornAppend(failure))) return false
  // After a power loss, the control has the whole write.
  if (!isKill(failure)) return step !== emptied
  const rest = contentsAfter(disk, emptied).filter(({index}) => index > step.index)
  const untilFirstWrite = rest.slice(0, rest.findIndex(isWrite) + 1)
  return (await firstToPass(failure, [beforeAcknowledgement(failure, step, rest), rest, untilFirstWrite])).length > 0
}

/** The first record of a log looks like a header, but a later record that is torn in the same way fails too. */
async function recoversFromTornAppend(failure: Isolated): Promise<boolean> {
  const append = tornAppendOf(failure)
  return append === undefined || passes(failure, append)
}

/** A crash during a later append at the guilty site. Undefined: the files of that site are written only once. */
function tornAppendOf({state, culprit: {step}}: Pick<Isolated, 'state' | 'culprit'>): CrashState | undefined {
  const {node, losses} = state
  const run = firstRunOf(state.timeline)
  const disk = run.disk(node)
  const acknowledgements = run.acknowledgements()
  const isAppend = (write: Step): boolean => {
    if (write.site !== step.site || !isWrite(write) || write.operation.at === 0 || write.operation.length < 2)
      return false
    const previous = disk.steps.slice(0, write.index).findLast(one => one.inode === write.inode && isWrite(one))
    if (!previous || !isContinuedBy(previous, write)) return false
    if (previous.durableAt < Infinity) return previous.durableAt < write.index
    return acknowledgements.some(({atMs}) => previous.operation.endedMs < atMs && atMs < write.operation.endedMs)
  }
  const remainder = losses.get(node)?.get(step)
  const tear: Tear = {hasFirstHalf: !remainder || keptBytes(remainder) > 0, keepsSize: remainder?.keepsSize ?? false}
  const append = run.ownSteps(node).find(isAppend)
  return append && tornAt(run, node, append, tear)
}

/** For a file that is overwritten from its beginning to its end, without a truncation before that. */
export async function passesOnceOverwritten(failure: Isolated): Promise<boolean> {
  const {state, culprit} = failure
  const {step} = culprit
  // An error has cut the writes short, so only the run without the error has them all.
  const injected = step.operation.isInjected ? state.timeline.injected : undefined
  const planned = injected?.step ?? step
  const rewrite = rewriteWith((injected?.source ?? state.timeline).disk(state.node), planned)
  if (!rewrite) return false
  const rest = rewrite.flatMap(one => (one.index >= planned.index ? {...one, inode: step.inode} : []))
  const interrupted = injected ? killRightAfter(failure, step) : state
  return (await fails(failure, interrupted)) && passes(failure, withSteps(interrupted, rest))
}

/** Returns the step that completes the interrupted update: the first with which the same kill passes. */
export async function endOfUpdate(failure: Isolated): Promise<Step | undefined> {
  if (!isKill(failure)) return undefined
  const steps = await firstToPass(failure, restsOfUpdate(failure))
  let harmful = 0
  let harmless = steps.length
  while (harmless - harmful > 1) {
    const count = (harmful + harmless) >> 1
    if (await passes(failure, withSteps(failure.state, steps.slice(0, count)))) harmless = count
    else harmful = count
  }
  return steps[harmless - 1]
}

/** An update ends with its request, unless a background thread makes it, or a command prints in its middle. */
function restsOfUpdate(failure: Isolated): Step[][] {
  const {state, culprit} = failure
  const {timeline, node} = state
  const {step, harmlessAfter} = culprit
  const later = diskOf(failure)
    .steps.slice(step.index + 1, (harmlessAfter?.index ?? Infinity) + 1)
    .filter(isChange)
  const ofThread = isOfCommand(timeline) ? later : later.filter(one => threadOf(one) === threadOf(step))
  const request = timeline.requestsBy?.(Infinity).find(({endedMs}) => endedMs >= step.operation.endedMs)
  const ofRequest = request && later.filter(({operation}) => operation.endedMs <= request.endedMs)
  const isOfRequest = ofRequest && threadOf(step) === threadOf(timeline.ownSteps(node)[0])
  const lists = [ofRequest ?? beforeAcknowledgement(failure, step, later), ...(isOfRequest ? [] : [ofThread])]
  return lists.map(steps => steps.slice(0, UPDATE_STEPS_MAX))
}

export function isDeletion({operation: {kind}}: Step): boolean {
  return kind === 'unlink' || kind === 'rmdir'
}

export async function endsWithAnotherChange(failure: Isolated): Promise<Outcome> {
  const end = await endOfUpdate(failure)
  return end && !isDeletion(end) && end
}

export async function failsOnlyWhileIncomplete(failure: Isolated): Promise<boolean> {
  const {state, culprit} = failure
  const {step} = culprit
  if (!isWrite(step)) return false
  if (step.operation.isInjected)
    return (
      (await hasSameHarm(failure, killRightAfter(failure, step))) && passes(failure, killRightBefore(failure, step))
    )
  // A kill between two whole records of one update has the same pattern as one between a header and its body.
  if (isKill(failure))
    return fails(failure, tornAt(state.timeline, state.node, step, {hasFirstHalf: true, keepsSize: false}))
  return (await passes(failure, withoutWrite(failure, step))) && fails(failure, damageAlone(failure, step))
}

export async function failsOnlyOnceReliedOn(failure: Isolated): Promise<Outcome> {
  const {culprit} = failure
  // No state has such a write before its sync, and the control has differed in nothing else.
  if (culprit.step.operation.isMapped && culprit.pattern === 'not-synced') return true
  const step = lostStepOf(failure)
  if (!step) return false
  const holds =
    (await fails(failure, withoutWrite(failure, step))) || (await passes(failure, damageAlone(failure, step)))
  return holds && step
}

/** The same crash, in which nothing is left of the lost write, or of the later writes to its file. */
function withoutWrite(failure: Isolated, step: Step): CrashState {
  const {state} = failure
  return losingSite(state, step.site, state.losses.keys()) ?? killRightBefore(failure, step)
}

/** The same damage, before any change that does not merely continue the write. */
function damageAlone(failure: Isolated, step: Step): CrashState {
  const {state} = failure
  const later = diskOf(failure)
    .steps.slice(step.index + 1, cutOf(state, state.node))
    .filter(isChange)
  let last = step
  for (const next of later) if (next.inode === step.inode && isContinuedBy(last, next)) last = next
  return state.losses.size > 1 || last === (later.at(-1) ?? step) ? state : sameDamageAfter(state, last)
}

/** A log that is never synced has the same pattern if it is renamed, but its loss does harm before that too. */
export async function passesBeforeRename(failure: Isolated): Promise<boolean> {
  const {state, culprit, lost} = failure
  const ofSite = lost && losingSite(killRightBefore(failure, culprit.step), lost.site, [state.node])
  return passes(failure, ofSite && keeping(ofSite, ({step}) => step.inode !== culprit.step.inode))
}

export async function failsWithoutNameAlone(failure: Isolated): Promise<boolean> {
  const {state, culprit} = failure
  const losesOnlyNames = lostSteps(state).every(({step}) => step.site === culprit.step.site)
  return fails(failure, losesOnlyNames ? state : losingSite(state, culprit.step.site, state.losses.keys()))
}

/** A recovery that drops the last record, or that needs a clean close after a first crash, has the same pattern. */
export async function survivesOnceWritten(failure: Isolated): Promise<boolean> {
  const {state, culprit, violation, probe} = failure
  const {timeline, node} = state
  const lost = violation.lost ?? []
  if (timeline.printedBy) {
    const isStored = timeline
      .ownSteps(node, cutOf(state, node))
      .some(step => lost.some(id => timeline.hasValueOf?.(id, step)))
    const written = {...killRightAfter(failure, culprit.step), atMs: state.atMs}
    return !isStored && !firstCrashOf(state) && passes(failure, written)
  }
  const id = lost.find(one => firstWrites(timeline, node).get(one) === culprit.step)
  if (id === undefined) return false
  const times = [...timeline.disks.keys()].flatMap(one => firstWrites(timeline, one).get(id)?.operation.endedMs ?? [])
  const {passed, failures} = await probe(killAt(timeline, node, Math.max(...times)))
  // That kill may lose the next record in the same way.
  return passed > 0 || failures.some(one => one.violation.lost?.includes(id) === false)
}

/** The kill that precedes the first restart or reopening after the error. Undefined: the crash precedes that. */
function beforeRecoveryFromError({state, culprit: {step}}: Isolated): CrashState | undefined {
  const run = runOf(state.timeline, step)
  let last = state
  while (last.timeline !== run && last.timeline.origin) last = last.timeline.origin
  const reopening = run
    .requestsBy?.(last.atMs)
    .find(({request, beganMs}) => request.startsWith('open') && beganMs >= step.operation.endedMs)
  if (reopening) return killAt(run, state.node, reopening.beganMs)
  return last === state ? undefined : last
}

/** The same power loss, before the first recovery that follows the failed fsync. */
function sameLossBeforeRecovery(failure: Isolated): CrashState {
  const {state} = failure
  const kill = beforeRecoveryFromError(failure)
  if (!kill) return state
  const [lost] = lostSteps(state)
  const ofSite = lost && losingSite(kill, lost.step.site, [state.node])
  return ofSite ?? withPowerLoss(kill, {loses: 'nothing', fileSystem: 'posix'}, [state.node]) ?? kill
}

export function failsBeforeRecovery(failure: Isolated): Promise<boolean> {
  return fails(failure, sameLossBeforeRecovery(failure))
}

export function passesBeforeRecovery(failure: Isolated): Promise<boolean> {
  return passes(failure, sameLossBeforeRecovery(failure))
}

export async function passesBeforeCleanUp(failure: Isolated): Promise<Outcome> {
  const {inHandler} = failure.culprit
  if (!inHandler || !(await passes(failure, killRightBefore(failure, inHandler)))) return false
  return (await fails(failure, killRightAfter(failure, inHandler))) && inHandler
}

/** A program that crashes on what its error has damaged has the same pattern, but fails at its next start too. */
export async function leavesIntactDisk(failure: Isolated): Promise<boolean> {
  return failure.violation.harm === 'exit' && passes(failure, failure.state)
}

/** If such a kill fails too, no handling of the error could have helped, and the recovery is at fault. */
export function passesRightAfterError(failure: Isolated): Promise<boolean> {
  return passes(failure, killRightAfter(failure, failure.culprit.step))
}

/** A program that only crashes at the error has the same pattern, but leaves a disk that passes. */
export async function passesRightAfterFailedRead(failure: Isolated): Promise<boolean> {
  const {state, culprit, violation} = failure
  if (!isRead(culprit.step.operation) || (await losesOnlyLaterWrite(failure))) return false
  if (!(await passesRightAfterError(failure))) return false
  return violation.harm !== 'exit' || fails(failure, state)
}

/** A write that is acknowledged after the failed call was not on the disk yet. */
async function losesOnlyLaterWrite(failure: Isolated): Promise<boolean> {
  const {state, culprit, violation} = failure
  const {endedMs} = culprit.step.operation
  const later = state.timeline.acknowledgements().filter(({atMs}) => endedMs < atMs && atMs <= state.atMs)
  if (violation.lost?.length) return later.some(({id}) => id === violation.lost?.[0])
  // The check of a command does not say what is lost, so it gets the same disk without the later output.
  return isOfCommand(state.timeline) && later.length > 0 && passes(failure, {...state, atMs: endedMs})
}

async function hasSameHarm(failure: Isolated, state: CrashState): Promise<boolean> {
  const {failures} = await failure.probe(state)
  return failures.some(other => harmKindOf(other) === harmKindOf(failure))
}
