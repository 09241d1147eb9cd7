// Says which steps of a lab still fit its time, so that the final read does too.

/** The time that is kept for the final read. It grows with the run, because there is more to read. */
const RESERVE = {ms: 2_000, shareOfRun: 0.2}

export class Deadline {
  readonly #endsAtMs: number
  readonly #now: () => number
  readonly #beganMs: number

  /** Both are wall-clock times. */
  constructor(endsAtMs: number, now: () => number = Date.now) {
    this.#endsAtMs = endsAtMs
    this.#now = now
    this.#beganMs = now()
  }

  /** How long further faults may take. */
  get leftMs(): number {
    const forFaultsMs = (this.#endsAtMs - this.#beganMs - RESERVE.ms) / (1 + RESERVE.shareOfRun)
    return this.#beganMs + forFaultsMs - this.#now()
  }

  /** Is another step likely to end in time, after steps that took so long? */
  allowsStep(tookMs: readonly number[]): boolean {
    return this.leftMs > tookMs.reduce((sum, ms) => sum + ms, 0) / Math.max(1, tookMs.length)
  }
}
