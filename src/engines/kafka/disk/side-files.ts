import {hex32, readInt64, viewOf} from '../../../base/bytes.ts'
import {crc32c} from '../../../base/crc32c.ts'
import type {ReadOnlyFiles} from '../../../base/io/ports.ts'
import {
  readEpochCheckpoint,
  readMetaProperties,
  readOffsetCheckpoint,
  readPartitionMetadata,
  readQuorumState,
} from './files.ts'
import {IndexFile} from './index-files.ts'
import type {KafkaFileKind} from './names.ts'

const SHOWN_MAX = 1_000
const PRODUCERS_AT = 10
const PRODUCER_BYTES = 46

/** The content of a file that holds no record batches, for display. Returns a string if the file is invalid. */
export function readSideFile(
  files: ReadOnlyFiles,
  path: string,
  kind: Exclude<KafkaFileKind, 'segment' | 'snapshot'>,
): object | string {
  switch (kind) {
    case 'quorum-state':
      return readQuorumState(files, path)
    case 'meta.properties':
      return readMetaProperties(files, path)
    case 'leader-epoch-checkpoint':
      return readEpochCheckpoint(files, path)
    case 'offset checkpoint':
      return firstRows(readOffsetCheckpoint(files, path))
    case 'producer snapshot':
      return firstRows(readProducerSnapshot(files, path))
    case 'partition.metadata': {
      const read = readPartitionMetadata(files, path)
      return typeof read === 'string' ? read : firstRows([{version: read.version}, {topic_id: read.topicId}])
    }
    default: {
      const index = new IndexFile(files, path, kind)
      const shown = Array.from({length: Math.min(index.length, SHOWN_MAX)}, (_, n) => index.entry(n))
      return index.why ?? {entries: index.length, shown}
    }
  }
}

function firstRows(rows: readonly object[] | string): object | string {
  return typeof rows === 'string' ? rows : {entries: rows.length, shown: rows.slice(0, SHOWN_MAX)}
}

interface ProducerState {
  producerId: number
  producerEpoch: number
  lastSequence: number
  lastOffset: number
  /** Set if the producer has an open transaction. */
  currentTxnFirstOffset?: number
}

/** The file has a version, a CRC-32C of the rest, a count, and one entry per producer. */
export function readProducerSnapshot(files: ReadOnlyFiles, path: string): ProducerState[] | string {
  const size = files.stat(path)?.size ?? 0
  const head = new Uint8Array(PRODUCERS_AT)
  if (files.readAt(path, 0, head) < head.length) return `too short for a producer snapshot (${size} bytes)`
  const version = viewOf(head).getInt16(0)
  const stored = viewOf(head).getUint32(2)
  const count = viewOf(head).getInt32(6)
  if (version !== 1) return `unknown version ${version}`
  if (size !== PRODUCERS_AT + count * PRODUCER_BYTES) return `the size does not match its count of ${count} producers`
  const bytes = new Uint8Array(size)
  files.readAt(path, 0, bytes)
  const computed = crc32c(bytes, 6)
  if (stored !== computed) return `CRC-32C ${hex32(stored)} should be ${hex32(computed)}`
  const view = viewOf(bytes)
  return Array.from({length: count}, (_, i) => {
    const at = PRODUCERS_AT + i * PRODUCER_BYTES
    const firstOffset = readInt64(view, at + 38, false) ?? -1
    return {
      producerId: readInt64(view, at, false) ?? -1,
      producerEpoch: view.getInt16(at + 8),
      lastSequence: view.getInt32(at + 10),
      lastOffset: readInt64(view, at + 14, false) ?? -1,
      currentTxnFirstOffset: firstOffset < 0 ? undefined : firstOffset,
    }
  })
}
