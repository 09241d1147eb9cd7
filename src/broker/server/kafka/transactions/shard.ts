import type {Term} from '../../../../base/ids.ts'
import type {Cancellable} from '../../../../base/io/ports.ts'
import {iterateRecords} from '../../../../protocol/kafka/record-batch.ts'
import type {Partition} from '../../backend.ts'
import type {Shard} from '../coordinator/shards.ts'
import {readTransactionRecord} from './records.ts'
import type {Transaction} from './transaction.ts'

/** One transactional id, as its coordinator has it in memory. */
export class Entry {
  /** As it is in the log; undefined until its first record is. */
  transaction: Transaction | undefined
  /** A change is being written, which blocks all others. */
  busy = false
  /** How many marker writes got no response, and may still take effect. */
  unconfirmedMarkers = 0
  /** Ends a transaction that takes too long. */
  timer: Cancellable | undefined
  #waiting: Array<() => void> = []

  constructor(transaction?: Transaction) {
    this.transaction = transaction
  }

  whenChanged(run: () => void): void {
    this.#waiting.push(run)
  }

  changed(): void {
    for (const run of this.#waiting.splice(0)) run()
  }
}

/** The transactional ids of one partition of `__transaction_state`. */
export class TransactionShard implements Shard {
  readonly term: Term
  readonly entries = new Map<string, Entry>()
  /** This node does not coordinate them any more. */
  dropped = false
  readonly #whenLoaded: (shard: TransactionShard) => void

  constructor(term: Term, whenLoaded: (shard: TransactionShard) => void) {
    this.term = term
    this.#whenLoaded = whenLoaded
  }

  restore(values: ReturnType<Partition['compacted']>['values']): void {
    this.entries.clear()
    for (const {key, value} of values) this.#replay(key, value)
  }

  take(batch: Uint8Array): void {
    for (const {key, value} of iterateRecords(batch)) if (key) this.#replay(key, value)
  }

  #replay(key: Uint8Array, value: Uint8Array | undefined): void {
    const record = readTransactionRecord(key, value)
    if (record?.transaction) this.entries.set(record.id, new Entry(record.transaction))
    else if (record) this.entries.delete(record.id)
  }

  /** Creates the entry if it does not exist. */
  entry(id: string): Entry {
    const entry = this.entries.get(id) ?? new Entry()
    this.entries.set(id, entry)
    return entry
  }

  loaded(): void {
    this.#whenLoaded(this)
  }

  drop(): void {
    this.dropped = true
    for (const entry of this.entries.values()) {
      entry.timer?.cancel()
      entry.changed()
    }
  }
}
