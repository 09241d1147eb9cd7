import {fromUtf8, readInt64, utf8, viewOf, writeInt64} from '../../base/bytes.ts'
import {crc32c} from '../../base/crc32c.ts'
import type {Offset, Term} from '../../base/ids.ts'
import {KafkaError} from './errors.ts'

/**
 * Kafka's RecordBatch, magic 2, big-endian (KIP-98). The CRC does not cover base offset and partition leader
 * epoch, because the leader writes them.
 *   0           8       12     16     17   21          23               27             35            43          51             53            57
 *   | baseOffset | length | epoch | magic | crc | attributes | lastOffsetDelta | baseTimestamp | maxTimestamp | producerId | producerEpoch | baseSequence | count | records …
 * `length` counts the bytes after it; the CRC-32C covers everything from the attributes on.
 */
export const BATCH_HEADER_BYTES = 61
const LENGTH_AT = 8
const EPOCH_AT = 12
const MAGIC_AT = 16
const CRC_AT = 17
const ATTRIBUTES_AT = 21
const TRANSACTIONAL = 0x10
const CONTROL = 0x20

const COMPRESSION = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
export type Compression = (typeof COMPRESSION)[number]

export interface BatchHeader {
  baseOffset: Offset
  /** Size of the whole batch, with the first 12 bytes of this header. */
  bytes: number
  leaderEpoch: Term
  magic: number
  crc: number
  attributes: number
  compression: Compression | undefined
  control: boolean
  transactional: boolean
  lastOffsetDelta: number
  baseTimestamp: number
  maxTimestamp: number
  /** -1: not idempotent. */
  producerId: number
  producerEpoch: number
  baseSequence: number
  recordCount: number
}

/** Reads the header at `at`, where at least 61 bytes must be. Numbers beyond 2^53 are read as -1. */
export function readBatchHeader(bytes: Uint8Array, at = 0): BatchHeader {
  const view = viewOf(bytes)
  const attributes = view.getInt16(at + ATTRIBUTES_AT)
  return {
    baseOffset: readInt64(view, at, false) ?? -1,
    bytes: view.getInt32(at + LENGTH_AT) + EPOCH_AT,
    leaderEpoch: view.getInt32(at + EPOCH_AT),
    magic: view.getInt8(at + MAGIC_AT),
    crc: view.getUint32(at + CRC_AT),
    attributes,
    compression: COMPRESSION[attributes & 7],
    control: (attributes & CONTROL) !== 0,
    transactional: (attributes & TRANSACTIONAL) !== 0,
    lastOffsetDelta: view.getInt32(at + 23),
    baseTimestamp: readInt64(view, at + 27, false) ?? -1,
    maxTimestamp: readInt64(view, at + 35, false) ?? -1,
    producerId: readInt64(view, at + 43, false) ?? -1,
    producerEpoch: view.getInt16(at + 51),
    baseSequence: view.getInt32(at + 53),
    recordCount: view.getInt32(at + 57),
  }
}

/** Is the CRC-32C of the batch at `at` right? The header's length must lie within the bytes. */
export function batchCrcOk(bytes: Uint8Array, at = 0): boolean {
  const view = viewOf(bytes)
  const end = at + EPOCH_AT + view.getInt32(at + LENGTH_AT)
  return crc32c(bytes, at + ATTRIBUTES_AT, end) === view.getUint32(at + CRC_AT)
}

export interface BatchRefusal {
  error: number
  message: string
}

/** No batch holds more records than fit into the largest request, however well they are compressed. */
const RECORDS_MAX = Math.floor(104_857_600 / 7)
/** The smallest record: length, attributes, two deltas, key and value length, header count. */
const RECORD_BYTES_MIN = 7
const LOG_APPEND_TIME = 0x08

/**
 * Checks a producer's batch before it is accepted: magic, sizes, CRC-32C, counts, producer and every record. `bytes`
 * must be exactly one batch. Compressed records are checked when they are decompressed (`checkRecords`).
 */
