// The batches of a Kafka segment as the items of a log.
import {hex32} from '../../../../base/bytes.ts'
import {linkedFiles} from '../../../../base/io/node/linked-files.ts'
import {once} from '../../../../base/once.ts'
import {countWithCommas} from '../../../../base/plural.ts'
import type {DecodedRecord} from '../../../../protocol/kafka/decoded-records.ts'
import type {BatchHeader} from '../../../../protocol/kafka/record-batch.ts'
import type {DecodedItem, ItemDetail, Range} from '../../../disk/reader.ts'
import type {Segment, SegmentFormat} from '../../../disk/segmented-log.ts'
import {type Batch, isLegacyWrapper, LogFile, lastOffsetOf, walkLog} from '../log-file.ts'
import type {KafkaSeen} from '../segment.ts'
import type {Folder} from '../volume.ts'

interface Holder extends Segment {
  recordsOf(batch: Batch): Promise<{records: DecodedRecord[]; why?: string}>
}

/** `isNewest`: no segment follows these, so an incomplete batch at their end is a torn write. */
export function kafkaSegments(folder: Folder, isNewest: boolean): SegmentFormat<KafkaSeen> {
  return {
    walk: walkLog,
    *itemsOf(pieces, segment) {
      const file = once(() => new LogFile(linkedFiles, segment))
      const schema = once(() => file().schema(folder))
      const recordsOf: Holder['recordsOf'] = async batch => file().records(batch, await schema())
      const holder = {...segment, isLast: segment.isLast && isNewest, recordsOf}
      let next: number | undefined
      for (const seen of pieces) {
        const item = itemOf(seen, holder)
        // Until it is decoded, the previous batch shows where a message without a first offset begins.
        if (item.kind === 'Entry' && seen.header && isLegacyWrapper(seen.header)) item.index = next ?? 0
        if (seen.seen === 'batch') next = lastOffsetOf(seen.header) + 1
        yield item
      }
    },
  }
}

/** `why`: its records cannot be decoded. */
function itemOf(seen: KafkaSeen, holder: Holder, why?: string): DecodedItem {
  const place = {file: holder.file, at: seen.at, bytes: seen.bytes, detail: new BatchDetail(seen, holder, why)}
  if (seen.seen === 'invalid') {
    const problem = seen.incomplete && seen.end && holder.isLast ? 'torn' : 'corrupt'
    return {kind: 'Problem', problem, why: seen.why, ...place}
  }
  const {header} = seen
  const term = Math.max(0, header.leaderEpoch)
  return {kind: 'Entry', index: header.baseOffset, lastIndex: lastOffsetOf(header), term, ...place}
}

class BatchDetail implements ItemDetail {
  readonly name = 'RecordBatch'
  readonly #seen: KafkaSeen
  readonly #holder: Holder
  readonly #why: string | undefined

  constructor(seen: KafkaSeen, holder: Holder, why: string | undefined) {
    this.#seen = seen
    this.#holder = holder
    this.#why = why
  }

  get description(): string {
    return batchText(this.#seen, this.#why)
  }

  get checksum(): string | undefined {
    return this.#seen.header && hex32(this.#seen.header.crc)
  }

  get recordCount(): number | undefined {
    return this.#seen.seen === 'batch' ? this.#seen.header.recordCount : undefined
  }

  get write(): Range | undefined {
    const {seen, at, bytes} = this.#seen
    return seen === 'batch' ? {at, bytes} : undefined
  }

  json(): Record<string, unknown> {
    return batchJson(this.#seen, this.#holder.path, this.#why)
  }

  decode(): Promise<{item: DecodedItem; records: DecodedRecord[]}> | undefined {
    const seen = this.#seen
    if (seen.seen === 'invalid') return undefined
    return this.#holder.recordsOf(seen).then(({records, why}) => ({
      item: itemOf({...seen, header: fullHeader(seen.header, records)}, this.#holder, why),
      records,
    }))
  }
}

/** Adds the first offset and the record count to the header of a compressed message from before Kafka 0.11. */
function fullHeader(header: BatchHeader, records: readonly DecodedRecord[]): BatchHeader {
  if (!isLegacyWrapper(header) || records.length === 0) return header
  const baseOffset = records[0].offset
  return {...header, baseOffset, lastOffsetDelta: header.baseOffset - baseOffset, recordCount: records.length}
}

function batchText(seen: KafkaSeen, why?: string): string {
  if (seen.seen === 'invalid') return `${seen.why}${seen.end ? ' (to the end of the file)' : ''}`
  const h = seen.header
  const cells = [
    `offset ${h.baseOffset}${h.lastOffsetDelta > 0 ? `-${h.baseOffset + h.lastOffsetDelta}` : ''}`,
    h.magic < 2 ? `magic ${h.magic}` : '',
    countWithCommas(h.recordCount, 'record'),
    h.control ? 'control' : '',
    h.transactional ? 'transactional' : '',
    h.compression === 'none' ? '' : (h.compression ?? 'unknown codec'),
    h.producerId >= 0 ? `producer ${h.producerId} epoch ${h.producerEpoch} sequence ${h.baseSequence}` : '',
    why === undefined ? '' : `CANNOT BE READ: ${why}`,
  ]
  return cells.filter(Boolean).join('  ')
}

function batchJson(seen: KafkaSeen, file: string, why: string | undefined): Record<string, unknown> {
  const place = {file, at: seen.at, bytes: seen.bytes}
  const {header} = seen
  const about = header && {
    magic: header.magic,
    [header.magic < 2 ? 'crc32' : 'crc32c']: hex32(header.crc),
    baseOffset: header.baseOffset,
    lastOffset: header.baseOffset + header.lastOffsetDelta,
    leaderEpoch: header.leaderEpoch,
    records: header.recordCount,
    compression: header.compression ?? null,
    control: header.control,
    transactional: header.transactional,
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    baseSequence: header.baseSequence,
  }
  if (seen.seen === 'invalid')
    return {...place, crcOk: false, kind: 'RecordBatch', ...about, why: seen.why, toTheEnd: seen.end}
  return {...place, crcOk: true, kind: 'RecordBatch', ...about, why}
}
