import {viewOf, writeInt64} from '../../base/bytes.ts'
import {
  BATCH_HEADER_BYTES,
  type KafkaRecord,
  readBatchHeader,
  readVarint,
  recordsIn,
  repackBatch,
} from '../../protocol/kafka/record-batch.ts'

/**
 * Filters the records of a batch; undefined if none remains. Offsets, timestamps and the batch's offset range are
 * preserved. `plain`: its decompressed records. A changed batch is stored uncompressed, because recompression may not
 * give the same bytes on every node.
 */
export function keptRecords(
  batch: Uint8Array,
  plain: Uint8Array,
  keeps: (record: KafkaRecord) => boolean,
): Uint8Array | undefined {
  const header = readBatchHeader(batch)
  const kept: Uint8Array[] = []
  let maxTimestamp = -1
  let at = 0
  let seen = 0
  for (const record of recordsIn(plain, header)) {
    const length = readVarint(plain, at)
    if (!length) break
    const end = length.end + length.value
    if (keeps(record)) {
      kept.push(plain.subarray(at, end))
      maxTimestamp = Math.max(maxTimestamp, record.timestamp)
    }
    at = end
    seen++
  }
  // A batch that cannot be fully decoded is kept whole.
  if (seen < header.recordCount || kept.length === seen) return batch
  if (kept.length === 0) return undefined
  const changed = batch.slice(0, BATCH_HEADER_BYTES)
  const view = viewOf(changed)
  writeInt64(view, 35, maxTimestamp, false)
  view.setInt32(57, kept.length)
  return repackBatch(changed, 'none', joined(kept))
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0))
  let at = 0
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }
  return bytes
}
