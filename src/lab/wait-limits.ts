/** Shares of the time that an election may take. */
const SHORT_WAIT = 0.04
const SHORT_READ = 0.25

/**
 * Keeps a failing run short. A cluster that has failed a check, and then makes no progress for as long as an election
 * may take, is stalled. The run has failed by then, so later waits are shortened, and what they miss is unknown.
 */
export class WaitLimits {
  readonly #electionMs: number
  #hasFailed = false
  #isStalled = false
  #wasRestarted = false
  /** How many waits have run out since the first failure. */
  readonly ranOut = {full: 0, shortened: 0}

  constructor(electionMs: number) {
    this.#electionMs = electionMs
  }

  get hasFailed(): boolean {
    return this.#hasFailed
  }

  get isStalled(): boolean {
    return this.#isStalled
  }

  checkFailed(): void {
    this.#hasFailed = true
  }

  /** A restart of all nodes may end the stall, so the next wait gets the time of an election. */
  restartedAll(): void {
    this.#wasRestarted = true
  }

  /** Runs a wait with the time that it may take now. `isMet` says whether it ended because its condition held. */
  async wait<T>(wantedMs: number, run: (limitMs: number) => Promise<T>, isMet: (result: T) => boolean): Promise<T> {
    const share = this.#isStalled && !this.#wasRestarted ? SHORT_WAIT : 1
    const limitMs = this.#hasFailed ? Math.min(wantedMs, share * this.#electionMs) : wantedMs
    this.#wasRestarted = false
    const result = await run(limitMs)
    if (!this.#hasFailed || isMet(result)) return result
    this.ranOut[limitMs < wantedMs ? 'shortened' : 'full']++
    if (limitMs >= this.#electionMs) this.#isStalled = true
    return result
  }

  /** The limit for work whose end no check depends on, such as stopping a client. */
  forCleanup(wantedMs: number): number {
    return this.#isStalled ? Math.min(wantedMs, SHORT_WAIT * this.#electionMs) : wantedMs
  }

  /** The limit for the final read, which gets longer because it measures the loss. */
  forFinalRead(wantedMs: number): number {
    return this.#isStalled ? Math.min(wantedMs, SHORT_READ * this.#electionMs) : wantedMs
  }
}
