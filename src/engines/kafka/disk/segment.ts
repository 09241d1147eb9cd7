import {hex32, viewOf} from '../../../base/bytes.ts'
import {crc32c} from '../../../base/crc32c.ts'
import type {ReadOnlyFiles} from '../../../base/io/ports.ts'
import {OLD_CRC_FROM, oldBytesMin, oldHeader} from '../../../protocol/kafka/old-messages.ts'
import {BATCH_HEADER_BYTES, type BatchHeader, readBatchHeader} from '../../../protocol/kafka/record-batch.ts'
import {FileWindow, WINDOW_BYTES} from '../../disk/file-window.ts'
import {crcOver} from '../../wal/scan.ts'

/** A batch or a range of invalid bytes in a Kafka segment, in file order. */
export type KafkaSeen =
  | {seen: 'batch'; at: number; bytes: number; header: BatchHeader}
  /**
   * Bytes that are not a valid batch. `end`: they reach the end of the file. `incomplete`: zeros, or a batch that the
   * file ends in. `crcOk`: an intact batch whose offset is out of order.
   * `newerMagic`: one whose magic byte is too high.
   */
  | {
      seen: 'invalid'
      at: number
      bytes: number
      why: string
      end: boolean
      header?: BatchHeader
      incomplete?: true
      crcOk?: true
      newerMagic?: true
    }

const CRC_FROM = 21
const BATCH_BYTES_MAX = 1 << 30

/**
 * Reads the batches of a segment or snapshot, and continues with the next valid batch after damage. If the file does
 * not start with a valid batch, `searchBytes` limits how much data, not counting zeros, is searched for the first.
 */
export function* walkKafka(window: FileWindow, from = 0, searchBytes = Number.POSITIVE_INFINITY): Generator<KafkaSeen> {
  let before: BatchHeader | undefined
  for (let at = from; at < window.size; ) {
    const found = batchAt(window, at)
    if (found.valid) {
      const {header} = found
      const backwards = before && header.baseOffset <= before.baseOffset + before.lastOffsetDelta
      if (backwards)
        yield {
          seen: 'invalid',
          at,
          bytes: header.bytes,
          why: `base offset ${header.baseOffset} after ${(before as BatchHeader).baseOffset + (before as BatchHeader).lastOffsetDelta}`,
          end: at + header.bytes >= window.size,
          header,
          crcOk: true,
        }
      else {
        yield {seen: 'batch', at, bytes: header.bytes, header}
        before = header
      }
      at += header.bytes
      continue
    }
    const {valid, header, ...invalid} = found
    const limit = at === 0 ? searchBytes : Number.POSITIVE_INFINITY
    const next = endOfInvalid(window, at, header) ?? nextValid(window, at + 1, limit)
    if (next === undefined) {
      const gaveUp = `${invalid.why}; this does not look like a Kafka log, so the rest of the file was not searched`
      yield {seen: 'invalid', at, bytes: window.size - at, why: gaveUp, end: true}
      return
    }
    yield {seen: 'invalid', at, bytes: next - at, end: next >= window.size, header, ...invalid}
    at = next
  }
}

/** Does the file start with a valid batch? Of most other files, this reads only a few bytes. */
export function startsWithBatch(files: ReadOnlyFiles, path: string, size: number): boolean {
  const head = new FileWindow(files, path, Math.min(size, BATCH_HEADER_BYTES)).view(0, BATCH_HEADER_BYTES)
  return head[0] === 0 && head[OLD_CRC_FROM] <= 2 && batchAt(new FileWindow(files, path, size), 0).valid
}

/** Does the file start with a consistent batch header, even if that batch is incomplete or damaged? */
export function startsLikeSegment(files: ReadOnlyFiles, path: string): boolean {
  const head = new Uint8Array(BATCH_HEADER_BYTES)
  if (files.readAt(path, 0, head) < head.length || head[0] !== 0) return false
  const {magic, bytes, recordCount, lastOffsetDelta} = readBatchHeader(head)
  const isSized = bytes >= BATCH_HEADER_BYTES && bytes <= BATCH_BYTES_MAX
  return magic === 2 && isSized && recordCount > 0 && recordCount === lastOffsetDelta + 1
}

type At =
  | {valid: true; header: BatchHeader}
  | ({valid: false} & Omit<KafkaSeen & {seen: 'invalid'}, 'seen' | 'at' | 'bytes' | 'end'>)

