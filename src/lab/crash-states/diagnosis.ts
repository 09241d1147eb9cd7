// Reduces a crash state that does harm to the one operation or loss that causes it.
import type {NodeId} from '../../base/ids.ts'
import {type Culprit, culprit, culpritOfKill, culpritOfLoss} from '../../crash/diagnosis/causes.ts'
import {isChange, type Step} from '../../crash/model/disk-history.ts'
import {isTorn, nameOfSite} from '../../crash/model/power-loss.ts'
import {isSync} from '../../crash/trace/sites.ts'
import {firstWrites, numberOf} from './occurrences.ts'
import type {Harm} from './session.ts'
import {type CrashState, killAfter, withPowerLoss} from './timeline.ts'

export interface Failure {
  state: CrashState
  harm: Harm
}

export interface Diagnosis extends Failure {
  /** Undefined: the state has no operation to blame. */
  culprit: Culprit | undefined
}

/** Recovers from a state. Undefined: it does no harm, or there is no time left. */
export type Probe = (state: CrashState | undefined) => Promise<Failure | undefined>

/** If a kill still does harm after so many more changes, it has not interrupted an update. */
const UPDATE_STEPS_MAX = 32

export async function diagnose(failure: Failure, probe: Probe): Promise<Diagnosis> {
  const early = acknowledgedBeforeWrite(failure)
  if (early) return {...failure, culprit: early}
  const {state} = failure
  if (state.losses.size === 0) return diagnoseKill(failure, probe)
  const killed = await probe({...state, losses: new Map(), variant: undefined})
  const failedSync = injectedStep(state, step => isSync(step.operation))
  if (killed) return diagnoseKill(killed, probe)
  return failedSync ? {...failure, culprit: culprit('fsync-error-ignored', failedSync)} : diagnoseLoss(failure, probe)
}

/** A lost record that the trace shows being written only after the crash. */
function acknowledgedBeforeWrite({state, harm}: Failure): Culprit | undefined {
  const {timeline, cuts, atMs} = state
  const lost = harm.details.lost?.filter(send => (send.endedAtMs ?? Infinity) <= atMs) ?? []
  if (lost.length === 0) return undefined
  const writes = [...cuts].map(([node, cut]) => ({cut, steps: firstWrites(timeline, node)}))
  for (const send of lost) {
    const copies = writes.map(({cut, steps}) => ({cut, step: steps.get(numberOf(send))}))
    const late = copies.flatMap(({cut, step}) => (step && step.index >= cut ? step : []))
    if (2 * late.length > copies.length) return culprit('acknowledged-before-write', late[0])
  }
  return undefined
}

function injectedStep({timeline, node, cuts}: CrashState, matches = (_: Step) => true): Step | undefined {
  const steps = timeline.disk(node).steps.slice(timeline.firstSteps.get(node), cuts.get(node))
  return steps.find(step => step.operation.isInjected && matches(step))
}

/** Blames the first of the consecutive changes after which a kill does harm. */
async function diagnoseKill(failure: Failure, probe: Probe): Promise<Diagnosis> {
  const {timeline, cuts} = failure.state
  const node = blamedNode(failure)
  const disk = timeline.disk(node)
  const changes = disk.steps.slice(timeline.firstSteps.get(node), cuts.get(node)).filter(isChange)
  let first = failure
  const at = await firstHarmful(changes.length - 1, async earlier => {
    const found = await probe(killAfter(timeline, node, changes[earlier]))
    first = found ?? first
    return found !== undefined
  })
  const step: Step | undefined = changes[at]
  const ofKill = step && culpritOfKill(disk, step)
  const isLasting = ofKill?.cause === 'not-atomic' && changes.length - at > UPDATE_STEPS_MAX
  const found = isLasting ? culprit('not-recovered', step) : ofKill
  const injected = injectedStep(failure.state)
  if (!injected || found?.cause === 'rewritten-in-place' || (step && step.index < injected.index && first !== failure))
    return {...first, state: {...first.state, node, step}, culprit: found}
  // A short write that was never acknowledged is like any other incomplete write.
  const isOldLoss = failure.harm.details.lost?.some(send => (send.endedAtMs ?? Infinity) <= failure.state.atMs)
  const isIncomplete = !injected.operation.error && injected.index === step?.index && !isOldLoss
  return {...failure, culprit: culprit(isIncomplete ? 'incomplete-write' : 'error-ignored', injected)}
}

/** The start of the run of harmful positions that ends at `last`. It tries doubling distances, and then bisects. */
async function firstHarmful(last: number, isHarmful: (at: number) => Promise<boolean>): Promise<number> {
  let [harmless, harmful] = [-1, last]
  for (let distance = 1; harmful - harmless > 1; distance *= 2) {
    const at = harmless < 0 ? Math.max(0, last - distance) : (harmless + harmful) >> 1
    if (await isHarmful(at)) harmful = at
    else harmless = at
  }
  return harmful
}

/** All nodes crash in every state, so the one that suffers need not be the one whose site was tested. */
function blamedNode({state, harm}: Failure): NodeId {
  const {nodes = []} = harm.details
  return nodes.length === 0 || nodes.includes(state.node) ? state.node : nodes[0]
}

/** Looks for one site whose loss is enough, by bisection. */
async function diagnoseLoss(failure: Failure, probe: Probe): Promise<Diagnosis> {
  const {state} = failure
  const nodes = [...state.losses.keys()]
  const blamed = nodes.includes(blamedNode(failure)) ? blamedNode(failure) : nodes[0]
  const lost = [...(state.losses.get(blamed) ?? [])]
  let [simplest, sites] = [failure, [...new Set(lost.map(([step]) => nameOfSite(step)))]]
  while (sites.length > 1) {
    const [earlier, later] = [sites.slice(0, sites.length / 2), sites.slice(sites.length / 2)]
    const ofLater = await probe(withLossOf(later, state))
    const found = ofLater ?? (await probe(withLossOf(earlier, state)))
    if (!found) break
    ;[simplest, sites] = [found, ofLater ? later : earlier]
  }
  // An incomplete write is not the cause if its absence does the same harm.
  if (isTorn(lost[0][1])) simplest = (await probe(withLossOf(sites, state))) ?? failure
  const [[step, remainder]] = simplest.state.losses.get(blamed) ?? lost
  const cut = state.cuts.get(blamed) ?? 0
  const found = culpritOfLoss(state.timeline.disk(blamed), cut, step, {isTorn: isTorn(remainder)})
  const last = blamed === state.node ? state.step : state.timeline.disk(blamed).steps[cut - 1]
  return {...simplest, state: {...simplest.state, node: blamed, step: last}, culprit: found}
}

/** The same crash, in which only the changes of these sites are lost. */
function withLossOf(sites: readonly string[], state: CrashState): CrashState | undefined {
  const variant = {loses: 'sites', sites, fileSystem: state.variant?.fileSystem ?? 'posix'} as const
  return withPowerLoss(state, variant, [...state.losses.keys()])
}
