import {viewOf} from '../../base/bytes.ts'
import {crc32} from '../../base/crc32.ts'
import {scanWalRecord, writeWalRecord} from '../../protocol/wal/wal-record.ts'
import type {Plant} from './plant.ts'
import {scanUnchecked} from './scan-unchecked.ts'

const write: typeof writeWalRecord = (into, at, kind, topic, partition, data, offset, count) => {
  const end = writeWalRecord(into, at, kind, topic, partition, data, offset, count)
  viewOf(into).setUint32(at + 8, crc32(data), true)
  return end
}

/** Accepts a record whose payload CRC is valid. */
const scan: typeof scanWalRecord = (bytes, at, end = bytes.length) => {
  const scanned = scanWalRecord(bytes, at, end)
  if (scanned.found !== 'corrupt' || scanned.crc32 === undefined) return scanned
  const read = scanUnchecked(bytes, at, end)
  return read.found === 'record' && crc32(read.record.data) !== scanned.crc32 ? scanned : read
}

/** Corruption of a record's kind, group or index goes undetected. */
export const w19: Plant = {
  id: 'W19',
  name: 'crc-of-payload-only',
  change: 'the CRC of a record covers its payload only, not its kind, group, length and index',
  caughtBy: 'records-valid',
  scenarios: ['damaged-logs', 'misdirected'],
  parts: {wal: {records: {write, scan}}},
}
