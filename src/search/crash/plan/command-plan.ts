// The plan of a command, whose checks take milliseconds.

import {PAGE_BYTES} from '../../../disk/power-loss/states/sparse-file.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {type Injection, killAt, MAIN_SCRIPT, type NodeStep, type Timeline} from '../trace/timeline.ts'
import {atEndOfErrorRun, withDeviations} from './after-error.ts'
import type {SiteContext} from './contexts.ts'
import {everythingLost} from './crashes.ts'
import {asWarnings, type ContextClassifier, eachKind} from './each-kind.ts'
import {eachPair} from './each-pair.ts'
import {allRequired, everyState, STATE_KINDS} from './every-state.ts'
import {afterFailedFsync, afterIncompleteWrite} from './inherited-damage.ts'
import {canMeetError, errorGroups, errorsAt, isLasting, lastingErrorAt, lastingErrorGroups} from './injections.ts'
import {markLikelyFailures} from './likely-failures.ts'
import {everyReadError, followsAcknowledgement, sampledReadErrors} from './read-errors.ts'
import {neighboursOf} from './regression.ts'
import type {Planner} from './search-plan.ts'
import {coversSite, type PlanOptions, type Task, type TaskGroup, type TimelinePlan} from './task.ts'

/** A trace with more states than this counts as long, and gets one state of each kind instead of every state. */
const STATES_MAX = 3_000
/**
 * Limits the second crashes of a short run. Each state of the run has a recovery, and each error has a run of its own.
 * Such a second trace gets every state only if its share of this number suffices. For example, if the run has 200
 * states, a recovery with up to 100 states gets all of them.
 */
const SECOND_STATES_MAX = 20_000
/**
 * After this many errors of one kind, further errors count as repetitions. One error is not enough, because the first
 * operations often have no record to lose yet.
 */
const ERRORS_OF_A_KIND = 3
/** The detailed phases of a script get a crash at each point only if that gives at most this many states. */
const DETAILED_STATES_MAX = 300

const byNeighbours: ContextClassifier = ({neighbours}) => neighbours.slice(0, 2)
const byContext: ContextClassifier = ({key}) => [key]
const byUnsynced: ContextClassifier = ({unsyncedSites, atStake, isReplacing}) => [
  atStake,
  isReplacing,
  ...unsyncedSites.toSorted(),
]
const byDeviation: ContextClassifier = ({deviation, neighbours}) => [
  deviation,
  deviation === 'new order' && neighbours[0],
]
const byPlace: ContextClassifier = ({place, isLarge, atStake, isReplacing}) => [atStake, isReplacing, place, isLarge]

export const COMMAND_PLAN: Planner = {
  priorityOf: () => 'required',
  optional: 'none',
  checks: {samples: false, sensitivityStatesMax: 40, hasDigests: true},
  workers: {perCpu: 1.5, tracesInLimitMin: 0, waitsForFirstCheck: true, sharedScripts: 'all'},
  withSelector: {regressionKeeps: 'all'},
  advice:
    'let --run print a line after each change that must be durable, and let --check read those lines from its standard input and fail unless it finds each change; make sure that the run turns on the log or the syncs of the library',
  plan(timeline, sites, options) {
    const {failedStep, origin, injected} = timeline
    if (!failedStep && !origin) return ofCommand(timeline, sites, options)
    const run = (injected?.source ?? origin?.timeline) as Timeline
    const ofEachKind = failedStep
      ? ofErrorRun(timeline, failedStep, sites, options)
      : ofRecovery(timeline, sites, options)
    // The extent describes one or two faults in a row. A third fault is always tried once for each kind.
    if (run.origin || run.injected) return {groups: [...ofEachKind, ...sampledReadErrors(timeline)]}
    const count = stateCountOf(run, options)
    const all = count < Infinity && allRequired(everyState(timeline, options), SECOND_STATES_MAX / count)
    // Each further call that a lasting error fails is a further fault.
    if (!all && injected && isLasting(injected.rule)) return {groups: ofEachKind}
    if (!all) return {groups: [...ofEachKind, ...sampledReadErrors(timeline)], extent: 'each kind of state'}
    const others = ofEachKind.filter(({kind}) => !STATE_KINDS.some(one => one === kind))
    return withEveryReadError(timeline, [...others, ...all])
  },
}

