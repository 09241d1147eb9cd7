import {after} from './after.ts'
import type {ElectionPace} from './election-pace.ts'

/** A lowered load writes at this share of its rate, and the other workloads pause before each call. */
const LOWERED = {share: 1 / 4, pauseMs: 500}
const SINGLE_WRITE_GAP_MS = 100
const POLL_MS = 50
/** The time from one request of a client to its next, during a long election. */
const IN_ELECTION_EVERY_MS = 200

/** Lets the clients of a load run at their full rate, at a lower one, or not at all apart from single writes. */
export class Throttle {
  /** While this is set, the clients that use this throttle begin no request, not even a single write. */
  isSuspended = false
  /** While this is set, they begin no request other than those of `write`. */
  allowsOnlyWrites = false
  /** The calls of workloads that have begun and not ended. */
  callsInFlight = 0
  /** While this is set, each client begins at most one request in the time that it returns. */
  everyMsMin: (() => number) | undefined
  /** Absent: the rate stays the same during elections. */
  electionPace: ElectionPace | undefined
  #turn: {begins: Promise<void>; early: AbortController} | undefined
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

  get delaysCalls(): boolean {
    return this.#isLowered || this.isSuspended || this.allowsOnlyWrites || this.#everyMs > 0
  }

  /** Delays a client of a slowed load. All of them share one timer, so that the cluster is idle between their turns. */
  async nextTurn(): Promise<void> {
    const everyMs = this.#everyMs
    if (everyMs === 0) return this.beginTurn()
    if (!this.#turn) {
      const early = new AbortController()
      const begins = after(everyMs, early.signal).then(() => {
        this.#turn = undefined
      })
      this.#turn = {begins, early}
    }
    await this.#turn.begins
  }

  /** Lets the clients that wait for their turn go on now. */
  beginTurn(): void {
    this.#turn?.early.abort()
  }

  /** Delays any request other than those of `write`. */
  async beforeCall(stop: AbortSignal): Promise<void> {
    await (this.#isLowered ? after(LOWERED.pauseMs, stop) : this.nextTurn())
    while ((this.#served || this.isSuspended || this.allowsOnlyWrites) && !stop.aborted) await after(POLL_MS, stop)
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

  get #everyMs(): number {
    return Math.max(this.everyMsMin?.() ?? 0, this.electionPace?.isSlow ? IN_ELECTION_EVERY_MS : 0)
  }
}
