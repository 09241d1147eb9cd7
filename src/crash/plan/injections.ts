// Crash states that no trace contains: the program runs again, with a fault at one site.
import {constants} from 'node:os'
import type {FaultRule} from '../../io/node/file-trace/control.ts'
import {grows, isChange, type Step} from '../model/disk-history.ts'
import type {FaultPeriod} from '../subject.ts'
import {isSync, pathMatcher, siteOf} from '../trace/sites.ts'
import {endOf, type Injection, killAfter, killAt, type Occurrence, type Timeline} from '../trace/timeline.ts'
import type {Crash, PlanOptions} from './task.ts'

const {EIO, ENOSPC} = constants.errno

type Action = Pick<FaultRule, 'action' | 'value'>

/** The errors that an operation can meet. */
export function errorsAt(source: Timeline, at: Occurrence): Injection[] {
  return errorsFor(at.step).map(action => ({...at, source, fault: 'error', rule: ruleFor(source, at, action)}))
}

export function errorsFor(step: Step): Action[] {
  const {kind, isMapped} = step.operation
  const eio = {action: 'fail', value: EIO} as const
  if (isMapped || kind === 'sync') return []
  if (grows(step)) return [{action: 'fill'}, eio]
  return kind === 'create' || kind === 'mkdir' || kind === 'allocate' ? [{action: 'fail', value: ENOSPC}] : [eio]
}

/** Kills each node when it reaches the site. */
export function killsAt(source: Timeline, at: Occurrence): Injection {
  const action = isSync(at.step.operation) ? 'kill-before' : 'kill-after'
  return {...at, source, fault: 'all-nodes', rule: ruleFor(source, at, {action})}
}

/** The rule for a run that has reached this moment of the source. */
export function ruleSince(injection: Injection, fromMs: number): FaultRule {
  return ruleFor(injection.source, injection, injection.rule, fromMs)
}

/** Selects the same occurrence of the step's site in a new run. */
function ruleFor(timeline: Timeline, {node, step}: Occurrence, action: Action, fromMs = -Infinity): FaultRule {
  const {kind, file: pattern} = siteOf(step.operation)
  const matches = pathMatcher(pattern)
  const earlier = timeline
    .ownSteps(node, step.index)
    .filter(({operation}) => operation.endedMs > fromMs)
    .filter(({operation}) => operation.kind === kind && matches(operation) && !operation.isMapped)
  return {...action, kinds: [kind], pattern, skip: earlier.length, times: 1}
}

/** The operation that has met the error of this period. */
export function failedStep(timeline: Timeline, {injection, fromMs, untilMs}: FaultPeriod): Step | undefined {
  const isFailed = ({operation: {isInjected, endedMs}}: Step): boolean =>
    isInjected && endedMs > fromMs && endedMs <= untilMs
  return timeline.ownSteps(injection.node).find(isFailed)
}

/** The crashes to try after a fault. None is later than its period, because the next error may undo its harm. */
export function crashesAfter(timeline: Timeline, period: FaultPeriod, {powerLoss, fileSystem}: PlanOptions): Crash[] {
  const [{fault, node}, {untilMs}] = [period.injection, period]
  if (fault === 'all-nodes') {
    const kill = endOf(timeline, node)
    const losses = powerLoss === 'all-nodes' ? (['everything', 'data', 'prefix', 'zeros'] as const) : []
    return [{kill}, ...losses.map(loses => ({kill, variant: {loses, fileSystem}, onAllNodes: true}))]
  }
  const own = timeline.ownSteps(node, timeline.disk(node).cutAt(untilMs))
  const failed = failedStep(timeline, period)
  if (!failed) return []
  const next = own.find(step => step.index > failed.index && isChange(step))
  // A failed fsync does harm only with a power loss, and a program may rely on one before it restarts.
  const losesPages = powerLoss && isSync(failed.operation) && !failed.operation.isDirectory
  const variant = losesPages ? ({loses: 'nothing', fileSystem} as const) : undefined
  const steps = new Set([failed, next ?? failed, own[own.length - 1]])
  return [...steps].map(step => {
    const kill = killAfter(timeline, {node, step})
    return {kill: kill.atMs > untilMs ? killAt(timeline, node, untilMs) : kill, variant}
  })
}
