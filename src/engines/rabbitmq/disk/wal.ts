/**
 * The write-ahead log that all Raft groups of a node share (ra_log_wal.erl). Big-endian, after `RAWA` and version 1:
 *
 *   | truncates:1 known:1 writer:22 | unless known: length:16 uid | adler32 | length:32 | index:64 | term:64 | data
 */
import adler32 from 'adler-32'
import type {DiskProblem} from '../../api.ts'
import type {StoredEntry} from './member-files.ts'
import {decodeTerm} from './terms.ts'

export const WAL_MAGIC = 'RAWA'
const VERSION = 1
export const HEADER_BYTES = 5
const TRUNCATES = 1 << 23
const KNOWN_WRITER = 1 << 22
const FIXED_BYTES = 24
/** Ra takes this many zeros for the end of the log. */
const END_BYTES = 13
/** The first byte of every encoded term. */
const TERM_VERSION = 131

export type WalItem = (StoredEntry & {uid: string}) | DiskProblem

/** Ends at the first problem. */
export function* walItems(file: string, bytes: Buffer): Generator<WalItem> {
  const writers = new Map<number, string>()
  const problemAt = (at: number, problem: DiskProblem['problem'], why: string): DiskProblem => {
    return {file, at, bytes: bytes.length - at, problem, why}
  }
  // Ra gives the file its name only after it has written the header, so no crash tears that.
  const damage = headerDamage(bytes)
  if (damage) return yield problemAt(0, isOtherVersion(bytes) ? 'undecoded' : 'corrupt', damage)
  const lastUsed = bytes.findLastIndex(byte => byte !== 0)
  for (let at = HEADER_BYTES; at <= lastUsed; ) {
    const record = recordAt(bytes, at)
    if (!record || !isIntact(bytes, record)) {
      const why = record ? 'wrong checksum' : 'a record is longer than the file'
      return yield problemAt(at, hasRecordAfter(bytes, at, lastUsed) ? 'corrupt' : 'torn', why)
    }
    const {writer, end, uid = writers.get(writer), index, term, data, truncates} = record
    if (uid === undefined) return yield problemAt(at, 'corrupt', `unknown writer ${writer}`)
    writers.set(writer, uid)
    yield {uid, file, at, bytes: end - at, index, term, data, truncates}
    at = end
  }
}

interface Replay {
  /** By uid, the entries that Ra moves from the WAL to segments. */
  ranges: Map<string, {first: number; last: number}>
  /** Why Ra gives up, which stops RabbitMQ. */
  failure?: {at: number; why: string}
}

/**
 * Follows Ra's own recovery (`recover_records`), which skips some damage and stops at other. `snapshotOf` returns the
 * index of a member's snapshot, -1 for none, and undefined if no such member is registered.
 */
export function replayWal(bytes: Buffer, snapshotOf: (uid: string) => number | undefined): Replay {
  const ranges: Replay['ranges'] = new Map()
  const damage = headerDamage(bytes)
  if (damage) return {ranges, failure: {at: 0, why: damage}}
  const writers = new Map<number, string>()
  for (let at = HEADER_BYTES, record = recordAt(bytes, at); record; at = record.end, record = recordAt(bytes, at)) {
    const {writer, uid = writers.get(writer), index, truncates, fixed, end} = record
    if (record.uid !== undefined && writer === 0 && !truncates && bytes.readBigUInt64BE(fixed) === 0n) break
    const snapshot = uid === undefined ? undefined : snapshotOf(uid)
    if (uid === undefined || snapshot === undefined) continue
    writers.set(writer, uid)
    const isUnchecked = bytes.readInt32BE(fixed) === 0
    if (!isUnchecked && !hasChecksum(bytes, fixed)) {
      const rest = bytes.subarray(end, end + END_BYTES)
      const isLast = rest.length < END_BYTES || rest.every(byte => byte === 0)
      return isLast ? {ranges} : {ranges, failure: {at, why: 'wrong checksum'}}
    }
    if (index <= snapshot) continue
    if (isUnchecked && decodeTerm(record.data) === undefined) return {ranges, failure: {at, why: 'invalid entry'}}
    const range = ranges.get(uid)
    if (range && !truncates && index > range.last + 1)
      return {ranges, failure: {at, why: `entry ${index} of ${uid} follows entry ${range.last}`}}
    ranges.set(uid, {first: range && !truncates ? Math.min(range.first, index) : index, last: index})
  }
  return {ranges}
}