export const ADAPTER_PLAN: Planner = {
  ...COMMAND_PLAN,
  advice: 'let the adapter keep the store in the directory that open names, and read from the store itself',
  plan(timeline, sites, options) {
    const {failedStep, origin, script} = timeline
    if (failedStep) return {groups: ofErrorRun(timeline, failedStep, sites, options)}
    if (origin) {
      const readErrors = followsAcknowledgement(timeline) ? sampledReadErrors(timeline) : []
      return {groups: [...ofRecovery(timeline, sites, options), ...readErrors]}
    }
    if (timeline.phases.some(({isDetailed}) => isDetailed))
      return {groups: ofDetailedPhases(timeline, sites, options), extent: 'each kind of state'}
    if (script !== MAIN_SCRIPT) return {groups: ofLongScript(timeline, sites, options), extent: 'each kind of state'}
    const groups = ofShortRun(timeline, options, errorsAt) ?? ofLongRun(timeline, sites, options)
    return {
      groups: [...groups, ...lastingErrors(timeline, sites), ...sampledReadErrors(timeline)],
      extent: 'each kind of state',
    }
  },
}

const stateCounts = new WeakMap<Timeline, number>()

/** Returns the number of states of a short run, and Infinity for a long run. */
function stateCountOf(run: Timeline, options: PlanOptions): number {
  const countOf = (groups?: TaskGroup[]): number => groups?.flatMap(({required}) => required).length ?? Infinity
  const count = stateCounts.get(run) ?? countOf(allRequired(everyState(run, options), STATES_MAX))
  stateCounts.set(run, count)
  return count
}

function ofCommand(timeline: Timeline, sites: readonly SiteContext[][], options: PlanOptions): TimelinePlan {
  const short = ofShortRun(timeline, options, singleAndLastingErrorsAt)
  if (short) return withEveryReadError(timeline, short)
  const groups = [
    ...ofLongRun(timeline, sites, options),
    ...lastingErrors(timeline, sites),
    ...sampledReadErrors(timeline),
  ]
  return {groups, extent: 'each kind of state'}
}

/** `groups` has every state of the trace, and its other errors. */
function withEveryReadError(timeline: Timeline, groups: readonly TaskGroup[]): TimelinePlan {
  const all = everyReadError(timeline)
  if (all) return {groups: [...groups, ...all], extent: 'every state'}
  return {groups: [...groups, ...sampledReadErrors(timeline)], extent: 'each kind of state'}
}

/** Retries belong to the code of a site, so a trace that does not get every error gets one that lasts at each site. */
function lastingErrors(timeline: Timeline, sites: readonly SiteContext[][]): TaskGroup[] {
  return sites.flatMap(contexts => lastingErrorGroups(timeline, contexts))
}

/** Returns undefined if the run has too many states. */
function ofShortRun(timeline: Timeline, options: PlanOptions, errorsOf: typeof errorsAt): TaskGroup[] | undefined {
  const all = allRequired(everyState(timeline, options), STATES_MAX)
  return (
    all && markLikelyFailures(timeline, [...all, ...everyError(timeline, errorsOf), ...everyWarning(timeline, options)])
  )
}

function everyWarning(timeline: Timeline, options: PlanOptions): TaskGroup[] {
  return asWarnings(posix => everyState(timeline, posix), options)
}

function ofLongRun(timeline: Timeline, sites: readonly SiteContext[][], options: PlanOptions): TaskGroup[] {
  const all = everyState(timeline, options)
  const ofWholeDisks = allRequired(all.filter(coversSite), STATES_MAX)
  const whole = ofWholeDisks ? undefined : byContext
  const kinds = {kill: whole, 'everything lost': whole, 'one change lost': byContext, 'one change kept': byContext}
  const groups = [
    ...(ofWholeDisks ?? [...atAcknowledgements(timeline, options), ...eachPair(timeline, sites, options, 'required')]),
    ...eachKind(timeline, sites, options, {...kinds, isThorough: true}).map(one => ({...one, optional: undefined})),
    ...sites.flatMap(contexts => errorGroups(timeline, contexts, byNeighbours)),
    ...all.filter(one => !ofWholeDisks || !coversSite(one)),
    ...everyWarning(timeline, options),
  ]
  return markLikelyFailures(timeline, groups)
}

