// Tells the threads of a trace apart by their stacks. A thread's id would not do, because goroutines change theirs.
import {isChange, type Step} from '../../../disk/power-loss/states/step.ts'
import {linesOf} from '../../../disk/source-lines/lookup.ts'
import type {Timeline} from '../trace/timeline.ts'

/** Returns the outermost of the program's functions on the stack, or an empty string if that is not known. */
export function threadOf({operation: {stack}}: Step): string {
  return (stack && linesOf(stack).frames.at(-1)?.function) ?? ''
}

/**
 * Says whether a second thread changes files, so that two runs of one workload may differ. Without names on the stacks,
 * only calls that overlap in time show that.
 */
export function hasBackgroundThread(timeline: Timeline): boolean {
  return [...timeline.disks.keys()].some(node => {
    const steps = timeline.ownSteps(node).filter(({operation}) => !operation.isMapped)
    const overlaps = steps.some(({operation}, nth) => nth > 0 && operation.beganMs < steps[nth - 1].operation.endedMs)
    return overlaps || new Set(steps.filter(isChange).flatMap(step => threadOf(step) || [])).size > 1
  })
}
