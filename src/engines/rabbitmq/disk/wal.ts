/**
 * The write-ahead log that all Raft groups of a node share (ra_log_wal.erl). Big-endian, after `RAWA` and version 1:
 *
 *   | truncates:1 known:1 writer:22 | unless known: length:16 uid | adler32 | length:32 | index:64 | term:64 | data
 */
import adler32 from 'adler-32'
import type {DiskProblem} from '../../api.ts'
import type {StoredEntry} from './member-files.ts'

const MAGIC = 'RAWA'
const VERSION = 1
const KNOWN_WRITER = 1 << 22
const FIXED_BYTES = 24
/** The first byte of every encoded term. */
const TERM_VERSION = 131

export type WalItem = (StoredEntry & {uid: string}) | DiskProblem

/** Ends at the first problem. */
export function* walItems(file: string, bytes: Buffer): Generator<WalItem> {
  const writers = new Map<number, string>()
  const problemAt = (at: number, problem: DiskProblem['problem'], why: string): DiskProblem => {
    return {file, at, bytes: bytes.length - at, problem, why}
  }
  if (bytes.length <= MAGIC.length) return yield problemAt(0, 'torn', 'the file ends in its header')
  if (bytes.toString('latin1', 0, MAGIC.length) !== MAGIC) return yield problemAt(0, 'corrupt', 'wrong magic')
  if (bytes[MAGIC.length] !== VERSION) return yield problemAt(0, 'undecoded', `version ${bytes[MAGIC.length]}`)
  const lastUsed = bytes.findLastIndex(byte => byte !== 0)
  for (let at = MAGIC.length + 1; at <= lastUsed; ) {
    const record = recordAt(bytes, at)
    if (!record?.isIntact) {
      const why = record ? 'wrong checksum' : 'a record is longer than the file'
      return yield problemAt(at, hasRecordAfter(bytes, at, lastUsed) ? 'corrupt' : 'torn', why)
    }
    const {writer, end, uid = writers.get(writer), index, term, data} = record
    if (uid === undefined) return yield problemAt(at, 'corrupt', `unknown writer ${writer}`)
    writers.set(writer, uid)
    yield {uid, file, at, bytes: end - at, index, term, data}
    at = end
  }
}

interface WalRecord extends Pick<StoredEntry, 'index' | 'term' | 'data'> {
  writer: number
  uid: string | undefined
  end: number
  isIntact: boolean
}

/** Undefined: it does not end within the file. */
function recordAt(bytes: Buffer, at: number): WalRecord | undefined {
  if (at + FIXED_BYTES > bytes.length) return undefined
  const head = bytes.readUIntBE(at, 3)
  const fixed = head & KNOWN_WRITER ? at + 3 : at + 5 + bytes.readUInt16BE(at + 3)
  const end = endOf(bytes, fixed)
  if (end > bytes.length) return undefined
  const data = bytes.subarray(fixed + FIXED_BYTES, end)
  return {
    writer: head & (KNOWN_WRITER - 1),
    uid: head & KNOWN_WRITER ? undefined : bytes.toString('latin1', at + 5, fixed),
    index: Number(bytes.readBigUInt64BE(fixed + 8)),
    term: Number(bytes.readBigUInt64BE(fixed + 16)),
    data,
    end,
    // Checksums can be turned off, and are then 0.
    isIntact: data[0] === TERM_VERSION && (bytes.readInt32BE(fixed) === 0 || hasChecksum(bytes, fixed)),
  }
}

function endOf(bytes: Buffer, fixed: number): number {
  return fixed + FIXED_BYTES > bytes.length ? Infinity : fixed + FIXED_BYTES + bytes.readUInt32BE(fixed + 4)
}

function hasChecksum(bytes: Buffer, fixed: number): boolean {
  const end = endOf(bytes, fixed)
  return end <= bytes.length && bytes.readInt32BE(fixed) === adler32.buf(bytes.subarray(fixed + 8, end))
}

/** An intact record after the damage shows that it is no incomplete last write. */
function hasRecordAfter(bytes: Buffer, damagedAt: number, lastUsed: number): boolean {
  for (let fixed = damagedAt + 1; fixed < lastUsed; fixed++)
    if (bytes[fixed + FIXED_BYTES] === TERM_VERSION && bytes[fixed + 16] === 0 && hasChecksum(bytes, fixed)) return true
  return false
}
