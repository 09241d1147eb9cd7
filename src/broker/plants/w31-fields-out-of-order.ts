import {WalKind, writeWalRecord} from '../../protocol/wal/wal-record.ts'
import {defaultBrokerParts} from '../server/parts.ts'
import type {Plant} from './plant.ts'

const write: typeof writeWalRecord = (into, at, kind, topic, partition, data, offset, count) =>
  writeWalRecord(into, at, kind, topic, partition, kind === WalKind.HardState ? lastFirst(data) : data, offset, count)

/** Each field is one varint: a tag of one byte, then bytes of which only the last is below 128. */
function lastFirst(data: Uint8Array): Uint8Array {
  const fields: number[][] = []
  for (let at = 0; at < data.length; ) {
    let end = at + 1
    while (data[end] >= 128) end++
    fields.unshift([...data.subarray(at, ++end)])
    at = end
  }
  return Uint8Array.from(fields.flat())
}

export const w31: Plant = {
  id: 'W31',
  name: 'fields-out-of-order',
  change: 'HardState fields are encoded in reverse order, which decodes but differs from eraftpb',
  caughtBy: 'payloads-decode',
  scenarios: ['restarts'],
  parts: {wal: {records: {...defaultBrokerParts.wal.records, write}}},
}
