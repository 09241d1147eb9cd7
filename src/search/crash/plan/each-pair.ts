// A kill and a power loss for each pair of site and call path. One site can be several updates of a program, such as a
// commit of writes and one of a compaction, and its contexts need not tell them apart.

import {siteOf} from '../../../disk/tracer/sites.ts'
import {pairOf} from '../trace/call-paths.ts'
import {killAfter, type Occurrence, type Timeline} from '../trace/timeline.ts'
import type {Context} from './contexts.ts'
import {everythingLost, momentAfter} from './crashes.ts'
import type {PlanOptions, Task, TaskGroup} from './task.ts'

/** Further pairs of one site in one trace are optional. */
const REQUIRED_MAX = 32

/** `sites`: the contexts of each site. A recovery has no such group. */
export function eachPair(
  timeline: Timeline,
  sites: readonly Context[][],
  options: PlanOptions,
  need: 'required' | 'optional',
): TaskGroup[] {
  if (timeline.origin) return []
  const bySite = occurrencesOfPairs(timeline)
  const requiredMax = need === 'required' ? REQUIRED_MAX : 0
  const kinds = options.powerLoss ? (['kill', 'everything lost'] as const) : (['kill'] as const)
  return sites.flatMap(contexts => {
    const {step} = contexts[0].occurrences[0]
    const pairs = [...(bySite.get(step.site) ?? [])].map(([pair, all]) => [pair, chosen(pair, all, contexts)] as const)
    return (pairs.length > 0 ? kinds : []).map((kind): TaskGroup => {
      const tasks = pairs.map(
        ([pair, at]): Task => ({
          key: [kind, options.fileSystem, pair].join('|'),
          step: at.step,
          action: () =>
            kind === 'kill' ? {kill: killAfter(timeline, at)} : everythingLost(momentAfter(timeline, at), options),
        }),
      )
      return {
        kind,
        site: siteOf(step.operation),
        fault: kind === 'kill' ? kind : 'power-loss',
        timeline,
        required: tasks.slice(0, requiredMax),
        optional: () => tasks.slice(requiredMax),
        isOfPairs: true,
      }
    })
  })
}

/** By site and pair, in the order of their first occurrences. */
function occurrencesOfPairs(timeline: Timeline): Map<string, Map<string, Occurrence[]>> {
  const bySite = new Map<string, Map<string, Occurrence[]>>()
  for (const node of timeline.disks.keys())
    for (const step of timeline.ownSteps(node)) {
      const pair = pairOf(step)
      if (pair === undefined) continue
      const pairs = bySite.get(step.site) ?? new Map<string, Occurrence[]>()
      bySite.set(step.site, pairs)
      if (!pairs.get(pair)?.push({node, step})) pairs.set(pair, [{node, step}])
    }
  return bySite
}

/** That of a context, whose state may be checked anyway. Otherwise the third, as there. */
function chosen(pair: string, all: readonly Occurrence[], contexts: readonly Context[]): Occurrence {
  const context = contexts.find(({occurrences}) => pairOf(occurrences[0].step) === pair)
  return context?.occurrences[0] ?? all[Math.min(2, all.length - 1)]
}
