import {
  emptyLog,
  type GroupReading,
  type HardStateFound,
  type RecordFound,
} from '../../../base/contracts/disk-reading.ts'
import type {Index} from '../../../base/ids.ts'
import type {ReadOnlyFiles} from '../../../base/io/ports.ts'
import {type DecodedRecord, recordsOf} from '../../../protocol/kafka/decoded-records.ts'
import {BATCH_BYTES_MAX, type BatchValues} from '../../disk/batch-values.ts'
import {EntrySums} from '../../disk/entry-sums.ts'
import {FileWindow} from '../../disk/file-window.ts'
import {readEpochCheckpoint, readOffsetCheckpoint, readPartitionMetadata, readQuorumState} from './files.ts'
import {METADATA_LOG, parseFileName} from './names.ts'
import {walkKafka} from './segment.ts'
import type {Entry} from './volume.ts'

type KafkaFile = Pick<Entry, 'path' | 'kind' | 'bytes'>

/** The attribute that the log cleaner sets on a batch with tombstones or markers (KIP-534). */
const DELETE_HORIZON = 0x40
const RECORDS_IN_BATCH_MAX = 1 << 20

/** Is it the data directory of a node that runs Apache Kafka, or a lab's folder with one? */
export function isKafkaNode(files: ReadOnlyFiles, dataDir: string): boolean {
  return logDirOf(files, dataDir) !== undefined
}

/** The log directory in a node's data directory. */
export function logDirOf(files: ReadOnlyFiles, dataDir: string): string | undefined {
  const dir = dataDir.length > 1 ? dataDir.replace(/\/+$/, '') : dataDir
  return [`${dir}/data`, dir].find(
    d =>
      files.stat(`${d}/meta.properties`)?.kind === 'file' || files.stat(`${d}/${METADATA_LOG}`)?.kind === 'directory',
  )
}

/**
 * Reads every log of a Kafka node in the terms of a Raft group: offset for index, leader epoch for term, and
 * `quorum-state` for the HardState (without a commit). Topic partitions have no vote and no term of their own. With
 * `sums`, each entry gets the checksum of its batch, which followers copy as it is. A compacted log gets none, because
 * each replica rewrites its own batches.
 */
export function readKafkaNode(
  files: ReadOnlyFiles,
  dataDir: string,
  name: (path: string) => string,
  {sums: sumsAbove, only}: {sums?: (group: string, topicId: undefined) => Index; only?: string} = {},
): GroupReading[] {
  const logDir = logDirOf(files, dataDir) ?? dataDir
  const found: GroupReading[] = []
  // Kafka may not have flushed a log above its recovery point. A start truncates damage there.
  const points = checkpoint(files, `${logDir}/recovery-point-offset-checkpoint`)
  const highWatermarks = checkpoint(files, `${logDir}/replication-offset-checkpoint`)
  for (const folder of files.list(logDir).sort()) {
    const group = groupOf(folder)
    if (group === undefined || files.stat(`${logDir}/${folder}`)?.kind !== 'directory') continue
    if (only !== undefined && group !== only) continue
    const sums = sumsAbove && new EntrySums(sumsAbove(group, undefined))
    const recoveryPoint = isMetadata(group) ? Number.POSITIVE_INFINITY : (points.get(group) ?? 0)
    const reading = readPartition(files, `${logDir}/${folder}`, group, name, {sums, recoveryPoint})
    if (sums && !isMetadata(group)) {
      reading.topicId = topicIdIn(files, `${logDir}/${folder}/partition.metadata`)
      reading.highWatermark = highWatermarks.get(group)
      reading.logStart = firstEpochOffset(files, `${logDir}/${folder}/leader-epoch-checkpoint`)
      reading.lastSegmentOffset = Number(/(\d{20})\.log$/.exec(reading.files.at(-1)?.file ?? '')?.[1] ?? 0)
    }
    found.push(reading)
  }
  return found.sort((a, b) => Number(isMetadata(b.group)) - Number(isMetadata(a.group)))
}

/** It follows the log start offset at once, while `log-start-offset-checkpoint` is written only every minute. */
function firstEpochOffset(files: ReadOnlyFiles, path: string): number | undefined {
  const content = files.stat(path) && readEpochCheckpoint(files, path)
  return typeof content === 'object' ? content[0]?.startOffset : undefined
}

function topicIdIn(files: ReadOnlyFiles, path: string): string | undefined {
  const content = files.stat(path) && readPartitionMetadata(files, path)
  return typeof content === 'object' ? Buffer.from(content.topicId, 'base64url').toString('hex') : undefined
}

