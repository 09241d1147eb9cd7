// Reads one node's log for `rereadFeed`. Without a partition, that is the metadata log.
import {join} from 'node:path'
import type {GroupName} from '../../base/ids.ts'
import {nodeFiles} from '../../base/io/node/read-only-files.ts'
import type {DecodedItem, DecodedLog, DiskReader} from '../../engines/disk-reader.ts'
import {METADATA_LOG} from '../../engines/kafka/disk/names.ts'
import {logDirOf} from '../../engines/kafka/disk/node.ts'
import {type KafkaSeen, walkKafka} from '../../engines/kafka/disk/segment.ts'
import {findFolders, segmentsOf} from '../../engines/kafka/disk/volume.ts'
import {FileWindow} from '../../engines/wal/file-window.ts'
import {textOf} from '../wal/engine/dump.ts'
import {batchText} from '../wal/kafka/rows.ts'
import type {LogItem} from './reread-feed.ts'

const TAIL_BYTES = 65_536
/** Twice Kafka's default limit for a batch. */
const TAIL_BYTES_MAX = 2 << 20

/** The Raft log or, for a partition that has none, the records. */
export function* decodedItems(
  read: DiskReader,
  dir: string,
  partition: GroupName | undefined,
  from?: LogItem,
): Generator<LogItem> {
  const log = read.logsOfNode(dir, partition).at(0)
  if (!log) return
  const kinds = new Set<DecodedItem['kind']>()
  for (const item of resumed(log, from)) {
    if (item.kind === 'Record' && (kinds.has('Entry') || kinds.has('Snapshot'))) break
    kinds.add(item.kind)
    yield itemOf(item)
  }
  if (!kinds.has('HardState') && log.hardState) yield itemOf({kind: 'HardState', ...log.hardState})
}

/** Starts at `from` if the reader can, and that entry has been neither truncated nor compacted. */
function resumed(log: DecodedLog, from: LogItem | undefined): Iterable<DecodedItem> {
  if (!log.entriesFrom) return log.items
  const [first] = from ? log.entriesFrom(from) : []
  return log.entriesFrom(first && itemOf(first).text === from?.text ? from : undefined)
}

function itemOf(item: DecodedItem): LogItem {
  return {
    file: item.file,
    at: item.at,
    text: textOf(item).trimEnd(),
    isDamage: item.kind === 'Problem',
    isEntry: item.kind === 'Entry',
  }
}

/** The last batches of the two newest segments, so that a roll hides none. */
export function* kafkaBatches(dir: string, partition: GroupName | undefined): Generator<LogItem> {
  const logDir = join(logDirOf(nodeFiles, dir) ?? dir, partition?.replace(/\/(\d+)$/, '-$1') ?? METADATA_LOG)
  const folders = nodeFiles.stat(logDir) ? findFolders(nodeFiles, logDir) : []
  for (const {path, bytes} of folders.flatMap(folder => segmentsOf(nodeFiles, folder)).slice(-2))
    for (const seen of lastBatches(new FileWindow(nodeFiles, path, bytes), TAIL_BYTES))
      yield {file: path, at: seen.at, text: batchText(seen), isDamage: seen.seen === 'invalid'}
}

function lastBatches(window: FileWindow, bytes: number): KafkaSeen[] {
  const from = Math.max(0, window.size - bytes)
  // Reading may begin inside a batch.
  const found = [...walkKafka(window, from)].filter(seen => from === 0 || seen.at > from)
  return found.length > 0 || from === 0 || bytes >= TAIL_BYTES_MAX ? found : lastBatches(window, 2 * bytes)
}
