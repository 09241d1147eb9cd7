import {hex32, viewOf} from '../../base/bytes.ts'
import {crc32} from '../../base/crc32.ts'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import {FIXED_BYTES, HEADER_BYTES, RECORD_BYTES_MAX, WAL_MAGIC, WalKind} from '../../protocol/wal/wal-record.ts'
import {decodeWalRecordV1, V1_CRC_AT, V1_FIXED_BYTES} from '../../protocol/wal/wal-record-v1.ts'
import {FileWindow, WINDOW_BYTES} from '../disk/file-window.ts'

/** A record with a valid frame and CRC. kinds.ts decodes its payload. */
export interface SeenRecord {
  at: number
  bytes: number
  version: 1 | 2
  /** The flags byte: 0 in files of other programs. */
  flag: number
  crc32: number
  topic: string
  partition: number
  dataAt: number
  dataBytes: number
  /** As written, even beyond 2^53. */
  baseOffset: number | bigint
  lastOffset: number | bigint
  recordCount: number
}

export type Scanned =
  | {found: 'record'; record: SeenRecord}
  /** The file ends inside the record. */
  | {found: 'short'; why: string}
  /** `bytes`: the length to the next record, if the header can be trusted. */
  | {found: 'invalid'; why: string; bytes?: number; crc32?: number; flag?: number}

const V1_BYTES_MAX = WINDOW_BYTES

/** Scans the record that starts at byte `at`. */
export function scanAt(window: FileWindow, at: number): Scanned {
  if (!window.holds(at, HEADER_BYTES))
    return {found: 'short', why: `incomplete record header (${Math.max(0, window.size - at)} bytes)`}
  if (window.u16(at) !== WAL_MAGIC)
    return {found: 'invalid', why: `invalid record header (${describeMagic(window.view(at, 4))})`}
  const version = window.u8(at + 2)
  if (version === 1) return scanV1(window, at)
  if (version !== 2) return {found: 'invalid', why: `record version ${version}`}
  return scanV2(window, at)
}

function describeMagic(first: Uint8Array): string {
  return `bytes ${[...first].map(b => b.toString(16).padStart(2, '0')).join(' ')}`
}

/** The header is in the window. */
function scanV2(window: FileWindow, at: number): Scanned {
  const flag = window.u8(at + 3)
  const length = window.u32(at + 4)
  const stored = window.u32(at + 8)
  const bytes = HEADER_BYTES + length
  if (bytes < FIXED_BYTES || length > RECORD_BYTES_MAX) return {found: 'invalid', why: `length ${length}`}
  const missing = (): Scanned => ({
    found: 'short',
    why: `${at + bytes - window.size} of its ${bytes} bytes are missing`,
  })
  if (!window.holds(at, 14)) return missing()
  const topicBytes = window.u16(at + 12)
  if (FIXED_BYTES + topicBytes > bytes)
    return {found: 'invalid', why: `length ${length} with a topic of ${topicBytes} bytes`}
  if (!window.holds(at, 22 + topicBytes)) return missing()
  const topic = window.text(at + 14, topicBytes)
  const partition = window.i32(at + 14 + topicBytes)
  const dataBytes = window.u32(at + 18 + topicBytes)
  // The CRC does not cover the length, so it is checked by this sum.
  if (FIXED_BYTES + topicBytes + dataBytes !== bytes)
    return {found: 'invalid', why: `length ${length} should be ${30 + topicBytes + dataBytes}`}
  if (at + bytes > window.size) return missing()
  const computed = crcOver(window, at + HEADER_BYTES, at + bytes, headCrc(2, flag))
  if (computed === undefined) return {found: 'short', why: 'the file shrank while it was read'}
  if (computed !== stored && !(flag === WalKind.Unmarked && crcWithLength(window, at, bytes) === stored))
    return {found: 'invalid', why: `CRC ${hex32(stored)} should be ${hex32(computed)}`, bytes, crc32: stored, flag}
  const dataAt = at + 22 + topicBytes
  const last = dataAt + dataBytes
  if (!window.holds(last, 20)) return {found: 'short', why: 'the file shrank while it was read'}
  const record: SeenRecord = {
    at,
    bytes,
    version: 2,
    flag,
    crc32: stored,
    topic,
    partition,
    dataAt,
    dataBytes,
    baseOffset: window.i64(last),
    lastOffset: window.i64(last + 8),
    recordCount: window.i32(last + 16),
  }
  return {found: 'record', record}
}

/** Later releases of chronik-server count the length into the CRC, where 2.5.0 counts it as 0. */
function crcWithLength(window: FileWindow, at: number, bytes: number): number | undefined {
  return crcOver(window, at + HEADER_BYTES, at + bytes, crc32(window.view(at, 8)))
}

