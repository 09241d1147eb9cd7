import type {Offset} from '../../../base/ids.ts'
import {readBatchHeader} from '../../../protocol/kafka/record-batch.ts'

interface Kept {
  batch: Uint8Array
  baseOffset: Offset
  lastOffset: Offset
  maxTimestampMs: number
}

/** The batches before the log's first entry that survived compaction. */
export class KeptBatches {
  #all: readonly Kept[] = []
  bytes = 0

  get length(): number {
    return this.#all.length
  }

  /** A new array after every change. */
  get all(): readonly Kept[] {
    return this.#all
  }

  get maxTimestampMs(): number {
    return this.#all.reduce((newest, {maxTimestampMs}) => Math.max(newest, maxTimestampMs), -1)
  }

  replace(batches: readonly Uint8Array[]): void {
    this.#set(
      batches.map(batch => {
        const {baseOffset, lastOffsetDelta, maxTimestamp} = readBatchHeader(batch)
        return {batch, baseOffset, lastOffset: baseOffset + lastOffsetDelta, maxTimestampMs: maxTimestamp}
      }),
    )
  }

  #set(all: readonly Kept[]): void {
    this.#all = all
    this.bytes = all.reduce((sum, {batch}) => sum + batch.length, 0)
  }

  /** Clients see nothing below this offset any more. */
  dropBelow(offset: Offset): void {
    if (this.#all.length > 0 && this.#all[0].lastOffset < offset) this.#set(this.#all.slice(this.#first(offset)))
  }

  /** The position of the first batch that ends at this offset or later. */
  #first(offset: Offset): number {
    let low = 0
    let high = this.#all.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#all[middle].lastOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }

  /** Batches from this offset on, up to `bytesMax` but at least one. `ends`: nothing is kept after them. */
  read(offset: Offset, bytesMax: number): {batches: Uint8Array[]; bytes: number; ends: boolean} {
    const batches: Uint8Array[] = []
    let bytes = 0
    let at = this.#first(offset)
    for (; at < this.#all.length; at++) {
      const {batch} = this.#all[at]
      if (batches.length > 0 && bytes + batch.length > bytesMax) break
      batches.push(batch)
      bytes += batch.length
    }
    return {batches, bytes, ends: at === this.#all.length}
  }

  /** The first batch, beginning with the one that holds `from`, that has a record as new as `timestampMs`. */
  newerThan(timestampMs: number, from: Offset): Kept | undefined {
    return this.#all.slice(this.#first(from)).find(kept => kept.maxTimestampMs >= timestampMs)
  }
}
