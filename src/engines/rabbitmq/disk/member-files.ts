// The segments and snapshots of one member of a Raft group. All numbers are big-endian.
import {crc32} from '../../../base/crc32.ts'
import type {DiskEntry, DiskProblem} from '../../api.ts'
import {decodeTerm, type Term} from './terms.ts'

export interface StoredEntry extends DiskEntry {
  data: Buffer
  /** Ra has marked it as the first entry after a snapshot. */
  truncates?: boolean
}

/** Without `index`, Ra cannot open the segment. */
export type SegmentProblem = DiskProblem & {index?: number}

export const SEGMENT_MAGIC = 'RASG'
export const SNAPSHOT_MAGIC = 'RASN'
const SEGMENT_HEADER_BYTES = 8
/** By the version of the segment. */
const POSITION_BYTES: Readonly<Record<number, number>> = {1: 4, 2: 8}
const SNAPSHOT_HEADER_BYTES = 13
const INDEXES_HEADER_BYTES = 9

/** `RASG`, version:16, slots:16; for each slot index:64, term:64, position, length:32, crc32; then the data. */
export function* segmentItems(file: string, bytes: Buffer): Generator<StoredEntry | SegmentProblem> {
  if (bytes.length < SEGMENT_HEADER_BYTES) return yield {file, problem: 'torn', why: 'the file ends in its header'}
  if (bytes.toString('latin1', 0, 4) !== SEGMENT_MAGIC) return yield {file, problem: 'corrupt', why: 'wrong magic'}
  const positionBytes = POSITION_BYTES[bytes.readUInt16BE(4)]
  if (!positionBytes) return yield {file, problem: 'undecoded', why: `version ${bytes.readUInt16BE(4)}`}
  const slotBytes = 24 + positionBytes
  const dataAt = SEGMENT_HEADER_BYTES + slotBytes * bytes.readUInt16BE(6)
  let next = 0
  let end = dataAt
  for (let slot = SEGMENT_HEADER_BYTES; slot < Math.min(dataAt, bytes.length); slot += slotBytes) {
    const place = {file, at: slot, bytes: slotBytes}
    if (slot + slotBytes > bytes.length) return yield {...place, problem: 'corrupt', why: 'the file ends in a slot'}
    if (bytes.subarray(slot, slot + slotBytes).every(byte => byte === 0)) break
    const [index, term] = [0, 8].map(field => Number(bytes.readBigUInt64BE(slot + field)))
    const at = positionBytes === 4 ? bytes.readUInt32BE(slot + 16) : Number(bytes.readBigUInt64BE(slot + 16))
    const [length, checksum] = [8, 4].map(fromEnd => bytes.readUInt32BE(slot + slotBytes - fromEnd))
    const data = bytes.subarray(at, at + length)
    if (at + length > bytes.length) yield {...place, index, problem: 'torn', why: `entry ${index} is beyond the end`}
    else if (length === 0 || at < dataAt) yield {...place, index, problem: 'corrupt', why: 'invalid slot'}
    else if (checksum === 0 || checksum === crc32(data)) yield {file, at, bytes: length, index, term, data}
    else yield {file, at, bytes: length, index, problem: 'corrupt', why: `wrong checksum of entry ${index}`}
    // The rest of a file that was cut would repeat the same problem.
    if (at === end && at + length > bytes.length) return
    next = index + 1
    end = Math.max(end, at + length)
  }
  if (end < bytes.length)
    yield {file, at: end, bytes: bytes.length - end, index: next, problem: 'torn', why: 'no slot refers to this data'}
}

/** `RASN`, version:8, the crc32 of the rest, length:32, metadata, state. Checkpoints have the same layout. */
export function snapshotItem(file: string, bytes: Buffer): DiskEntry | DiskProblem {
  const place = {file, bytes: bytes.length}
  if (bytes.length < SNAPSHOT_HEADER_BYTES) return {...place, problem: 'torn', why: 'the file ends in its header'}
  if (bytes.toString('latin1', 0, 5) !== `${SNAPSHOT_MAGIC}\x01`)
    return {...place, problem: 'corrupt', why: 'wrong magic or version'}
  if (bytes.readUInt32BE(5) !== crc32(bytes.subarray(9))) return {...place, problem: 'corrupt', why: 'wrong checksum'}
  const {index, term} = Object(decodeTerm(bytes.subarray(SNAPSHOT_HEADER_BYTES).subarray(0, bytes.readUInt32BE(9))))
  return index >= 0 && term >= 0 ? {...place, index, term} : {...place, problem: 'undecoded', why: 'no index and term'}
}

/** The nodes in the metadata of a valid snapshot. */
export function nodesInSnapshot(bytes: Buffer): string[] {
  const {cluster} = Object(decodeTerm(bytes.subarray(SNAPSHOT_HEADER_BYTES).subarray(0, bytes.readUInt32BE(9))))
  return nodesIn(cluster)
}

/** `cluster`: a map whose keys are `{Name, Node}`. */
export function nodesIn(cluster: Term | undefined): string[] {
  return Object.keys(Object(cluster)).map(id => id.slice(id.lastIndexOf(',') + 1))
}

/**
 * From RabbitMQ 4.3, a snapshot does not hold messages, and its file `indexes` lists the entries that it still needs:
 * `RASI`, version:8, crc32, and a list of indexes and ranges. Ra rebuilds an invalid one.
 */
export function liveRanges(bytes: Buffer | undefined): Array<{first: number; last: number}> {
  const data = bytes?.subarray(INDEXES_HEADER_BYTES)
  if (!bytes || !data?.length || bytes.readUInt32BE(5) !== crc32(data)) return []
  const list = decodeTerm(data)
  // Erlang encodes a list of small numbers as a string.
  const items = typeof list === 'string' ? [...Buffer.from(list, 'latin1')] : Array.isArray(list) ? list : []
  return items.map(item => [item].flat()).map(ends => ({first: Number(ends[0]), last: Number(ends.at(-1))}))
}
