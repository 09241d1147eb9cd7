// The crashes of a run with an injected error. The usual kinds of crash are tried at the operations that the error has
// changed, and at the end of the run, where any lasting harm shows.
import {isWrite} from '../../../disk/power-loss/states/step.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {logSiteOf} from '../trace/acknowledgements.ts'
import {type CrashState, endOf, killAt, type NodeStep, type Timeline} from '../trace/timeline.ts'
import type {SiteContext} from './contexts.ts'
import {crashesAt} from './crashes.ts'
import type {Deviation} from './deviations.ts'
import type {Crash, PlanOptions, TaskGroup} from './task.ts'

/** Keeps the contexts that have one of these deviations, and drops the sites that have no such context. */
export function withDeviations(sites: readonly SiteContext[][], wanted: readonly Deviation[]): SiteContext[][] {
  return sites
    .map(contexts => contexts.filter(({deviation}) => deviation && wanted.includes(deviation)))
    .filter(contexts => contexts.length > 0)
}

/** Says whether the failed call has left a partial record in a log. */
export function isShortAppend(timeline: Timeline, {node, step}: NodeStep): boolean {
  return isWrite(step) && (step.operation.at > 0 || step.site === logSiteOf(timeline, node))
}

/** The kill at the first acknowledgement after the error. The program may have acknowledged the failed write itself. */
export function atNextAcknowledgement(timeline: Timeline, {node, step}: NodeStep): CrashState | undefined {
  const acknowledgement = timeline.acknowledgements().find(({atMs}) => atMs > step.operation.endedMs)
  return acknowledgement && killAt(timeline, node, acknowledgement.atMs)
}

/**
 * Crashes at the end of the run, and at the next acknowledgement. The end comes first, because only the first of two
 * equal states is checked, and only the end gets a restart on the same page cache.
 */
export function atEndOfErrorRun(timeline: Timeline, failed: NodeStep, options: PlanOptions): TaskGroup[] {
  const moments = [endOf(timeline, failed.node), atNextAcknowledgement(timeline, failed)]
  const crashes = moments.flatMap(kill => (kill ? crashesAt(kill, options) : []))
  return [groupAfterError(timeline, failed, crashes)]
}

export function groupAfterError(timeline: Timeline, {step}: NodeStep, crashes: readonly Crash[]): TaskGroup {
  const required = crashes.map((crash, nth) => ({key: `after the error|${nth}`, action: () => crash}))
  return {kind: 'after the error', site: siteOf(step.operation), fault: 'error', timeline, required}
}
