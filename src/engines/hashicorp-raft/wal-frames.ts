/**
 * The bytes of a raft-wal segment. Numbers are little-endian, and frames are padded to 8 bytes.
 *   header: | magic 4 | zeros 4 | base index 8 | segment id 8 | codec 8 |
 *   frame:  | type 1 | zeros 3 | length 4, or the CRC-32C of a commit frame | payload |
 *   entry:  | varints: index, term, type | data and extensions, each after its length | time |
 * Each append writes a batch of entry frames and a commit frame, whose CRC covers all bytes since the previous commit
 * frame. The batch that seals a segment also has an index frame, with the position of each entry in 4 bytes.
 */
import {crc32c} from '../../base/crc32c.ts'
import {isGoTime, type RaftLog} from './store.ts'

export const HEADER_BYTES = 32
export const WORD = 8
const MAGIC = 0x58eb6b0dn
const ENTRY = 1
const INDEX = 2
const COMMIT = 3
const SECTOR = 512
const NO_BYTES = Buffer.alloc(0)
const ZEROS = Buffer.alloc(1 << 16)

export interface SegmentHeader {
  baseIndex: number
  id: number
  codec: number
}

export interface Batch {
  at: number
  /** After the commit frame, or else where the frames end. */
  end: number
  /** The positions of its entry frames. */
  entries: number[]
  /** The position of the payload of its index frame. */
  indexStart?: number
  isCommitted: boolean
  isValid: boolean
}

export function headerOf(bytes: Buffer): SegmentHeader | undefined {
  if (bytes.length < HEADER_BYTES || bytes.readBigUInt64LE(0) !== MAGIC) return undefined
  const [baseIndex, id, codec] = [8, 16, 24].map(at => Number(bytes.readBigUInt64LE(at)))
  return {baseIndex, id, codec}
}

/** The first batch is at 0, because its CRC includes the header. */
export function batchAt(bytes: Buffer, at: number): Batch {
  const batch: Batch = {at, end: at || HEADER_BYTES, entries: [], isCommitted: false, isValid: false}
  while (batch.end + WORD <= bytes.length) {
    const frame = batch.end
    const field = bytes.readUInt32LE(frame + 4)
    if (bytes[frame] === COMMIT)
      return Object.assign(batch, {end: frame + WORD, isCommitted: true, isValid: field === crc32c(bytes, at, frame)})
    if (bytes[frame] === ENTRY) batch.entries.push(frame)
    else if (bytes[frame] === INDEX) batch.indexStart = frame + WORD
    else break
    batch.end += frameBytes(field)
  }
  return batch
}

/** Undefined if raft-wal cannot decode the frame either. */
export function entryAt(bytes: Buffer, at: number): (RaftLog & {bytes: number}) | undefined {
  if (at + WORD > bytes.length || (bytes[at] !== ENTRY && bytes[at] !== INDEX)) return undefined
  const length = bytes.readUInt32LE(at + 4)
  if (at + WORD + length > bytes.length) return undefined
  const payload = new Payload(bytes.subarray(at + WORD, at + WORD + length))
  const [index, term, type] = [payload.varint(), payload.varint(), payload.varint()]
  const [data, extensions] = [payload.take(payload.varint()), payload.take(payload.varint())]
  return isGoTime(payload.take(Infinity)) ? {index, term, type, data, extensions, bytes: frameBytes(length)} : undefined
}

/** After a field that does not fit, no bytes are left. It does not throw, because a search tries many positions. */
class Payload {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  varint(): number {
    for (let value = 0, scale = 1; scale < 2 ** 64 && this.#at < this.#bytes.length; scale *= 128) {
      const byte = this.#bytes[this.#at++]
      value += (byte & 127) * scale
      if (byte < 128) return value
    }
    this.#at = this.#bytes.length
    return 0
  }

  take(length: number): Buffer {
    if (length === 0) return NO_BYTES
    const from = this.#at
    this.#at = Math.min(from + length, this.#bytes.length)
    return this.#bytes.subarray(from, this.#at)
  }
}

/** Whether the last word of a range is a commit frame, by its type, or else by its CRC. */
export function endsLikeBatch(bytes: Buffer, from: number, to: number): boolean {
  if (to > bytes.length) return false
  return bytes.readUInt32LE(to - WORD) === COMMIT || bytes.readUInt32LE(to - 4) === crc32c(bytes, from, to - WORD)
}

/** Whether a frame at `at` has a payload that begins with this index, whatever its type and length are. */
export function hasIndexAt(bytes: Buffer, at: number, index: number): boolean {
  return new Payload(bytes.subarray(at + WORD)).varint() === index
}

/** The end of the last word from `from` on that is not zero. */
export function endOfData(bytes: Buffer, from: number): number {
  let end = bytes.length
  while (end - ZEROS.length >= from && isZero(bytes.subarray(end - ZEROS.length, end))) end -= ZEROS.length
  while (end > from && bytes[end - 1] === 0) end--
  return Math.ceil(end / WORD) * WORD
}

/** Whether the part of any sector that lies in this range is zero, as after a write that a power loss has torn. */
export function hasZeroSector(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; at += SECTOR - (at % SECTOR))
    if (isZero(bytes.subarray(at, Math.min(at + SECTOR - (at % SECTOR), to)))) return true
  return false
}

function isZero(bytes: Buffer): boolean {
  return bytes.equals(ZEROS.subarray(0, bytes.length))
}

function frameBytes(length: number): number {
  return WORD + Math.ceil(length / WORD) * WORD
}
