import {join} from 'node:path'
import {equalBytes} from '../../../base/bytes.ts'
import {messageOf} from '../../../base/errors.ts'
import type {ReadOnlyFiles} from '../../../base/io/ports.ts'
import {appendRun, type TermRun} from '../../../base/term-runs.ts'
import type {KafkaRecord} from '../../../protocol/kafka/record-batch.ts'
import type {EntryPlace, LogDiff} from '../../wal/diff.ts'
import {readPartitionMetadata} from './files.ts'
import {ifValid, isCompacted, type LogDir} from './log-dir.ts'
import {type Batch, isLegacyWrapper, LogFile, lastOffsetOf} from './log-file.ts'
import {offsetInName} from './names.ts'
import {type Folder, isMetadataLog, latestSnapshot, segmentsOf} from './volume.ts'

export interface Replica {
  folder: Folder
  topicId?: string
  startOffset: number
  /** The offset after the last record. */
  endOffset: number
  /** Offsets below this are committed: the checkpointed high watermark, or the end of the metadata snapshot. */
  committedBelow?: number
  isCompacted: boolean
  /** The offsets of each leader epoch, including those that compaction has removed. */
  runs: TermRun[]
  /** The first place that could not be read. */
  damage?: string
}

/** Indexes are offsets, and terms are leader epochs. */
export interface ReplicaDiff extends LogDiff {
  left: Replica
  right: Replica
  /** The first offset in the common range that only one replica has, unless compaction explains it. */
  unmatched?: number
  /** Compaction has left some records on only one replica. */
  hasGaps?: boolean
}

interface Located {
  log: LogFile
  batch: Batch
  first: number
  last: number
}

/** Compares two replicas of a partition in one pass, with one batch of each in memory. */
export async function diffReplicas(
  files: ReadOnlyFiles,
  sides: ReadonlyArray<{folder: Folder; logDir: LogDir}>,
): Promise<ReplicaDiff> {
  const [left, right] = sides.map(({folder, logDir}) => replicaOf(files, folder, logDir))
  const diff: ReplicaDiff = {verdict: 'same', left, right}
  const [as, bs] = [batchesOf(files, left), batchesOf(files, right)]
  let [a, b] = [as.next().value, bs.next().value]
  let next = Math.max(left.startOffset, right.startOffset)
  // Followers truncate by leader epoch (KIP-101), which never removes a difference in or before a common epoch.
  let isPermanent = false
  while (a && b) {
    const [from, to] = [Math.max(a.first, b.first), Math.min(a.last, b.last)]
    const earliest = Math.max(next, Math.min(a.first, b.first))
    if (earliest < from && earliest <= to) diff.unmatched ??= earliest
    if (from <= to) {
      const sameEpoch = a.batch.header.leaderEpoch === b.batch.header.leaderEpoch
      if (diff.at === undefined) {
        diff.at = sameEpoch ? await firstDifference(a, b, diff) : from
        if (diff.at !== from) diff.same = {from: diff.same?.from ?? from, to: (diff.at ?? to + 1) - 1}
        if (diff.at !== undefined) [diff.a, diff.b] = [placeOf(a), placeOf(b)]
      }
      isPermanent ||= diff.at !== undefined && sameEpoch
    }
    next = Math.max(next, to + 1)
    if (a.last === to) a = as.next().value
    if (b.last === to) b = bs.next().value
  }
  // An empty active segment can follow a gap, so the log that ran out of batches need not be the shorter one.
  const rest = a ?? b
  if (rest && Math.max(next, rest.first) < (a ? right : left).endOffset) diff.unmatched ??= Math.max(next, rest.first)
  while (a) a = as.next().value
  while (b) b = bs.next().value
  if (left.topicId && right.topicId && left.topicId !== right.topicId) return {verdict: 'apart', left, right}
  if (diff.unmatched !== undefined) diff.hasGaps = true
  if (left.isCompacted || right.isCompacted) diff.unmatched = undefined
  return {...diff, verdict: verdictOf(diff, isPermanent)}
}

function verdictOf({at, same, left, right}: ReplicaDiff, isPermanent: boolean): LogDiff['verdict'] {
  if (at !== undefined) {
    const isTail = [left, right].some(({committedBelow}) => committedBelow !== undefined && at >= committedBelow)
    return isTail && !isPermanent ? 'tail' : 'DIVERGED'
  }
  if (!same && [left, right].every(replica => replica.endOffset > replica.startOffset)) return 'apart'
  return left.endOffset === right.endOffset ? 'same' : 'behind'
}

