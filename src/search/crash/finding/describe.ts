// Puts a crash state into words: its headline, the operations around it, and what it has lost.

import type {OperationAtCrash} from '../../../base/contracts/crash-search.ts'
import {some} from '../../../base/lists.ts'
import {nodeNames} from '../../../base/node-names.ts'
import {formatCount} from '../../../base/units.ts'
import {grows, type Step} from '../../../disk/power-loss/states/disk-history.ts'
import {isTorn, keptBytes, type Remainder} from '../../../disk/power-loss/states/loss.ts'
import {describeOperation, shownPath, siteOf} from '../../../disk/tracer/sites.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import {injectedStep} from '../diagnosis/error.ts'
import type {Culprit} from '../diagnosis/patterns.ts'
import {isLasting} from '../plan/injections.ts'
import {type CrashState, cutOf, firstCrashOf, type Injection, isCleanStop, type Timeline} from '../trace/timeline.ts'
import {callWords, fileWords} from './file-words.ts'

/** Without a culprit, the last operation may have nothing to do with the harm, so the headline names no operation. */
export function headlineOf(finding: Pick<Diagnosis, 'state' | 'culprit' | 'cause'>): string {
  const {state} = finding
  const {timeline, step, losses} = state
  const culprit = shownCulpritOf(finding)
  if (culprit || timeline.injected || !step || isCleanStop(state)) return describeState(state, culprit)
  const first = firstCrashOf(state) ? ' from a first crash' : ''
  return `${losses.size > 0 ? 'power loss' : 'kill'} during ${timeline.phaseOf(step)}${first}`
}

/** Only a cause connects an operation that follows the crash with its harm. */
export function shownCulpritOf({
  state,
  culprit,
  cause,
}: Pick<Diagnosis, 'state' | 'culprit' | 'cause'>): Culprit | undefined {
  return cause || (culprit && culprit.step.index < cutOf(state, state.node)) || culprit?.step.operation.isInjected
    ? culprit
    : undefined
}

/**
 * Describes a crash, as in `kill after rename of manifest, during writes`. The text names the operation that has caused
 * the failure, or else the last operation. It also names an error that has preceded the crash.
 */
export function describeState(state: CrashState, culprit?: Culprit): string {
  const {event, phases, injected, origin} = state.timeline
  if (state.timeline.failure) return 'a run without any fault'
  if (event?.failed) return `${phases.at(-1)?.name}, without a crash`
  if (!culprit && isCleanStop(state)) return 'restart after a clean stop'
  const earlier = origin?.timeline.injected
  if (earlier && !injected && culprit?.step.operation.isInjected)
    return `${errorWords(origin.timeline)} in ${operationWords(earlier.step, earlier.source)}, then a restart and a ${faultWords(state)}`
  const faults = injectedStep(state) ? describeError(state, culprit) : describeCrash(state, culprit)
  if (injected?.from) return `restart, then ${faults}`
  return firstCrashOf(state) ? `${faults} from a first crash` : faults
}

function describeError(state: CrashState, culprit: Culprit | undefined): string {
  const {timeline, atMs, losses} = state
  const {step, source} = timeline.injected as Injection
  if (culprit && !culprit.step.operation.isInjected)
    return `${errorWords(timeline)} in ${callWords(step)}, then a ${describeCrash(state, culprit)}`
  // A cluster is killed at the end of such a run, but a command has ended by itself.
  const hasEnded = timeline.printedBy !== undefined && atMs >= timeline.endedAtMs && losses.size === 0
  return `${errorWords(timeline)} in ${operationWords(step, source)}${hasEnded ? '' : `, then a ${faultWords(state)}`}`
}

function describeCrash(state: CrashState, culprit: Culprit | undefined): string {
  const {timeline} = state
  const {injected} = timeline
  const fault = faultWords(state)
  if (injected?.fault === 'all-nodes') {
    const words = culprit ? operationWords(culprit.step, timeline) : operationWords(injected.step, injected.source)
    return `${fault} of each node after ${words}`
  }
  const step = culprit?.step ?? state.step
  if (!step) return `${fault} before the first file operation`
  // For a write through a mapping, the trace has the time at which the write was seen, and not when it was made.
  if (step.operation.isMapped) return `${fault} after write of ${fileWords(step)} through a mapping`
  return `${fault} ${step.index < cutOf(state, state.node) ? 'after' : 'before'} ${operationWords(step, timeline)}`
}

/** An error that would have lasted counts as a single one unless the program has repeated the call. */
function errorWords(run: Timeline): string {
  const {node, rule} = run.injected as Injection
  const failures = run.ownSteps(node).filter(({operation}) => operation.isInjected)
  return isLasting(rule) && failures.length > 1 ? 'lasting error' : 'error'
}

function faultWords({losses}: CrashState): string {
  return losses.size > 0 ? 'power loss' : 'kill'
}

function operationWords(step: Step, timeline: Timeline): string {
  return `${callWords(step)}, during ${timeline.phaseOf(step)}`
}

