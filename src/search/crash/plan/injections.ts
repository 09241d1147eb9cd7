// Crash states that no trace contains: the program runs again, with a fault at one site.
import {constants} from 'node:os'
import {grows, type Step} from '../../../disk/power-loss/states/disk-history.ts'
import type {FaultRule} from '../../../disk/tracer/control.ts'
import type {FileOperation} from '../../../disk/tracer/records.ts'
import {canMeetFault, isRead, isSync, pathMatcher, siteOf} from '../../../disk/tracer/sites.ts'
import {endOf, type Injection, type NodeStep, type Timeline} from '../trace/timeline.ts'
import type {SiteContext} from './contexts.ts'
import {type Actions, type ContextClassifier, groupAt} from './each-kind.ts'
import type {Crash, PlanOptions, TaskGroup} from './task.ts'

const {EIO, ENOSPC} = constants.errno
const NEED_SPACE = ['create', 'mkdir', 'allocate', 'mknod', 'bind', 'setxattr']

/** An error that lasts fails this many calls of its site in a row, which is more than most programs retry. */
const LASTING_CALLS = 12

type Action = Pick<FaultRule, 'action' | 'value' | 'times'>

/** The errors that an operation can meet. */
export function errorsAt(source: Timeline, at: NodeStep): Injection[] {
  return errorsFor(at.step).map(action => ({...at, source, fault: 'error', rule: ruleFor(source, at, action)}))
}

/** The error that fails an operation, and the next calls of its site too. The operation must be able to meet errors. */
export function lastingErrorAt(source: Timeline, at: NodeStep): Injection {
  const {value} = errorsFor(at.step).find(({action}) => action === 'fail') as Action
  return {...at, source, fault: 'error', rule: ruleFor(source, at, {action: 'fail', value, times: LASTING_CALLS})}
}

export function canMeetError(step: Step): boolean {
  return errorsFor(step).length > 0
}

export function isLasting({times = 1}: Pick<FaultRule, 'times'>): boolean {
  return times > 1
}

