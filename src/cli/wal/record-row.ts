// The row of one Kafka record. The WAL of the embedded broker holds such records too.
import {isUtf8} from 'node:buffer'
import {fromUtf8, toHex} from '../../base/bytes.ts'
import type {DecodedRecord} from '../../protocol/kafka/decoded-records.ts'
import {fieldsJson} from '../../protocol/kafka/record-fields.ts'
import {sanitise, shortened} from '../render/sanitise.ts'

const DATA_SHOWN_MAX = 200
const FIELDS_SHOWN_MAX = 1_000

/** The column at which a long row continues on a terminal. */
export const RECORD_INDENT = 10

/** With `raw`, the key, the value and the header values are printed in full, in hex. `decoded` replaces the value. */
export function recordRow({offset, type, fields, why, data}: DecodedRecord, raw: boolean, decoded?: string): string {
  const show = (bytes: Uint8Array | undefined): string => {
    if (!bytes) return '-'
    if (raw) return toHex(bytes)
    return shortened(isUtf8(bytes) ? sanitise(fromUtf8(bytes)) : `0x${toHex(bytes)}`, DATA_SHOWN_MAX)
  }
  const value = decoded === undefined ? show(data.value) : shortened(sanitise(decoded), FIELDS_SHOWN_MAX)
  let content =
    type && !raw && decoded === undefined
      ? shortened(sanitise(`${type} ${fields ? fieldsJson(fields) : ''}`), FIELDS_SHOWN_MAX)
      : `key ${show(data.key)}  value ${value}`
  for (const header of data.headers) content += `  header ${sanitise(header.key)}=${show(header.value)}`
  return `        offset ${offset}  ${content}${why ? `  (${sanitise(why)})` : ''}`
}

interface RecordContext {
  file: string
  batchAt: number
  raw: boolean
  /** What `--decoder` has made of its value. */
  decoded?: string
}

/** Data that is not valid UTF-8 is also given in base64. With `raw`, all data is. */
export function recordJson({data, ...record}: DecodedRecord, {file, batchAt, raw, decoded}: RecordContext): string {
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
    decoded,
  }
  return record.fields ? fieldsJson(line) : JSON.stringify(line)
}
