// Reads the logs in a node's data directory, with the reader of Apache Kafka or with that of the embedded broker's WAL.
// The files of every other engine are read by its `disk` function, through disk-reader.ts.

import type {GroupReading} from '../base/contracts/disk-reading.ts'
import type {GroupName, Index} from '../base/ids.ts'
import type {ReadOnlyFiles} from '../base/io/ports.ts'
import type {Codecs} from '../protocol/kafka/codecs.ts'
import {isKafkaNode, readKafkaNode, readKafkaRecords} from './kafka/disk/node.ts'
import {BatchValues} from './wal/batch-values.ts'
import {type NodeAndRecords, type RecordsOfLog, readWalNodeAndRecords, walRecordsByLog} from './wal/client-records.ts'
import {type ChecksumsAbove, namer, readWalNode} from './wal/node.ts'

/** Reads every log of a node. `readWalNode` describes the options. */
export function readNode(
  files: ReadOnlyFiles,
  dataDir: string,
  options: {sums?: ChecksumsAbove; only?: GroupName} = {},
): GroupReading[] {
  if (!isKafkaNode(files, dataDir)) return readWalNode(files, dataDir, options)
  return readKafkaNode(files, dataDir, namer(dataDir), options)
}

/** Also finds the records that clients wrote. `readWalNodeAndRecords` describes the parameters. */
export function readNodeAndRecords(
  files: ReadOnlyFiles,
  dataDir: string,
  wanted: ReadonlySet<string> | undefined,
  above?: ChecksumsAbove,
  codecs?: Codecs,
): NodeAndRecords {
  if (!isKafkaNode(files, dataDir)) return readWalNodeAndRecords(files, dataDir, wanted, above, codecs)
  const values = new BatchValues(codecs)
  // Kafka's logs start at offset 0 and Raft logs at index 1, so the position before Kafka's first record is -1.
  const last: ChecksumsAbove = (...log) => above?.(...log) || -1
  const records = wanted?.size === 0 ? [] : readKafkaRecords(files, dataDir, namer(dataDir), wanted, last, values)
  return {groups: readNode(files, dataDir, {sums: above}), records, undecoded: values.undecoded}
}

/** Reads the client records of a data directory, one log at a time. */
export function recordsByLog(files: ReadOnlyFiles, dataDir: string, codecs?: Codecs): RecordsOfLog {
  if (!isKafkaNode(files, dataDir)) return walRecordsByLog(files, dataDir, codecs)
  const values = new BatchValues(codecs)
  return (group, {from, to}, begin) => {
    const above = (other: GroupName): Index => (other === group ? from - 1 : Number.POSITIVE_INFINITY)
    const take = begin()
    for (const record of readKafkaRecords(files, dataDir, namer(dataDir), undefined, above, values))
      if (record.index <= to) take(record)
  }
}
