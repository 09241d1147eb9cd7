import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {formatDuration} from '../base/units.ts'
import {cannotTest, POLL_MS} from './spec.ts'

const REPORT_FIRST_MS = 10_000
const REPORT_EVERY_MS = 20_000
/** A service that keeps making progress gets this multiple of `--within` for each phase, and at least the minimum. */
const PHASE_FACTOR = 10
const PHASE_MS_MIN = 600_000

export type Condition = () => boolean | Promise<boolean>

export interface WaitsOptions {
  standsMs: number
  /** Runs before each test of a condition. It ends the wait by throwing. */
  onPoll(): void
  isStalled(): boolean
  /** How far the service has got, such as `12 inputs pending`. May be empty. */
  status(): string
  onWaiting(text: string): void
}

/** Every wait for the service has a limit and reports its progress. `awaited` follows the words "waiting for". */
export class Waits {
  readonly #o: WaitsOptions

  constructor(options: WaitsOptions) {
    this.#o = options
  }

  /** False: the time ran out. */
  async until(awaited: string, holds: Condition, withinMs: number): Promise<boolean> {
    let reportAtMs = performance.now() + REPORT_FIRST_MS
    const poll: Condition = () => {
      this.#o.onPoll()
      if (performance.now() >= reportAtMs && withinMs > REPORT_FIRST_MS) {
        reportAtMs = performance.now() + REPORT_EVERY_MS
        this.#o.onWaiting(this.#describe(awaited))
      }
      return holds()
    }
    return (await timeoutClock.until(poll, {withinMs, everyMs: POLL_MS})) === true
  }

  /** Like `until`, but also gives up when the service has stalled. */
  async whileWorking(awaited: string, holds: () => boolean, withinMs: number): Promise<boolean> {
    await this.until(awaited, () => holds() || this.#o.isStalled(), withinMs)
    return holds()
  }

  /** Waits for the end of a phase whose length depends on the service. If it does not come, there is no verdict. */
  async phase(awaited: string, isOver: Condition): Promise<void> {
    const limitMs = Math.max(PHASE_MS_MIN, PHASE_FACTOR * this.#o.standsMs)
    if (await this.until(awaited, isOver, limitMs)) return
    throw cannotTest(
      `it is still busy after ${formatDuration(limitMs)} of waiting for ${this.#describe(awaited)}. If it is only slow, lower --rate or raise --within`,
    )
  }

  #describe(awaited: string): string {
    const status = this.#o.status()
    return status === '' ? awaited : `${awaited} (${status})`
  }
}
