// Says which steps of a lab still fit its time, so that the final read does too.

import {realWallMs} from '../base/io/node/real-time.ts'
import {skippedMs} from '../base/io/node/shared-clock.ts'

/** The time that is kept for the final read. It grows with the run, because there is more to read. */
const RESERVE = {ms: 2_000, shareOfRun: 0.2}

export class Deadline {
  readonly #endsAtMs: number
  readonly #now: () => number
  readonly #beganMs: number
  readonly #skippedBeforeMs = skippedMs()

  /** Both are real wall-clock times. */
  constructor(endsAtMs: number, now: () => number = realWallMs) {
    this.#endsAtMs = endsAtMs
    this.#now = now
    this.#beganMs = now()
  }

  /** How long further faults may take on the cluster's clock, if that goes on at the speed that it has had so far. */
  get leftMs(): number {
    const forFaultsMs = (this.#endsAtMs - this.#beganMs - RESERVE.ms) / (1 + RESERVE.shareOfRun)
    const passedMs = this.#now() - this.#beganMs
    const speed = 1 + (skippedMs() - this.#skippedBeforeMs) / Math.max(passedMs, 1)
    return (forFaultsMs - passedMs) * speed
  }

  /** Is another step likely to end in time, after steps that took so long? */
  allowsStep(tookMs: readonly number[]): boolean {
    return this.leftMs > tookMs.reduce((sum, ms) => sum + ms, 0) / Math.max(1, tookMs.length)
  }
}
