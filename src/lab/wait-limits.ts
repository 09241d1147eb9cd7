import {holdRealTimeAfter} from '../base/io/node/real-time.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {describeCpuShare, STARVED_PERCENT} from '../base/units.ts'

/** A condition has to stay impossible for this long before its wait ends: the lab may be about to start a node. */
const IMPOSSIBLE_FOR_MS = 2_000
/** Shares of the time that an election may take. */
const SHORT_WAIT = 0.04
const SHORT_READ = 0.25

/** Why a condition can no longer be met; undefined if it can. */
export type WhyImpossible = () => string | undefined

/** The limit of one wait. */
export interface Limit {
  ms: number
  /** Poll this, and give up when it returns a reason. */
  whyImpossible: WhyImpossible
  /** Call this if the wait saw progress, but too little. */
  wasSlow?(): void
}

/**
 * Sets the limit of every wait of a lab. A wait ends early when a crash has made its condition impossible. Nodes that
 * the lab has killed do not count, because it may start them from a timer.
 *
 * It also keeps a failing run short. A cluster that has failed a check, and then makes no progress for as long as an
 * election may take, is stalled. The run has failed by then, so later waits are shortened, and what they miss is
 * unknown.
 */
export class WaitLimits {
  /** Runs after a wait has timed out, before the lab goes on. */
  onTimeout: ((wait: {wasSlow: boolean}) => Promise<void>) | undefined
  readonly #electionMs: number
  readonly #whyClusterIsDown: WhyImpossible
  #hasFailed = false
  #isStalled = false
  #hasShortReads = false
  #wasRestarted = false
  #busy: string | undefined
  /** The number of waits that have timed out since the first failure. */
  readonly ranOut = {full: 0, shortened: 0}

  constructor(electionMs: number, whyClusterIsDown: WhyImpossible = () => undefined) {
    this.#electionMs = electionMs
    this.#whyClusterIsDown = whyClusterIsDown
  }

  /** Says that the machine was busy, if it was during the last wait of this step that timed out. */
  get busy(): string | undefined {
    return this.#busy
  }

  stepBegins(): void {
    this.#busy = undefined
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

  /** The run has a failure that nothing can clear, so a final read only adds to its report. */
  shortenReads(): void {
    this.#hasShortReads = true
  }

  /** A restart of all nodes may end the stall, so the next wait gets the time of an election. */
  restartedAll(): void {
    this.#wasRestarted = true
  }

  /** Runs a wait with the time that it may take now. `isMet` says whether it ended because its condition held. */
  async wait<T>(
    wantedMs: number,
    run: (limit: Limit) => Promise<T>,
    isMet: (result: T) => boolean,
    whyImpossible?: WhyImpossible,
  ): Promise<T> {
    const share = this.#isStalled && !this.#wasRestarted ? SHORT_WAIT : 1
    const limitMs = this.#hasFailed ? Math.min(wantedMs, share * this.#electionMs) : wantedMs
    this.#wasRestarted = false
    const beganMs = performance.now()
    let wasSlow = false
    // A check may fail by this limit, however short it is.
    const release = holdRealTimeAfter(limitMs / 2)
    const result = await run({
      ms: limitMs,
      whyImpossible: lasting(() => whyImpossible?.() ?? this.#whyClusterIsDown()),
      wasSlow: () => {
        wasSlow = true
      },
    }).finally(release)
    const [countedMs, tookMs] = [timeoutClock.countedSince(beganMs), performance.now() - beganMs]
    const wasStarved = countedMs >= limitMs && countedMs < (STARVED_PERCENT / 100) * tookMs
    if (!isMet(result) && limitMs > 0)
      this.#busy = wasStarved ? describeCpuShare(tookMs, tookMs - countedMs) : undefined
    if (!isMet(result) && limitMs > 0 && !this.#isStalled) await this.onTimeout?.({wasSlow})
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
    return this.#isStalled || this.#hasShortReads ? Math.min(wantedMs, SHORT_READ * this.#electionMs) : wantedMs
  }
}

/** Returns a reason only once there has been one for `IMPOSSIBLE_FOR_MS`. */
function lasting(whyImpossible: WhyImpossible): WhyImpossible {
  let sinceMs: number | undefined
  return () => {
    const why = whyImpossible()
    sinceMs = why === undefined ? undefined : (sinceMs ?? performance.now())
    return timeoutClock.countedSince(sinceMs ?? Infinity) >= IMPOSSIBLE_FOR_MS ? why : undefined
  }
}
