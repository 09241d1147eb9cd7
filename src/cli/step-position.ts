// Follows the steps of a lab, for the progress line.

import {count} from '../base/plural.ts'
import {timeLeftWords} from '../base/time-left.ts'
import type {HostLine} from '../lab/run-events.ts'

export class StepPosition {
  #steps = 0
  #doneMs = 0
  #failures = 0

  take(line: HostLine): void {
    if (line.say === 'lab') this.#steps = line.steps ?? 0
    else if (line.say === 'stepDone') this.#doneMs += line.step.tookMs
    else if (line.say === 'verdict' && line.verdict.result === 'fail') this.#failures++
  }

  /** `step 3 of 9, 12 s left, 0 failures`. The time is that of the steps so far, for each one that is left. */
  wordsAt(step: number): string {
    const hasTotal = step <= this.#steps
    const left = hasTotal && step > 1 ? [timeLeftWords((this.#doneMs / (step - 1)) * (this.#steps - step + 1))] : []
    return [`step ${step}${hasTotal ? ` of ${this.#steps}` : ''}`, ...left, count(this.#failures, 'failure')].join(', ')
  }
}
