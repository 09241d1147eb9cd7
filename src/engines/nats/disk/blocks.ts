// The message blocks (`msgs/N.blk`) of a file store, which holds a stream or a Raft log. A record is little-endian:
// length u32, sequence u64, time u64, subject length u16, subject, [header length u32, headers], payload, checksum u64.
import {basename, join} from 'node:path'
import {contentOf, filesIn} from '../../../base/io/node/live-files.ts'
import type {DiskProblem, FilePosition} from '../../api.ts'
import {CHECKSUM_BYTES, checksumKey} from './checksum.ts'
import {highwayHash} from './highway-hash.ts'

const HEADER_BYTES = 22
const RECORD_BYTES_MIN = HEADER_BYTES + CHECKSUM_BYTES
const RECORD_BYTES_MAX = 32 * 1024 * 1024
const HAS_HEADERS = 0x8000_0000
/** Bit 63 of the sequence marks an erased or skipped message, and bit 62 a tombstone. */
const SEQUENCE_BITS = 62
const COMPRESSED = Buffer.from('cmp\x01', 'latin1')
/** Limits the bytes that are hashed in search of valid records after damage, per block. */
const SEARCH_BYTES_MAX = 64 * 1024 * 1024

export interface Message {
  position: Required<FilePosition>
  sequence: number
  /** The record only states that the message with this sequence is deleted. */
  deleted: boolean
  /** It was appended to delete an earlier record, and did not replace that. */
  isTombstone: boolean
  /** The record is the placeholder for messages that this store never received. */
  skipped: boolean
  subject: string
  headers: Buffer
  payload: Buffer
  checksum: bigint
}

/** Whether a file is to be read. */
export type FileFilter = (file: string) => boolean

/** The store's directory must have its original name, from which the checksum keys are derived. */
export function* messagesOf(
  store: string,
  isWanted: FileFilter,
  from?: FilePosition,
): Generator<Message | DiskProblem> {
  const names = new Set(filesIn(join(store, 'msgs')))
  const numbers = [...names].flatMap(name => /^(\d+)\.blk$/.exec(name)?.[1] ?? [])
  const first = from ? Number.parseInt(basename(from.file), 10) : 0
  for (const number of numbers.filter(number => Number(number) >= first)) {
    const file = join(store, 'msgs', `${number}.blk`)
    const block = isWanted(file) ? contentOf(file) : undefined
    if (!block) continue
    const whole = {file, at: 0, bytes: block.length, problem: 'undecoded'} as const
    if (names.has(`${number}.key`)) yield {...whole, why: 'the block is encrypted'}
    else if (block.subarray(0, COMPRESSED.length).equals(COMPRESSED)) yield {...whole, why: 'the block is compressed'}
    else {
      const key = checksumKey(`${basename(store)}-${number}`)
      yield* new Block(file, block, key).read(number === numbers.at(-1), file === from?.file ? from.at : 0)
    }
  }
}

class Block {
  readonly #file: string
  readonly #bytes: Buffer
  readonly #key: Buffer
  #searchedBytes = 0

  constructor(file: string, bytes: Buffer, key: Buffer) {
    this.#file = file
    this.#bytes = bytes
    this.#key = key
  }

  *read(isNewest: boolean, from = 0): Generator<Message | DiskProblem> {
    const size = this.#bytes.length
    for (let at = from; at < size; ) {
      const length = this.#lengthAt(at)
      const message = this.#messageAt(at, length)
      const next = message ? at + length : this.#nextValid(at)
      yield message ?? {file: this.#file, at, bytes: next - at, ...this.#diagnose(at, isNewest && next === size)}
      at = next
    }
  }

  #lengthAt(at: number): number {
    return at + 4 > this.#bytes.length ? RECORD_BYTES_MIN : this.#bytes.readUInt32LE(at) & ~HAS_HEADERS
  }

  #fits(at: number, length: number): boolean {
    return length >= RECORD_BYTES_MIN && length <= RECORD_BYTES_MAX && at + length <= this.#bytes.length
  }

  #messageAt(at: number, length: number): Message | undefined {
    if (!this.#fits(at, length)) return undefined
    const record = this.#bytes.subarray(at, at + length)
    const hasHeaders = record.readUInt32LE(0) >= HAS_HEADERS
    const subjectEnd = HEADER_BYTES + record.readUInt16LE(20)
    const bodyAt = subjectEnd + (hasHeaders ? 4 : 0)
    const checksumAt = length - CHECKSUM_BYTES
    if (bodyAt > checksumAt) return undefined
    const subject = record.subarray(HEADER_BYTES, subjectEnd)
    const body = record.subarray(bodyAt, checksumAt)
    const headerBytes = hasHeaders ? record.readUInt32LE(subjectEnd) : 0
    if (headerBytes > body.length) return undefined
    // The checksum covers none of the three lengths.
    const checksum = highwayHash(this.#key, Buffer.concat([record.subarray(4, 20), subject, body]))
    if (checksum !== record.readBigUInt64LE(checksumAt)) return undefined
    const flagged = record.readBigUInt64LE(4)
    const sequence = BigInt.asUintN(SEQUENCE_BITS, flagged)
    return {
      position: {file: this.#file, at, bytes: length},
      sequence: Number(sequence),
      deleted: sequence !== flagged || sequence === 0n,
      isTombstone: ((flagged >> 62n) & 1n) === 1n,
      checksum,
      skipped: flagged >> 63n === 1n && length === RECORD_BYTES_MIN,
      subject: subject.toString(),
      headers: body.subarray(0, headerBytes),
      payload: body.subarray(headerBytes),
    }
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
