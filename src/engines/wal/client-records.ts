import type {RecordFound} from '../../base/contracts/disk-reading.ts'
import type {GroupName, Index} from '../../base/ids.ts'
import {keepsValues, METADATA_TOPIC} from '../../base/ids.ts'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import type {Codecs} from '../../protocol/kafka/codecs.ts'
import {BATCH_HEADER_BYTES, readBatchHeader} from '../../protocol/kafka/record-batch.ts'
import {BATCH_BYTES_MAX, BatchValues} from '../disk/batch-values.ts'
import type {ChecksumsAbove, NodeAndRecords, RecordsOfLog} from '../disk/evidence-reader.ts'
import {FileWindow, WINDOW_BYTES} from '../disk/file-window.ts'
import {type EntryFound, TAG_BATCH} from './batches.ts'
import {type GroupPlace, readGroup} from './group.ts'
import {eachLiveEntry, type ReadLog} from './live-entries.ts'
import {groupPlaces, namer, readWalNode} from './node.ts'
import {topicIdOf} from './topic-file.ts'

/**
 * What `readWalNode` finds in a data directory. With `above`, also the checksums of the entries above that index.
 *
 * The same pass finds the records that clients wrote there: by group, in the order of the log, without
 * overwritten entries. With `wanted`, only records with these values. What could not be decoded, for example
 * because its codec is not among `codecs`, is listed in `undecoded`.
 */
export function readWalNodeAndRecords(
  files: ReadOnlyFiles,
  dataDir: string,
  wanted: ReadonlySet<string> | undefined,
  above?: ChecksumsAbove,
  codecs?: Codecs,
): NodeAndRecords {
  const values = new BatchValues(codecs)
  const {undecoded} = values
  const name = namer(dataDir)
  const records: RecordFound[] = []
  const alongside = (place: GroupPlace, read: ReadLog): void => {
    if (wanted?.size === 0 || !holdsClientRecords(place)) return
    const from = (above?.(place.group, topicIdOf(files, place)) ?? 0) + 1
    if (from === Number.POSITIVE_INFINITY) return
    const before = records.length
    eachClientRecord(files, {group: place.group, read, values}, {from, to: Number.POSITIVE_INFINITY}, name, () => {
      records.length = before
      return record => {
        if (!wanted || wanted.has(record.value)) records.push(record)
      }
    })
  }
  const groups = readWalNode(files, dataDir, {sums: above, alongside})
  if (groups.some(g => g.guessed && g.records > 0)) undecoded.push({why: 'only its metadata log is in a known format'})
  return {groups, records, undecoded}
}

function holdsClientRecords({topic}: GroupPlace): boolean {
  return topic !== METADATA_TOPIC && !keepsValues(topic)
}

/** Reads the client records of a data directory, one log at a time. */
export function walRecordsByLog(files: ReadOnlyFiles, dataDir: string, codecs?: Codecs): RecordsOfLog {
  const values = new BatchValues(codecs)
  const name = namer(dataDir)
  const places = new Map(
    groupPlaces(files, dataDir)
      .filter(holdsClientRecords)
      .map(place => [place.group, place]),
  )
  return (group, range, begin) => {
    const place = places.get(group)
    if (!place) return
    const read: ReadLog = listener => readGroup(files, place, name, listener)
    eachClientRecord(files, {group, read, values}, range, name, begin)
  }
}

function eachClientRecord(
  files: ReadOnlyFiles,
  {group, read, values}: {group: GroupName; read: ReadLog; values: BatchValues},
  range: {from: Index; to: Index},
  name: (path: string) => string,
  begin: () => (record: RecordFound) => void,
): void {
  eachLiveEntry(read, range, () => {
    const take = begin()
    let window: FileWindow | undefined
    let file = ''
    return (entry, path) => {
      if (entry.tag !== TAG_BATCH || entry.dataBytes > BATCH_BYTES_MAX) return
      if (window?.path !== path) {
        window = new FileWindow(files, path, files.stat(path)?.size ?? 0)
        file = name(path)
      }
      for (const record of recordsOf(group, entry, dataOf(files, window, entry), file, values)) take(record)
    }
  })
}

/** Entries are next to each other, so most are already in the window. Valid until the next call. */
function dataOf(files: ReadOnlyFiles, window: FileWindow, {dataAt, dataBytes}: EntryFound): Uint8Array {
  if (dataBytes <= WINDOW_BYTES) return window.view(dataAt, dataBytes)
  const data = new Uint8Array(dataBytes)
  return data.subarray(0, files.readAt(window.path, dataAt, data))
}

function* recordsOf(
  group: GroupName,
  {at, bytes, dataBytes, index}: EntryFound,
  data: Uint8Array,
  file: string,
  values: BatchValues,
): Generator<RecordFound> {
  if (data.length < dataBytes || data.length < BATCH_HEADER_BYTES) return
  for (const {offset, value} of values.of(group, readBatchHeader(data), data))
    yield {file, at, bytes, value, group, offset, index}
}
