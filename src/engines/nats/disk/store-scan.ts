// One pass over the blocks of a store, which also notes what the checks of its other files need.
import {join} from 'node:path'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {filesIn} from '../../../base/io/node/live-files.ts'
import type {DiskProblem} from '../../api.ts'
import {type FileFilter, messagesOf} from './blocks.ts'
import type {Message} from './message.ts'

/** Sequences that no record holds. `file` and `at` are those of the next record. */
export interface Gap {
  from: number
  to: number
  file: string
  at: number
  /** The block of the record before it. */
  previousFile?: string
}

export class StoreSummary {
  readonly problems: DiskProblem[] = []
  /** Also before the first record. */
  readonly gaps: Gap[] = []
  readonly tombstones = new Set<number>()
  /** The highest sequence, also of a tombstone. */
  last = 0
  lastMessage: Message | undefined
  messages = 0
  bytes = 0
  largest = 0
  #previous = 0
  #previousFile: string | undefined
  #lastRecord: Message | undefined

  /** The checksum at the end of the last block. */
  get lastChecksum(): bigint | undefined {
    return this.#lastRecord?.checksum
  }

  add(item: Message | DiskProblem): void {
    if ('problem' in item) {
      this.problems.push(item)
      return
    }
    const {sequence, position, isTombstone, skipped, deleted} = item
    this.last = Math.max(this.last, sequence)
    this.#lastRecord = item
    if (isTombstone) this.tombstones.add(sequence)
    // A Raft log uses a sequence again after a truncation.
    else this.tombstones.delete(sequence)
    if (isTombstone || sequence === 0) return
    if (sequence > this.#previous + 1 && !skipped)
      this.gaps.push({
        from: this.#previous + 1,
        to: sequence - 1,
        file: position.file,
        at: position.at,
        previousFile: this.#previousFile,
      })
    this.#previousFile = position.file
    this.#previous = Math.max(this.#previous, sequence)
    if (deleted) return
    this.lastMessage = item
    this.messages++
    this.bytes += position.bytes
    this.largest = Math.max(this.largest, position.bytes)
  }
}

/** The newest block, and what is unusual about the blocks as files. Only a new store has an empty one. */
export function blocksOf(store: string): {newest: string; oddity?: {file: string; why: string}} {
  const names = blockNames(store)
  const files = names.map(name => join(store, 'msgs', name))
  const newest = files.at(-1) ?? join(store, 'msgs/1.blk')
  if (files.length === 0) return {newest, oddity: {file: newest, why: 'there is no block'}}
  const empty = names.join() === '1.blk' ? undefined : files.find(file => linkedFiles.stat(file)?.size === 0)
  return {newest, oddity: empty === undefined ? undefined : {file: empty, why: 'the block is empty'}}
}

export function hasOnlyEmptyBlock(store: string): boolean {
  const names = blockNames(store)
  return names.length === 1 && linkedFiles.stat(join(store, 'msgs', names[0]))?.size === 0
}

export function blockNames(store: string): string[] {
  return filesIn(join(store, 'msgs')).filter(name => /^\d+\.blk$/.test(name))
}

/** A pass reads every block, so the summary comes from an earlier complete pass if there was one. */
export class StoreScan {
  readonly dir: string
  readonly isWanted: FileFilter
  #summary: StoreSummary | undefined

  constructor(dir: string, isWanted: FileFilter) {
    this.dir = dir
    this.isWanted = isWanted
  }

  *messages(): Generator<Message | DiskProblem> {
    const summary = new StoreSummary()
    for (const item of messagesOf(this.dir, this.isWanted)) {
      summary.add(item)
      yield item
    }
    this.#summary = summary
  }

  get summary(): StoreSummary {
    if (!this.#summary) for (const _ of this.messages());
    return this.#summary as StoreSummary
  }
}
