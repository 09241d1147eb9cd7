import {equalBytes} from '../../base/bytes.ts'
import {type BatchMark, decodeBatchMark} from '../../protocol/wal/batch-mark.ts'
import {decodeConfState, decodeHardState, decodeSnapshotMetadata} from '../../protocol/wal/eraftpb.ts'
import {FIXED_BYTES, WalKind, type WalRecord} from '../../protocol/wal/wal-record.ts'
import type {Batch} from './batch.ts'
import type {WalParts} from './parts.ts'
import type {SegmentReader} from './segment-reader.ts'

/** A longer record is not a mark: even with its padding, a mark takes one or two sectors. */
const MARK_BYTES_MAX = 20_000

export interface GroupIdentity {
  topic: string
  partition: number
  topicBytes: number
  /** Undefined: matches any log. */
  logId: Uint8Array | undefined
}

/** The batch that begins at `at`, or why none does. */
export async function scanBatch(
  reader: SegmentReader,
  at: number,
  group: GroupIdentity,
  parts: WalParts,
): Promise<Batch | {invalid: string}> {
  // The writer's marks take less than two sectors, but readers do not rely on that.
  for (let wanted = 1536; ; ) {
    const found = batchIn(await reader.view(at, wanted), at, group, parts)
    if (!('needs' in found)) return found
    if (found.needs <= wanted || (found.isExact && at + found.needs > reader.size)) return {invalid: 'ends early'}
    wanted = found.needs
  }
}

/** The same for buffered bytes from `at` on. `needs`: more bytes are required. */
export function batchIn(
  bytes: Uint8Array,
  at: number,
  group: GroupIdentity,
  parts: WalParts,
): Batch | {invalid: string} | {needs: number; isExact: boolean} {
  const {scan} = parts.records
  const scannedMark = scan(bytes, 0, Math.min(bytes.length, MARK_BYTES_MAX))
  if (scannedMark.found === 'short') return {needs: MARK_BYTES_MAX, isExact: false}
  if (scannedMark.found === 'corrupt') return {invalid: scannedMark.why}
  const mark = markOf(scannedMark.record, group)
  if (typeof mark === 'string') return {invalid: mark}
  if (mark.at !== at) return {invalid: `mark of byte ${mark.at}`}
  if (mark.batchBytes < scannedMark.bytes) return {invalid: 'its mark names a length that is too short'}
  if (mark.batchBytes > bytes.length) return {needs: mark.batchBytes, isExact: true}
  // Not a view, which would keep the whole window alive.
  mark.logId = group.logId ?? mark.logId.slice()
  const batch: Batch = {
    at,
    end: at + mark.batchBytes,
    mark,
    seal: scannedMark.record.recordCount === 1,
    entries: [],
    records: 1,
  }
  let from = scannedMark.bytes
  while (from < mark.batchBytes) {
    const scanned = scan(bytes, from, mark.batchBytes)
    const why =
      scanned.found === 'record'
        ? takeRecord(batch, scanned.record, group, at + from, scanned.bytes, parts)
        : scanned.found === 'short'
          ? 'its records overrun its length'
          : scanned.why
    if (scanned.found !== 'record' || why)
      return parts.keepsHalf() ? {...batch, end: at + from} : {invalid: why as string}
    batch.records++
    from += scanned.bytes
  }
  return batch
}

/** The mark in a record, if it belongs to this log. Its stored position is not checked here. */
function markOf(record: WalRecord, group: GroupIdentity): BatchMark | string {
  if (record.kind !== WalKind.BatchMark) return `kind ${record.kind} where a batch mark should stand`
  if (record.topic !== group.topic || record.partition !== group.partition)
    return `mark of group ${record.topic}/${record.partition}`
  let mark: BatchMark
  try {
    mark = decodeBatchMark(record.data)
  } catch {
    return 'a batch mark that does not parse'
  }
  if (group.logId && !equalBytes(mark.logId, group.logId)) return 'mark of another log'
  return mark
}

function takeRecord(
  batch: Batch,
  record: WalRecord,
  group: GroupIdentity,
  at: number,
  bytes: number,
  parts: WalParts,
): string | undefined {
  if (record.topic !== group.topic || record.partition !== group.partition)
    return `record of group ${record.topic}/${record.partition}`
  try {
    switch (parts.reading.payloadKind(record)) {
      case WalKind.Entry: {
        const entry = parts.reading.decodeEntry(record.data)
        // The indexes differ only with a reader that guesses the record kind (a planted bug).
        if (record.kind === WalKind.Entry && (entry.index !== record.baseOffset || entry.index !== record.lastOffset))
          return `entry ${entry.index} in a record of index ${record.baseOffset}`
        batch.entries.push({index: entry.index, term: entry.term, at, bytes})
        return undefined
      }
      case WalKind.HardState:
        batch.hardState = decodeHardState(record.data)
        return undefined
      case WalKind.ConfState:
        batch.confState = decodeConfState(record.data)
        return undefined
      case WalKind.SnapshotMarker: {
        const {index, term} = decodeSnapshotMetadata(record.data)
        batch.marker = {index, term, installed: record.recordCount === 1}
        return undefined
      }
      default:
        return `kind ${record.kind}`
    }
  } catch (error) {
    return `a payload that does not parse (${(error as Error).message})`
  }
}

/**
 * Is there a valid mark of this log after `after`, whether or not its batch is valid? Within the batch that starts at
 * `after`, a mark must also store its own position, because the payload of a torn batch may look like anything. Beyond
 * it any mark of this log counts, since only one batch can be torn.
 */
export async function validMarkAfter(
  reader: SegmentReader,
  after: number,
  group: GroupIdentity,
  {scan}: WalParts['records'],
): Promise<boolean> {
  const markMax = FIXED_BYTES + group.topicBytes + MARK_BYTES_MAX
  const begun = scan(await reader.view(after, markMax), 0)
  const first = begun.found === 'record' ? markOf(begun.record, group) : ''
  const tornEnd = typeof first === 'string' ? Number.POSITIVE_INFINITY : after + first.batchBytes
  for (let at = after + 1; at < reader.size; ) {
    const bytes = await reader.view(at, 1 << 20)
    const last = at + bytes.length >= reader.size
    const until = last ? bytes.length : bytes.length - markMax
    for (let i = 0; i < until; i++) {
      if (bytes[i] !== 0x7e || bytes[i + 1] !== 0xca || bytes[i + 2] !== 2 || bytes[i + 3] !== WalKind.BatchMark)
        continue
      const scanned = scan(bytes, i, Math.min(bytes.length, i + markMax))
      const mark = scanned.found === 'record' ? markOf(scanned.record, group) : ''
      if (typeof mark !== 'string' && (mark.at === at + i || at + i >= tornEnd)) return true
    }
    if (last) return false
    at += until
  }
  return false
}