export function checkBatch(bytes: Uint8Array): BatchRefusal | undefined {
  if (bytes.length < BATCH_HEADER_BYTES) return corrupt(`${bytes.length} bytes are not a record batch`)
  const header = readBatchHeader(bytes)
  if (header.magic !== 2)
    return header.magic === 0 || header.magic === 1
      ? invalid(`magic ${header.magic}: only record batches of magic 2 are taken`)
      : corrupt(`magic ${header.magic}: only record batches of magic 2 are taken`)
  if (header.bytes < BATCH_HEADER_BYTES || header.bytes > bytes.length)
    return corrupt(`the batch says ${header.bytes} bytes, ${bytes.length} came`)
  if (header.bytes < bytes.length)
    return invalid(`${bytes.length - header.bytes} bytes after the batch: a request may have one batch per partition`)
  if (!batchCrcOk(bytes)) return corrupt('the CRC-32C of the batch is wrong')
  if (!header.compression)
    return {
      error: KafkaError.UNSUPPORTED_COMPRESSION_TYPE,
      message: `compression type ${header.attributes & 7} is unknown`,
    }
  if (header.recordCount <= 0 || header.recordCount > RECORDS_MAX)
    return invalid(`a batch of ${header.recordCount} records`)
  if (header.lastOffsetDelta !== header.recordCount - 1)
    return invalid(`last offset delta ${header.lastOffsetDelta} with ${header.recordCount} records`)
  if (header.control) return invalid('control batches are not taken from clients')
  if (header.transactional && header.producerId < 0) return invalid('a transactional batch without a producer')
  if (header.attributes & LOG_APPEND_TIME)
    return {error: KafkaError.INVALID_TIMESTAMP, message: 'a producer cannot set the log append time'}
  if (header.producerId >= 0 && (header.baseSequence < 0 || header.producerEpoch < 0))
    return invalid(`producer ${header.producerId} with epoch ${header.producerEpoch}, sequence ${header.baseSequence}`)
  return header.compression === 'none'
    ? checkRecords(bytes.subarray(BATCH_HEADER_BYTES), header.recordCount)
    : undefined
}

/**
 * Checks the decompressed records of a batch: complete, in order, and nothing after the last. Every consumer has to be
 * able to read what is accepted here.
 */
export function checkRecords(bytes: Uint8Array, count: number): BatchRefusal | undefined {
  if (count > bytes.length / RECORD_BYTES_MIN) return invalid(`${count} records cannot lie in ${bytes.length} bytes`)
  const cursor = new VarintCursor(bytes, 0)
  for (let n = 0; n < count; n++) {
    const length = cursor.next(bytes.length)
    const end = cursor.at + length
    if (cursor.failed || length < RECORD_BYTES_MIN - 1 || end > bytes.length)
      return invalid(`record ${n} has no valid length`)
    cursor.at++
    cursor.next(end)
    const delta = cursor.next(end)
    if (cursor.failed || delta !== n) return invalid(`record ${n} has offset delta ${delta}`)
    cursor.skipBytes(end)
    cursor.skipBytes(end)
    const headers = cursor.next(end)
    // A header takes at least the lengths of its key and its value.
    if (cursor.failed || headers < 0 || headers > (end - cursor.at) / 2)
      return invalid(`record ${n} does not fit its length`)
    for (let h = 0; h < headers && !cursor.failed; h++) {
      cursor.skipBytes(end, 0)
      cursor.skipBytes(end)
    }
    if (cursor.failed || cursor.at !== end) return invalid(`record ${n} does not fit its length`)
  }
  return cursor.at === bytes.length ? undefined : invalid(`${bytes.length - cursor.at} bytes after the last record`)
}

/** Reads zigzag varints without allocating. `failed` stays true after the first error. */
class VarintCursor {
  readonly #bytes: Uint8Array
  at: number
  failed = false

