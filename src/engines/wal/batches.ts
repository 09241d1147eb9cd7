import {equalBytes} from '../../base/bytes.ts'
import type {Index, NodeId, Term} from '../../base/ids.ts'
import {type BatchMark, decodeBatchMark} from '../../protocol/wal/batch-mark.ts'
import type {ConfState} from '../../protocol/wal/eraftpb.ts'
import {FIXED_BYTES, WalKind} from '../../protocol/wal/wal-record.ts'
import type {FileWindow} from '../disk/file-window.ts'
import {decide} from './kinds.ts'
import {isMark, magicsAfter, type SeenRecord, scanAt} from './scan.ts'

/** Identifies a log: records of any other one are not part of it. */
export interface LogIdentity {
  topic: string
  partition: number
  /** Undefined: accept any log id. */
  logId: Uint8Array | undefined
}

/** `EntryFound.tag` of a record batch. */
export const TAG_BATCH = 1

export interface EntryFound {
  index: Index
  term: Term
  type: number
  at: number
  bytes: number
  /** The position of Entry.data in the file. */
  dataAt: number
  dataBytes: number
  /** First byte of Entry.context; -1 when there is none. */
  tag: number
  /** The CRC-32 of the record. It is the same wherever chronik writes the same entry. */
  crc32: number
}

export interface StateFound {
  term: Term
  vote: NodeId
  commit: Index
  at: number
  bytes: number
}

/** A batch whose mark and records are all valid. */
export interface ValidBatch {
  at: number
  end: number
  mark: BatchMark
  seal: boolean
  records: number
  entries: EntryFound[]
  states: StateFound[]
  confState?: ConfState
  marker?: {index: Index; term: Term; installed: boolean}
  nonCanonical: Array<{at: number; bytes: number; why: string}>
}

/** Entry objects that are reused for every batch of a file, to avoid garbage. */
export class EntryPool {
  readonly #entries: EntryFound[] = []

  /** The object for the `n`th entry of a batch; copy it to keep it. */
  take(n: number): EntryFound {
    this.#entries[n] ??= {index: 0, term: 0, type: 0, at: 0, bytes: 0, dataAt: 0, dataBytes: 0, tag: -1, crc32: 0}
    return this.#entries[n]
  }
}

/** The batch that starts at `at`, or the reason why there is none. Its entries are valid until the pool is reused. */
export function readBatch(window: FileWindow, at: number, log: LogIdentity, pool: EntryPool): ValidBatch | string {
  const first = scanAt(window, at)
  if (first.found !== 'record') return first.why
  const mark = markOf(window, first.record, log)
  if (typeof mark === 'string') return mark
  if (mark.at !== at) return `a mark that belongs to byte ${mark.at}`
  const end = at + mark.batchBytes
  if (mark.batchBytes < first.record.bytes) return `invalid batch length ${mark.batchBytes}`
  if (end > window.size) return `${end - window.size} of the batch's ${mark.batchBytes} bytes are missing`
  const seal = first.record.recordCount === 1
  const batch: ValidBatch = {at, end, mark, seal, records: 1, entries: [], states: [], nonCanonical: []}
  for (let next = at + first.record.bytes; next < end; ) {
    const scanned = scanAt(window, next)
    if (scanned.found !== 'record') return `${scanned.why} (byte ${next})`
    const {record} = scanned
    if (next + record.bytes > end) return `the records exceed the batch length of ${mark.batchBytes} bytes`
    const why = take(window, batch, record, log, pool)
    if (why) return `${why} (byte ${next})`
    batch.records++
    next += record.bytes
  }
  return batch
}

/** The complete mark of this log at `at`, whatever position it records. */
function markAt(window: FileWindow, at: number, log: LogIdentity): BatchMark | undefined {
  const scanned = scanAt(window, at)
  const mark = scanned.found === 'record' ? markOf(window, scanned.record, log) : ''
  return typeof mark === 'string' ? undefined : mark
}

