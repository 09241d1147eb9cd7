import type {Cancellable, Clock} from '../../base/io/ports.ts'

/** How many writes group commit puts into one batch, and how long it waits for them. */
export interface CommitProfile {
  /**
   * The most entries and payload bytes in one batch. As many may queue for the next one before clients get
   * backpressure.
   */
  writesMax: number
  bytesMax: number
  /** How long (ms) a batch may wait for more entries while the disk is busy. An idle disk is used at once. */
  waitMs: number
}

export const COMMIT_PROFILES = {
  low: {writesMax: 500, bytesMax: 5_000_000, waitMs: 2},
  medium: {writesMax: 2_000, bytesMax: 15_000_000, waitMs: 10},
  high: {writesMax: 10_000, bytesMax: 50_000_000, waitMs: 50},
  ultra: {writesMax: 20_000, bytesMax: 100_000_000, waitMs: 100},
} satisfies Record<string, CommitProfile>

/**
 * How many batches of one node may be in flight. A node sees completions once per event loop iteration, which is long
 * with many groups, so with fewer the disk would idle. With more, reads would queue longer behind them.
 */
const SYNCS_MAX = 32

/** Schedules the writes of a node's logs, first come, first served. */
export class CommitTurns {
  readonly profile: CommitProfile
  #running = 0
  #waiting: Array<() => void> = []
  readonly #gathering = new Set<() => void>()

  constructor(profile: CommitProfile) {
    this.profile = profile
  }

  /** Batches that are being written. */
  get running(): number {
    return this.#running
  }

  /** Calls `go` when the log may write, possibly at once. Call `release` when the write is done. */
  take(go: () => void): void {
    if (this.#running >= SYNCS_MAX) {
      this.#waiting.push(go)
      return
    }
    this.#running++
    go()
  }

  release(): void {
    const next = this.#waiting.shift()
    if (next) {
      next()
      return
    }
    this.#running--
    if (this.#running > 0) return
    const ended = [...this.#gathering]
    this.#gathering.clear()
    for (const go of ended) go()
  }

  /** Calls `go` when the disk is idle, or after the profile's `waitMs`. */
  gather(clock: Clock, go: () => void): Cancellable {
    const late = clock.after(this.profile.waitMs, () => {
      this.#gathering.delete(end)
      go()
    })
    const end = (): void => {
      late.cancel()
      go()
    }
    this.#gathering.add(end)
    return {
      cancel: () => {
        late.cancel()
        this.#gathering.delete(end)
      },
    }
  }
}
