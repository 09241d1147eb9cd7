// The plan of a cluster or a server, whose checks take seconds.

import {partCounts} from '../../../disk/power-loss/states/changes.ts'
import {isWrite} from '../../../disk/power-loss/states/step.ts'
import {canMeetFault, siteOf} from '../../../disk/tracer/sites.ts'
import {culprit} from '../diagnosis/patterns.ts'
import {earlyAcknowledgements, logSiteOf} from '../trace/acknowledgements.ts'
import {killAfter, killAt, killDuring, type NodeStep, type Timeline} from '../trace/timeline.ts'
import {planErrorRun} from './cluster-error-run.ts'
import type {SiteContext} from './contexts.ts'
import {everythingLost, singleChange} from './crashes.ts'
import {type Actions, asWarnings, type ContextClassifier, eachKind, groupAt} from './each-kind.ts'
import {eachPair} from './each-pair.ts'
import {afterFailedFsync} from './inherited-damage.ts'
import {earliestOf, errorGroups, killsAt, oneErrorAt} from './injections.ts'
import type {Planner} from './search-plan.ts'
import {coversSite, type PlanOptions, type Task, type TaskGroup} from './task.ts'

const LONG_RECOVERY_WRITES_MAX = 1_000
const HEADER_BYTES_MAX = 32

/**
 * A file with one acknowledged write may hold only its header, so a second crash with more writes at stake counts as
 * different.
 */
const bySuspicion: ContextClassifier = ({suspicion, atStake}) => [suspicion?.pattern, atStake > 1]
const byPlace: ContextClassifier = ({place, isLarge}) => [place, isLarge]

export const CLUSTER_PLAN: Planner = {
  priorityOf(group, isOnLoneNode) {
    // An error needs a new run, and so takes the longest.
    if (group.fault === 'error') return 'later'
    if (isOnLoneNode) return coversSite(group) ? 'broad' : 'required'
    // A single change on the whole cluster takes long, and seldom fails.
    return coversSite(group) || group.needsCluster ? 'required' : 'later'
  },
  optional: 'untried',
  checks: {samples: true, sensitivityStatesMax: 3, hasDigests: false},
  workers: {perCpu: 1, tracesInLimitMin: 4, waitsForFirstCheck: false, sharedScripts: 'first'},
  withSelector: {workersMax: 1, regressionKeeps: 'those near the bug'},
  advice:
    'let the client read from the program itself and not from a cache, and let the program keep all its data in the directory of its node',
  plan(timeline, sites, options) {
    const {powerLoss, hasUnsyncedMetadata} = options
    const wholeDisks = {kill: bySuspicion, 'everything lost': hasUnsyncedMetadata ? undefined : bySuspicion}
    const failed = timeline.failedStep
    if (failed) return {groups: planErrorRun({timeline, failed, sites, classifiers: wholeDisks, options})}
    const single = powerLoss === 'all-nodes' && !timeline.origin ? byPlace : undefined
    const groups = [
      ...atEarlyAcknowledgements(timeline, options),
      ...afterFailedFsync(timeline, options),
      ...eachKind(timeline, sites, options, {
        ...wholeDisks,
        'one change lost': single,
        'one change kept': single,
      }),
      // The thread that makes an update varies between runs, and so do the pairs of site and call path. There are also
      // several times as many pairs as sites. So the pairs are optional.
      ...eachPair(timeline, sites, options, 'optional'),
      ...sites.flatMap(contexts => onWholeCluster(timeline, contexts, options)),
      ...asWarnings(posix => eachKind(timeline, sites, posix, {}), options),
    ]
    return {groups, extent: 'each kind of state'}
  },
}

function onWholeCluster(timeline: Timeline, contexts: readonly SiteContext[], options: PlanOptions): TaskGroup[] {
  const killEach: Actions = at =>
    timeline.disks.size > 1 && canMeetFault(at.step.operation) ? [['', () => killsAt(timeline, at)]] : []
  const ofKind = {needsCluster: true, occurrencesOf: earliestOf}
  return [
    ...errorGroups(timeline, contexts),
    ...groupAt(timeline, contexts, {...ofKind, kind: 'all nodes', fault: 'all-nodes', actions: killEach}),
    ...(timeline.origin
      ? []
      : [
          ...oneErrorAt(timeline, contexts),
          ...tornLog(timeline, contexts, options),
          ...headerAlone(timeline, contexts),
          ...longRecovery(timeline, contexts),
        ]),
  ]
}