  constructor(bytes: Uint8Array, at: number) {
    this.#bytes = bytes
    this.at = at
  }

  next(end: number): number {
    // Nearly all have one or two bytes, and need no floating point.
    if (this.at + 1 < end) {
      const first = this.#bytes[this.at]
      const second = first < 0x80 ? 0 : this.#bytes[this.at + 1]
      if (second < 0x80) {
        this.at += first < 0x80 ? 1 : 2
        const zigzag = (first & 0x7f) | (second << 7)
        return (zigzag >>> 1) ^ -(zigzag & 1)
      }
    }
    return this.#long(end)
  }

  #long(end: number): number {
    let value = 0
    let scale = 1
    for (let n = 0; n < 10 && this.at < end; n++) {
      const byte = this.#bytes[this.at++]
      value += (byte & 0x7f) * scale
      if (byte < 0x80) {
        if (!Number.isSafeInteger(value)) break
        return value % 2 === 0 ? value / 2 : -(value + 1) / 2
      }
      scale *= 128
    }
    this.failed = true
    return 0
  }

  /** Skips a length (-1 for null, where that is allowed) and as many bytes. */
  skipBytes(end: number, lengthMin = -1): void {
    const length = this.next(end)
    if (length < lengthMin || length > end - this.at) this.failed = true
    else if (length > 0) this.at += length
  }
}

function corrupt(message: string): BatchRefusal {
  return {error: KafkaError.CORRUPT_MESSAGE, message}
}

function invalid(message: string): BatchRefusal {
  return {error: KafkaError.INVALID_RECORD, message}
}

/** Writes the offset and epoch that the leader decides into a batch. The CRC does not cover them. */
export function stampBatch(bytes: Uint8Array, baseOffset: Offset, leaderEpoch: Term): void {
  const view = viewOf(bytes)
  writeInt64(view, 0, baseOffset, false)
  view.setInt32(EPOCH_AT, leaderEpoch)
}

/** Gives all records of a batch the time at which the leader appends it (`message.timestamp.type=LogAppendTime`). */
export function stampAppendTime(bytes: Uint8Array, appendedMs: number): void {
  const view = viewOf(bytes)
  view.setInt16(ATTRIBUTES_AT, view.getInt16(ATTRIBUTES_AT) | LOG_APPEND_TIME)
  writeInt64(view, 35, appendedMs, false)
  view.setUint32(CRC_AT, crc32c(bytes, ATTRIBUTES_AT))
}

/** The same batch with another compression codec. */
export function repackBatch(batch: Uint8Array, compression: Compression, records: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(BATCH_HEADER_BYTES + records.length)
  bytes.set(batch.subarray(0, BATCH_HEADER_BYTES))
  bytes.set(records, BATCH_HEADER_BYTES)
  const view = viewOf(bytes)
  view.setInt32(LENGTH_AT, bytes.length - EPOCH_AT)
  view.setInt16(ATTRIBUTES_AT, (view.getInt16(ATTRIBUTES_AT) & ~7) | COMPRESSION.indexOf(compression))
  view.setUint32(CRC_AT, crc32c(bytes, ATTRIBUTES_AT))
  return bytes
}

export interface RecordHeader {
  key: string
  value: Uint8Array | undefined
}

export interface KafkaRecord {
  offset: Offset
  timestamp: number
  key: Uint8Array | undefined
  value: Uint8Array | undefined
  headers: RecordHeader[]
}

/** The records of an uncompressed batch, up to the first that cannot be read. */
export function* iterateRecords(bytes: Uint8Array, from = 0): Generator<KafkaRecord> {
  const header = readBatchHeader(bytes, from)
  if (header.compression !== 'none') return
  const end = Math.min(bytes.length, from + header.bytes)
  yield* recordsIn(bytes.subarray(Math.min(from + BATCH_HEADER_BYTES, end), end), header)
}

