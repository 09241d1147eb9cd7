// The message blocks (`msgs/N.blk`) of a file store, which holds a stream or a Raft log.
import {basename, join} from 'node:path'
import {contentOf, filesIn} from '../../../base/io/node/live-files.ts'
import type {DiskProblem, FilePosition, NextStart} from '../../api.ts'
import {checksumKey} from './checksum.ts'
import {decompressBlock, isCompressed} from './compressed-block.ts'
import {type BlockBytes, HAS_HEADERS, Message, RECORD_BYTES_MIN} from './message.ts'

const RECORD_BYTES_MAX = 32 * 1024 * 1024
/** Limits the bytes that are hashed in search of valid records after damage, per block. */
const SEARCH_BYTES_MAX = 64 * 1024 * 1024
/** A block of 8 MB can hold over 200,000 messages, so its end is read in parts of about this size. */
const PART_BYTES = 128 * 1024

const UNLOADABLE: NextStart = {
  action: 'none',
  text: 'NATS will start without the messages of this block, and possibly without its whole stream.',
}

/** Whether a file is to be read. */
export type FileFilter = (file: string) => boolean

/** Consecutive records of one block. */
export interface StorePart {
  start: FilePosition
  messages(): Iterable<Message | DiskProblem>
}

/** The store's directory must have its original name, from which the checksum keys are derived. */
export function* messagesOf(
  store: string,
  isWanted: FileFilter,
  from?: FilePosition,
): Generator<Message | DiskProblem> {
  const first = from ? blockNumber(from.file) : 0
  for (const {file, open} of blockFilesOf(store, isWanted)) {
    const block = blockNumber(file) >= first ? open() : undefined
    if (block instanceof Block) yield* block.read(file === from?.file ? from.at : 0)
    else if (block) yield block
  }
}

/** The items of `messagesOf` in parts, the newest part first. `before`: the start of an earlier result. */
export function* partsFromEnd(store: string, isWanted: FileFilter, before?: FilePosition): Generator<StorePart> {
  const last = before ? blockNumber(before.file) : Number.POSITIVE_INFINITY
  for (const {file, open} of blockFilesOf(store, isWanted).reverse()) {
    const block = blockNumber(file) <= last ? open() : undefined
    const parts = block instanceof Block ? block.parts() : block ? [{start: block, messages: () => [block]}] : []
    yield* parts.filter(({start}) => file !== before?.file || (start.at ?? 0) < (before.at ?? 0)).reverse()
  }
}

export function blockNumber(file: string): number {
  return Number.parseInt(basename(file), 10)
}

interface BlockFile {
  file: string
  /** Undefined if the server has removed the file since it was listed. */
  open(): Block | DiskProblem | undefined
}

function blockFilesOf(store: string, isWanted: FileFilter): BlockFile[] {
  const names = new Set(filesIn(join(store, 'msgs')))
  const numbers = [...names].flatMap(name => /^(\d+)\.blk$/.exec(name)?.[1] ?? [])
  return numbers.flatMap(number => {
    const file = join(store, 'msgs', `${number}.blk`)
    const open = (): Block | DiskProblem | undefined => {
      const stored = contentOf(file)
      if (!stored) return undefined
      const whole = {file, at: 0, bytes: stored.length}
      if (names.has(`${number}.key`)) return {...whole, problem: 'undecoded', why: 'the block is encrypted'}
      const wasCompressed = isCompressed(stored)
      const bytes = wasCompressed ? decompressBlock(stored) : stored
      if (typeof bytes === 'string')
        return {...whole, problem: 'corrupt', why: `the block cannot be decompressed: ${bytes}`, nextStart: UNLOADABLE}
      const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
      const key = checksumKey(`${basename(store)}-${number}`)
      // A block is compressed as a whole, so it has no torn tail.
      return new Block({file, bytes, view, key, wasCompressed}, number === numbers.at(-1) && !wasCompressed)
    }
    return isWanted(file) ? {file, open} : []
  })
}

class Block {
  readonly #content: BlockBytes
  readonly #bytes: Buffer
  readonly #isNewest: boolean
  #searchedBytes = 0

  constructor(content: BlockBytes, isNewest: boolean) {
    this.#content = content
    this.#bytes = content.bytes
    this.#isNewest = isNewest
  }

  *read(from = 0, to = this.#bytes.length): Generator<Message | DiskProblem> {
    const {file} = this.#content
    const size = this.#bytes.length
    for (let at = from; at < to; ) {
      const length = this.#lengthAt(at)
      const message = this.#messageAt(at, length)
      const next = message ? at + length : this.#nextValid(at)
      yield message ?? {file, at, bytes: next - at, ...this.#diagnose(at, this.#isNewest && next === size)}
      at = next
    }
  }

  /** Follows the records' lengths, and begins a part only with a valid record, at which any damage before it ends. */
  parts(): StorePart[] {
    const starts = [0]
    for (let at = 0, length = this.#lengthAt(0); this.#fits(at, length); at += length, length = this.#lengthAt(at))
      if (at >= starts[starts.length - 1] + PART_BYTES && this.#messageAt(at, length)) starts.push(at)
    return starts.map((at, i) => ({
      start: {file: this.#content.file, at},
      messages: () => this.read(at, starts[i + 1]),
    }))
  }

  #lengthAt(at: number): number {
    return at + 4 > this.#bytes.length ? RECORD_BYTES_MIN : this.#content.view.getUint32(at, true) & ~HAS_HEADERS
  }

  #fits(at: number, length: number): boolean {
    return length >= RECORD_BYTES_MIN && length <= RECORD_BYTES_MAX && at + length <= this.#bytes.length
  }

  #messageAt(at: number, length: number): Message | undefined {
    return this.#fits(at, length) ? Message.at(this.#content, at, length) : undefined
  }

  /** The position of the next valid record, or the end of the block. */
  #nextValid(damageAt: number): number {
    const bytes = this.#bytes
    for (let at = damageAt + 1; at < bytes.length && this.#searchedBytes < SEARCH_BYTES_MAX; at++) {
      const length = this.#lengthAt(at)
      // Skips the checksum where the sequence would exceed 48 bits.
      if (!this.#fits(at, length) || (bytes.readUInt16LE(at + 10) & 0x3fff) !== 0) continue
      if (this.#messageAt(at, length)) return at
      this.#searchedBytes += length
    }
    return bytes.length
  }

  /** `isTail`: no valid record follows in the store. */
  #diagnose(at: number, isTail: boolean): Pick<DiskProblem, 'problem' | 'why'> {
    const length = this.#lengthAt(at)
    const rest = this.#bytes.subarray(at)
    if (this.#fits(at, length)) return {problem: 'corrupt', why: 'checksum mismatch'}
    if (isTail && this.#searchedBytes < SEARCH_BYTES_MAX && !this.#messageAt(at, rest.length)) {
      if (rest.every(byte => byte === 0)) return {problem: 'torn', why: 'the block ends in zeros'}
      if (length > rest.length && length <= RECORD_BYTES_MAX)
        return {problem: 'torn', why: 'the last record is incomplete'}
    }
    return {problem: 'corrupt', why: `invalid record length ${length}, with ${rest.length} bytes left in the block`}
  }
}