/** A torn tail that recovery keeps does harm only after further writes, so a lone node does not show the harm. */
function tornLog(timeline: Timeline, contexts: readonly SiteContext[], options: PlanOptions): TaskGroup[] {
  const {powerLoss, fileSystem} = options
  const actions: Actions = ({node, step}) =>
    isWrite(step) && step.site === logSiteOf(timeline, node)
      ? partCounts(step, fileSystem)
          .filter(([, count]) => count > 1)
          .map(([unit, count]) => [
            unit,
            () =>
              singleChange(killDuring(timeline, {node, step}), 'one', {step, part: {unit, index: count - 1}}, options),
          ])
      : []
  const classifier = powerLoss === 'all-nodes' ? () => [] : undefined
  const group = {kind: 'torn log', fault: 'power-loss', needsCluster: true, actions, classifier} as const
  return powerLoss ? groupAt(timeline, contexts, group) : []
}

/**
 * A kill between the header of a record and the record's body also leaves a torn tail. If the program's log is not
 * known, every file that is written in this way is treated as the log.
 */
function headerAlone(timeline: Timeline, contexts: readonly SiteContext[]): TaskGroup[] {
  const isHeader = ({node, step}: NodeStep): boolean => {
    const next = timeline.disk(node).steps.at(step.index + 1)
    const {at, length} = step.operation
    if (!next || !isWrite(step) || length > HEADER_BYTES_MAX || step.operation.isMapped) return false
    const isContinued = isWrite(next) && next.inode === step.inode && next.operation.at === at + length
    return isContinued && step.site === (logSiteOf(timeline, node) ?? step.site)
  }
  const own = contexts.flatMap(one => {
    const occurrences = one.occurrences.filter(isHeader)
    return occurrences.length > 0 ? {...one, occurrences} : []
  })
  const actions: Actions = at => [['', () => ({kill: killAfter(timeline, at)})]]
  const classifier: ContextClassifier = ({place}) => [place]
  return groupAt(timeline, own, {kind: 'header alone', fault: 'kill', needsCluster: true, actions, classifier})
}

/** The files that a crash leaves behind may matter only when the same operation comes again. */
function longRecovery(timeline: Timeline, contexts: readonly SiteContext[]): TaskGroup[] {
  const actions: Actions = at => {
    const action = () => {
      const before = timeline.acknowledgements().filter(({atMs}) => atMs <= at.step.operation.endedMs)
      return {kill: killAfter(timeline, at), writes: Math.min(before.length + 10, LONG_RECOVERY_WRITES_MAX)}
    }
    return at.step.entries.length > 0 ? [['', action]] : []
  }
  const withRecords = contexts.filter(one => one.hasRecords)
  return groupAt(timeline, withRecords, {kind: 'long recovery', fault: 'kill', needsCluster: true, actions})
}

/** Crashes right after an acknowledgement that came too early. The first such crash in each phase is required. */
function atEarlyAcknowledgements(timeline: Timeline, options: PlanOptions): TaskGroup[] {
  const early = timeline.origin ? [] : earlyAcknowledgements(timeline, options.replicas)
  return (options.powerLoss === 'all-nodes' ? ['written', 'synced'] : ['written']).flatMap(before => {
    const [kind, fault] = before === 'written' ? (['acknowledged-before-write', 'kill'] as const) : NOT_SYNCED
    const own = early.filter(one => one.before === before)
    const taskOf = ({atMs, node, step}: (typeof own)[number], id: unknown): Task => ({
      key: [kind, timeline.phaseOf(step), timeline.replicas, id].join('|'),
      action: () => {
        const kill = killAt(timeline, node, atMs)
        return fault === 'kill' ? {kill} : everythingLost(kill, options)
      },
      suspicion: culprit(kind, step),
    })
    if (own.length === 0) return []
    const required = own
      .filter((one, nth) => nth === 0 || timeline.phaseOf(own[nth - 1].step) !== timeline.phaseOf(one.step))
      .map(one => taskOf(one, 'first'))
    const optional = (): Task[] => own.map((one, nth) => taskOf(one, `${timeline.script} ${nth}`))
    const site = siteOf(own[0].step.operation)
    return {kind, site, fault, timeline, required, optional, isEssential: true, needsCluster: true}
  })
}

const NOT_SYNCED = ['not-synced', 'power-loss'] as const
