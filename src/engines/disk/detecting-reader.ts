import type {GroupName} from '../../base/ids.ts'
import {kafkaReader} from '../kafka/disk/reader/index.ts'
import {walReader} from '../wal/reader/index.ts'
import type {EvidenceReader} from './evidence-reader.ts'
import type {DecodedLog, DiskReader} from './reader.ts'

/**
 * For the nodes of a Kafka-compatible broker that chronik did not start. Their format is known only from their files,
 * so it is chosen for each directory.
 */
export function detectingReader(metadataGroup = kafkaReader.metadataGroup): DiskReader & {evidence: EvidenceReader} {
  const logsIn = (dir: string, only?: GroupName): DecodedLog[] => {
    const reader = readerOf(dir)
    return reader.logsOfNode(dir, only === metadataGroup ? reader.metadataGroup : only)
  }
  return {
    metadataGroup,
    recognises: path => readerOf(path).recognises(path),
    logsOfNode: logsIn,
    logsAt: logsIn,
    evidence: {
      logs: (dir, ...rest) => readerOf(dir).evidence.logs(dir, ...rest),
      logsAndRecords: (dir, ...rest) => readerOf(dir).evidence.logsAndRecords(dir, ...rest),
      recordsByLog: (dir, ...rest) => readerOf(dir).evidence.recordsByLog(dir, ...rest),
    },
  }
}

function readerOf(dir: string): DiskReader & {evidence: EvidenceReader} {
  return kafkaReader.isNode?.(dir) ? kafkaReader : walReader
}
