import type {Clock} from '../../../base/io/ports.ts'

/** A clock whose wall time can be shifted. Monotonic time is unaffected, as on a real machine. */
export class OffsetClock implements Clock {
  readonly #clock: Clock
  /** The offset from the underlying clock's wall time. */
  byMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs()
  }

  wallMs(): number {
    return this.#clock.wallMs() + this.byMs
  }

  after(ms: number, run: () => void): ReturnType<Clock['after']> {
    return this.#clock.after(ms, run)
  }

  soon(run: () => void): void {
    this.#clock.soon(run)
  }
}
