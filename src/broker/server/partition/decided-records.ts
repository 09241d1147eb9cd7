import {EMPTY} from '../../../base/bytes.ts'
import {iterateRecords, readBatchHeader} from '../../../protocol/kafka/record-batch.ts'
import {readMarker} from '../../../protocol/kafka/transaction-marker.ts'
import type {PartitionState} from '../../../protocol/wal/partition-state.ts'

interface Keyed {
  key: Uint8Array
  value: Uint8Array | undefined
}

/**
 * Emits the records of a coordinator's topic as they take effect: at once, or at their transaction's commit marker.
 * Coordinators write no compressed batches.
 */
export class DecidedRecords {
  readonly #emit: (key: Uint8Array, value: Uint8Array | undefined) => void
  readonly #wait: boolean
  /** By producer id. */
  readonly #undecided = new Map<number, Keyed[]>()

  /** `wait`: transactional records wait for the outcome. */
  constructor(emit: (key: Uint8Array, value: Uint8Array | undefined) => void, wait = true) {
    this.#emit = emit
    this.#wait = wait
  }

  take(batch: Uint8Array): void {
    const {attributes, control, producerId, transactional} = readBatchHeader(batch)
    if ((attributes & 7) !== 0) return
    if (control) {
      const records = this.#undecided.get(producerId) ?? []
      this.#undecided.delete(producerId)
      if (readMarker(batch)?.committed) for (const {key, value} of records) this.#emit(key, value)
      return
    }
    for (const {key, value} of iterateRecords(batch)) {
      if (!key) continue
      if (!transactional || !this.#wait) this.#emit(key, value)
      else {
        const records = this.#undecided.get(producerId)
        const record = {key: key.slice(), value: value?.slice()}
        if (records) records.push(record)
        else this.#undecided.set(producerId, [record])
      }
    }
  }

  /** Sorted by producer id. */
  undecided(): PartitionState['undecided'] {
    return [...this.#undecided]
      .sort(([a], [b]) => a - b)
      .map(([producerId, records]) => ({
        producerId,
        records: records.map(({key, value}) => ({key, value: value ?? EMPTY})),
      }))
  }

  restore(undecided: PartitionState['undecided']): void {
    this.#undecided.clear()
    for (const {producerId, records} of undecided)
      this.#undecided.set(
        producerId,
        records.map(({key, value}) => ({key: key.slice(), value: value.slice()})),
      )
  }
}
