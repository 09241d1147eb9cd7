import type {Index} from '../../base/ids.ts'
import type {EntryFound} from './batches.ts'
import type {FoldListener} from './fold.ts'

/** How many of the newest entries are held back, because a later one may replace them. */
const PENDING_ENTRIES_MAX = 4_096

/** Reads one log from its start, and passes its entries to the listener. */
export type ReadLog = (listener: FoldListener) => void

/** Receives one entry. The caller reuses the object. */
export type TakeEntry = (entry: EntryFound, file: string) => void

/**
 * Visits every live entry of a log from `from` to `to`, in index order. Memory does not grow with the log. If an entry
 * is replaced after its visit, the iteration restarts with a new callback from `begin`.
 */
export function eachLiveEntry(read: ReadLog, {from, to}: {from: Index; to: Index}, begin: () => TakeEntry): void {
  for (let first = from, waiting = PENDING_ENTRIES_MAX; ; waiting *= 16) {
    const entries = new SettledEntries({from: first, to, waiting, take: begin()})
    read(entries)
    if (entries.end()) return
    first = Math.max(first, entries.dropped + 1)
  }
}

/** Holds entries back until they are unlikely to be replaced. */
class SettledEntries implements FoldListener {
  readonly #from: Index
  readonly #to: Index
  readonly #most: number
  readonly #take: TakeEntry
  #waiting: Array<{entry: EntryFound; file: string}> = []
  /** The index of the last entry that was visited. */
  #taken = 0
  #wrong = false
  /** A snapshot covers the entries up to here. */
  dropped: Index = 0

  constructor(o: {from: Index; to: Index; waiting: number; take: TakeEntry}) {
    this.#from = o.from
    this.#to = o.to
    this.#most = o.waiting
    this.#take = o.take
  }

  append(entry: EntryFound, file: string): void {
    const {index} = entry
    if (index <= this.#taken) this.#wrong = true
    while (this.#waiting.length > 0 && this.#waiting[this.#waiting.length - 1].entry.index >= index) this.#waiting.pop()
    if (index < this.#from || index > this.#to || this.#wrong) return
    this.#waiting.push({entry: {...entry}, file})
    if (this.#waiting.length >= 2 * this.#most) this.#hand(this.#waiting.splice(0, this.#most))
  }

  drop(index: Index, all: boolean): void {
    if (this.#taken > 0) this.#wrong = true
    this.dropped = Math.max(this.dropped, index)
    this.#waiting = all ? [] : this.#waiting.filter(w => w.entry.index > index)
  }

  /** Call this at the end of the log. Returns false if a visited entry was later replaced. */
  end(): boolean {
    if (!this.#wrong) this.#hand(this.#waiting)
    return !this.#wrong
  }

  #hand(entries: ReadonlyArray<{entry: EntryFound; file: string}>): void {
    for (const {entry, file} of entries) {
      this.#take(entry, file)
      this.#taken = entry.index
    }
  }
}
