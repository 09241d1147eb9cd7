import {fromUtf8} from '../../base/bytes.ts'
import {count} from '../../base/plural.ts'
import {voteWord} from '../../checks/words.ts'
import {BATCH_HEADER_BYTES, readBatchHeader} from '../../protocol/kafka/record-batch.ts'
import {readMarker} from '../../protocol/kafka/transaction-marker.ts'
import {ProtobufReader} from '../../protocol/protobuf.ts'
import {decodeCompactionOrder} from '../../protocol/wal/compaction.ts'
import {ConfChangeType} from '../../protocol/wal/eraftpb.ts'
import {describeMetadataCommand} from '../../protocol/wal/metadata-command.ts'
import {decodeWalRecordV1} from '../../protocol/wal/wal-record-v1.ts'
import {type FileWindow, WINDOW_BYTES} from '../disk/file-window.ts'
import {TAG_BATCH} from './batches.ts'
import type {EntryShape} from './entry-shape.ts'
import type {RecordContent} from './kinds.ts'
import type {SeenRecord} from './scan.ts'

const TAG_LOG_START = 2
const TAG_METADATA = 3
const TAG_COMPACTION = 4

/** A one-line description of a record. It may contain text from the disk, so it must be sanitised for a terminal. */
export function describe(window: FileWindow, record: SeenRecord, content: RecordContent): string {
  const description = describeContent(window, record, content)
  return content.ambiguous ? `${description}  (AMBIGUOUS: can be mistaken for ${content.ambiguous})` : description
}

function describeContent(window: FileWindow, record: SeenRecord, content: RecordContent): string {
  switch (content.kind) {
    case 'Entry':
      return describeEntry(window, content.entry)
    case 'HardState':
      return `vote ${voteWord(content.vote)}  commit ${content.commit}`
    case 'ConfState':
      return describeConfState(content.confState)
    case 'SnapshotMarker':
      return content.index === 0 ? 'no snapshot' : content.installed ? 'installed from a leader' : 'taken here'
    case 'BatchMark':
      return record.recordCount === 1
        ? 'seal: nothing follows in this segment'
        : `batch of ${content.mark.batchBytes} bytes, log ends at ${content.mark.lastIndex}`
    case 'Opaque':
      return record.version === 1 ? describeV1(window, record) : `${record.dataBytes} bytes (${content.why})`
  }
}

function describeEntry(window: FileWindow, entry: EntryShape): string {
  const whole = entry.dataBytes <= WINDOW_BYTES
  const data = window.view(entry.dataAt, whole ? entry.dataBytes : BATCH_HEADER_BYTES)
  if (entry.type === 1) return `ConfChange ${confChange(data)}`
  if (entry.type === 2) return `ConfChangeV2 ${confChangeV2(data)}`
  const tag = entry.context.length === 1 ? entry.context[0] : 0
  if (entry.dataBytes === 0) return tag === 0 ? "(empty: the new leader's first entry)" : '0 bytes'
  if (tag === TAG_METADATA && whole) return describeMetadataCommand(data)
  if (tag === TAG_BATCH && data.length >= BATCH_HEADER_BYTES) return describeBatch(data)
  if (tag === TAG_LOG_START) return `log start, ${entry.dataBytes} bytes`
  if (tag === TAG_COMPACTION && whole) return describeCompaction(data)
  return `${entry.dataBytes} bytes`
}

function describeCompaction(data: Uint8Array): string {
  try {
    const {index, offset} = decodeCompactionOrder(data)
    return `compact up to index ${index}, which is below offset ${offset}`
  } catch {
    return `compaction, ${data.length} bytes`
  }
}

function describeBatch(data: Uint8Array): string {
  const header = readBatchHeader(data)
  if (header.magic !== 2) return `${data.length} bytes (record batch of magic ${header.magic})`
  const marker = readMarker(data)
  if (marker) {
    const outcome = marker.committed ? 'committed' : 'aborted'
    return `transaction of producer ${marker.producerId} ${outcome}, base offset ${header.baseOffset}`
  }
  const compressed = header.compression === 'none' ? '' : `, ${header.compression ?? 'unknown compression'}`
  const producer = header.producerId >= 0 ? `, producer ${header.producerId} sequence ${header.baseSequence}` : ''
  const records = count(header.recordCount, 'record')
  return `${header.control ? 'control batch, ' : ''}${records}, base offset ${header.baseOffset}${producer}${compressed}`
}

const CHANGES = Object.fromEntries(Object.entries(ConfChangeType).map(([name, number]) => [number, name]))

function change(type: number, node: number): string {
  return `${CHANGES[type] ?? `change ${type}`} n${node}`
}

/** eraftpb ConfChange{1 id, 2 change_type, 3 node_id, 4 context}. */
function confChange(data: Uint8Array): string {
  let type = 0
  let node = 0
  try {
    for (const r = new ProtobufReader(data); r.next(); )
      if (r.field === 2) type = r.number()
      else if (r.field === 3) node = r.number()
      else r.skip()
    return change(type, node)
  } catch {
    return `${data.length} bytes`
  }
}

/** eraftpb ConfChangeV2{1 transition, 2 changes{1 change_type, 2 node_id}, 3 context}. */
function confChangeV2(data: Uint8Array): string {
  const changes: string[] = []
  try {
    for (const r = new ProtobufReader(data); r.next(); ) {
      if (r.field !== 2) {
        r.skip()
        continue
      }
      let type = 0
      let node = 0
      for (const inner = new ProtobufReader(r.view()); inner.next(); )
        if (inner.field === 1) type = inner.number()
        else if (inner.field === 2) node = inner.number()
        else inner.skip()
      changes.push(change(type, node))
    }
    return changes.length > 0 ? changes.join(', ') : 'leave joint'
  } catch {
    return `${data.length} bytes`
  }
}

function describeConfState(state: {voters: number[]; learners: number[]; votersOutgoing: number[]}): string {
  const list = (ids: number[]): string => ids.map(id => `n${id}`).join(' ') || 'none'
  const learners = state.learners.length > 0 ? `  learners ${list(state.learners)}` : ''
  const outgoing = state.votersOutgoing.length > 0 ? `  outgoing ${list(state.votersOutgoing)}` : ''
  return `voters ${list(state.voters)}${learners}${outgoing}`
}

function describeV1(window: FileWindow, record: SeenRecord): string {
  const fields = decodeWalRecordV1(window.view(record.at, record.bytes))
  if (typeof fields === 'string') return 'version 1'
  const key = fields.key ? `, key ${fromUtf8(fields.key.subarray(0, 64))}` : ''
  return `version 1, offset ${record.baseOffset}${key}, value ${record.dataBytes} bytes`
}