/** The operations near the crash, those near the cause of the failure, and the first few operations that were lost. */
export function operationsAround(state: CrashState, guilty: Step | undefined, distance: number): OperationAtCrash[] {
  const {steps} = state.timeline.disk(state.node)
  const cut = cutOf(state, state.node)
  const loss = state.losses.get(state.node)
  const around = (index: number, reach: number): Step[] => steps.slice(Math.max(0, index - reach), index + reach)
  const half = Math.floor(distance / 2)
  const ofCause = guilty ? [...around(guilty.index, half), guilty] : []
  const shown = new Set([...around(cut, distance), ...ofCause, ...[...(loss?.keys() ?? [])].slice(0, half)])
  const outcomeOf = (step: Step): OperationAtCrash['outcome'] => {
    const remainder = loss?.get(step)
    if (step.index >= cut) return step === guilty && step.operation.isMapped && loss ? 'discarded' : 'later'
    if (step.operation.isInjected) return 'failed'
    if (remainder) return isTorn(remainder) ? 'torn' : 'discarded'
    if (step.failedAt < cut) return loss ? 'discarded' : 'kept'
    return step.durableAt < cut ? 'durable' : 'kept'
  }
  const requests = state.timeline.requestsBy?.(state.atMs) ?? []
  const requestOf = ({index, operation: {endedMs: atMs}}: Step): Pick<OperationAtCrash, 'request' | 'response'> => {
    const sent = requests.find(({beganMs, endedMs}) => beganMs < atMs && atMs <= endedMs)
    if (!sent) return {}
    const isLast = (steps.at(index + 1)?.operation.endedMs ?? Infinity) > sent.endedMs
    return {request: sent.request, ...(isLast && sent.response !== undefined && {response: sent.response})}
  }
  return [...shown]
    .sort((a, b) => a.index - b.index)
    .map(step => ({
      index: step.index,
      call: siteOf(step.operation).call,
      path: shownPath(step.operation.path || step.operation.to),
      text: describeOperation(step.operation),
      outcome: outcomeOf(step),
      ...(step === guilty && {isCause: true as const}),
      ...requestOf(step),
    }))
}

/** The result of `operationsAround` as lines of text. */
export function traceLines(state: CrashState, guilty: Step | undefined, distance: number): string[] {
  const prefix = state.cuts.size > 1 ? `n${state.node} ` : ''
  return operationsAround(state, guilty, distance).flatMap(({index, text, outcome}, at, all) => {
    const marks = [
      (outcome === 'discarded' || outcome === 'torn') && outcome,
      index === cutOf(state, state.node) - 1 && 'crash',
    ]
    const mark = marks.some(Boolean) ? `   <- ${marks.filter(Boolean).join(', ')}` : ''
    const writebacks = state.timeline
      .disk(state.node)
      .writebacks.filter(({cut}) => cut === index + 1)
      .map(({path}) => `${prefix}sync_file_range ${shownPath(path)}, which makes nothing durable`)
    return [
      ...(at > 0 && index > all[at - 1].index + 1 ? ['…'] : []),
      `${prefix}${text}${mark}`,
      ...new Set(writebacks),
    ]
  })
}

export function describeLosses(state: CrashState): string[] {
  const {timeline, losses, node} = state
  const disk = timeline.disk(node)
  const failed = losses.has(node) ? disk.failedWritesAt(cutOf(state, node)) : []
  const lost = [...(losses.get(node) ?? [])].map(([step, remainder]) => describeLoss(step, remainder))
  const others = [...losses.keys()].filter(other => other !== node)
  return [
    ...failed.slice(-1).map(step => `the pages of ${describeOperation(step.operation)}`),
    ...(lost.length > 0 ? [some([...new Set(lost)])] : []),
    ...(others.length > 0 ? [`${lost.length > 0 ? 'the same' : 'unsynced changes'} on ${nodeNames(others)}`] : []),
    ...(disk.unobservedFrom < cutOf(state, node) ? ['changes to mapped files since their last sync'] : []),
  ]
}

function describeLoss(step: Step, remainder: Remainder): string {
  const {operation} = step
  const {from, to, keepsSize, gap} = remainder
  if (!isTorn(remainder))
    return `${describeOperation(operation, {brief: true})}${keepsSize ? ' (it reads as zeros)' : ''}`
  const lost = formatCount(operation.length - keptBytes(remainder))
  const hasStart = from === operation.at
  const hasEnd = to === operation.at + operation.length
  const part = gap
    ? `${lost} bytes at ${formatCount(gap.from)}`
    : hasStart || hasEnd
      ? `the ${hasEnd ? 'first' : 'last'} ${lost} bytes`
      : `all but ${formatCount(to - from)} bytes at ${formatCount(from)}`
  return `${from === to ? 'the data' : part} of ${describeOperation(operation)}${keepsSize && grows(step) ? ', with its length kept' : ''}`
}
