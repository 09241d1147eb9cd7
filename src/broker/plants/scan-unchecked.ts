import {viewOf} from '../../base/bytes.ts'
import {scanWalRecord, walRecordCrc} from '../../protocol/wal/wal-record.ts'

/** Reads a record as if its CRC were valid. Other errors are still reported. */
export const scanUnchecked: typeof scanWalRecord = (bytes, at, end = bytes.length) => {
  const scanned = scanWalRecord(bytes, at, end)
  // The stored CRC is reported only for a CRC mismatch.
  if (scanned.found !== 'corrupt' || scanned.crc32 === undefined) return scanned
  const size = 12 + viewOf(bytes).getUint32(at + 4, true)
  const copy = bytes.slice(at, at + size)
  viewOf(copy).setUint32(8, walRecordCrc(copy, 0, size), true)
  return scanWalRecord(copy, 0)
}
