// The crashes of a run with an injected error. They are those of any trace, at the operations that the error has
// changed, and at the end of the run, where any harm shows that lasts.
import {isChange} from '../model/step.ts'
import {siteOf} from '../trace/sites.ts'
import {endOf, killAfter, killAt, type Occurrence, type Timeline} from '../trace/timeline.ts'
import type {Context} from './contexts.ts'
import {crashesAt} from './crashes.ts'
import type {Deviation} from './deviations.ts'
import type {PlanOptions, TaskGroup} from './task.ts'

/** Keeps the contexts with one of these deviations, and the sites that have any. */
export function withDeviations(sites: readonly Context[][], wanted: readonly Deviation[]): Context[][] {
  return sites
    .map(contexts => contexts.filter(({deviation}) => deviation && wanted.includes(deviation)))
    .filter(contexts => contexts.length > 0)
}

/**
 * Says whether a crash right after the error can differ from one just before it. That needs a failed call that has
 * written a part of its data, or a response that the program has given before its next change.
 */
export function hasImmediateEffect(timeline: Timeline, failed: Occurrence): boolean {
  const responsesBefore = timeline.responsesBy(failed.step.operation.endedMs)
  return isChange(failed.step) || timeline.responsesBy(killAfter(timeline, failed).atMs) > responsesBefore
}

/**
 * The end of the run, and the first acknowledgement after the error, which may be that of the failed write. The end
 * comes first: of equal states only the first is checked, and only the end gets a restart on the same page cache.
 */
export function atEndOfErrorRun(
  timeline: Timeline,
  {node, step}: Occurrence,
  options: PlanOptions,
  crashesAtAcknowledgement = crashesAt,
): TaskGroup[] {
  const acknowledgement = timeline.acknowledgements().find(({atMs}) => atMs > step.operation.endedMs)
  const crashes = [
    ...crashesAt(endOf(timeline, node), options),
    ...(acknowledgement ? crashesAtAcknowledgement(killAt(timeline, node, acknowledgement.atMs), options) : []),
  ]
  const required = crashes.map((crash, nth) => ({key: `after the error|${nth}`, action: () => crash}))
  return [{kind: 'after the error', site: siteOf(step.operation), fault: 'error', timeline, required}]
}
