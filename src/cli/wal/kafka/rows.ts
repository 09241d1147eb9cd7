import {isUtf8} from 'node:buffer'
import {fromUtf8, hex32} from '../../../base/bytes.ts'
import {countWithCommas} from '../../../base/plural.ts'
import type {KafkaSeen} from '../../../engines/kafka/disk/segment.ts'
import type {DecodedRecord} from '../../../protocol/kafka/decoded-records.ts'
import {fieldsJson} from '../../../protocol/kafka/record-fields.ts'
import {sanitise} from '../../render/sanitise.ts'

/** The column at which the long row of a batch continues on a terminal. */
export const BATCH_INDENT = 21

export function batchRow(seen: KafkaSeen, why: string | undefined): string {
  return `${String(seen.at).padStart(6)}  ${String(seen.bytes).padStart(6)}  ${batchText(seen, why)}`
}

export function batchText(seen: KafkaSeen, why?: string): string {
  if (seen.seen === 'invalid')
    return `${seen.header ? 'BAD' : '-  '}  ${sanitise(seen.why)}${seen.end ? ' (to the end of the file)' : ''}`
  const h = seen.header
  const cells = [
    `offset ${h.baseOffset}${h.lastOffsetDelta > 0 ? `-${h.baseOffset + h.lastOffsetDelta}` : ''}`,
    h.magic < 2 ? `magic ${h.magic}` : `epoch ${h.leaderEpoch}`,
    countWithCommas(h.recordCount, 'record'),
    h.control ? 'control' : '',
    h.transactional ? 'transactional' : '',
    h.compression === 'none' ? '' : (h.compression ?? 'unknown codec'),
    h.producerId >= 0 ? `producer ${h.producerId} epoch ${h.producerEpoch} sequence ${h.baseSequence}` : '',
    why === undefined ? '' : `CANNOT BE READ: ${sanitise(why)}`,
  ]
  return `ok   ${cells.filter(Boolean).join('  ')}`
}

export function batchJson(seen: KafkaSeen, file: string, why: string | undefined): Record<string, unknown> {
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

/** Data that is not valid UTF-8 is also given in base64. With `raw`, all data is. */
export function recordJson({data, ...record}: DecodedRecord, file: string, batchAt: number, raw: boolean): string {
  const base64 = (bytes: Uint8Array | undefined, isShownAsText: boolean): string | undefined =>
    bytes && (raw || (isShownAsText && !isUtf8(bytes))) ? Buffer.from(bytes).toString('base64') : undefined
  const line = {
    file,
    batchAt,
    kind: 'Record',
    ...record,
    keyBase64: base64(data.key, record.key !== undefined),
    valueBase64: base64(data.value, record.value !== undefined),
    headers: data.headers.map(({key, value}) => ({
      key,
      value: value ? fromUtf8(value) : null,
      valueBase64: base64(value, true),
    })),
  }
  return record.fields ? fieldsJson(line) : JSON.stringify(line)
}
