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

/** With `raw`, the key, the value and the header values are printed in full, in hex. */
export function recordRow({offset, type, fields, why, data}: DecodedRecord, raw: boolean): string {
  const show = (bytes: Uint8Array | undefined): string => {
    if (!bytes) return '-'
    if (raw) return toHex(bytes)
    return shortened(isUtf8(bytes) ? sanitise(fromUtf8(bytes)) : `0x${toHex(bytes)}`, DATA_SHOWN_MAX)
  }
  let content =
    type && !raw
      ? shortened(sanitise(`${type} ${fields ? fieldsJson(fields) : ''}`), FIELDS_SHOWN_MAX)
      : `key ${show(data.key)}  value ${show(data.value)}`
  for (const {key, value} of data.headers) content += `  header ${sanitise(key)}=${show(value)}`
  return `        offset ${offset}  ${content}${why ? `  (${sanitise(why)})` : ''}`
}
