import {GROUP_RECORDS, TRANSACTION_RECORDS} from './generated/coordinator-records.ts'
import {FieldReader} from './record-fields.ts'
import {TRANSACTION_STATES} from './transaction-states.ts'

/**
 * Decodes a record of `__consumer_offsets` or `__transaction_state`. The key starts with the record type, and the value
 * with its version. `fields` has the fields of both. Throws if the record is malformed.
 */
export function coordinatorRecord(
  schema: 'offsets' | 'transactions',
  key: Uint8Array,
  value: Uint8Array | undefined,
): {type?: string; fields?: object; why?: string; unsupported?: true} {
  const keyReader = new FieldReader(key)
  const id = keyReader.int16()
  const known = (schema === 'offsets' ? GROUP_RECORDS : TRANSACTION_RECORDS).get(id)
  if (!known) return {why: `unknown record type ${id}`, unsupported: true}
  const type = known.name
  const keyFields = known.readKey(keyReader, 0)
  if (keyReader.left > 0) throw new Error(`${keyReader.left} unexpected bytes after the key`)
  if (!value) return {type, fields: {...keyFields, tombstone: true}}
  const valueReader = new FieldReader(value)
  const version = valueReader.int16()
  if (version < 0 || version > known.last)
    return {type, fields: keyFields, why: `unsupported version ${version}`, unsupported: true}
  const fields: {transactionStatus?: number} = known.readValue(valueReader, version)
  if (fields.transactionStatus === undefined) return {type, fields: {...keyFields, ...fields}}
  return {type, fields: {...keyFields, state: TRANSACTION_STATES[fields.transactionStatus] ?? 'Unknown', ...fields}}
}