export function hasOnlyHeaderDamage(bytes: Buffer): boolean {
  if (!headerDamage(bytes) || bytes.length <= HEADER_BYTES) return false
  const repaired = Buffer.concat([Buffer.from(WAL_MAGIC), Buffer.of(VERSION), bytes.subarray(HEADER_BYTES)])
  const items = [...walItems('', repaired)]
  return items.length > 0 && items.every(item => !('problem' in item))
}

/** An upper bound of the entries from this byte on. Undefined: the file ends in damage, and may have been longer. */
export function entriesFrom(bytes: Buffer, from: number): number | undefined {
  const lastUsed = bytes.findLastIndex(byte => byte !== 0)
  let count = 0
  let end = Math.max(from, HEADER_BYTES)
  for (let fixed = end; fixed < lastUsed; fixed++) {
    if (!isRecordAt(bytes, fixed)) continue
    const damaged = recordAt(bytes, end)
    const isNext = damaged && (damaged.fixed === fixed || recordAt(bytes, damaged.end)?.fixed === fixed)
    count += 1 + (isNext ? Number(damaged.fixed !== fixed) : Math.ceil((fixed - end) / FIXED_BYTES))
    end = endOf(bytes, fixed)
    fixed = end
  }
  return count > 0 && end > lastUsed ? count : undefined
}

function headerDamage(bytes: Buffer): string | undefined {
  if (bytes.length < HEADER_BYTES) return bytes.length === 0 ? 'the file is empty' : 'the file ends in its header'
  if (bytes.toString('latin1', 0, WAL_MAGIC.length) !== WAL_MAGIC) return 'wrong magic'
  return bytes[WAL_MAGIC.length] === VERSION ? undefined : `version ${bytes[WAL_MAGIC.length]}`
}

/** With records of the known version, only the number is damaged. */
function isOtherVersion(bytes: Buffer): boolean {
  if (bytes.length <= HEADER_BYTES || bytes.toString('latin1', 0, WAL_MAGIC.length) !== WAL_MAGIC) return false
  const first = recordAt(bytes, HEADER_BYTES)
  return !first || !isIntact(bytes, first)
}

interface WalRecord extends Pick<StoredEntry, 'index' | 'term' | 'data' | 'truncates'> {
  writer: number
  uid: string | undefined
  /** The position of the checksum. */
  fixed: number
  end: number
}

/** Undefined: it does not end within the file. */
function recordAt(bytes: Buffer, at: number): WalRecord | undefined {
  if (at + FIXED_BYTES > bytes.length) return undefined
  const head = bytes.readUIntBE(at, 3)
  const fixed = head & KNOWN_WRITER ? at + 3 : at + 5 + bytes.readUInt16BE(at + 3)
  const end = endOf(bytes, fixed)
  if (end > bytes.length) return undefined
  return {
    writer: head & (KNOWN_WRITER - 1),
    uid: head & KNOWN_WRITER ? undefined : bytes.toString('latin1', at + 5, fixed),
    truncates: (head & TRUNCATES) !== 0,
    index: Number(bytes.readBigUInt64BE(fixed + 8)),
    term: Number(bytes.readBigUInt64BE(fixed + 16)),
    data: bytes.subarray(fixed + FIXED_BYTES, end),
    fixed,
    end,
  }
}

/** Checksums can be turned off, and are then 0. */
function isIntact(bytes: Buffer, {data, fixed}: WalRecord): boolean {
  return data[0] === TERM_VERSION && (bytes.readInt32BE(fixed) === 0 || hasChecksum(bytes, fixed))
}

function endOf(bytes: Buffer, fixed: number): number {
  return fixed + FIXED_BYTES > bytes.length ? Infinity : fixed + FIXED_BYTES + bytes.readUInt32BE(fixed + 4)
}

function hasChecksum(bytes: Buffer, fixed: number): boolean {
  const end = endOf(bytes, fixed)
  return end <= bytes.length && bytes.readInt32BE(fixed) === adler32.buf(bytes.subarray(fixed + 8, end))
}

function isRecordAt(bytes: Buffer, fixed: number): boolean {
  return bytes[fixed + FIXED_BYTES] === TERM_VERSION && bytes[fixed + 16] === 0 && hasChecksum(bytes, fixed)
}

/** An intact record after the damage shows that it is no incomplete last write. */
function hasRecordAfter(bytes: Buffer, damagedAt: number, lastUsed: number): boolean {
  for (let fixed = damagedAt + 1; fixed < lastUsed; fixed++) if (isRecordAt(bytes, fixed)) return true
  return false
}