/** The offset that a checkpoint file has for each partition. */
function checkpoint(files: ReadOnlyFiles, path: string): Map<string, number> {
  const content = files.stat(path) && readOffsetCheckpoint(files, path)
  const rows = typeof content === 'object' ? content : []
  return new Map(rows.map(({topic, partition, offset}) => [`${topic}/${partition}`, offset]))
}

/** The files of a partition that Kafka loads, sorted by name. Unlike `listFolder`, it throws on I/O errors. */
function kafkaFiles(files: ReadOnlyFiles, dir: string): KafkaFile[] {
  return files
    .list(dir)
    .sort()
    .flatMap(name => {
      const {kind, role} = parseFileName(name)
      const stat = role === 'current' ? files.stat(`${dir}/${name}`) : undefined
      return stat?.kind === 'file' ? [{path: `${dir}/${name}`, kind, bytes: stat.size}] : []
    })
}

function isMetadata(group: string): boolean {
  return group.startsWith('__cluster_metadata/')
}

/** `orders-0` → `orders/0`; undefined for a folder that is not a partition. */
function groupOf(folder: string): string | undefined {
  const match = /^(.+)-(\d+)$/.exec(folder)
  return match ? `${match[1]}/${match[2]}` : undefined
}

function readPartition(
  files: ReadOnlyFiles,
  dir: string,
  group: string,
  name: (path: string) => string,
  {sums, recoveryPoint}: {sums: EntrySums | undefined; recoveryPoint: Index},
): GroupReading {
  const own = kafkaFiles(files, dir)
  const segments = own.filter(f => f.kind === 'segment')
  const {file: snapshotFile, ...snapshot} = newestSnapshot(own)
  const reading: GroupReading = {
    ...emptyLog(),
    group,
    dir: name(dir),
    records: 0,
    votes: [],
    snapshot,
    firstIndex: snapshot.index + 1,
    lastIndex: snapshot.index,
    files: segments.map(s => ({file: name(s.path), bytes: s.bytes})),
  }
  const read = segments.map((segment, i) =>
    readSegment(files, segment, reading, name(segment.path), {
      last: i === segments.length - 1,
      raft: isMetadata(group),
      sums,
      recoveryPoint,
    }),
  )
  if (sums && !read.some(segment => segment.isCompacted)) reading.sums = sums.found
  const why = snapshotFile && whyIncomplete(files, snapshotFile)
  if (snapshotFile && why) reading.damage.push({file: name(snapshotFile.path), at: 0, bytes: snapshotFile.bytes, why})
  if (isMetadata(group)) quorumState(files, `${dir}/quorum-state`, reading, name)
  return reading
}

function readSegment(
  files: ReadOnlyFiles,
  segment: KafkaFile,
  reading: GroupReading,
  file: string,
  o: {last: boolean; raft: boolean; sums: EntrySums | undefined; recoveryPoint: Index},
): {isCompacted: boolean} {
  let isCompacted = false
  const window = new FileWindow(files, segment.path, segment.bytes)
  for (const seen of walkKafka(window)) {
    const {at, bytes} = seen
    if (seen.seen === 'invalid') {
      const place = {file, at, bytes, why: seen.why}
      if (o.last && seen.end) reading.torn.push(place)
      else reading.damage.push(reading.lastIndex + 1 >= o.recoveryPoint ? {...place, unflushed: true} : place)
      continue
    }
    const {header} = seen
    const term = Math.max(0, header.leaderEpoch)
    // A compressed message from before Kafka 0.11 only gives the last of its offsets.
    const compressed = header.magic < 2 && header.compression !== 'none' && reading.entries > 0
    const baseOffset: Index = compressed ? reading.lastIndex + 1 : Number(header.baseOffset)
    const lastOffsetDelta = Number(header.baseOffset) + header.lastOffsetDelta - baseOffset
    if (reading.entries === 0) reading.firstIndex = baseOffset
    else if (baseOffset > reading.lastIndex + 1) reading.holes.push({from: reading.lastIndex + 1, to: baseOffset - 1})
    reading.records++
    reading.entries += lastOffsetDelta + 1
    reading.lastIndex = baseOffset + lastOffsetDelta
    if (reading.terms.at(-1)?.term !== term) reading.terms.push({from: baseOffset, term})
    if (!o.raft) {
      const isFull = header.magic === 2 && header.recordCount === lastOffsetDelta + 1
      isCompacted ||= !isFull || (header.attributes & DELETE_HORIZON) !== 0 || reading.holes.length > 0
      // A forged header may have a valid checksum and any count.
      isCompacted ||= header.recordCount > RECORDS_IN_BATCH_MAX
      if (!isCompacted)
        for (let n = 0; n <= lastOffsetDelta; n++) o.sums?.append({index: baseOffset + n, crc32: header.crc})
    }
    if (!o.raft || bytes > BATCH_BYTES_MAX) continue
    const {records, why} = recordsOf(window.view(at, bytes).slice(), seen.header, {}, 'metadata')
    // No CRC covers a base offset, so a hole may be of any size. A log that has one is not compared.
    if (reading.holes.length === 0) for (const {offset} of records) o.sums?.append({index: offset, crc32: header.crc})
    const undecodable: Pick<DecodedRecord, 'why' | 'unsupported'> | undefined = why
      ? {why}
      : records.find(r => r.why !== undefined)
    if (undecodable?.why)
      reading.undecodable.push({file, at, bytes, why: undecodable.why, unsupported: undecodable.unsupported})
  }
  return {isCompacted}
}

