import {pause} from '../../base/io/pause.ts'
import type {Clock} from '../../base/io/ports.ts'

/**
 * How much of the sealed segments is read at startup despite their sidecars, over all logs of a node, so that a small
 * corrupt log is refused before it votes.
 */
export const AT_START_BYTES_MAX = 64 << 20
const BEGIN_MS = 1_000
/** The pause after each MiB, so that the reads and writes of clients come first. */
const PAUSE_MS = 10

/** Waits for `pause` between pieces, and stops when its log is closed. */
type Check = (pause: () => Promise<void>) => Promise<void>

/**
 * A background scrub of the sealed segments that startup skipped, one at a time over all logs of a node. It finds a
 * flipped bit even in data that no client reads.
 */
export class SegmentChecks {
  readonly #clock: Clock
  #left: number
  readonly #waiting: Check[] = []
  #running = false

  constructor(clock: Clock, atStartBytes = AT_START_BYTES_MAX) {
    this.#clock = clock
    this.#left = atStartBytes
  }

  /** May a segment of this size be read at startup? */
  mayAtStart = (bytes: number): boolean => {
    if (bytes > this.#left) return false
    this.#left -= bytes
    return true
  }

  later(check: Check): void {
    this.#waiting.push(check)
    if (this.#running) return
    this.#running = true
    this.#clock.after(BEGIN_MS, () => void this.#run())
  }

  async #run(): Promise<void> {
    for (let check = this.#waiting.shift(); check; check = this.#waiting.shift())
      await check(() => pause(this.#clock, PAUSE_MS))
    this.#running = false
  }
}
