import {hex32, readInt64, viewOf} from '../../base/bytes.ts'
import {crc32} from '../../base/crc32.ts'
import {type Codecs, loadCodec, plainCodecs} from './codecs.ts'
import type {BatchHeader, KafkaRecord} from './record-batch.ts'

/**
 * A message of Kafka before 0.11 (magic 0 and 1), big-endian; Kafka 4 still reads the segments that such a broker wrote
 * (KIP-724).
 *   0        8        12    16      17           18
 *   | offset | length | crc | magic | attributes | timestamp (magic 1: 8 bytes) | key length | key | value length | value
 * `length` counts the bytes after it; the CRC-32 covers everything from the magic on. The value of a compressed
 * message is a compressed message set, and its offset is that of the last of them.
 */
const CRC_AT = 12
export const OLD_CRC_FROM = 16
const ATTRIBUTES_AT = 17
const TIMESTAMP_AT = 18
const LOG_APPEND_TIME = 0x08
const COMPRESSION = ['none', 'gzip', 'snappy', 'lz4'] as const

const keyAt = (magic: number): number => (magic === 0 ? TIMESTAMP_AT : TIMESTAMP_AT + 8)

/** The shortest message with that magic: it has neither key nor value. */
export const oldBytesMin = (magic: number): number => keyAt(magic) + 8

/**
 * The header of the message at `at` as a batch header, or the reason why it is invalid. At least `oldBytesMin` bytes
 * must be available.
 */
export function oldHeader(bytes: Uint8Array, at = 0): BatchHeader | string {
  const view = viewOf(bytes)
  const magic = view.getInt8(at + OLD_CRC_FROM)
  const attributes = view.getInt8(at + ATTRIBUTES_AT)
  const length = view.getInt32(at + 8)
  const keyBytes = Math.max(0, view.getInt32(at + keyAt(magic)))
  const valueAt = keyAt(magic) + 4 + keyBytes
  // When the key is long, the value's length may not be in these bytes.
  const valueBytes = at + valueAt + 4 <= bytes.length ? Math.max(0, view.getInt32(at + valueAt)) : undefined
  const needed = valueAt + 4 + (valueBytes ?? 0) - CRC_AT
  if (length < needed || (valueBytes !== undefined && length !== needed)) return `length ${length} should be ${needed}`
  const compression = COMPRESSION[attributes & 7]
  const timestamp = magic === 0 ? -1 : (readInt64(view, at + TIMESTAMP_AT, false) ?? -1)
  return {
    baseOffset: readInt64(view, at, false) ?? -1,
    bytes: CRC_AT + length,
    leaderEpoch: -1,
    magic,
    crc: view.getUint32(at + CRC_AT),
    attributes,
    compression,
    control: false,
    transactional: false,
    lastOffsetDelta: 0,
    baseTimestamp: timestamp,
    maxTimestamp: timestamp,
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    // For compressed messages the number is known only when they are decompressed.
    recordCount: compression === 'none' ? 1 : 0,
  }
}

/** The records of one complete message: itself, or those compressed in it. Also returns why any cannot be read. */
export function oldRecords(
  bytes: Uint8Array,
  header: BatchHeader,
  codecs: Codecs,
): {records: KafkaRecord[]; why?: string} {
  const own = recordIn(bytes, 0, header)
  if (header.compression === 'none') return {records: [own]}
  const decompress = header.compression && codecs[header.compression]
  if (!decompress)
    return {records: [], why: `unsupported compression codec (${header.compression ?? header.attributes & 7})`}
  let plain: Uint8Array
  try {
    const compressed = own.value ?? new Uint8Array(0)
    plain =
      header.compression === 'lz4' && header.magic === 0
        ? decompressOldLz4(compressed, decompress)
        : decompress(compressed)
  } catch (error) {
    return {records: [], why: `decompression failed (${header.compression}): ${(error as Error).message}`}
  }
  const records: KafkaRecord[] = []
  const done = (why?: string): {records: KafkaRecord[]; why?: string} => {
    // With magic 1, the offsets inside are relative to the first.
    const before = header.magic === 0 ? 0 : header.baseOffset - (records.at(-1)?.offset ?? 0)
    const logTime = (header.attributes & LOG_APPEND_TIME) !== 0
    for (const record of records) {
      record.offset += before
      if (logTime) record.timestamp = header.maxTimestamp
    }
    return {records, why: why && `invalid compressed message set: ${why}`}
  }
  for (let at = 0; at < plain.length; ) {
    const magic = plain[at + OLD_CRC_FROM]
    if (at + oldBytesMin(header.magic) > plain.length || magic !== header.magic)
      return done('a message has an invalid header')
    const inner = oldHeader(plain, at)
    if (typeof inner === 'string') return done(inner)
    if (at + inner.bytes > plain.length) return done('the last message is truncated')
    const crc = crc32(plain.subarray(at + OLD_CRC_FROM, at + inner.bytes))
    if (crc !== inner.crc) return done(`CRC ${hex32(inner.crc)} should be ${hex32(crc)}`)
    records.push(recordIn(plain, at, inner))
    at += inner.bytes
  }
  return done(records.length === 0 ? 'it is empty' : undefined)
}

/** The records of one complete message from a broker. */
export async function openOldMessage(message: Uint8Array): Promise<KafkaRecord[] | string> {
  const header = oldHeader(message)
  if (typeof header === 'string') return header
  const codecs = plainCodecs()
  if (header.compression) await loadCodec(codecs, header.compression)
  const {records, why} = oldRecords(message, header, codecs)
  return why ?? records
}

function recordIn(bytes: Uint8Array, at: number, header: BatchHeader): KafkaRecord {
  const view = viewOf(bytes)
  const field = (from: number): Uint8Array | undefined => {
    const length = view.getInt32(from)
    return length < 0 ? undefined : bytes.subarray(from + 4, from + 4 + length)
  }
  const key = field(at + keyAt(header.magic))
  const value = field(at + keyAt(header.magic) + 4 + (key?.length ?? 0))
  return {offset: header.baseOffset, timestamp: header.maxTimestamp, key, value, headers: []}
}

/**
 * With magic 0, Kafka computed the checksum of the LZ4 frame's header over the wrong bytes (KAFKA-3160). The right one
 * is found by trying.
 */
function decompressOldLz4(compressed: Uint8Array, decompress: (compressed: Uint8Array) => Uint8Array): Uint8Array {
  const frame = compressed.slice()
  const hasSize = (frame[4] & 0x08) !== 0
  const checksumAt = hasSize ? 14 : 6
  for (let checksum = 0; checksum < 256; checksum++)
    try {
      frame[checksumAt] = checksum
      return decompress(frame)
    } catch {
      // Try the next checksum.
    }
  return decompress(compressed)
}
