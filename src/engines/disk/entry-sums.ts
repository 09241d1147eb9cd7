import {BLOCK, blockSum} from '../../base/block-sum.ts'
import type {LogSums} from '../../base/contracts/disk-reading.ts'
import type {Index} from '../../base/ids.ts'
import type {EntryFound} from '../wal/batches.ts'
import type {FoldListener} from '../wal/fold.ts'

/** The number of newest entries that always have their own checksum. */
const NEWEST = 8_192
/**
 * CRC-32 of every live entry of a log: one for each of the newest entries and of those above a given index, and one per
 * block for older ones. Memory grows only with the entries above that index.
 */
export class EntrySums implements FoldListener {
  readonly #above: Index
  #from: Index = 1
  #crc32: number[] = []
  /** By block number. Block 0 has the entries 1 to BLOCK. */
  readonly #blocks = new Map<number, number>()

  constructor(above: Index = 0) {
    this.#above = above
  }

  append({index, crc32}: Pick<EntryFound, 'index' | 'crc32'>): void {
    if (index < this.#from) {
      // The replaced entries no longer have their own checksums, so the checksum of their block becomes unknown.
      for (const block of [...this.#blocks.keys()]) if ((block + 1) * BLOCK >= index) this.#blocks.delete(block)
      this.#crc32 = []
    }
    if (this.#crc32.length === 0) this.#from = index
    this.#crc32.length = index - this.#from
    this.#crc32.push(crc32)
    if (index % BLOCK === 0 && this.#from + 2 * NEWEST <= index && this.#from + BLOCK <= this.#above) this.#fold(index)
  }

  drop(index: Index, all: boolean): void {
    for (const block of [...this.#blocks.keys()]) if (all || block * BLOCK < index) this.#blocks.delete(block)
    this.#crc32 = all ? [] : this.#crc32.slice(Math.max(0, index + 1 - this.#from))
    this.#from = Math.max(this.#from, index + 1)
  }

  get found(): LogSums {
    const sums: LogSums = {from: this.#from, crc32: this.#crc32}
    const numbers = [...this.#blocks.keys()].sort((a, b) => a - b)
    if (numbers.length === 0) return sums
    const [first] = numbers
    const last = Math.floor((this.#from - 1) / BLOCK)
    const of = Array.from({length: last - first}, (_, i) => this.#blocks.get(first + i) ?? null)
    return {...sums, blocks: {from: first * BLOCK + 1, crc32: of}}
  }

  /** Combines the sums of the oldest entries into those of blocks. */
  #fold(last: Index): void {
    const keep = Math.floor(Math.min(last - NEWEST, this.#above) / BLOCK)
    for (let block = Math.floor((this.#from - 1) / BLOCK); block < keep; block++) {
      const sum = blockSum(index => this.#crc32[index - this.#from], block * BLOCK + 1)
      if (sum !== undefined) this.#blocks.set(block, sum)
    }
    this.#crc32 = this.#crc32.slice(keep * BLOCK + 1 - this.#from)
    this.#from = keep * BLOCK + 1
  }
}
