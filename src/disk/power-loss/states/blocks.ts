import {PAGE_BYTES, pagesWithin, type SparseFile} from './sparse-file.ts'
import {grows, type Step} from './step.ts'

interface Block {
  /** The write that allocated it. -1: it was there before the first step. */
  allocatedAt: number
  /** The last step that extended the file within it. */
  extension?: Extension
}

interface Extension {
  index: number
  sizeBefore: number
  previous?: Extension
}

const OLD_BLOCK: Block = {allocatedAt: -1}

/** The blocks of one file that hold data. Preallocated ones do not count: a write to them changes metadata too. */
export class Blocks {
  readonly #blocks = new Map<number, Block>()

  /** The pages of zeros in `initial` count as holes. */
  constructor(initial?: SparseFile) {
    for (const page of initial?.storedPages() ?? []) this.#blocks.set(page, OLD_BLOCK)
  }

  /** What a write depends on, before it is applied. `isDurable` takes the index of a step. */
  needsOf(write: Step, isDurable: (index: number) => boolean): Pick<Step, 'journalPosition' | 'newBlocksFrom'> {
    const {at, length} = write.operation
    let journalPosition = grows(write) ? write.index : -1
    let newBlocksFrom = Infinity
    for (let page = Math.floor(at / PAGE_BYTES); page * PAGE_BYTES < at + length; page++) {
      const block = this.#blocks.get(page)
      journalPosition = Math.max(journalPosition, block ? addedAt(block, at + length) : write.index)
      if (!block || (block.allocatedAt >= 0 && !isDurable(block.allocatedAt)))
        newBlocksFrom = Math.min(newBlocksFrom, page * PAGE_BYTES)
    }
    return {journalPosition, newBlocksFrom}
  }

  apply({index, sizeBefore, operation: {kind, at, length, zeroes, keepsSize}}: Step): void {
    const lastPage = Math.floor(sizeBefore / PAGE_BYTES)
    const last = this.#blocks.get(lastPage)
    if (last && !keepsSize && at + length > sizeBefore)
      this.#blocks.set(lastPage, {
        allocatedAt: last.allocatedAt,
        extension: {index, sizeBefore, previous: last.extension},
      })
    if (kind === 'truncate') this.#free(at, sizeBefore + PAGE_BYTES)
    else if (zeroes) this.#free(at, at + length)
    if (kind !== 'write') return
    const block: Block = {allocatedAt: index}
    for (let page = Math.floor(at / PAGE_BYTES); page * PAGE_BYTES < at + length; page++)
      if (!this.#blocks.has(page)) this.#blocks.set(page, block)
  }

  #free(from: number, to: number): void {
    for (const page of pagesWithin(this.#blocks, Math.ceil(from / PAGE_BYTES), Math.floor(to / PAGE_BYTES)))
      this.#blocks.delete(page)
  }
}

/** The last step that added bytes of the block before this offset to its file. */
function addedAt(block: Block, end: number): number {
  let {extension} = block
  while (extension && extension.sizeBefore >= end) extension = extension.previous
  return extension?.index ?? block.allocatedAt
}