/** The records of a batch, decompressed if necessary, up to the first that cannot be read. */
export function* recordsIn(
  bytes: Uint8Array,
  header: Pick<BatchHeader, 'recordCount' | 'baseOffset' | 'baseTimestamp' | 'maxTimestamp' | 'attributes'>,
): Generator<KafkaRecord> {
  const end = bytes.length
  const appendedMs = header.attributes & LOG_APPEND_TIME ? header.maxTimestamp : undefined
  let at = 0
  for (let n = 0; n < header.recordCount; n++) {
    const length = readVarint(bytes, at)
    if (!length || length.value < 6 || length.value > end - length.end) return
    const timestamp = readVarint(bytes, length.end + 1)
    const offset = timestamp && readVarint(bytes, timestamp.end)
    const key = offset && readBytes(bytes, offset.end, end)
    const value = key && readBytes(bytes, key.end, end)
    if (!timestamp || !offset || !key || !value) return
    yield {
      offset: header.baseOffset + offset.value,
      timestamp: appendedMs ?? header.baseTimestamp + timestamp.value,
      key: key.value,
      value: value.value,
      headers: readHeaders(bytes, value.end, end),
    }
    at = length.end + length.value
  }
}

/** Up to the first that cannot be read. */
function readHeaders(bytes: Uint8Array, at: number, end: number): RecordHeader[] {
  const count = readVarint(bytes, at)
  if (!count || count.value <= 0) return []
  const headers: RecordHeader[] = []
  let next = count.end
  for (let n = 0; n < count.value; n++) {
    const key = readBytes(bytes, next, end)
    const value = key?.value && readBytes(bytes, key.end, end)
    if (!key?.value || !value) break
    headers.push({key: fromUtf8(key.value), value: value.value})
    next = value.end
  }
  return headers
}

function readBytes(
  bytes: Uint8Array,
  at: number,
  end: number,
): {value: Uint8Array | undefined; end: number} | undefined {
  const length = readVarint(bytes, at)
  if (!length || length.value < -1 || length.value > end - length.end) return undefined
  if (length.value === -1) return {value: undefined, end: length.end}
  return {value: bytes.subarray(length.end, length.end + length.value), end: length.end + length.value}
}

/** A zigzag varint of up to 10 bytes; undefined when it is not complete or exceeds 2^53. */
export function readVarint(bytes: Uint8Array, at: number): {value: number; end: number} | undefined {
  let value = 0
  let scale = 1
  for (let n = 0; n < 10; n++) {
    const byte = bytes[at + n]
    if (byte === undefined) return undefined
    value += (byte & 0x7f) * scale
    if (!Number.isSafeInteger(value)) return undefined
    if (byte < 0x80) return {value: value % 2 === 0 ? value / 2 : -(value + 1) / 2, end: at + n + 1}
    scale *= 128
  }
  return undefined
}

/** A record to write; without a key or a value these are null. */
export interface NewRecord {
  key?: Uint8Array
  value?: Uint8Array
  headers?: readonly RecordHeader[]
  timestamp: number
}

