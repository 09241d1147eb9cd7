// The workers of a search are seldom idle together, so the run's clock skips little. While a session waits for its
// cluster, that cluster therefore skips its own idle time (docs/internals/clock.md).
import type {ClusterClock} from '../../../../base/io/node/shared-clock.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'

const TICK_MS = 20
/** A cluster that serves responds sooner. */
const BEGINS_AFTER_MS = 100
/** What may be skipped until the next tick: a share of the wait so far, so that little is skipped after its end. */
const ALLOWANCE = {share: 0.25, minMs: 50, maxMs: 400}

export interface WaitingSession {
  /** The shortest limit of its waits. At most half of that is skipped between two responses. */
  limitMs(): number
  /** When a request last succeeded, on the clock of the trace. */
  lastResponseMs(): number
  maySkip(): boolean
}

export class WaitSkipper {
  /** On its own clock, the cluster has been without a response for longer than the limit. */
  hasExceededLimit = false
  readonly #clock: ClusterClock
  readonly #session: WaitingSession
  #waits = 0
  #holds = 0
  #timer: NodeJS.Timeout | undefined
  /** The start of the current wait, or the last response in it. */
  #since = {atMs: 0, skippedMs: 0}

  constructor(clock: ClusterClock, session: WaitingSession) {
    this.#clock = clock
    this.#session = session
  }

  /** Lets the nodes skip idle time until `wait` has ended. */
  async during<T>(wait: Promise<T>): Promise<T> {
    if (this.#waits++ === 0) {
      this.#restart(monotonicMs())
      this.#timer = setInterval(() => this.#tick(), TICK_MS).unref()
    }
    try {
      return await wait
    } finally {
      if (--this.#waits === 0) {
        clearInterval(this.#timer)
        this.#clock.allow(0)
      }
    }
  }

  /** For work that depends on a delay or a deadline of chronik's, which the nodes' timers must not overtake. */
  async withoutSkipping<T>(work: () => Promise<T>): Promise<T> {
    this.#holds++
    this.#clock.allow(0)
    try {
      return await work()
    } finally {
      this.#holds--
    }
  }

  #restart(atMs: number): void {
    this.#since = {atMs, skippedMs: this.#clock.skippedMs()}
  }

  #tick(): void {
    const responseMs = this.#session.lastResponseMs()
    if (responseMs > this.#since.atMs) this.#restart(responseMs)
    const limitMs = this.#session.limitMs()
    const skippedMs = this.#clock.skippedMs() - this.#since.skippedMs
    const waitedMs = monotonicMs() - this.#since.atMs + skippedMs
    this.hasExceededLimit ||= skippedMs > 0 && waitedMs > limitMs
    const maySkip = waitedMs >= BEGINS_AFTER_MS && this.#holds === 0 && this.#session.maySkip()
    const wantedMs = Math.min(ALLOWANCE.maxMs, Math.max(ALLOWANCE.minMs, ALLOWANCE.share * waitedMs))
    this.#clock.allow(maySkip ? Math.min(wantedMs, limitMs / 2 - skippedMs) : 0)
  }
}
