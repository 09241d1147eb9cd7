// A record in a message block. It is little-endian: length u32, sequence u64, time u64, subject length u16, subject,
// [header length u32, headers], payload, checksum u64.
import type {FilePosition} from '../../api.ts'
import {CHECKSUM_BYTES} from './checksum.ts'
import {highwayHash} from './highway-hash.ts'

const SEQUENCE_AT = 4
const SUBJECT_LENGTH_AT = 20
const SUBJECT_AT = 22
export const RECORD_BYTES_MIN = SUBJECT_AT + CHECKSUM_BYTES
/** The highest bit of the length. */
export const HAS_HEADERS = 0x8000_0000
/** The two highest bits of the sequence, within its upper half. */
const ERASED_OR_SKIPPED = 0x8000_0000
const TOMBSTONE = 0x4000_0000

/** The content of a block, with a view that reads numbers faster than a `Buffer` does. */
export interface BlockBytes {
  file: string
  bytes: Buffer
  view: DataView
  key: Buffer
  /** Positions in `bytes` are then no positions in the file. */
  wasCompressed?: boolean
}

/** A record whose checksum is right. A store has millions, so their contents are decoded only on request. */
export class Message {
  readonly position: Required<FilePosition>
  readonly sequence: number
  /** The record only states that the message with this sequence is deleted. */
  readonly deleted: boolean
  /** It was appended to delete an earlier record, and did not replace that. */
  readonly isTombstone: boolean
  /** The record is the placeholder for messages that this store never received. */
  readonly skipped: boolean
  readonly #block: BlockBytes
  readonly #subjectEnd: number
  readonly #headersAt: number
  readonly #payloadAt: number
  readonly #checksumAt: number

  /** The message in the `length` bytes at `at`, which must lie in the block. Undefined if they are no valid record. */
  static at(block: BlockBytes, at: number, length: number): Message | undefined {
    const {view, key} = block
    const hasHeaders = view.getUint32(at, true) >= HAS_HEADERS
    const subjectEnd = at + SUBJECT_AT + view.getUint16(at + SUBJECT_LENGTH_AT, true)
    const headersAt = subjectEnd + (hasHeaders ? 4 : 0)
    const checksumAt = at + length - CHECKSUM_BYTES
    if (headersAt > checksumAt) return undefined
    const payloadAt = headersAt + (hasHeaders ? view.getUint32(subjectEnd, true) : 0)
    if (payloadAt > checksumAt) return undefined
    // The checksum covers none of the three lengths.
    const numbers = range(view, at + SEQUENCE_AT, at + SUBJECT_LENGTH_AT)
    const checksum = hasHeaders
      ? highwayHash(key, numbers, range(view, at + SUBJECT_AT, subjectEnd), range(view, headersAt, checksumAt))
      : highwayHash(key, numbers, range(view, at + SUBJECT_AT, checksumAt))
    if (checksum !== view.getBigUint64(checksumAt, true)) return undefined
    return new Message(block, at, {subjectEnd, headersAt, payloadAt, checksumAt})
  }

  private constructor(
    block: BlockBytes,
    at: number,
    layout: {subjectEnd: number; headersAt: number; payloadAt: number; checksumAt: number},
  ) {
    const bytes = layout.checksumAt + CHECKSUM_BYTES - at
    const upper = block.view.getUint32(at + SEQUENCE_AT + 4, true)
    const flags = ERASED_OR_SKIPPED | TOMBSTONE
    this.position = {file: block.file, at, bytes}
    this.sequence = (upper & ~flags) * 2 ** 32 + block.view.getUint32(at + SEQUENCE_AT, true)
    this.deleted = (upper & flags) !== 0 || this.sequence === 0
    this.isTombstone = (upper & TOMBSTONE) !== 0
    this.skipped = (upper & ERASED_OR_SKIPPED) !== 0 && bytes === RECORD_BYTES_MIN
    this.#block = block
    this.#subjectEnd = layout.subjectEnd
    this.#headersAt = layout.headersAt
    this.#payloadAt = layout.payloadAt
    this.#checksumAt = layout.checksumAt
  }

  get wasCompressed(): boolean {
    return this.#block.wasCompressed === true
  }

  get subject(): string {
    return this.#block.bytes.toString('utf8', this.position.at + SUBJECT_AT, this.#subjectEnd)
  }

  get headers(): Buffer {
    return this.#block.bytes.subarray(this.#headersAt, this.#payloadAt)
  }

  get payload(): Buffer {
    return this.#block.bytes.subarray(this.#payloadAt, this.#checksumAt)
  }

  get checksum(): bigint {
    return this.#block.view.getBigUint64(this.#checksumAt, true)
  }
}

function range({buffer, byteOffset}: DataView, from: number, to: number): Uint8Array {
  return new Uint8Array(buffer, byteOffset + from, to - from)
}
