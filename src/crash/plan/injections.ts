// Crash states that no trace contains: the program runs again, with a fault at one site.
import {constants} from 'node:os'
import type {FaultRule} from '../../io/node/file-trace/control.ts'
import {grows, isChange, type Step} from '../model/disk-history.ts'
import {canMeetFault, isSync, pathMatcher, siteOf} from '../trace/sites.ts'
import {endOf, type Injection, killAfter, type Occurrence, type Timeline} from '../trace/timeline.ts'
import type {Context} from './contexts.ts'
import {type Actions, type Distinction, seriesAt} from './each-kind.ts'
import type {Crash, PlanOptions, Series} from './task.ts'

const {EIO, ENOSPC} = constants.errno
const NEED_SPACE = ['create', 'mkdir', 'allocate', 'mknod', 'bind', 'setxattr']
/** A crash follows each of so many changes after an error, which are those of its handling. */
const CHANGES_AFTER_ERROR = 3

type Action = Pick<FaultRule, 'action' | 'value'>

/** The errors that an operation can meet. */
export function errorsAt(source: Timeline, at: Occurrence): Injection[] {
  return errorsFor(at.step).map(action => ({...at, source, fault: 'error', rule: ruleFor(source, at, action)}))
}

function errorsFor(step: Step): Action[] {
  const {kind} = step.operation
  const eio = {action: 'fail', value: EIO} as const
  // The tracer learns that these calls have made a link or a file without a name only when they return.
  const isKnownLater = kind === 'symlink' || (kind === 'create' && step.operation.isUnnamed)
  if (!canMeetFault(step.operation) || isKnownLater || kind === 'sync') return []
  if (grows(step)) return [{action: 'fill'}, eio, {action: 'fill-once'}]
  return NEED_SPACE.includes(kind) ? [{action: 'fail', value: ENOSPC}] : [eio]
}

/** The errors at the site of these contexts. */
export function errorSeries(timeline: Timeline, contexts: readonly Context[], distinction?: Distinction): Series[] {
  const actions: Actions = at => errorsFor(at.step).map((_, nth) => [`${nth}`, () => errorsAt(timeline, at)[nth]])
  const series = {kind: 'error', fault: 'error', needsCluster: true, occurrencesOf: earliestOf} as const
  return seriesAt(timeline, contexts, {...series, actions, distinction})
}

/** The earliest occurrence needs the shortest run, and a new run is the most likely to have it. */
export function earliestOf({occurrences}: Context): Occurrence[] {
  return [occurrences.reduce((a, b) => (b.step.operation.endedMs < a.step.operation.endedMs ? b : a))]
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
    .filter(({operation}) => operation.kind === kind && matches(operation) && canMeetFault(operation))
  return {...action, kinds: [kind], pattern, skip: earlier.length, times: 1}
}

/** The crashes to try after a fault, however its run has ended. None: the trace does not show the fault. */
export function crashesAfter(timeline: Timeline, {fault, node}: Injection, options: PlanOptions): Crash[] {
  const {powerLoss, fileSystem} = options
  const end = endOf(timeline, node)
  if (fault === 'all-nodes') {
    const losses = powerLoss === 'all-nodes' ? (['everything', 'data', 'prefix', 'zeros'] as const) : []
    return [{kill: end}, ...losses.map(loses => ({kill: end, variant: {loses, fileSystem}, onAllNodes: true}))]
  }
  const own = timeline.ownSteps(node)
  const failed = own.find(step => step.operation.isInjected)
  if (!failed) return []
  const later = own.filter(step => step.index > failed.index && isChange(step)).slice(0, CHANGES_AFTER_ERROR)
  // A failed fsync does harm only with a power loss, and a program may rely on one before it restarts.
  const losesPages = powerLoss && isSync(failed.operation) && !failed.operation.isDirectory
  const variant = losesPages ? ({loses: 'nothing', fileSystem} as const) : undefined
  const kills = [...[failed, ...later].map(step => killAfter(timeline, {node, step})), end]
  const crashes: Crash[] = kills.map(kill => ({kill, variant}))
  if (powerLoss !== 'all-nodes' || isSync(failed.operation)) return crashes
  return [...crashes, {kill: end, variant: {loses: 'everything', fileSystem}}]
}