function replicaOf(files: ReadOnlyFiles, folder: Folder, logDir: LogDir): Replica {
  return {
    folder,
    topicId: ifValid(() => readPartitionMetadata(files, join(folder.path, 'partition.metadata')))?.topicId,
    startOffset: 0,
    endOffset: 0,
    runs: [],
    committedBelow: isMetadataLog(folder)
      ? offsetInName(latestSnapshot(folder)?.name ?? '')
      : logDir.highWatermarks.get(folder.name),
    isCompacted: isCompacted(logDir, folder.name),
    damage: folder.error,
  }
}

/** Yields the valid batches, and records the replica's offsets and damage on the way. */
function* batchesOf(files: ReadOnlyFiles, replica: Replica): Generator<Located, undefined> {
  const segments = segmentsOf(files, replica.folder)
  replica.startOffset = offsetInName(segments[0]?.name ?? '')
  for (const segment of segments)
    try {
      replica.endOffset = Math.max(replica.endOffset, offsetInName(segment.name))
      const log = new LogFile(files, segment)
      for (const batch of log.batches()) {
        if (batch.seen === 'invalid') {
          const isTorn = batch.incomplete && batch.end && segment === segments.at(-1)
          if (!isTorn) replica.damage ??= `${segment.name}@${batch.at}: ${batch.why}`
          continue
        }
        const {header} = batch
        const first = isLegacyWrapper(header) ? replica.endOffset : header.baseOffset
        if (first < replica.endOffset) replica.damage ??= `${segment.name}@${batch.at}: offset ${first} is out of order`
        if (segment.role === 'copy' && replica.endOffset === 0) replica.startOffset = first
        replica.isCompacted ||= header.magic === 2 && header.recordCount <= header.lastOffsetDelta
        const previous = replica.runs.at(-1)
        const term = Math.max(0, header.leaderEpoch)
        const from = replica.isCompacted && previous?.term === term ? previous.to + 1 : Number(first)
        appendRun(replica.runs, {from, to: lastOffsetOf(header), term})
        replica.endOffset = lastOffsetOf(header) + 1
        yield {log, batch, first, last: lastOffsetOf(header)}
      }
    } catch (error) {
      replica.damage ??= `${segment.name}: ${messageOf(error)}`
    }
}

/** Each replica compacts its own batches, so batches with different checksums are compared record by record. */
async function firstDifference(a: Located, b: Located, diff: ReplicaDiff): Promise<number | undefined> {
  const [x, y] = [a.batch.header, b.batch.header]
  if (x.crc === y.crc && x.baseOffset === y.baseOffset && x.bytes === y.bytes) return undefined
  if (x.producerId !== y.producerId || x.control !== y.control || x.transactional !== y.transactional)
    return Math.max(a.first, b.first)
  const [own, other] = [await recordsByOffset(a, diff.left), await recordsByOffset(b, diff.right)]
  if (own.size !== other.size) diff.hasGaps = true
  for (const [offset, record] of own) {
    const counterpart = other.get(offset)
    if (!counterpart) diff.hasGaps = true
    if (counterpart && !sameRecord(record, counterpart)) return offset
  }
  return undefined
}

async function recordsByOffset({log, batch, first}: Located, replica: Replica): Promise<Map<number, KafkaRecord>> {
  const {records, why} = await log.records(batch, 'data')
  if (why) replica.damage ??= `offset ${first}: ${why}`
  return new Map(records.map(({offset, data}) => [offset, data]))
}

function sameRecord(a: KafkaRecord, b: KafkaRecord): boolean {
  const same = (x?: Uint8Array, y?: Uint8Array): boolean => (x && y ? equalBytes(x, y) : x === y)
  return (
    a.timestamp === b.timestamp &&
    same(a.key, b.key) &&
    same(a.value, b.value) &&
    a.headers.length === b.headers.length &&
    a.headers.every(({key, value}, i) => key === b.headers[i].key && same(value, b.headers[i].value))
  )
}

function placeOf({log, batch}: Located): EntryPlace {
  return {
    term: batch.header.leaderEpoch,
    type: 'RecordBatch',
    file: log.window.path,
    at: batch.at,
    dataBytes: batch.bytes,
  }
}
