// The files of a log, and the records in them, for each format that chronik reads.
import {join} from 'node:path'
import {METADATA_GROUP} from '../../../base/ids.ts'
import {filesIn} from '../../../base/io/node/live-files.ts'
import {nodeFiles} from '../../../base/io/node/read-only-files.ts'
import {formatOfNode} from '../../../engines/disk-format.ts'
import type {DecodedLog, DiskReader} from '../../../engines/disk-reader.ts'
import {METADATA_LOG} from '../../../engines/kafka/disk/names.ts'
import {logDirOf} from '../../../engines/kafka/disk/node.ts'
import {walkKafka} from '../../../engines/kafka/disk/segment.ts'
import {FileWindow} from '../../../engines/wal/file-window.ts'
import {groupPlaces} from '../../../engines/wal/node.ts'
import {type Seen, walk} from '../../../engines/wal/walk.ts'

const WAL_SEGMENT = /\/wal_\d+_\d+\.log$/
const KAFKA_SEGMENT = /\/\d{20}\.log$/

export interface LogRecord {
  at: number
  bytes: number
  kind: string
  words: string
  /** The bytes that were written together, if they begin here. */
  write?: {at: number; bytes: number}
  /** For an entry, a byte that its checksum covers. */
  payloadAt?: number
}

export interface LogFiles {
  /** Oldest first. Without a group, those of the metadata log. */
  segmentsOf(group: string | undefined): string[]
  /** None for a file that is no segment. */
  recordsIn(file: string): Iterable<LogRecord>
}

/** Undefined if chronik cannot read the node's files. */
export function logFilesOf(dataDir: string, reader: DiskReader | undefined): LogFiles | undefined {
  if (reader) return decodedFiles(dataDir, reader)
  const logDir = logDirOf(nodeFiles, dataDir)
  if (logDir) return kafkaFiles(logDir)
  return formatOfNode(nodeFiles, dataDir) && walFiles(dataDir)
}

function walFiles(dataDir: string): LogFiles {
  return {
    segmentsOf(group = METADATA_GROUP) {
      const place = groupPlaces(nodeFiles, dataDir).find(one => one.group === group)
      return place?.segments.map(({path}) => path) ?? []
    },
    *recordsIn(file) {
      if (!WAL_SEGMENT.test(file)) return
      const window = windowOf(file)
      for (const seen of walk(window)) yield walRecord(seen, window.size)
    },
  }
}

function walRecord(seen: Seen, size: number): LogRecord {
  const {at, bytes} = seen
  if (seen.seen === 'invalid') return {at, bytes, kind: 'no valid record', words: seen.why}
  const {content, record, description} = seen
  const where =
    content.kind === 'Entry' || content.kind === 'SnapshotMarker'
      ? `term ${content.term} index ${content.index}  `
      : content.kind === 'HardState'
        ? `term ${content.term} `
        : ''
  return {
    at,
    bytes,
    kind: content.kind,
    words: `${where}${description}`,
    write: content.kind === 'BatchMark' ? {at, bytes: size - at} : undefined,
    payloadAt: content.kind === 'Entry' ? record.dataAt + Math.floor(record.dataBytes / 2) : undefined,
  }
}

function kafkaFiles(logDir: string): LogFiles {
  return {
    segmentsOf(group = METADATA_GROUP) {
      const dir = join(logDir, group === METADATA_GROUP ? METADATA_LOG : group.replace(/\/(\d+)$/, '-$1'))
      const all = filesIn(dir).map(name => join(dir, name))
      const segments = all.filter(file => KAFKA_SEGMENT.test(file))
      // A segment that has just been rolled has nothing to damage.
      return segments.filter((file, i) => i === 0 || nodeFiles.stat(file)?.size)
    },
    *recordsIn(file) {
      if (!KAFKA_SEGMENT.test(file)) return
      for (const seen of walkKafka(windowOf(file)))
        yield seen.seen === 'batch'
          ? entry(seen, 'RecordBatch', `offset ${seen.header.baseOffset}`)
          : {at: seen.at, bytes: seen.bytes, kind: 'no valid record', words: seen.why}
    },
  }
}

/** A reader decodes a whole log, which blocks the supervisor, so the records of one file are kept. */
function decodedFiles(dataDir: string, reader: DiskReader): LogFiles {
  let kept: {file: string; records: LogRecord[]} | undefined
  function* recordsOf(logs: readonly DecodedLog[]): Generator<[file: string, record: LogRecord]> {
    for (const {items} of logs)
      for (const item of items) {
        // Snapshots come first, so one is the newest file only if compaction has left no entry.
        if (item.kind !== 'Entry' && item.kind !== 'Record' && item.kind !== 'Snapshot') continue
        const where = item.kind === 'Record' ? `offset ${item.offset}` : `term ${item.term} index ${item.index}`
        yield [join(dataDir, item.file), entry(item, item.kind, `${where}  ${item.summary ?? ''}`.trimEnd())]
      }
  }
  return {
    segmentsOf(group = METADATA_GROUP) {
      const logs = reader
        .logsOfNode(dataDir)
        .filter((log, i) => (group === METADATA_GROUP ? i === 0 : log.group === group))
      const files: string[] = []
      for (const [file, record] of recordsOf(logs)) {
        if (kept?.file !== file) {
          kept = {file, records: []}
          files.push(file)
        }
        kept.records.push(record)
      }
      return files
    },
    *recordsIn(file) {
      if (kept?.file !== file) {
        kept = {file, records: []}
        for (const [holder, record] of recordsOf(reader.logsOfNode(dataDir)))
          if (holder === file) kept.records.push(record)
      }
      // Several logs can share a file, and a reader need not give positions.
      yield* kept.records.filter(({bytes}) => bytes > 0).sort((a, b) => a.at - b.at)
    },
  }
}

function entry({at, bytes}: {at: number; bytes: number}, kind: string, words: string): LogRecord {
  return {at, bytes, kind, words, write: {at, bytes}, payloadAt: at + Math.floor(bytes / 2)}
}

function windowOf(file: string): FileWindow {
  return new FileWindow(nodeFiles, file, nodeFiles.stat(file)?.size ?? 0)
}
