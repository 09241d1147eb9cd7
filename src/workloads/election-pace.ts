import {setMaxListeners} from 'node:events'
import {after} from './after.ts'

/** Elections that end sooner get the full load throughout. */
const SLOW_AFTER_MS = 500
/** The cluster's state shows a new leader within this time. */
const AFTER_ELECTION_MS = 100
/** The time from one request of a client to its next. */
const SLOW_EVERY_MS = 200

/**
 * Slows the load down while an election takes long. The partitions that still have a leader would otherwise get
 * thousands of records while the run only waits for a timer. The full rate is back before the next fault.
 */
export class ElectionPace {
  readonly #isLeaderless: () => boolean
  /** When each partition, and the metadata, was last known to have a leader. */
  readonly #ledAtMs = new Map<number | 'metadata', number>()
  #electedAtMs = Number.NEGATIVE_INFINITY
  #resumed: AbortController | undefined

  /** `isLeaderless`: the cluster's metadata has no leader. */
  constructor(isLeaderless: () => boolean) {
    this.#isLeaderless = isLeaderless
  }

  acknowledged(partition: number): void {
    this.#ledAtMs.set(partition, performance.now())
    if (this.#resumed && !this.#isSlow) this.#resume()
  }

  /** `partition`: the one that has the new leader, if it belongs to the load. */
  leaderElected(partition?: number): void {
    this.#electedAtMs = performance.now()
    if (partition !== undefined) this.#ledAtMs.set(partition, this.#electedAtMs)
    this.#resume()
  }

  /** Delays a client whose last request began at `beganMs` and has succeeded. */
  async beforeNext(beganMs: number): Promise<void> {
    if (!this.#isSlow) return
    this.#resumed ??= new AbortController()
    setMaxListeners(0, this.#resumed.signal)
    await after(beganMs + SLOW_EVERY_MS - performance.now(), this.#resumed.signal)
  }

  get #isSlow(): boolean {
    const nowMs = performance.now()
    if (!this.#isLeaderless()) this.#ledAtMs.set('metadata', nowMs)
    return nowMs - this.#electedAtMs > AFTER_ELECTION_MS && nowMs - Math.min(...this.#ledAtMs.values()) > SLOW_AFTER_MS
  }

  #resume(): void {
    this.#resumed?.abort()
    this.#resumed = undefined
  }
}