function newestSnapshot(own: readonly KafkaFile[]): {index: number; term: number; file?: KafkaFile} {
  let newest: ReturnType<typeof newestSnapshot> = {index: -1, term: 0}
  for (const file of own) {
    const {kind, path} = file
    const match = kind === 'snapshot' ? /(\d{20})-(\d{10})\.checkpoint$/.exec(path) : null
    if (match && Number(match[1]) - 1 > newest.index)
      newest = {index: Number(match[1]) - 1, term: Number(match[2]), file}
  }
  return newest
}

/** A snapshot begins and ends with a control batch: its header and its footer (KIP-630). */
function whyIncomplete(files: ReadOnlyFiles, {path, bytes}: KafkaFile): string | undefined {
  if (bytes === 0) return 'the snapshot is empty'
  let hasFooter = false
  for (const seen of walkKafka(new FileWindow(files, path, bytes))) {
    if (seen.seen === 'invalid') return seen.why
    hasFooter = seen.at > 0 && seen.header.control
  }
  return hasFooter ? undefined : 'the snapshot has no footer'
}

function quorumState(files: ReadOnlyFiles, path: string, reading: GroupReading, name: (path: string) => string): void {
  const stat = files.stat(path)
  if (stat?.kind !== 'file') return
  const place = {file: name(path), at: 0, bytes: stat.size}
  const state = readQuorumState(files, path)
  if (typeof state === 'string') {
    reading.damage.push({...place, why: `quorum-state: ${state}`})
    return
  }
  const found: HardStateFound = {...place, term: state.leaderEpoch, vote: Math.max(state.votedId, 0)}
  reading.hardState = found
  reading.votes = [found]
  if (state.leaderId > 0) reading.termLeader = state.leaderId
}

/** The records that clients wrote, as they are in the segments. */
export function readKafkaRecords(
  files: ReadOnlyFiles,
  dataDir: string,
  name: (path: string) => string,
  wanted: ReadonlySet<string> | undefined,
  above: (group: string, topicId: undefined) => Index,
  values: BatchValues,
): RecordFound[] {
  const logDir = logDirOf(files, dataDir) ?? dataDir
  const found: RecordFound[] = []
  for (const folder of files.list(logDir).sort()) {
    const group = groupOf(folder)
    if (group === undefined || group.startsWith('__') || files.stat(`${logDir}/${folder}`)?.kind !== 'directory')
      continue
    const last = above(group, undefined)
    if (last === Number.POSITIVE_INFINITY) continue
    for (const segment of kafkaFiles(files, `${logDir}/${folder}`)) {
      if (segment.kind !== 'segment') continue
      const window = new FileWindow(files, segment.path, segment.bytes)
      for (const seen of walkKafka(window)) {
        if (seen.seen !== 'batch' || seen.bytes > BATCH_BYTES_MAX) continue
        if (Number(seen.header.baseOffset) + seen.header.lastOffsetDelta <= last) continue
        for (const {offset, value: text} of values.of(group, seen.header, window.view(seen.at, seen.bytes).slice())) {
          if (!wanted || wanted.has(text))
            found.push({
              file: name(segment.path),
              at: seen.at,
              bytes: seen.bytes,
              value: text,
              group,
              offset,
              index: Number(offset),
            })
        }
      }
    }
  }
  return found
}
