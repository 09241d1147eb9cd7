// Tells the threads of a trace apart by their stacks. A thread's id would not do, because goroutines change theirs.
import {isChange, type Step} from '../../../disk/power-loss/states/step.ts'
import {linesOf} from '../../../disk/source-lines/lookup.ts'
import type {Timeline} from '../trace/timeline.ts'

const TRIALS_OF_RACE = 5
/** The tracer cuts a deeper stack off. */
const RECORDED_FRAMES_MAX = 64

/** Returns the outermost of the program's functions on the stack, or an empty string if that is not known. */
export function threadOf({operation: {stack}}: Step): string {
  return (stack && linesOf(stack).frames.at(-1)?.function) ?? ''
}

/** The threads of an interpreter have no such function, but their stacks begin at different addresses. */
function rootOf(step: Step): string {
  const frames = step.operation.stack?.frames ?? []
  return (
    threadOf(step) || (frames.length > 0 && frames.length < RECORDED_FRAMES_MAX ? JSON.stringify(frames.at(-1)) : '')
  )
}

/** How often a workload is run before it counts as harmless. Two runs may differ if a second thread changes files. */
export function trialsFor(timeline: Timeline): number {
  return hasBackgroundThread(timeline) ? TRIALS_OF_RACE : 1
}

function hasBackgroundThread(timeline: Timeline): boolean {
  return [...timeline.disks.keys()].some(node => {
    const steps = timeline.ownSteps(node).filter(({operation}) => !operation.isMapped)
    const overlaps = steps.some(({operation}, nth) => nth > 0 && operation.beganMs < steps[nth - 1].operation.endedMs)
    return overlaps || new Set(steps.filter(isChange).flatMap(step => rootOf(step) || [])).size > 1
  })
}