function scanV1(window: FileWindow, at: number): Scanned {
  const head = window.view(at, V1_CRC_AT + 4)
  const length = viewOf(head).getUint32(4, true)
  if (length < V1_FIXED_BYTES || length > V1_BYTES_MAX) return {found: 'invalid', why: `length ${length} (version 1)`}
  const missing = at + length - window.size
  if (missing > 0) return {found: 'short', why: `${missing} of its ${length} bytes are missing`}
  const stored = viewOf(head).getUint32(V1_CRC_AT, true)
  const flag = head[3]
  const before = crcOver(window, at + 8, at + V1_CRC_AT, headCrc(1, flag))
  const computed = before === undefined ? undefined : crcOver(window, at + V1_CRC_AT + 4, at + length, before)
  if (computed === undefined) return {found: 'short', why: 'the file shrank while it was read'}
  if (computed !== stored)
    return {
      found: 'invalid',
      why: `CRC ${hex32(stored)} should be ${hex32(computed)}`,
      bytes: length,
      crc32: stored,
      flag,
    }
  const bytes = window.view(at, length)
  const fields = decodeWalRecordV1(bytes)
  if (typeof fields === 'string') return {found: 'invalid', why: `${fields} (version 1)`, crc32: stored, flag}
  const offset = window.i64(at + 8)
  return {
    found: 'record',
    record: {
      at,
      bytes: length,
      version: 1,
      flag,
      crc32: stored,
      topic: '',
      partition: 0,
      dataAt: at + fields.valueAt,
      dataBytes: fields.value.length,
      baseOffset: offset,
      lastOffset: offset,
      recordCount: 1,
    },
  }
}

/** Continues a CRC over these bytes. Undefined if the file ends before `to`. */
export function crcOver(window: FileWindow, from: number, to: number, initial: number): number | undefined {
  let crc = initial
  for (let at = from; at < to; ) {
    const piece = window.view(at, to - at)
    if (piece.length === 0) return undefined
    crc = crc32(piece, crc)
    at += piece.length
  }
  return crc
}

/**
 * The CRC of a record's first eight bytes (with the right magic, and a length of 0), by version and flags. The CRC of
 * the whole record continues it.
 */
const HEADS: Array<number | undefined> = []

function headCrc(version: number, flag: number): number {
  const at = version * 256 + flag
  HEADS[at] ??= crc32(new Uint8Array([WAL_MAGIC & 0xff, WAL_MAGIC >> 8, version, flag, 0, 0, 0, 0]))
  return HEADS[at]
}

/** The position of the next record with a valid CRC after `after`, or the end of the file. */
export function resync(window: FileWindow, after: number): number {
  // Limits the bytes that are checksummed, so that false headers cannot make the search quadratic. Beyond the limit,
  // the rest of the file is skipped.
  let budget = 16 * WINDOW_BYTES + 8 * (window.size - after)
  for (const at of magicsAfter(window, after)) {
    const head = window.view(at, 8)
    if (head.length < 8) break
    budget -= Math.min(viewOf(head).getUint32(4, true), window.size - at)
    if (budget < 0) break
    if (scanAt(window, at).found === 'record') return at
  }
  return window.size
}

/** A file without a valid record in this many bytes at its start is not taken for a WAL. */
export const PROBE_BYTES = 16 << 20

/** Does the file start with the magic number and a known version, even if its first record is damaged? */
export function startsLikeWal(files: ReadOnlyFiles, path: string): boolean {
  const head = new Uint8Array(3)
  files.readAt(path, 0, head)
  return viewOf(head).getUint16(0, true) === WAL_MAGIC && (head[2] === 1 || head[2] === 2)
}

export function firstRecord(files: ReadOnlyFiles, path: string, bytes: number): SeenRecord | undefined {
  const window = new FileWindow(files, path, bytes)
  let scanned = scanAt(window, 0)
  if (scanned.found !== 'record')
    scanned = scanAt(window, resync(new FileWindow(files, path, Math.min(bytes, PROBE_BYTES)), 0))
  return scanned.found === 'record' ? scanned.record : undefined
}

/** The positions after `after` that have the magic number and a known version. */
export function* magicsAfter(window: FileWindow, after: number): Generator<number> {
  let at = after + 1
  while (at < window.size) {
    const bytes = window.ahead(at)
    if (bytes.length < 3) return
    const hit = bytes.subarray(0, bytes.length - 2).indexOf(WAL_MAGIC & 0xff)
    if (hit < 0) {
      at += bytes.length - 2
      continue
    }
    const found = bytes[hit + 1] === WAL_MAGIC >> 8 && (bytes[hit + 2] === 1 || bytes[hit + 2] === 2)
    at += hit
    if (found) yield at
    at++
  }
}

export const isMark = (record: SeenRecord): boolean => record.version === 2 && record.flag === WalKind.BatchMark
