import type {LogItem, Snapshot} from './store.ts'

/**
 * A follower that installs a snapshot keeps the end of its old log, even if that was never committed. Only entries that
 * lead up to the snapshot's index and term without a gap are known to be the cluster's.
 */
export class ReplacedEntries {
  /** The snapshot has replaced the entries up to this index. */
  through = 0
  readonly #snapshots: readonly Snapshot[]
  readonly #newest: number
  /** The index of the entry that was passed last; undefined after damage. */
  #next: number | undefined = Infinity

  constructor(snapshots: readonly Snapshot[]) {
    this.#snapshots = snapshots
    this.#newest = snapshots.at(-1)?.index ?? 0
  }

  /** No further part can change `through`. */
  get isFinal(): boolean {
    return this.through > 0 || this.#newest === 0
  }

  /** The parts of the log must be passed the newest first. */
  observe(part: readonly LogItem[]): void {
    for (let i = part.length - 1; i >= 0 && !this.isFinal; i--) {
      const item = part[i]
      if ('problem' in item) this.#next = item.unreadable ? undefined : this.#next
      else if (!item.isTruncated) {
        const {index, term} = item
        const snapshot = index <= this.#newest ? this.#snapshots.find(one => one.index === index) : undefined
        const isBeforeGap = index < this.#newest && this.#next !== undefined && this.#next > index + 1
        if (snapshot ? snapshot.term !== term : isBeforeGap) this.through = index
        this.#next = index
      }
    }
  }
}
