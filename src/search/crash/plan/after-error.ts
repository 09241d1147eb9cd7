// The crashes of a run with an injected error. They are those of any trace, at the operations that the error has
// changed, and at the end of the run, where any harm shows that lasts.
import {isWrite} from '../../../disk/power-loss/states/step.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {logSiteOf} from '../trace/acknowledgements.ts'
import {type CrashState, endOf, killAt, type Occurrence, type Timeline} from '../trace/timeline.ts'
import type {Context} from './contexts.ts'
import {crashesAt} from './crashes.ts'
import type {Deviation} from './deviations.ts'
import type {Crash, PlanOptions, TaskGroup} from './task.ts'

/** Keeps the contexts with one of these deviations, and the sites that have any. */
export function withDeviations(sites: readonly Context[][], wanted: readonly Deviation[]): Context[][] {
  return sites
    .map(contexts => contexts.filter(({deviation}) => deviation && wanted.includes(deviation)))
    .filter(contexts => contexts.length > 0)
}

/** Says whether the failed call has left a partial record in a log. */
export function isShortAppend(timeline: Timeline, {node, step}: Occurrence): boolean {
  return isWrite(step) && (step.operation.at > 0 || step.site === logSiteOf(timeline, node))
}

/** The kill at the first acknowledgement after the error, which may be that of the failed write. */
export function atNextAcknowledgement(timeline: Timeline, {node, step}: Occurrence): CrashState | undefined {
  const acknowledgement = timeline.acknowledgements().find(({atMs}) => atMs > step.operation.endedMs)
  return acknowledgement && killAt(timeline, node, acknowledgement.atMs)
}

/**
 * The end of the run, and the next acknowledgement. The end comes first: of equal states only the first is checked, and
 * only the end gets a restart on the same page cache.
 */
export function atEndOfErrorRun(timeline: Timeline, failed: Occurrence, options: PlanOptions): TaskGroup[] {
  const moments = [endOf(timeline, failed.node), atNextAcknowledgement(timeline, failed)]
  const crashes = moments.flatMap(kill => (kill ? crashesAt(kill, options) : []))
  return [groupAfterError(timeline, failed, crashes)]
}

export function groupAfterError(timeline: Timeline, {step}: Occurrence, crashes: readonly Crash[]): TaskGroup {
  const required = crashes.map((crash, nth) => ({key: `after the error|${nth}`, action: () => crash}))
  return {kind: 'after the error', site: siteOf(step.operation), fault: 'error', timeline, required}
}