/**
 * A long script repeats the operations of the main script, except at its rolls, flushes and merges, and in requests
 * that change several files.
 */
function ofLongScript(timeline: Timeline, sites: readonly SiteContext[][], options: PlanOptions): TaskGroup[] {
  const widePhases = new Set(timeline.phases.flatMap(({name, isWide}) => (isWide ? name : [])))
  const wideSites = sites.map(all => all.filter(({phase}) => widePhases.has(phase))).filter(all => all.length > 0)
  const inWideRequests = eachKind(timeline, wideSites, options, {kill: byContext, 'everything lost': byContext})
  return [
    ...atAcknowledgements(timeline, options),
    ...eachPair(timeline, sites, options, 'required'),
    ...inWideRequests.filter(coversSite).map(group => ({...group, optional: undefined})),
    ...atEachSite(timeline, sites, options),
    ...sampledReadErrors(timeline),
  ]
}

/**
 * A short further script gets a kill and the loss of everything at each crash point of its detailed phases. If those
 * are too many, it gets them at each acknowledgement and each kind of operation.
 */
function ofDetailedPhases(timeline: Timeline, sites: readonly SiteContext[][], options: PlanOptions): TaskGroup[] {
  const phases = new Set(timeline.phases.flatMap(({name, isDetailed}) => (isDetailed ? name : [])))
  const isDetailed = (step: Step | undefined): boolean => step !== undefined && phases.has(timeline.phaseOf(step))
  const ownSites = sites.map(all => all.filter(({phase}) => phases.has(phase))).filter(all => all.length > 0)
  const atEachPoint = everyState(timeline, options)
    .filter(coversSite)
    .map(group => ({...group, required: [...(group.optional?.() ?? [])].filter(({step}) => isDetailed(step))}))
  const isFew = atEachPoint.flatMap(({required}) => required).length <= DETAILED_STATES_MAX
  const byPhase: ContextClassifier = ({phase, place}) => [phase, place]
  const whole = isFew ? undefined : byPhase
  const kinds = {kill: whole, 'everything lost': whole, 'one change lost': byPhase, 'one change kept': byPhase}
  return markLikelyFailures(timeline, [
    ...(isFew ? atEachPoint : atAcknowledgements(timeline, options, {isEach: true})),
    ...eachKind(timeline, ownSites, options, {...kinds, isThorough: isFew}),
    ...firstErrors(timeline, isDetailed),
    ...atEachSite(timeline, sites, options).filter(({fault}) => fault !== 'error'),
  ])
}

/**
 * Returns the errors at the first two operations of each site in each phase, such as the sync of one writer and that of
 * the next group. An operation that precedes a creation, as in a rotation, counts as one of another site.
 */
function firstErrors(timeline: Timeline, isWanted: (step: Step) => boolean): TaskGroup[] {
  const [[node, disk]] = timeline.disks
  const byKind = new Map<string, Step[]>()
  for (const step of timeline.ownSteps(node).filter(isWanted)) {
    const kind = [timeline.phaseOf(step), step.site, disk.steps.at(step.index + 1)?.operation.kind === 'create'].join(
      '|',
    )
    byKind.set(kind, [...(byKind.get(kind) ?? []), step].slice(0, 2))
  }
  const steps = new Set([...byKind.values()].flat())
  // The main script has tested the handlers of these errors. Concurrent writers make other operations in each run.
  const errorsOf: typeof errorsAt = (...at) =>
    errorsAt(...at).map(error => ({...error, isRepetition: true, isOneHitEnough: true}))
  return everyError(timeline, errorsOf, step => steps.has(step)).map(group => ({
    ...group,
    required: group.required.map(task => ({...task, key: `${timeline.script}|${task.key}`})),
  }))
}

/** Most recoveries make the same operations, so all recoveries together are planned like one long trace. */
function ofRecovery(timeline: Timeline, sites: readonly SiteContext[][], options: PlanOptions): TaskGroup[] {
  return [
    ...afterFailedFsync(timeline, options),
    ...afterIncompleteWrite(timeline, options),
    ...atEachSite(timeline, sites, options),
  ]
}

