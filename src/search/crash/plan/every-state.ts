// Every state within the search's bound. At each crash point, the states are: nothing lost, everything lost, each
// unsynced change lost alone, and each unsynced change kept alone. A crash point follows each operation and each
// acknowledgement. In a run with an error, the crash points begin at the error.
import {createHash} from 'node:crypto'
import {changesOf} from '../../../disk/power-loss/states/changes.ts'
import {losableSteps} from '../../../disk/power-loss/states/loss.ts'
import {isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {type CrashState, cutOf, killAt, killDuring, type NodeStep, type Timeline} from '../trace/timeline.ts'
import {everythingLost, singleChange} from './crashes.ts'
import {shapeOfChanges} from './shape.ts'
import type {PlanOptions, Task, TaskGroup} from './task.ts'

export const STATE_KINDS = ['kill', 'everything lost', 'one change lost', 'one change kept'] as const
export type StateKind = (typeof STATE_KINDS)[number]

/**
 * A crash point belongs to the site of the preceding operation. Before the first operation, it belongs to that
 * operation's site.
 */
interface CrashPoint extends NodeStep {
  /** A key that is equal in traces which have had the same sites and acknowledgements so far. */
  key: string
  atMs: number
  /** A synchronous write can be incomplete only before it returns. */
  isDuring?: true
}

/** One group for each site and kind, with all its states as optional tasks. */
export function everyState(timeline: Timeline, options: PlanOptions): TaskGroup[] {
  const bySite = new Map<string, CrashPoint[]>()
  for (const point of crashPointsOf(timeline, options))
    if (!bySite.get(point.step.site)?.push(point)) bySite.set(point.step.site, [point])
  return (options.powerLoss ? STATE_KINDS : STATE_KINDS.slice(0, 1)).flatMap(kind =>
    [...bySite.values()].map(points => ({
      kind,
      site: siteOf(points[0].step.operation),
      fault: kind === 'kill' ? kind : 'power-loss',
      timeline,
      required: [],
      *optional() {
        for (const point of points) yield* statesAt(timeline, point, kind, options)
      },
    })),
  )
}

/** Returns the same groups with all their tasks required, or undefined if there are more than `most` tasks. */
export function allRequired(all: readonly TaskGroup[], most: number): TaskGroup[] | undefined {
  let left = most
  const result: TaskGroup[] = []
  for (const group of all) {
    const required: Task[] = []
    for (const task of group.optional?.() ?? []) {
      if (left-- < 1) return undefined
      required.push(task)
    }
    result.push({...group, required, optional: undefined})
  }
  return result
}

function crashPointsOf(timeline: Timeline, {fileSystem}: PlanOptions): CrashPoint[] {
  const {origin, failedStep} = timeline
  // Recoveries that make the same operations after the same output share their tasks, so only one of them is crashed.
  const kindOfRecovery = origin && [shapeOfChanges(timeline, fileSystem), origin.timeline.responsesBy(origin.atMs)]
  const fromMs = failedStep?.step.operation.endedMs ?? -Infinity
  const acknowledgements = timeline.acknowledgements().filter(({atMs}) => atMs > (origin?.atMs ?? -Infinity))
  return [...timeline.disks].flatMap(([node, disk]) => {
    const own = timeline.ownSteps(node)
    if (own.length === 0) return []
    const before = (atMs: number): Step => disk.steps[Math.max(own[0].index, disk.cutAt(atMs) - 1)]
    const points = [
      ...own.flatMap((step, nth) => {
        // A retry that fails too leaves the same disk.
        if (step.operation.error && own[nth - 1]?.operation.error && own[nth - 1].site === step.site) return []
        const after = {step, atMs: step.operation.endedMs, name: step.site}
        return isWrite(step) && step.operation.isSynced ? [{...after, isDuring: true as const}, after] : after
      }),
      ...acknowledgements.map(({atMs}) => ({step: before(atMs), atMs, name: ''})),
    ]
      .filter(({atMs}) => atMs >= fromMs)
      .sort((a, b) => a.atMs - b.atMs)
    let key = [timeline.script, node, kindOfRecovery].join(' ')
    return points.flatMap(({name, ...point}, nth) => {
      key = createHash('sha1').update(`${key}|${name}`).digest('base64')
      // No crash lies between writes that were seen at the same time.
      return points[nth + 1]?.atMs === point.atMs && !('isDuring' in point) ? [] : {...point, node, key}
    })
  })
}

function* statesAt(timeline: Timeline, point: CrashPoint, kind: StateKind, options: PlanOptions): Generator<Task> {
  const {node, step, atMs, isDuring} = point
  const key = `${kind}|${options.fileSystem}|${point.key}`
  const kill = (): CrashState => (isDuring ? killDuring(timeline, point) : killAt(timeline, node, atMs))
  if (kind === 'kill' || kind === 'everything lost') {
    if (!isDuring) yield {key, step, action: () => (kind === 'kill' ? {kill: kill()} : everythingLost(kill(), options))}
    return
  }
  const moment = kill()
  const unsynced = isDuring ? [step] : losableSteps(timeline.disk(node), cutOf(moment, node), options.fileSystem)
  const loses = kind === 'one change lost' ? 'one' : 'others'
  for (const [nth, one] of unsynced.toReversed().entries())
    for (const change of changesOf(one, options.fileSystem))
      yield {
        key: [key, nth, change.part?.unit, change.part?.index].join('|'),
        step,
        action: () => singleChange(moment, loses, change, options),
      }
}
