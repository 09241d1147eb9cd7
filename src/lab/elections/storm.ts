// An election storm: the term keeps rising, although nothing keeps a leader from its quorum.
import {type CpuWaits, countedBetween, endOfLimit} from '../../base/cpu-waits.ts'
import {formatCount, formatDuration} from '../../base/units.ts'

/** A failover with a few split votes is neither so long nor has so many. */
const RISES_MIN = 5
const SPAN_MS_MIN = 1_500
/** A storm is over after this many of its usual intervals without a new term. */
const QUIET = {intervals: 3, msMin: 2_000}

export const LONGER_TIMEOUTS = "Try longer election timeouts in the program's settings."

export interface Storm {
  fromTerm: number
  toTerm: number
  tookMs: number
  /** A term that lasts this long ends it. */
  quietMs: number
}

/** The times at which the highest term of a Raft group rose. */
export class TermRises {
  #highest: number | undefined
  #rises: Array<{from: number; atMs: number}> = []

  get lastAtMs(): number {
    return this.#rises.at(-1)?.atMs ?? -Infinity
  }

  observe(term: number, atMs: number): void {
    if (this.#highest !== undefined && term > this.#highest) this.#rises.push({from: this.#highest, atMs})
    this.#highest = Math.max(term, this.#highest ?? term)
  }

  /** A fault explains the elections so far. */
  forget(): void {
    this.#rises = []
  }

  /** The storm since `fromMs`, if it still goes on at `nowMs`. */
  storm(fromMs: number, nowMs: number, waits: CpuWaits = []): Storm | undefined {
    const rises = this.#rises.slice(this.#rises.findLastIndex(({atMs}) => atMs < fromMs) + 1)
    if (rises.length < RISES_MIN) return undefined
    const tookMs = this.lastAtMs - rises[0].atMs
    const countedMs = countedBetween(waits, rises[0].atMs, this.lastAtMs)
    const quietMs = Math.max(QUIET.msMin, (QUIET.intervals * countedMs) / (rises.length - 1))
    if (countedMs < SPAN_MS_MIN || nowMs > endOfLimit(waits, this.lastAtMs, quietMs)) return undefined
    return {fromTerm: rises[0].from, toTerm: this.#highest ?? 0, tookMs, quietMs}
  }
}

export function describeStorm({fromTerm, toTerm, tookMs}: Storm): string {
  const rise = `the term rose from ${formatCount(fromTerm)} to ${formatCount(toTerm)} in ${formatDuration(tookMs)}`
  return `one election followed another: ${rise}`
}
