// The crashes of a cluster's run with an injected error. A check of the whole cluster takes seconds, so only the states
// that need the client or the other nodes get such a check. The other states go to a lone node first.
import {isChange} from '../../../disk/power-loss/states/step.ts'
import {isSync} from '../../../disk/tracer/sites.ts'
import {cutOf, endOf, killAfter, type NodeStep, type Timeline} from '../trace/timeline.ts'
import {atNextAcknowledgement, groupAfterError, isShortAppend, withDeviations} from './after-error.ts'
import type {SiteContext} from './contexts.ts'
import {crashesAt, everythingLost} from './crashes.ts'
import {type Classifiers, eachKind} from './each-kind.ts'
import type {Crash, PlanOptions, TaskGroup} from './task.ts'

export interface ErrorRun {
  timeline: Timeline
  failed: NodeStep
  /** The contexts of each site. */
  sites: readonly SiteContext[][]
  classifiers: Partial<Classifiers>
  options: PlanOptions
}

export function planErrorRun(run: ErrorRun): TaskGroup[] {
  return [...atEnd(run), ...atAcknowledgement(run), ...atFailedCall(run), ...inHandler(run)]
}

/**
 * Any lasting harm shows at the end of the run. If the engine may lose unsynced data, a lone node can judge the power
 * loss.
 */
function atEnd({timeline, failed, options}: ErrorRun): TaskGroup[] {
  return crashesAt(endOf(timeline, failed.node), options).map(crash => ({
    ...groupAfterError(timeline, failed, [crash]),
    needsCluster: crash.variant === undefined || options.powerLoss === 'all-nodes',
  }))
}

/**
 * The node may acknowledge a write that it has failed to store, and store the write later. The harshest crash in which
 * no loss is permitted shows that bug. A node without later operations needs no such crash, because its disk is the
 * same at the end of the run.
 */
function atAcknowledgement({timeline, failed, options}: ErrorRun): TaskGroup[] {
  const kill = atNextAcknowledgement(timeline, failed)
  if (!kill || cutOf(kill, failed.node) === timeline.disk(failed.node).steps.length) return []
  const crash: Crash = options.powerLoss === 'all-nodes' ? everythingLost(kill, options) : {kill}
  return [{...groupAfterError(timeline, failed, [crash]), needsCluster: true}]
}

/**
 * A crash right after the error differs from a crash just before the error only if the call has written a part of its
 * data, or if the program has responded before its next change.
 */
function atFailedCall({timeline, failed, sites, classifiers, options}: ErrorRun): TaskGroup[] {
  const responsesBefore = timeline.responsesBy(failed.step.operation.endedMs)
  const hasResponded = timeline.responsesBy(killAfter(timeline, failed).atMs) > responsesBefore
  if (!hasResponded && !isChange(failed.step)) return []
  const needsClient = hasResponded || isShortAppend(timeline, failed)
  return eachKind(timeline, withDeviations(sites, ['failed']), options, classifiers).map(group => ({
    ...group,
    needsCluster: needsClient && (group.fault === 'kill' || options.powerLoss === 'all-nodes'),
  }))
}

/** The order of the operations differs between any two runs, so only new sites are attributed to an error handler. */
function inHandler({timeline, failed, sites, classifiers, options}: ErrorRun): TaskGroup[] {
  const {operation} = failed.step
  const handledCall = isSync(operation) ? 'sync' : operation.kind
  const groups = eachKind(timeline, withDeviations(sites, ['new site']), options, classifiers)
  // In a run from a saved state, the screen has no reference with the writes that were synced since the restart.
  const mayLoseSyncedWrites = timeline.origin !== undefined && options.powerLoss === 'all-nodes'
  return groups.map(group => ({...group, handledCall, needsCluster: mayLoseSyncedWrites && group.fault !== 'kill'}))
}
