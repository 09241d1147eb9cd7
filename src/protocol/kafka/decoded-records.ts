import {fromUtf8} from '../../base/bytes.ts'
import type {Codecs} from './codecs.ts'
import {coordinatorRecord} from './coordinator-records.ts'
import {readKRaftVersionRecord} from './generated/kraft-version-record.ts'
import {readLeaderChangeMessage} from './generated/leader-change-message.ts'
import {METADATA_RECORDS} from './generated/metadata-records.ts'
import {readSnapshotFooterRecord} from './generated/snapshot-footer-record.ts'
import {readSnapshotHeaderRecord} from './generated/snapshot-header-record.ts'
import {readVotersRecord} from './generated/voters-record.ts'
import {oldRecords} from './old-messages.ts'
import {BATCH_HEADER_BYTES, type BatchHeader, checkRecords, type KafkaRecord, recordsIn} from './record-batch.ts'
import {FieldReader} from './record-fields.ts'
import type {WireReader} from './wire.ts'

/** How the keys and values of a log are encoded. `data`: by the user, so they are not decoded. */
export type LogSchema = 'metadata' | 'offsets' | 'transactions' | 'data'

export function schemaOfTopic(topic: string): LogSchema {
  if (topic === '__consumer_offsets') return 'offsets'
  return topic === '__transaction_state' ? 'transactions' : 'data'
}

/** A record of a Kafka log, decoded if its schema is known. */
export interface DecodedRecord {
  offset: number
  timestamp: number
  keyBytes: number
  valueBytes: number
  /** The undecoded key, value and headers. */
  data: KafkaRecord
  /** The name of a control, metadata or coordinator record. */
  type?: string
  fields?: object
  /** For topic records: key and value as text. */
  key?: string
  value?: string
  /** Why the value cannot be read. */
  why?: string
  /** The reason is that chronik does not know its kind or version. */
  unsupported?: true
}

type Read = (r: WireReader, version: number) => object

/**
 * Control record types (KIP-98, KIP-595, KIP-630, KIP-853). Transaction markers only have a version and a coordinator
 * epoch.
 */
const CONTROL: ReadonlyArray<readonly [string, Read | undefined]> = [
  ['Abort', undefined],
  ['Commit', undefined],
  ['LeaderChange', readLeaderChangeMessage],
  ['SnapshotHeader', readSnapshotHeaderRecord],
  ['SnapshotFooter', readSnapshotFooterRecord],
  ['KRaftVersion', readKRaftVersionRecord],
  ['KRaftVoters', readVotersRecord],
]

/**
 * The records of a complete batch. `why` is set if the batch cannot be decompressed, or if the number of its records
 * does not match its header.
 */
export function recordsOf(
  bytes: Uint8Array,
  header: BatchHeader,
  codecs: Codecs,
  schema: LogSchema,
): {records: DecodedRecord[]; why?: string} {
  const records: DecodedRecord[] = []
  const why = eachRecord(bytes, header, codecs, record => records.push(content(record, header, schema)))
  return why === undefined ? {records} : {records, why}
}

/**
 * How many records a complete batch has; `why` when decompression failed, or the number is not the one in its header.
 */
export function countRecords(bytes: Uint8Array, header: BatchHeader, codecs: Codecs): {records: number; why?: string} {
  // Most batches are as their producer wrote them, which can be checked without an object for each record.
  const isPlain = header.magic === 2 && header.compression === 'none'
  if (isPlain && checkRecords(bytes.subarray(BATCH_HEADER_BYTES), header.recordCount) === undefined)
    return {records: header.recordCount}
  let records = 0
  const why = eachRecord(bytes, header, codecs, () => records++)
  return why === undefined ? {records} : {records, why}
}

function eachRecord(
  bytes: Uint8Array,
  header: BatchHeader,
  codecs: Codecs,
  run: (record: KafkaRecord) => void,
): string | undefined {
  if (header.magic < 2) {
    const {records, why} = oldRecords(bytes, header, codecs)
    for (const record of records) run(record)
    return why
  }
  let records = bytes.subarray(BATCH_HEADER_BYTES)
  if (header.compression !== 'none') {
    const decompress = header.compression && codecs[header.compression]
    if (!decompress) return `unsupported compression codec (${header.compression ?? header.attributes & 7})`
    try {
      records = decompress(records)
    } catch (error) {
      return `decompression failed (${header.compression}): ${(error as Error).message}`
    }
  }
  let count = 0
  for (const record of recordsIn(records, header)) {
    count++
    run(record)
  }
  return count === header.recordCount ? undefined : `expected ${header.recordCount} records, found ${count}`
}

function content(record: KafkaRecord, header: BatchHeader, schema: LogSchema): DecodedRecord {
  const {key, offset, timestamp, value} = record
  const base: DecodedRecord = {
    offset,
    timestamp,
    keyBytes: key?.length ?? -1,
    valueBytes: value?.length ?? -1,
    data: record,
  }
  try {
    if (header.control) return {...base, ...control(key, value)}
    if (schema === 'metadata' && value) return {...base, ...metadataRecord(value)}
    if (key) base.key = fromUtf8(key)
    if (value) base.value = fromUtf8(value)
    if (key && (schema === 'offsets' || schema === 'transactions'))
      return {...base, ...coordinatorRecord(schema, key, value)}
  } catch (error) {
    return {...base, why: (error as Error).message}
  }
  return base
}

function control(key: Uint8Array | undefined, value: Uint8Array | undefined): Partial<DecodedRecord> {
  if (!key || key.length < 4) return {why: 'a control record without a type'}
  const k = new FieldReader(key)
  k.int16()
  const type = k.int16()
  const [name, read] = CONTROL[type] ?? [`control ${type}`, undefined]
  if (!value || value.length < 2) return {type: name}
  if (type < 2) {
    const r = new FieldReader(value)
    return {type: name, fields: {version: r.int16(), coordinatorEpoch: r.int32()}}
  }
  if (!read) return {type: name}
  // The first field is the version, which says how to read the rest.
  const version = new DataView(value.buffer, value.byteOffset, value.byteLength).getInt16(0)
  return {type: name, fields: read(new FieldReader(value), version)}
}

/** Three varints come before a metadata record: frame version 1, the record's key, and its version (KIP-631). */
function metadataRecord(value: Uint8Array): Partial<DecodedRecord> {
  const r = new FieldReader(value)
  const frame = r.varint()
  if (frame > 1) return {why: `frame version ${frame}`}
  const key = r.varint()
  const version = r.varint()
  const known = METADATA_RECORDS.get(key)
  if (!known) return {type: `record ${key}`, why: 'unknown record type', unsupported: true}
  if (version > known.last) return {type: known.name, why: `unsupported version ${version}`, unsupported: true}
  return {type: known.name, fields: known.read(r, version)}
}