/** Encodes an uncompressed batch. */
export function encodeBatch(batch: {
  records: readonly NewRecord[]
  producerId?: number
  producerEpoch?: number
  baseSequence?: number
  transactional?: boolean
  control?: boolean
}): Uint8Array {
  const {records} = batch
  const baseTimestamp = records[0]?.timestamp ?? 0
  const bodies = records.map(
    ({key, value, headers, timestamp}, n) =>
      bodyBytes(key?.length, value?.length, timestamp - baseTimestamp, n) + (headers ? headersBytes(headers) : 0),
  )
  const bytes = new Uint8Array(bodies.reduce((total, body) => total + varintBytes(body) + body, 0) + BATCH_HEADER_BYTES)
  let at = BATCH_HEADER_BYTES
  let maxTimestamp = baseTimestamp
  for (let n = 0; n < records.length; n++) {
    const {key, value, headers, timestamp} = records[n]
    maxTimestamp = Math.max(maxTimestamp, timestamp)
    at = writeVarint(bytes, at, bodies[n])
    // Attributes: 0, because none are defined for records.
    at = writeVarint(bytes, at + 1, timestamp - baseTimestamp)
    at = writeVarint(bytes, at, n)
    at = writeData(bytes, at, key)
    at = writeData(bytes, at, value)
    at = writeVarint(bytes, at, headers?.length ?? 0)
    if (headers)
      for (const header of headers) at = writeData(bytes, writeData(bytes, at, utf8(header.key)), header.value)
  }
  const view = viewOf(bytes)
  view.setInt32(LENGTH_AT, bytes.length - EPOCH_AT)
  view.setInt32(EPOCH_AT, -1)
  view.setInt8(MAGIC_AT, 2)
  view.setInt16(ATTRIBUTES_AT, (batch.transactional ? TRANSACTIONAL : 0) | (batch.control ? CONTROL : 0))
  view.setInt32(23, records.length - 1)
  writeInt64(view, 27, baseTimestamp, false)
  writeInt64(view, 35, maxTimestamp, false)
  writeInt64(view, 43, batch.producerId ?? -1, false)
  view.setInt16(51, batch.producerEpoch ?? -1)
  view.setInt32(53, batch.baseSequence ?? -1)
  view.setInt32(57, records.length)
  view.setUint32(CRC_AT, crc32c(bytes, ATTRIBUTES_AT))
  return bytes
}

/** The most that lengths, deltas, attributes and an empty list of headers add to a record's key and value. */
export const RECORD_OVERHEAD_MAX = 24

/** The longest value that fits into a batch of its own of at most `batchBytesMax`. */
export function valueBytesMax(batchBytesMax: number, keyBytes: number | undefined): number {
  const fits = (valueBytes: number): boolean => {
    const body = bodyBytes(keyBytes, valueBytes, 0, 0)
    return BATCH_HEADER_BYTES + varintBytes(body) + body <= batchBytesMax
  }
  let value = Math.max(0, batchBytesMax - BATCH_HEADER_BYTES - (keyBytes ?? 0) - RECORD_OVERHEAD_MAX)
  while (fits(value + 1)) value++
  return value
}

/** Size of a record after its length field: attributes, two deltas, key, value, no headers. */
function bodyBytes(
  keyBytes: number | undefined,
  valueBytes: number | undefined,
  timestampDelta: number,
  offsetDelta: number,
): number {
  return 2 + varintBytes(timestampDelta) + varintBytes(offsetDelta) + dataBytes(keyBytes) + dataBytes(valueBytes)
}

/** What headers add to a record. `bodyBytes` includes one byte for their count. */
function headersBytes(headers: readonly RecordHeader[]): number {
  const countBytes = varintBytes(headers.length) - 1
  return headers.reduce((sum, {key, value}) => sum + dataBytes(utf8(key).length) + dataBytes(value?.length), countBytes)
}

function dataBytes(length: number | undefined): number {
  return length === undefined ? 1 : varintBytes(length) + length
}

const zigzag = (value: number): number => (value >= 0 ? value * 2 : -value * 2 - 1)

function varintBytes(value: number): number {
  let bytes = 1
  for (let rest = zigzag(value); rest >= 128; rest = Math.floor(rest / 128)) bytes++
  return bytes
}

/** Returns the offset after it. */
function writeVarint(into: Uint8Array, at: number, value: number): number {
  let next = at
  let rest = zigzag(value)
  for (; rest >= 128; rest = Math.floor(rest / 128)) into[next++] = (rest % 128) + 128
  into[next++] = rest
  return next
}

function writeData(into: Uint8Array, at: number, data: Uint8Array | undefined): number {
  const next = writeVarint(into, at, data ? data.length : -1)
  if (!data) return next
  into.set(data, next)
  return next + data.length
}
