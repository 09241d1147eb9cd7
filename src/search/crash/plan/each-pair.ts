// A kill and a power loss for each pair of site and call path. Several updates of a program can share one site, such as
// the commit of client writes and the commit of a compaction, and the site's contexts may not distinguish them.

import {siteOf} from '../../../disk/tracer/sites.ts'
import {pairOf} from '../trace/call-paths.ts'
import {killAfter, type NodeStep, type Timeline} from '../trace/timeline.ts'
import type {SiteContext} from './contexts.ts'
import {everythingLost, momentAfter} from './crashes.ts'
import type {PlanOptions, Task, TaskGroup} from './task.ts'

/** This many pairs of one site are required in one trace. Further pairs are optional. */
const REQUIRED_MAX = 32

/** `sites`: the contexts of each site. A recovery has no such group. */
export function eachPair(
  timeline: Timeline,
  sites: readonly SiteContext[][],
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

/** Returns the operations by site and by pair, in the order in which each pair first occurs. */
function occurrencesOfPairs(timeline: Timeline): Map<string, Map<string, NodeStep[]>> {
  const bySite = new Map<string, Map<string, NodeStep[]>>()
  for (const node of timeline.disks.keys())
    for (const step of timeline.ownSteps(node)) {
      const pair = pairOf(step)
      if (pair === undefined) continue
      const pairs = bySite.get(step.site) ?? new Map<string, NodeStep[]>()
      bySite.set(step.site, pairs)
      if (!pairs.get(pair)?.push({node, step})) pairs.set(pair, [{node, step}])
    }
  return bySite
}

/**
 * Chooses the operation of a pair at which to crash. It prefers the operation that a context uses, because that state
 * may be checked anyway. Otherwise it takes the third operation, as a context does.
 */
function chosen(pair: string, all: readonly NodeStep[], contexts: readonly SiteContext[]): NodeStep {
  const context = contexts.find(({occurrences}) => pairOf(occurrences[0].step) === pair)
  return context?.occurrences[0] ?? all[Math.min(2, all.length - 1)]
}
