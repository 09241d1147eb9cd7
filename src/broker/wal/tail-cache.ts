import {EMPTY} from '../../base/bytes.ts'
import type {Index} from '../../base/ids.ts'
import {type Entry, EntryType, entrySize} from '../../protocol/wal/eraftpb.ts'

/** The approximate memory overhead of an entry. */
const ENTRY_BYTES = 100
/** This much is kept after a release, because a follower that becomes leader sends its newest entries first. */
const BYTES_NOT_RELEASED = 64 * 1024
/** For entries of at least this size, the budget grows to hold those in flight, up to a multiple of its usual size. */
const LARGE_BYTES = 64 * 1024
const ENTRIES_IN_FLIGHT = 32
const LARGE_TIMES = 4
const GONE: Entry = {type: EntryType.Normal, term: 0, index: 0, data: EMPTY, context: EMPTY}

/** Limits the memory for the newest entries of all logs of a node. The least recently written log is evicted first. */
export class TailBudget {
  readonly #usualBytes: number
  #bytesMax: number
  /** Ordered by their last append. */
  readonly #tails = new Set<TailCache>()
  #bytes = 0

  constructor(usualBytes: number) {
    this.#usualBytes = usualBytes
    this.#bytesMax = usualBytes
  }

  /** Grows the budget for large entries, so that those in flight need not be read back to be applied. */
  expect(entryBytes: number): void {
    const wanted = Math.min(ENTRIES_IN_FLIGHT * entryBytes, LARGE_TIMES * this.#usualBytes)
    this.#bytesMax = entryBytes < LARGE_BYTES ? this.#usualBytes : Math.max(wanted, this.#usualBytes)
  }

  get bytes(): number {
    return this.#bytes
  }

  /** `tail` has grown by `more` bytes, which may be negative. */
  took(tail: TailCache, more: number): void {
    this.#tails.delete(tail)
    this.#tails.add(tail)
    this.#bytes += more
    for (const oldest of this.#tails) {
      if (this.#bytes <= this.#bytesMax) return
      // The newest entry of the log that was just written stays, whatever its size.
      this.#bytes -= oldest.evict(this.#bytes - this.#bytesMax, oldest === tail ? 1 : 0)
      if (oldest.bytes === 0) this.#tails.delete(oldest)
    }
  }

  /** Called when a log is closed. */
  gone(tail: TailCache): void {
    if (this.#tails.delete(tail)) this.#bytes -= tail.bytes
  }
}

/** The newest entries of one log with their payload, for followers and consumers that read at the end of the log. */
export class TailCache {
  readonly #budget: TailBudget
  #entries: Entry[] = []
  /** How many entries at the beginning of the array were dropped. */
  #head = 0
  #first: Index
  #bytes = 0

  constructor(budget: TailBudget, next: Index) {
    this.#budget = budget
    this.#first = next
  }

  get bytes(): number {
    return this.#bytes
  }

  append(entries: readonly Entry[]): void {
    const before = this.#bytes
    const next = this.#first + this.#entries.length - this.#head
    const begin = entries[0].index
    if (begin < this.#first || begin > next) {
      this.#entries = []
      this.#head = 0
      this.#bytes = 0
      this.#first = begin
    } else if (begin < next) {
      const dropped = this.#entries.splice(this.#head + begin - this.#first)
      for (const entry of dropped) this.#bytes -= costOf(entry)
    }
    for (const entry of entries) {
      this.#entries.push(entry)
      this.#bytes += costOf(entry)
    }
    this.#budget.expect(entries[entries.length - 1].data.length)
    this.#budget.took(this, this.#bytes - before)
  }

  /**
   * Drops the oldest entries until `wanted` bytes are free, but keeps the newest `keep`. Returns how many bytes were
   * freed.
   */
  evict(wanted: number, keep: number): number {
    const before = this.#bytes
    while (before - this.#bytes < wanted && this.#entries.length - this.#head > keep) {
      this.#bytes -= costOf(this.#entries[this.#head])
      this.#entries[this.#head++] = GONE
      this.#first++
    }
    if (this.#head === this.#entries.length || this.#head > 256) {
      this.#entries = this.#entries.slice(this.#head)
      this.#head = 0
    }
    return before - this.#bytes
  }

  /** Drops entries up to `index`, but not the newest few. */
  release(index: Index): void {
    if (this.#bytes <= BYTES_NOT_RELEASED) return
    const last = this.#first + this.#entries.length - this.#head - 1
    this.#budget.took(this, -this.evict(this.#bytes - BYTES_NOT_RELEASED, Math.max(1, last - index)))
  }

  /** Restarts the cache after a snapshot. */
  restart(first: Index): void {
    const before = this.#bytes
    this.#entries = []
    this.#head = 0
    this.#bytes = 0
    this.#first = first
    this.#budget.took(this, -before)
  }

  close(): void {
    this.#budget.gone(this)
  }

  /** Entries low … high - 1, up to `bytesMax` but at least one; undefined when `low` is not in memory. */
  slice(low: Index, high: Index, bytesMax: number): Entry[] | undefined {
    const count = this.#entries.length - this.#head
    if (low < this.#first || low >= this.#first + count) return undefined
    const from = this.#head + low - this.#first
    const to = Math.min(from + high - low, this.#entries.length)
    let size = 0
    for (let i = from; i < to; i++) {
      size += entrySize(this.#entries[i])
      if (size > bytesMax && i > from) return this.#entries.slice(from, i)
    }
    return this.#entries.slice(from, to)
  }
}

function costOf(entry: Entry): number {
  return entry.data.length + ENTRY_BYTES
}
