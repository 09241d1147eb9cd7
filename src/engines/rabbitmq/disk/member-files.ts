// The segments, snapshots and HardState of one member of a Raft group. All numbers are big-endian.
import {crc32} from '../../../base/crc32.ts'
import type {DiskEntry, DiskLog, DiskProblem} from '../../api.ts'
import {decodeTerm} from './terms.ts'

export interface StoredEntry extends DiskEntry {
  data: Buffer
}

const SEGMENT_HEADER_BYTES = 8
const SLOT_BYTES = 32
const SNAPSHOT_HEADER_BYTES = 13
const DETS_IN_USE = Buffer.from('12345678', 'hex')

/** `RASG`, version:16, slots:16; for each slot index:64, term:64, position:64, length:32, crc32; then the data. */
export function* segmentItems(file: string, bytes: Buffer): Generator<StoredEntry | DiskProblem> {
  if (bytes.length < SEGMENT_HEADER_BYTES) return yield {file, problem: 'torn', why: 'the file ends in its header'}
  if (bytes.toString('latin1', 0, 4) !== 'RASG') return yield {file, problem: 'corrupt', why: 'wrong magic'}
  if (bytes.readUInt16BE(4) !== 2) return yield {file, problem: 'undecoded', why: `version ${bytes.readUInt16BE(4)}`}
  const slotsEnd = Math.min(bytes.length, SEGMENT_HEADER_BYTES + SLOT_BYTES * bytes.readUInt16BE(6))
  for (let slot = SEGMENT_HEADER_BYTES; slot + SLOT_BYTES <= slotsEnd; slot += SLOT_BYTES) {
    const [index, term, at] = [0, 8, 16].map(field => Number(bytes.readBigUInt64BE(slot + field)))
    const [length, checksum] = [24, 28].map(field => bytes.readUInt32BE(slot + field))
    if (at === 0) continue
    if (at + length > bytes.length)
      return yield {file, at: slot, bytes: SLOT_BYTES, problem: 'torn', why: `entry ${index} is beyond the end`}
    const data = bytes.subarray(at, at + length)
    if (checksum === 0 || checksum === crc32(data)) yield {file, at, bytes: length, index, term, data}
    else yield {file, at, bytes: length, problem: 'corrupt', why: `wrong checksum of entry ${index}`}
  }
}

/** `RASN`, version:8, the crc32 of the rest, length:32, metadata, state. */
export function snapshotItem(file: string, bytes: Buffer): DiskEntry | DiskProblem {
  const place = {file, bytes: bytes.length}
  if (bytes.length < SNAPSHOT_HEADER_BYTES) return {...place, problem: 'torn', why: 'the file ends in its header'}
  if (bytes.readUInt32BE(5) !== crc32(bytes.subarray(9))) return {...place, problem: 'corrupt', why: 'wrong checksum'}
  const {index, term} = Object(decodeTerm(bytes.subarray(SNAPSHOT_HEADER_BYTES).subarray(0, bytes.readUInt32BE(9))))
  return index >= 0 && term >= 0 ? {...place, index, term} : {...place, problem: 'undecoded', why: 'no index and term'}
}

export type StoredState = NonNullable<DiskLog['hardState']> & {applied: number}

/** The rows `{Uid, Term, VotedFor, LastApplied}` of meta.dets, by uid. A crash may leave two; the later term counts. */
export function hardStates(file: string, table: Buffer): Map<string, StoredState> {
  const states = new Map<string, StoredState>()
  for (const {at, bytes} of detsObjects(table)) {
    const row = decodeTerm(table.subarray(at, at + bytes))
    const [uid, term, votedFor, applied] = Array.isArray(row) ? row : []
    if (typeof uid !== 'string' || typeof term !== 'number') continue
    const vote = Array.isArray(votedFor) ? String(votedFor[1]) : null
    const known = states.get(uid)?.term ?? -1
    if (term > known || (term === known && vote))
      states.set(uid, {file, at, bytes, term, vote, applied: Number(applied)})
  }
  return states
}

/** Scans for blocks in use, as the repair of DETS does: size:32, status:32, then size:32 and a term for each object. */
function* detsObjects(table: Buffer): Generator<{at: number; bytes: number}> {
  for (let status = table.indexOf(DETS_IN_USE, 4); status > 0; status = table.indexOf(DETS_IN_USE, status + 4)) {
    const end = Math.min(table.length, status - 4 + table.readUInt32BE(status - 4))
    for (let at = status + 4; at + 4 < end && table.readUInt32BE(at) > 4; at += table.readUInt32BE(at))
      yield {at: at + 4, bytes: table.readUInt32BE(at) - 4}
  }
}
