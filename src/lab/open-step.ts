// A step of a lab that has begun, and how it is timed.
import type {StepReport} from './results.ts'

export type OpenStep = StepReport & {
  beganMs: number
  /** Begun by a check that a lab made outside of its steps; the next step ends it. */
  betweenSteps: boolean
  /** How many numbers it has given out. A search gets one for a finding before that is a verdict. */
  numbered: number
}

/** The report of a step that ends at `endedMs`. */
export function withTimes(step: OpenStep, endedMs: number): StepReport {
  const {beganMs, betweenSteps: _, numbered: __, ...rest} = step
  return {...rest, atMs: Math.round(beganMs), tookMs: Math.round(endedMs - beganMs)}
}
