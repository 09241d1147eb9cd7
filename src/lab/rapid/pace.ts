// The election time by which rapid faults are paced. The first measurement is often too high, because the nodes have
// only just started and the links are being probed, so later elections correct it.

export const ELECTION_MS_MIN = 30
const RECENT_ELECTIONS = 9
/** The first measurement counts as so many, so that a single odd election cannot replace it. */
const FIRST_WEIGHT = 3
/** A round without a leader change was too fast for the program. The next is slower by this factor. */
const SLOWDOWN = 2

export class Pace {
  readonly #limitMs: number
  #recentMs: number[]

  constructor(firstMs: number, limitMs: number) {
    this.#recentMs = Array<number>(FIRST_WEIGHT).fill(firstMs)
    this.#limitMs = limitMs
  }

  /** A third of the recent elections were quicker. The slow ones include split votes and late polls. */
  get electionMs(): number {
    const sorted = this.#recentMs.toSorted((a, b) => a - b)
    const typicalMs = sorted[Math.floor(sorted.length / 3)]
    return Math.round(Math.max(ELECTION_MS_MIN, Math.min(this.#limitMs, typicalMs)))
  }

  /** Takes the time from a leader's isolation until its successor was seen, or until the wait for one was given up. */
  addElection(ms: number): void {
    this.#recentMs = [...this.#recentMs, ms].slice(-RECENT_ELECTIONS)
  }

  slowDown(): void {
    this.#recentMs = this.#recentMs.map(ms => SLOWDOWN * ms)
  }
}
