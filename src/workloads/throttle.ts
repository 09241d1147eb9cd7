import {after} from './after.ts'

/** A lowered load writes at this share of its rate, and the other workloads pause before each call. */
const LOWERED = {share: 1 / 4, pauseMs: 500}
const SINGLE_WRITE_GAP_MS = 100
const POLL_MS = 50

/** Lets the clients of a load run at their full rate, at a lower one, or not at all apart from single writes. */
export class Throttle {
  /** While this is set, the clients that use this throttle begin no request, not even a single write. */
  isSuspended = false
  #isLowered = false
  /** While the load is paused: the partitions that have acknowledged a single write. */
  #served: Set<number> | undefined
  #lastWrite: Promise<unknown> = Promise.resolve()

  get isLowered(): boolean {
    return this.#isLowered
  }

  /** The share of its rate at which the load writes. */
  get share(): number {
    return this.#isLowered ? LOWERED.share : 1
  }

  /** For the rest of the run. */
  lower(): void {
    this.#isLowered = true
  }

  /** Pauses a lowered load while `observe` runs, which gets the partitions that have acknowledged a single write. */
  async paused<T>(observe: (served: ReadonlySet<number>) => Promise<T>): Promise<T> {
    this.#served = new Set()
    try {
      return await observe(this.#served)
    } finally {
      this.#served = undefined
    }
  }

  /** Delays any request other than those of `write`. */
  async beforeCall(stop: AbortSignal): Promise<void> {
    if (this.#isLowered) await after(LOWERED.pauseMs, stop)
    while ((this.#served || this.isSuspended) && !stop.aborted) await after(POLL_MS, stop)
  }

  /** In a pause, writes are sent one at a time. `send` returns undefined unless its write is acknowledged. */
  write<T>(partition: number, send: () => Promise<T | undefined>, stop: AbortSignal): Promise<T | undefined> {
    if (this.isSuspended) return after(POLL_MS, stop).then(() => undefined)
    const served = this.#served
    if (!served) return send()
    const written = this.#lastWrite.then(async () => {
      if (this.#served !== served) return undefined
      await after(SINGLE_WRITE_GAP_MS, stop)
      const result = stop.aborted ? undefined : await send()
      if (result !== undefined) served.add(partition)
      return result
    })
    this.#lastWrite = written.catch(() => undefined)
    return written
  }
}