/** The same error at an operation of another run, if that operation can meet it. */
export function errorLike({rule}: Injection, run: Timeline, at: NodeStep): Injection | undefined {
  const single = errorsAt(run, at).find(other => other.rule.action === rule.action)
  return single && isLasting(rule) ? lastingErrorAt(run, at) : single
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
export function errorGroups(
  timeline: Timeline,
  contexts: readonly SiteContext[],
  classifier?: ContextClassifier,
): TaskGroup[] {
  const actions: Actions = at => errorsFor(at.step).map((_, nth) => [`${nth}`, () => errorsAt(timeline, at)[nth]])
  const group = {kind: 'error', fault: 'error', needsCluster: true, occurrencesOf: earliestOf} as const
  return groupAt(timeline, contexts, {...group, actions, classifier})
}

/** Requires one lasting error at the site of these contexts, if possible where it replaces acknowledged data. */
export function lastingErrorGroups(timeline: Timeline, contexts: readonly SiteContext[]): TaskGroup[] {
  const ordered = contexts.toSorted((a, b) => Number(b.isReplacing) - Number(a.isReplacing))
  const actions: Actions = at =>
    canMeetError(at.step) ? [['lasting', () => ({...lastingErrorAt(timeline, at), isRepetition: true})]] : []
  return groupAt(timeline, ordered, {
    kind: 'error',
    fault: 'error',
    occurrencesOf: earliestOf,
    actions,
    classifier: () => [],
  })
}

/**
 * Requires one error at a site that writes or syncs. If possible, the error hits an operation after the first
 * acknowledgement. An append is cut short by a full disk, because a partial record is the hardest result to handle.
 */
export function oneErrorAt(timeline: Timeline, contexts: readonly SiteContext[]): TaskGroup[] {
  const usable = contexts.filter(({occurrences: [{step}]}) => isWriteOrSync(step.operation) && canMeetError(step))
  const withRecords = usable.filter(({hasRecords}) => hasRecords)
  const occurrences = (withRecords.length > 0 ? withRecords : usable).flatMap(one => one.occurrences)
  if (occurrences.length === 0) return []
  const [at] = earliestOf({occurrences})
  const action = (): Injection => {
    const error = grows(at.step) ? ({action: 'fill-once'} as const) : ({action: 'fail', value: EIO} as const)
    return {...at, source: timeline, fault: 'error', rule: ruleFor(timeline, at, error), isOneHitEnough: true}
  }
  const required = [{key: `one error|${at.step.site}`, step: at.step, action}]
  return [{kind: 'error', site: siteOf(at.step.operation), fault: 'error', timeline, required, needsCluster: true}]
}

export function isWriteOrSync(operation: Pick<FileOperation, 'kind'>): boolean {
  return operation.kind === 'write' || isSync(operation)
}

/** The earliest operation of a context needs the shortest run, and a new run is the most likely to repeat it. */
export function earliestOf({occurrences}: Pick<SiteContext, 'occurrences'>): NodeStep[] {
  return [occurrences.reduce((a, b) => (b.step.operation.endedMs < a.step.operation.endedMs ? b : a))]
}

/** Kills each node when it reaches the site. */
export function killsAt(source: Timeline, at: NodeStep): Injection {
  const action = isSync(at.step.operation) ? 'kill-before' : 'kill-after'
  return {...at, source, fault: 'all-nodes', rule: ruleFor(source, at, {action})}
}

/** Which node reaches a site, and how often, differs between runs. */
export function atAnyOperation(injection: Injection): Injection {
  return {...injection, rule: {...injection.rule, skip: 0}, isOnAnyNode: true}
}

/** Returns the rule for a run that starts from the state which the original trace had at `fromMs`. */
export function ruleSince(injection: Injection, fromMs: number): FaultRule {
  return injection.isOnAnyNode ? injection.rule : ruleFor(injection.source, injection, injection.rule, fromMs)
}

/** Selects the same occurrence of the step's site in a new run. */
function ruleFor(timeline: Timeline, at: NodeStep, action: Action, fromMs = -Infinity): FaultRule {
  const {kind, file: pattern} = siteOf(at.step.operation)
  const skip = countedBefore(timeline, at, pattern).filter(({endedMs}) => endedMs > fromMs).length
  return {times: 1, ...action, kinds: [kind], pattern, skip}
}

/** The earlier calls that a rule for this step counts, including those that have failed by themselves. */
function countedBefore(timeline: Timeline, {node, step}: NodeStep, pattern: string): FileOperation[] {
  const matches = pathMatcher(pattern)
  const {failedCalls, reads} = timeline.disk(node)
  const failed = failedCalls.filter(({endedMs}) => endedMs <= step.operation.endedMs)
  const earlier = isRead(step.operation)
    ? reads.filter(({operation}) => operation.endedMs < step.operation.endedMs)
    : timeline.ownSteps(node, step.index)
  return [...earlier.map(({operation}) => operation), ...failed]
    .flatMap(asRulesSee)
    .filter(call => call.kind === step.operation.kind && matches(call))
}

/**
 * Returns an operation as a fault rule sees it. Rules apply before a call is made. At that time, a symbolic link looks
 * like any other link, and O_TMPFILE has not created a file.
 */
function asRulesSee(operation: FileOperation): FileOperation[] {
  if (!canMeetFault(operation) || (operation.kind === 'create' && operation.isUnnamed)) return []
  return [operation.kind === 'symlink' ? {...operation, kind: 'link', to: ''} : operation]
}

/**
 * Says whether the error of a replay has hit another call than the planned call. That can happen because the number of
 * calls that fail by themselves differs between runs. The call that is hit is never made, so only the calls before the
 * error can show the difference.
 */
export function hasHitOtherCall(replay: Timeline, injection: Injection): boolean {
  const {source, node, rule} = injection
  const step = replay.ownSteps(node).find(({operation}) => operation.isInjected)
  if (step?.operation.kind !== injection.step.operation.kind) return false
  const hit = {...injection, step}
  const planned = countedBefore(source, injection, rule.pattern ?? '')
  const actual = countedBefore(replay, hit, rule.pattern ?? '')
  const failures = (calls: FileOperation[]): number => calls.filter(({error}) => error !== 0).length
  if (failures(planned) !== failures(actual)) return true
  return failures(planned) > 0 && nameChangesBefore(replay, hit) < nameChangesBefore(source, injection)
}

/**
 * Counts the earlier changes of names at or below the step's paths. They decide whether the step's call can succeed.
 */
function nameChangesBefore(timeline: Timeline, {node, step}: NodeStep): number {
  const own = [step.operation.path, step.operation.to].filter(Boolean)
  const isConcerned = (path: string): boolean => own.some(one => path === one || path.startsWith(`${one}/`))
  return timeline
    .ownSteps(node, step.index)
    .filter(({entries, operation: {path, to}}) => entries.length > 0 && [path, to].some(isConcerned)).length
}

/** The crashes at the end of a run in which each node was killed at a site. */
export function crashesAfterKills(timeline: Timeline, {powerLoss, fileSystem}: PlanOptions): Crash[] {
  const kill = endOf(timeline, timeline.injected?.node)
  const losses = powerLoss === 'all-nodes' ? (['everything', 'data', 'prefix', 'zeros'] as const) : []
  return [{kill}, ...losses.map(loses => ({kill, variant: {loses, fileSystem}, onAllNodes: true}))]
}
