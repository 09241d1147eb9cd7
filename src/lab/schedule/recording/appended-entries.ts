// Most writes only append entries to a log. The positions of the entries in the node's own files show which writes
// those are, so the log need not be read after each of them.
import type {Index, Term} from '../../../base/ids.ts'
import type {FileOperation} from '../../../disk/tracer/records.ts'
import type {FoundEntry} from './stored-state-reader.ts'

export class AppendedEntries {
  readonly #byIndex: ReadonlyMap<Index, FoundEntry>

  /** `entries`: those that the node had at the end of the recording. */
  constructor(entries: readonly FoundEntry[]) {
    this.#byIndex = new Map(entries.map(entry => [entry.from, entry]))
  }

  /**
   * The entries of this term that a write has appended after `lastIndex`. The write may hold further entries that were
   * overwritten later, so the result is empty unless the next operation appends the entries that follow.
   */
  of(
    write: FileOperation,
    next: FileOperation | undefined,
    {lastIndex, term}: {lastIndex: Index; term: Term},
  ): FoundEntry[] {
    // A B-tree writes whole pages, with older entries too, and they count only once its root refers to them.
    const previous = this.#byIndex.get(lastIndex)
    const isInOrder = previous?.file === write.path && previous.at < write.at && next?.at === write.at + write.length
    const entries = isInOrder ? this.#within(write, lastIndex + 1, term) : []
    const last = entries.at(-1)
    return last && next && this.#within(next, last.to + 1, term).length > 0 ? entries : []
  }

  #within({at, kind, length, path}: FileOperation, from: Index, term: Term): FoundEntry[] {
    const isWithin = (entry: FoundEntry): boolean =>
      entry.term === term &&
      entry.file === path &&
      entry.bytes > 0 &&
      at <= entry.at &&
      entry.at + entry.bytes <= at + length
    const entries: FoundEntry[] = []
    let entry = kind === 'write' ? this.#byIndex.get(from) : undefined
    for (; entry && isWithin(entry); entry = this.#byIndex.get(entry.to + 1)) entries.push(entry)
    return entries
  }
}
