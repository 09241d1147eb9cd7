import {performance} from 'node:perf_hooks'
import {WITHHELD_TIMES_MAX} from '../base/io/node/timeout-clock.ts'
import {describeCpuShare} from '../base/units.ts'

/** A lab that hangs is ended after this long, unless it says itself that it takes longer. */
const LAB_WITHIN_MS = 180_000
const LAB_WITHIN_MS_MAX = 3_600_000

/** Ends a lab that is never over. Time in which the machine let it wait is added; what a user typed stands as it is. */
export class RunLimit {
  readonly #typedMs: number | undefined
  readonly #late: () => void
  readonly #begunMs = performance.now()
  #limitMs: number
  #withheldMs = 0
  #timer: NodeJS.Timeout
  #isOver = false

  constructor(typedMs: number | undefined, late: () => void) {
    this.#typedMs = typedMs
    this.#late = late
    this.#limitMs = typedMs ?? LAB_WITHIN_MS
    this.#timer = setTimeout(() => this.#look(), this.#limitMs)
  }

  /** What the lab says of itself. */
  takes(ms: number): void {
    if (this.#typedMs !== undefined) return
    this.#limitMs = Math.min(ms, LAB_WITHIN_MS_MAX)
    this.#look()
  }

  extend(ms: number): void {
    if (this.#typedMs === undefined && !this.#isOver) this.#limitMs += ms
  }

  withheld(ms: number): void {
    this.#withheldMs = ms
  }

  end(): void {
    clearTimeout(this.#timer)
  }

  /** Undefined unless the limit has ended the lab. */
  get why(): string | undefined {
    if (!this.#isOver) return undefined
    const tookMs = performance.now() - this.#begunMs
    const busy = describeCpuShare(tookMs, this.#withheldMs)
    return `The lab timed out after ${Math.round(tookMs / 1_000)} s${busy ? `; ${busy}` : ''}. Raise the limit with --timeout, such as --timeout 10m`
  }

  #look(): void {
    clearTimeout(this.#timer)
    const added = this.#typedMs === undefined ? Math.min(this.#withheldMs, this.#limitMs * WITHHELD_TIMES_MAX) : 0
    const leftMs = this.#begunMs + this.#limitMs + added - performance.now()
    if (leftMs > 0) this.#timer = setTimeout(() => this.#look(), leftMs)
    else {
      this.#isOver = true
      this.#late()
    }
  }
}
