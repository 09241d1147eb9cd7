import type {Cancellable, Clock} from '../../io/ports.ts'

/** How many writes group commit puts into one batch, and how long it waits for them. */
export interface CommitProfile {
  /**
   * How many entries, and bytes of their payload, one batch takes. As many may wait for the next one; then clients have
   * to wait.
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
 * How many batches of one node may be on their way to the disk at the same time. A node learns of finished ones once in
 * each round of its event loop, which is long when it has many groups: with fewer, the disk would wait for the node.
 * With more, reads would wait longer behind them.
 */
const SYNCS_MAX = 32

/** Decides which log of a node writes next. A log that has just written queues up behind those that wait. */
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

  /** Calls `go` when the log may write, at once if it may now. Call `give` when the write is done. */
  take(go: () => void): void {
    if (this.#running >= SYNCS_MAX) {
      this.#waiting.push(go)
      return
    }
    this.#running++
    go()
  }

  give(): void {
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

  /** Calls `go` when the disk is idle, or when the time of the profile is over. */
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