function atEachSite(timeline: Timeline, sites: readonly SiteContext[][], options: PlanOptions): TaskGroup[] {
  const kinds = {
    kill: byUnsynced,
    'everything lost': byUnsynced,
    'one change lost': byPlace,
    'one change kept': byPlace,
  }
  return [
    ...eachKind(timeline, sites, options, {...kinds, isThorough: true}),
    ...sites.flatMap(contexts => errorGroups(timeline, contexts, ({atStake}) => [atStake])),
    ...lastingErrors(timeline, sites),
    ...asWarnings(posix => eachKind(timeline, sites, posix, {}), options),
  ]
}

/** Single changes are tried only at the operations that the run without the error does not have. */
function ofErrorRun(
  timeline: Timeline,
  failed: NodeStep,
  sites: readonly SiteContext[][],
  options: PlanOptions,
): TaskGroup[] {
  const isRepetition = timeline.injected?.isRepetition
  const unusual = isRepetition
    ? withDeviations(sites, ['failed', 'new site', 'new order', 'new unsynced changes'])
    : sites
  const newSites = withDeviations(sites, isRepetition ? ['new site'] : ['new site', 'new order'])
  return [
    ...atEndOfErrorRun(timeline, failed, options),
    ...eachKind(timeline, unusual, options, {kill: byDeviation, 'everything lost': byDeviation}),
    ...eachKind(timeline, newSites, options, {'one change lost': byPlace, 'one change kept': byPlace}),
  ]
}

function singleAndLastingErrorsAt(timeline: Timeline, at: NodeStep): Injection[] {
  return canMeetError(at.step) ? [...errorsAt(timeline, at), lastingErrorAt(timeline, at)] : []
}

function everyError(
  timeline: Timeline,
  errorsOf: typeof errorsAt,
  isWanted: (step: Step) => boolean = () => true,
): TaskGroup[] {
  const groups = new Map<string, TaskGroup & {required: Task[]}>()
  const counts = new Map<string, number>()
  for (const node of timeline.disks.keys())
    for (const step of timeline.ownSteps(node).filter(isWanted)) {
      const kind = [step.site, ...neighboursOf(timeline, {node, step}), step.operation.length > PAGE_BYTES].join('|')
      const earlier = counts.get(kind) ?? 0
      counts.set(kind, earlier + 1)
      for (const injection of errorsOf(timeline, {node, step})) {
        const site = siteOf(step.operation)
        const group = groups.get(step.site) ?? {kind: 'error', site, fault: 'error', timeline, required: []}
        groups.set(step.site, group)
        const action = () => ({isRepetition: earlier >= ERRORS_OF_A_KIND, ...injection})
        group.required.push({key: ['error', step.site, group.required.length].join('|'), step, action})
      }
    }
  return [...groups.values()]
}

/**
 * Any acknowledgement may come too early. Acknowledgements between the same two sites are of one kind, and the first
 * and the last of each kind are tried. With `isEach`, every one is a kind of its own.
 */
function atAcknowledgements(timeline: Timeline, options: PlanOptions, {isEach = false} = {}): TaskGroup[] {
  const [[node, disk]] = timeline.disks
  const kinds = new Map<string, [first: number, last: number]>()
  for (const {id, atMs} of timeline.acknowledgements()) {
    const cut = disk.cutAt(atMs)
    const kind = [disk.steps[cut - 1]?.site, disk.steps[cut]?.site, ...(isEach ? [timeline.script, id] : [])].join('|')
    kinds.set(kind, [kinds.get(kind)?.[0] ?? atMs, atMs])
  }
  return [...kinds].flatMap(([between, moments]) =>
    (options.powerLoss ? (['kill', 'power-loss'] as const) : (['kill'] as const)).map(fault => ({
      kind: 'acknowledgement',
      site: siteOf(disk.steps[Math.max(0, disk.cutAt(moments[0]) - 1)].operation),
      fault,
      timeline,
      required: moments.map((atMs, nth) => {
        const kill = killAt(timeline, node, atMs)
        const key = ['acknowledgement', fault, between, nth].join('|')
        return {key, action: () => (fault === 'kill' ? {kill} : everythingLost(kill, options))}
      }),
    })),
  )
}
