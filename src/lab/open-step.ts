// A step of a lab that has begun, and how it is timed.
import type {StepReport} from './results.ts'

export type OpenStep = StepReport & {
  beganMs: number
  /** By the wall clock, like the duration of the whole run. */
  beganWallMs: number
  /** Begun by a check that a lab made outside of its steps; the next step ends it. */
  betweenSteps: boolean
  /** The searches and the rapid faults do not measure with the lab's clock. */
  notesWallTimes?: true
  /** How many numbers it has given out. A search gets one for a finding before that is a verdict. */
  numbered: number
}

const DURATION = /\d ?m?s\b/

/** The report of a step that ends now, which is `endedMs` on the lab's clock. */
export function withTimes(step: OpenStep, endedMs: number): StepReport {
  const {beganMs, beganWallMs, notesWallTimes, betweenSteps: _, numbered: __, ...rest} = step
  const report: StepReport = {...rest, atMs: Math.round(beganMs), tookMs: Math.round(performance.now() - beganWallMs)}
  if (!notesWallTimes && DURATION.test(step.note))
    report.withheldMs = Math.max(0, Math.round(report.tookMs - (endedMs - beganMs)))
  return report
}
