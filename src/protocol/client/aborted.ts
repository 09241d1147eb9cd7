import type {Offset} from '../../base/ids.ts'
import {readBatchHeader} from '../kafka/record-batch.ts'
import {readMarker} from '../kafka/transaction-marker.ts'

/**
 * Filters out the records of aborted transactions. A broker lists them by first offset; each extends to its abort
 * marker.
 */
export class Aborted {
  /** Sorted by first offset. */
  readonly #pending: Array<{producerId: number; firstOffset: Offset}>
  readonly #open = new Set<number>()

  constructor(transactions: ReadonlyArray<{producerId: number; firstOffset: Offset}> | null) {
    this.#pending = [...(transactions ?? [])].sort((a, b) => a.firstOffset - b.firstOffset)
  }

  /** Must be called for every batch of a response, in order. */
  has(batch: Uint8Array): boolean {
    const {baseOffset, lastOffsetDelta, producerId, transactional} = readBatchHeader(batch)
    const marker = readMarker(batch)
    const aborts = marker !== undefined && !marker.committed
    return this.hides({lastOffset: baseOffset + lastOffsetDelta, producerId, transactional, aborts})
  }

  /** The same for a batch that is already decoded. `aborts`: it is an abort marker. */
  hides(batch: {lastOffset: Offset; producerId: number; transactional: boolean; aborts: boolean}): boolean {
    while (this.#pending.length > 0 && this.#pending[0].firstOffset <= batch.lastOffset)
      this.#open.add((this.#pending.shift() as {producerId: number}).producerId)
    if (batch.aborts) this.#open.delete(batch.producerId)
    return batch.transactional && this.#open.has(batch.producerId)
  }
}