function batchAt(window: FileWindow, at: number): At {
  const left = window.size - at
  const head = window.view(at, BATCH_HEADER_BYTES)
  if (head.every(byte => byte === 0) && left > 0) return {valid: false, why: 'zeros', incomplete: true}
  const magicIs = head.length > OLD_CRC_FROM ? head[OLD_CRC_FROM] : -1
  if ((magicIs === 0 || magicIs === 1) && left >= oldBytesMin(magicIs)) return oldMessageAt(window, at, head)
  if (head.length < BATCH_HEADER_BYTES)
    return {valid: false, why: `incomplete batch header (${left} bytes)`, incomplete: true}
  const header = readBatchHeader(head)
  if (header.magic !== 2) {
    const why = `invalid batch header (magic ${header.magic})`
    const isFramed = magicIs > 2 && magicIs < 128 && header.bytes >= BATCH_HEADER_BYTES && header.bytes <= left
    const isCounted = head[0] === 0 && header.recordCount > 0 && header.recordCount <= header.lastOffsetDelta + 1
    const isIntact = isFramed && isCounted && crcOf(window, at + CRC_FROM, header.bytes - CRC_FROM) === header.crc
    return {valid: false, why, newerMagic: isIntact || undefined}
  }
  if (header.bytes < BATCH_HEADER_BYTES || header.bytes > BATCH_BYTES_MAX)
    return {valid: false, why: `invalid batch length ${header.bytes - 12}`}
  if (header.bytes > left)
    return {valid: false, why: `${header.bytes - left} of its ${header.bytes} bytes are missing`, incomplete: true}
  // The window slides to the beginning of the batch, where its records are read next.
  window.view(at, header.bytes)
  const computed = crcOf(window, at + CRC_FROM, header.bytes - CRC_FROM)
  if (computed !== header.crc)
    return {valid: false, why: `CRC-32C ${hex32(header.crc)} should be ${hex32(computed)}`, header}
  if (header.recordCount < 0 || header.baseOffset < 0) {
    const why = `${header.recordCount} records from offset ${header.baseOffset}`
    return {valid: false, why, header, crcOk: header.recordCount >= 0 || undefined}
  }
  return {valid: true, header}
}

/** A message from before Kafka 0.11: one record, or several compressed ones. */
function oldMessageAt(window: FileWindow, at: number, head: Uint8Array): At {
  const header = oldHeader(head)
  if (typeof header === 'string') return {valid: false, why: `invalid batch header (${header})`}
  const missing = at + header.bytes - window.size
  if (missing > 0) return {valid: false, why: `${missing} of its ${header.bytes} bytes are missing`, incomplete: true}
  const computed = crcOver(window, at + OLD_CRC_FROM, at + header.bytes, 0)
  if (computed === header.crc) return {valid: true, header}
  return {valid: false, why: `CRC ${hex32(header.crc)} should be ${hex32(computed ?? 0)}`, header}
}

function crcOf(window: FileWindow, from: number, bytes: number): number {
  let crc = 0
  for (let done = 0; done < bytes; ) {
    const piece = window.view(from + done, Math.min(WINDOW_BYTES, bytes - done))
    if (piece.length === 0) break
    crc = crc32c(piece, 0, piece.length, crc)
    done += piece.length
  }
  return crc
}

/** The end of a batch with a wrong CRC, if a valid batch or the end of the file is there. */
function endOfInvalid(window: FileWindow, at: number, header: BatchHeader | undefined): number | undefined {
  if (!header) return undefined
  const next = at + header.bytes
  return next === window.size || (next < window.size && batchAt(window, next).valid) ? next : undefined
}

/** Where the next valid batch starts, or the end of the file. Undefined if there is none within `searchBytes`. */
function nextValid(window: FileWindow, from: number, searchBytes: number): number | undefined {
  let searched = 0
  // Limits the work, so that bytes that look like batches cannot make it quadratic.
  let budget = 16 * WINDOW_BYTES + 8 * (window.size - from)
  for (let at = from; at + BATCH_HEADER_BYTES <= window.size; ) {
    const bytes = window.view(at, WINDOW_BYTES)
    if (bytes.length < BATCH_HEADER_BYTES) break
    if (searched >= searchBytes) return undefined
    // A preallocated segment has up to a gigabyte of zeros.
    const isZeros = bytes[0] === 0 && Buffer.compare(bytes.subarray(1), bytes.subarray(0, -1)) === 0
    if (!isZeros) searched += bytes.length
    const candidates = isZeros ? [] : headersIn(bytes, window.size - at)
    const looked = bytes.length - BATCH_HEADER_BYTES + 1
    for (const {i, length} of candidates) {
      budget -= length
      if (budget < 0) return window.size
      if (batchAt(window, at + i).valid) return at + i
    }
    at += looked
  }
  // Messages with magic 0 and 1 may be shorter than the header of a batch.
  for (let at = Math.max(from, window.size - BATCH_HEADER_BYTES + 1); at < window.size; at++)
    if (batchAt(window, at).valid) return at
  return window.size
}

/**
 * Where a batch or an old message may begin: the high bytes of a base offset, a length that fits into the file, and the
 * magic.
 */
function headersIn(bytes: Uint8Array, left: number): Array<{i: number; length: number}> {
  const found: Array<{i: number; length: number}> = []
  const view = viewOf(bytes)
  for (let i = 0; i + BATCH_HEADER_BYTES <= bytes.length; i++) {
    const magic = bytes[i + OLD_CRC_FROM]
    if (magic > 2 || bytes[i] !== 0 || bytes[i + 1] !== 0 || bytes[i + 8] > 0x3f) continue
    const length = view.getInt32(i + 8) + 12
    if (length > left - i || length < (magic === 2 ? BATCH_HEADER_BYTES : oldBytesMin(magic))) continue
    if (magic === 2 || typeof oldHeader(bytes, i) !== 'string') found.push({i, length})
  }
  return found
}
