import {join} from 'node:path'
import {type GroupName, splitGroupName} from '../../../base/ids.ts'
import {nodeFiles} from '../../../base/io/node/read-only-files.ts'
import {readOffsetCheckpoint, readPartitionMetadata} from '../../../engines/kafka/disk/files.ts'
import {ifValid} from '../../../engines/kafka/disk/log-dir.ts'
import {LogFile, lastOffsetOf} from '../../../engines/kafka/disk/log-file.ts'
import {offsetInName} from '../../../engines/kafka/disk/names.ts'
import {walkKafka} from '../../../engines/kafka/disk/segment.ts'
import {type Folder, latestSnapshot, listFolder, segmentsOf} from '../../../engines/kafka/disk/volume.ts'
import {fieldsJson} from '../../../protocol/kafka/record-fields.ts'
import {type EntryItem, type LogItem, type LogSource, type Position, startsIn} from './source.ts'

export function kafkaSource(logDir: string, group: GroupName): LogSource | undefined {
  const {topic, partition} = splitGroupName(group)
  const folder = listFolder(nodeFiles, join(logDir, `${topic}-${partition}`))
  const files = segmentsOf(nodeFiles, folder).map(segment => segment.path)
  if (files.length === 0) return undefined
  const checkpoint = ifValid(() => readOffsetCheckpoint(nodeFiles, join(logDir, 'replication-offset-checkpoint')))
  const highWatermark = checkpoint?.find(row => row.topic === topic && row.partition === partition)?.offset
  const start = offsetInName(latestSnapshot(folder)?.name ?? files[0])
  return {
    kind: 'kafka',
    canResume: true,
    stored: {
      topicId: ifValid(() => readPartitionMetadata(nodeFiles, join(folder.path, 'partition.metadata')))?.topicId,
      snapshot: start > 0 ? start - 1 : undefined,
      commit: highWatermark === undefined ? undefined : highWatermark - 1,
    },
    *items(from) {
      for (const position of startsIn(files, from)) yield* batchesFrom(position, position.file === files.at(-1))
    },
    describe: (item, offset) => describeRecord(folder, item, offset),
  }
}

function open(path: string): LogFile {
  return new LogFile(nodeFiles, {path, bytes: 0})
}

function* batchesFrom({file, at}: Position, isLastFile: boolean): Generator<LogItem> {
  for (const seen of walkKafka(open(file).window, at))
    if (seen.seen === 'batch') {
      const {header, at, bytes} = seen
      const term = Math.max(0, header.leaderEpoch)
      yield {kind: 'entries', file, at, bytes, from: Number(header.baseOffset), to: lastOffsetOf(header), term}
    } else if (!(seen.incomplete && seen.end && isLastFile)) yield {kind: 'problem', file, why: seen.why}
}

async function describeRecord(folder: Folder, {file, at}: EntryItem, offset: number): Promise<string> {
  const log = open(file)
  const [batch] = walkKafka(log.window, at)
  if (batch?.seen !== 'batch') return ''
  const {records, why = 'removed by compaction'} = await log.records(batch, await log.schema(folder))
  const record = records.find(one => one.offset === offset)
  if (!record) return why
  const {type, fields = {}, key = '-', value = '-'} = record
  return type ? `${type} ${fieldsJson(fields)}` : `key ${key}  value ${value}`
}