/** The mark in a record, if it belongs to this log, whatever position it records. */
function markOf(window: FileWindow, record: SeenRecord, log: LogIdentity): BatchMark | string {
  if (!isMark(record)) return 'expected a batch mark'
  const content = decide(window, record)
  if (content.kind !== 'BatchMark') return 'malformed batch mark'
  if (!ofLog(record, log)) return `a mark of ${record.topic}/${record.partition}`
  if (log.logId && !equalBytes(content.mark.logId, log.logId)) return 'a mark of another log'
  return content.mark
}

function ofLog(record: SeenRecord, log: LogIdentity): boolean {
  return record.version === 2 && record.topic === log.topic && record.partition === log.partition
}

function take(
  window: FileWindow,
  batch: ValidBatch,
  record: SeenRecord,
  log: LogIdentity,
  pool: EntryPool,
): string | undefined {
  if (!ofLog(record, log)) return `a record of ${record.topic}/${record.partition}`
  const {at, bytes, flag} = record
  if (flag < WalKind.Entry || flag > WalKind.SnapshotMarker) return `a record of kind ${flag} inside a batch`
  const content = decide(window, record)
  if (content.nonCanonical) batch.nonCanonical.push({at, bytes, why: content.nonCanonical})
  switch (content.kind) {
    case 'Entry': {
      const {type, dataAt, dataBytes, context} = content.entry
      const tag = context.length > 0 ? context[0] : -1
      const entry = pool.take(batch.entries.length)
      entry.index = content.index
      entry.term = content.term
      entry.type = type
      entry.at = at
      entry.bytes = bytes
      entry.dataAt = dataAt
      entry.dataBytes = dataBytes
      entry.tag = tag
      entry.crc32 = record.crc32
      batch.entries.push(entry)
      return undefined
    }
    case 'HardState':
      batch.states.push({term: content.term, vote: content.vote, commit: content.commit, at, bytes})
      return undefined
    case 'ConfState':
      batch.confState = content.confState
      return undefined
    case 'SnapshotMarker':
      batch.marker = {index: content.index, term: content.term, installed: content.installed}
      return undefined
    default:
      return content.kind === 'Opaque' ? content.why : content.kind
  }
}

/** Is it the head of a segment: HardState, ConfState and snapshot marker in one batch? */
export function isHead(batch: ValidBatch): boolean {
  return batch.at === 0 && !batch.seal && batch.states.length > 0 && !!batch.confState && !!batch.marker
}

/** Padding takes a few sectors at most, so a longer record is not a batch mark. */
const MARK_DATA_MAX = 20_000

/**
 * The position of the first valid mark of this log after `after` that records its own position. Beyond the batch that
 * starts at `after`, any mark of this log counts: a crash tears only the last batch.
 */
export function markAfter(window: FileWindow, after: number, log: LogIdentity): number | undefined {
  const topic = Buffer.from(log.topic, 'utf8')
  const torn = markAt(window, after, log)
  const tornEnd = torn ? after + torn.batchBytes : Number.POSITIVE_INFINITY
  for (const at of magicsAfter(window, after)) {
    // Cheap checks come before the CRC, because a payload may contain thousands of false marks.
    const bytes = window.view(at, FIXED_BYTES + topic.length + MARK_DATA_MAX)
    if (bytes.length < FIXED_BYTES + topic.length || bytes[2] !== 2 || bytes[3] !== WalKind.BatchMark) continue
    const dataBytes = Buffer.from(bytes.buffer, bytes.byteOffset).readUInt32LE(18 + topic.length)
    if (dataBytes > MARK_DATA_MAX || !equalBytes(bytes.subarray(14, 14 + topic.length), topic)) continue
    if (at < tornEnd && !namesByte(bytes.subarray(22 + topic.length, 22 + topic.length + dataBytes), at)) continue
    if (markAt(window, at, log)) return at
  }
  return undefined
}

function namesByte(data: Uint8Array, at: number): boolean {
  try {
    return decodeBatchMark(data).at === at
  } catch {
    return false
  }
}
