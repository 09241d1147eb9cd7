import {fromHex, toHex} from '../../../base/bytes.ts'
import type {KeyedValue, PartitionState} from '../../../protocol/wal/partition-state.ts'
import {DecidedRecords} from './decided-records.ts'

/** The newest record of each key: what remains of a coordinator's topic when its log is compacted. */
export class LastValues {
  /** The key is in hex. */
  readonly #values = new Map<string, Uint8Array>()
  /** A record without a value removes its key. */
  readonly #records = new DecidedRecords((key, value) => {
    if (value) this.#values.set(toHex(key), value.slice())
    else this.#values.delete(toHex(key))
  })

  apply(batch: Uint8Array): void {
    this.#records.take(batch)
  }

  /** Sorted by key. */
  all(): KeyedValue[] {
    return [...this.#values].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, value]) => ({key: fromHex(key), value}))
  }

  /** Records of open transactions. */
  undecided(): PartitionState['undecided'] {
    return this.#records.undecided()
  }

  restore({undecided, values}: Pick<PartitionState, 'values' | 'undecided'>): void {
    this.#values.clear()
    for (const {key, value} of values) this.#values.set(toHex(key), value.slice())
    this.#records.restore(undecided)
  }
}
