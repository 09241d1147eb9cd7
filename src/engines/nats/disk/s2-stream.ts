// An S2 stream is a series of chunks: type u8, length u24, and for data a masked CRC-32C of the uncompressed bytes.
import {crc32c} from '../../../base/crc32c.ts'
import {decompressS2} from './s2.ts'

export const IDENTIFIER = Buffer.from('\xff\x06\0\0S2sTwO', 'latin1')
const COMPRESSED = 0
const UNCOMPRESSED = 1
const SKIPPABLE = 0x80

export interface InvalidChunk {
  at: number
  bytes: number
  why: string
}

/** Ends after the first invalid chunk. `read` returns fewer bytes at the end of the stream. */
export function* chunksOf(read: (at: number, length: number) => Buffer): Generator<Buffer | InvalidChunk> {
  for (let at = 0, header = read(0, 4); header.length > 0; header = read(at, 4)) {
    const length = header.length === 4 ? header.readUIntLE(1, 3) : 1
    const body = read(at + 4, length)
    const data = body.length < length ? 'the file ends inside a chunk' : dataOf(header[0], body)
    if (typeof data === 'string') return yield {at, bytes: header.length + body.length, why: data}
    if (data.length > 0) yield data
    at += 4 + length
  }
}

/** A string says why the chunk is invalid. */
function dataOf(type: number, body: Buffer): Buffer | string {
  // NATS writes no padding and no index, so only an identifier can be skipped.
  if (type >= SKIPPABLE && body.equals(IDENTIFIER.subarray(4))) return Buffer.alloc(0)
  if ((type !== COMPRESSED && type !== UNCOMPRESSED) || body.length < 4) return 'not a chunk of data'
  try {
    const data = type === COMPRESSED ? decompressS2(body.subarray(4)) : body.subarray(4)
    const crc = crc32c(data)
    return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0 === body.readUInt32LE(0) ? data : 'CRC-32C mismatch'
  } catch (error) {
    if (error instanceof RangeError) return 'the chunk cannot be decompressed'
    throw error
  }
}
