// Gets the stacks of Python and Node.js for a finding. Their hooks are slow and change the program, so only an extra
// run of its timeline has them, and nothing else is taken from that run. So it is with Java under the tracer.
import type {CallStack} from '../../../base/contracts/source-lines.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {extensionFramesOf, isOfInterpreter, lacksJavaFrames} from '../../../disk/source-lines/interpreters/callers.ts'
import type {FileOperation} from '../../../disk/tracer/records.ts'
import {stackOf} from '../../../disk/tracer/stacks.ts'
import type {Finding} from '../finding/finding.ts'
import type {Budget} from '../scheduling/budget.ts'
import type {HookedRunLimits, Subject} from '../subject.ts'
import {cutOf, type Timeline} from '../trace/timeline.ts'
import {injectedStep} from './error.ts'
import {SameCaller} from './same-caller.ts'

/** The extra run may take so many times as long as the original, and at least this long. */
const LIMIT = {factor: 10, minMs: 30_000}

type TimeLeft = Pick<Budget, 'msForStacks'>

type Located = Pick<Finding, 'subject' | 'state' | 'recovery'>

/** After a failure, it lacks `reachedMs`, or both. */
interface ExtraRun {
  callers?: SameCaller
  reachedMs?: number
}

const extraRuns = new WeakMap<Timeline, ExtraRun>()

export async function withInterpreterStacks(finding: Finding, budget: TimeLeft): Promise<Finding> {
  const stacks = await stacksOf(stepsOf(finding), finding, budget)
  return stacks.size > 0 ? {...finding, stacks} : finding
}

/** Makes the extra run that `knownInterpreterStack` needs for this step. With `isWhole`, that covers all its trace. */
export async function learnInterpreterStack(
  step: Step,
  finding: Located,
  budget: TimeLeft,
  isWhole: boolean,
): Promise<void> {
  await stacksOf([step], finding, budget, isWhole)
}

/** Undefined: no extra run has shown the stack of this operation of the timeline. */
export function knownInterpreterStack(timeline: Timeline, operation: FileOperation): CallStack | undefined {
  const frames = extraRuns.get(timeline)?.callers?.framesOf(operation) ?? []
  return frames.length > 0 ? stackOf([...extensionFramesOf(operation), ...frames]) : undefined
}

async function stacksOf(
  wanted: readonly Step[],
  finding: Located,
  budget: TimeLeft,
  isWhole = false,
): Promise<Map<Step, CallStack>> {
  const {subject, state} = finding
  const stacks = new Map<Step, CallStack>()
  let left = wanted.filter(
    ({operation}) => isOfInterpreter(operation) || (subject.canPreload && lacksJavaFrames(operation)),
  )
  // A recovery inherits the steps that were not durable at the first crash.
  const last = finding.recovery?.timeline ?? state.timeline
  for (let timeline: Timeline | undefined = last; timeline && left.length > 0; ) {
    const own = operationsOf(timeline)
    const steps = left.filter(({operation}) => own.has(operation))
    if (steps.length > 0) await makeExtraRun(steps, timeline, subject, budget, isWhole)
    for (const step of steps) {
      const stack = knownInterpreterStack(timeline, step.operation)
      if (stack) stacks.set(step, stack)
    }
    left = left.filter(({operation}) => !own.has(operation))
    timeline = timeline.origin?.timeline
  }
  return stacks
}

function stepsOf({state, culprit, recovery}: Finding): Step[] {
  const last = state.timeline.disk(state.node).steps[cutOf(state, state.node) - 1]
  const lost = [...state.losses.values()].flatMap(loss => [...loss.keys()])
  const shown = [culprit?.step, culprit?.inHandler, recovery?.step, injectedStep(state), state.step, last, ...lost]
  return shown.filter(step => step !== undefined)
}

function operationsOf(timeline: Timeline): Set<FileOperation> {
  return new Set([...timeline.disks.keys()].flatMap(node => timeline.ownSteps(node).map(step => step.operation)))
}

/**
 * A long script is repeated only as far as these steps. If that does not explain the first of them, or ends before
 * those of a later finding, it is repeated once more, to its end.
 */
async function makeExtraRun(
  steps: readonly Step[],
  timeline: Timeline,
  subject: Subject,
  budget: TimeLeft,
  isWhole: boolean,
): Promise<void> {
  const untilMs = isWhole ? Infinity : steps.reduce((ms, {operation}) => Math.max(ms, operation.endedMs), -Infinity)
  const isPreloaded = lacksJavaFrames(steps[0].operation)
  const run = extraRuns.get(timeline) ?? (await repeat(timeline, subject, budget, {untilMs, isPreloaded}))
  extraRuns.set(timeline, run)
  const {callers, reachedMs = Infinity} = run
  const isEnough = untilMs <= reachedMs && callers?.framesOf(steps[0].operation).length !== 0
  if (isEnough || reachedMs === Infinity) return
  const whole = await repeat(timeline, subject, budget, {untilMs: Infinity, isPreloaded})
  extraRuns.set(timeline, whole.reachedMs === undefined ? {callers} : whole)
}

async function repeat(
  timeline: Timeline,
  subject: Subject,
  budget: TimeLeft,
  how: Omit<HookedRunLimits, 'withinMs'>,
): Promise<ExtraRun> {
  const usualMs = timeline.endedAtMs - timeline.phases[0].fromMs
  const withinMs = Math.min(budget.msForStacks, Math.max(LIMIT.minMs, LIMIT.factor * usualMs))
  if (withinMs <= 0) return {}
  const run = await subject.repeatWithHooks?.(timeline, {...how, withinMs}).catch(() => undefined)
  return run ? {callers: new SameCaller(timeline, run), reachedMs: run.reachedMs} : {}
}
