// Most bugs show at the operations on which an acknowledgement depends, so every kind of fault is tried there first.
import {isChange, type Step} from '../../../disk/power-loss/states/step.ts'
import type {Timeline} from '../trace/timeline.ts'
import type {TaskGroup} from './task.ts'

/**
 * This many tasks of each group are marked. Further tasks mostly repeat the marked ones, and would delay the other
 * sites.
 */
const MARKED_MAX = 6

export function markLikelyFailures(timeline: Timeline, groups: readonly TaskGroup[]): TaskGroup[] {
  const steps = stepsBeforeAcknowledgements(timeline)
  return groups.map(group => {
    const likely = new Set(group.required.filter(({step}) => step && steps.has(step)).slice(0, MARKED_MAX))
    return {...group, required: group.required.map(task => (likely.has(task) ? {...task, isLikelyToFail: true} : task))}
  })
}

/** Returns the last change before each acknowledgement, and the syncs between the two. */
function stepsBeforeAcknowledgements(timeline: Timeline): Set<Step> {
  const steps = new Set<Step>()
  for (const disk of timeline.disks.values())
    for (const {atMs} of timeline.acknowledgements())
      for (let index = disk.cutAt(atMs) - 1; index >= 0 && !steps.has(disk.steps[index]); index--) {
        steps.add(disk.steps[index])
        if (isChange(disk.steps[index])) break
      }
  return steps
}
