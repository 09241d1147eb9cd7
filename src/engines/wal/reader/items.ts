// The records of the WAL as the items of a log.
import {hex32} from '../../../base/bytes.ts'
import type {GroupName, NodeId} from '../../../base/ids.ts'
import {loadCodec, plainCodecs} from '../../../protocol/kafka/codecs.ts'
import {type DecodedRecord, recordsOf, schemaOfTopic} from '../../../protocol/kafka/decoded-records.ts'
import {BATCH_HEADER_BYTES, readBatchHeader} from '../../../protocol/kafka/record-batch.ts'
import {BATCH_BYTES_MAX} from '../../disk/batch-values.ts'
import {bytesIn} from '../../disk/items.ts'
import type {DecodedItem, ItemDetail, Range} from '../../disk/reader.ts'
import type {Segment, SegmentFormat} from '../../disk/segmented-log.ts'
import {TAG_BATCH} from '../batches.ts'
import {ENTRY_TYPES, type RecordContent} from '../kinds.ts'
import {type Seen, walk} from '../walk.ts'

/** By the flag of a record, which counts from 1. */
const KINDS = ['Entry', 'HardState', 'ConfState', 'SnapshotMarker', 'BatchMark']

export const WAL_SEGMENTS: SegmentFormat<Seen> = {
  walk,
  *itemsOf(pieces, segment) {
    for (const seen of pieces) yield itemOf(seen, segment)
  },
}

function itemOf(seen: Seen, segment: Segment): DecodedItem {
  const {at, bytes} = seen
  const {file} = segment
  const detail = new RecordDetail(seen, segment)
  if (seen.seen === 'invalid') {
    const problem = seen.end && segment.isLast ? 'torn' : 'corrupt'
    return {kind: 'Problem', problem, why: seen.why, file, at, bytes, detail}
  }
  const {content, description: summary} = seen
  switch (content.kind) {
    case 'Entry':
      return {kind: 'Entry', index: content.index, term: content.term, summary, file, at, bytes, detail}
    case 'HardState':
      return {
        kind: 'HardState',
        term: content.term,
        vote: content.vote,
        commit: content.commit,
        file,
        at,
        bytes,
        detail,
      }
    case 'SnapshotMarker': {
      const {index, term, installed: isInstalled} = content
      return {kind: 'SnapshotMarker', index, term, isInstalled, summary, file, at, bytes, detail}
    }
    default:
      return {kind: 'Metadata', summary, file, at, bytes, detail}
  }
}

class RecordDetail implements ItemDetail {
  readonly #seen: Seen
  readonly #segment: Segment

  constructor(seen: Seen, segment: Segment) {
    this.#seen = seen
    this.#segment = segment
  }

  get #content(): RecordContent | undefined {
    return this.#seen.seen === 'record' ? this.#seen.content : undefined
  }

  get name(): string {
    const seen = this.#seen
    return seen.seen === 'record' ? seen.content.kind : (KINDS[(seen.flag ?? 0) - 1] ?? 'Opaque')
  }

  get description(): string {
    return this.#seen.seen === 'record' ? this.#seen.description : this.#seen.why
  }

  get checksum(): string | undefined {
    const crc32 = this.#seen.seen === 'record' ? this.#seen.record.crc32 : this.#seen.crc32
    return crc32 === undefined ? undefined : hex32(crc32)
  }

  get payload(): Range | undefined {
    const seen = this.#seen
    if (seen.seen === 'invalid') return undefined
    const holder = seen.content.kind === 'Entry' ? seen.content.entry : seen.record
    const hasPayload = seen.content.kind === 'Entry' || seen.content.kind === 'Opaque'
    return hasPayload ? {at: holder.dataAt, bytes: holder.dataBytes} : undefined
  }

  get write(): Range | undefined {
    const {at} = this.#seen
    return this.#content?.kind === 'BatchMark' ? {at, bytes: this.#segment.bytes - at} : undefined
  }

  get remark(): string | undefined {
    return this.#content?.ambiguous && 'AMBIGUOUS (untyped records, identified by their base offset)'
  }

  /** See `wal dump` in docs/commands.md. Numbers beyond 2^53 are decimal strings. */
  json({node, group}: {node?: NodeId; group: GroupName}): Record<string, unknown> {
    const seen = this.#seen
    const head = {node, group, file: this.#segment.path, at: seen.at, bytes: seen.bytes, crc32: this.checksum}
    if (seen.seen === 'invalid') return {...head, crcOk: false, kind: this.name, why: seen.why}
    return {...head, crcOk: true, kind: this.name, ...fieldsOf(seen), ambiguous: seen.content.ambiguous}
  }

  /** Unless all are asked for, it decodes only the records of `__consumer_offsets` and `__transaction_state`. */
  decode(all: boolean): Promise<{item: DecodedItem; records: DecodedRecord[]}> | undefined {
    const seen = this.#seen
    if (seen.seen !== 'record' || seen.content.kind !== 'Entry') return undefined
    const schema = schemaOfTopic(seen.record.topic)
    const {context, dataAt: at, dataBytes: bytes} = seen.content.entry
    const isBatch = context[0] === TAG_BATCH && bytes >= BATCH_HEADER_BYTES && bytes <= BATCH_BYTES_MAX
    if (!isBatch || (schema === 'data' && !all)) return undefined
    const batch = bytesIn(this.#segment.path, {at, bytes}, bytes)
    const header = readBatchHeader(batch)
    if (header.magic !== 2 || header.control) return undefined
    const codecs = plainCodecs()
    return loadCodec(codecs, header.compression ?? 'none').then(() => ({
      item: itemOf(seen, this.#segment),
      records: recordsOf(batch, header, codecs, schema).records,
    }))
  }
}

function fieldsOf({content, record}: Seen & {seen: 'record'}): Record<string, unknown> {
  switch (content.kind) {
    case 'Entry':
      return {
        type: ENTRY_TYPES[content.entry.type],
        term: content.term,
        index: content.index,
        dataBytes: content.entry.dataBytes,
      }
    case 'HardState':
      return {term: content.term, vote: content.vote, commit: content.commit}
    case 'ConfState':
      return {voters: content.confState.voters, learners: content.confState.learners}
    case 'SnapshotMarker':
      return {term: content.term, index: content.index, installed: content.installed}
    case 'BatchMark':
      return {
        batchBytes: content.mark.batchBytes,
        lastIndex: content.mark.lastIndex,
        predecessorBytes: content.mark.predecessorBytes,
        seal: record.recordCount === 1,
      }
    case 'Opaque':
      return {
        dataBytes: record.dataBytes,
        why: content.why,
        baseOffset: typeof record.baseOffset === 'bigint' ? record.baseOffset.toString() : record.baseOffset,
      }
  }
}
