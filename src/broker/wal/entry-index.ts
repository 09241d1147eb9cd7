import type {Index, Term} from '../../base/ids.ts'
import type {EntryTable} from '../../protocol/wal/sidecar.ts'

/** The position and term of an entry. */
export interface EntryPosition {
  segment: number
  at: number
  bytes: number
  term: Term
}

/**
 * The position of each entry of a log, in plain number arrays: about 32 bytes per entry, without payloads. An entry
 * whose segment was deleted is a hole. Holes precede all other entries (a new entry drops every higher index, including
 * holes), so a count describes them.
 */
export class EntryIndex {
  /** Index of the first entry; the marker's index + 1. */
  first: Index
  #holes = 0
  readonly #terms: Term[] = []
  readonly #segments: number[] = []
  readonly #ats: number[] = []
  readonly #bytes: number[] = []

  constructor(first: Index) {
    this.first = first
  }

  get last(): Index {
    return this.first + this.#holes + this.#terms.length - 1
  }

  /** Entries and holes. */
  get count(): number {
    return this.#holes + this.#terms.length
  }

  /** How many entries, the oldest ones, are holes: their segments were deleted. */
  get holes(): number {
    return this.#holes
  }

  push(term: Term, segment: number, at: number, bytes: number): void {
    this.#terms.push(term)
    this.#segments.push(segment)
    this.#ats.push(at)
    this.#bytes.push(bytes)
  }

  /** Adds `first` to `last` as holes; only in an empty index. */
  addHoles(last: Index): void {
    this.#holes = Math.max(0, last - this.first + 1)
  }

  /** Drops everything from `index` on. */
  truncate(index: Index): void {
    const keep = Math.max(0, index - this.first)
    this.#keep(Math.max(0, keep - this.#holes))
    this.#holes = Math.min(this.#holes, keep)
  }

  #keep(entries: number): void {
    if (entries >= this.#terms.length) return
    this.#terms.length = entries
    this.#segments.length = entries
    this.#ats.length = entries
    this.#bytes.length = entries
  }

  /** Drops everything up to `index`: the log then begins after it. */
  dropTo(index: Index): void {
    const n = Math.min(Math.max(0, index + 1 - this.first), this.count)
    const entries = Math.max(0, n - this.#holes)
    this.#holes = Math.max(0, this.#holes - n)
    this.#terms.splice(0, entries)
    this.#segments.splice(0, entries)
    this.#ats.splice(0, entries)
    this.#bytes.splice(0, entries)
    this.first = index + 1
  }

  /** Drops everything: the log then begins after `index`. */
  restart(index: Index): void {
    this.truncate(this.first)
    this.first = index + 1
  }

  term(index: Index): Term | undefined {
    return this.#terms[index - this.first - this.#holes]
  }

  /** The index of the first entry in this segment or a later one; last + 1 if there is none. */
  firstFrom(segment: number): Index {
    let low = 0
    let high = this.#segments.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#segments[middle] < segment) low = middle + 1
      else high = middle
    }
    return this.first + this.#holes + low
  }

  /** The entries in this segment or a later one. */
  tableFrom(segment: number): EntryTable {
    const first = this.firstFrom(segment)
    const from = first - this.first - this.#holes
    return {
      first,
      terms: this.#terms.slice(from),
      ats: this.#ats.slice(from),
      lengths: this.#bytes.slice(from),
    }
  }

  place(index: Index): EntryPosition {
    const i = index - this.first - this.#holes
    return {segment: this.#segments[i], at: this.#ats[i], bytes: this.#bytes[i], term: this.#terms[i]}
  }
}
