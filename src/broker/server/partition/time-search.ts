import {EMPTY} from '../../../base/bytes.ts'
import type {Index, Offset} from '../../../base/ids.ts'
import {iterateRecords, readBatchHeader} from '../../../protocol/kafka/record-batch.ts'
import type {Entry} from '../../../protocol/wal/eraftpb.ts'
import type {BatchIndex} from './batch-index.ts'
import type {KeptBatches} from './kept-batches.ts'

interface EntryLog {
  read(low: Index, high: Index, bytesMax: number): Promise<Entry[]>
}

/** The batches of a partition: those in its log, and those that compactions have kept before. */
interface Searched {
  batches: BatchIndex
  kept: KeptBatches
}

async function dataOf(found: {index: Index} | {batch: Uint8Array}, log: EntryLog): Promise<Uint8Array> {
  if ('batch' in found) return found.batch
  const [entry] = await log.read(found.index, found.index + 1, 1)
  return entry?.data ?? EMPTY
}

/** A record and its time; offset -1: there is none. */
interface Found {
  offset: Offset
  timestampMs: number
}

/** The first offset, from the log start on, with a timestamp ≥ the given one. */
export async function offsetForTimestamp(
  {batches, kept}: Searched,
  log: EntryLog,
  timestampMs: number,
  logStartOffset: Offset,
): Promise<Found> {
  const found = kept.newerThan(timestampMs, logStartOffset) ?? batches.newerThan(timestampMs, logStartOffset)
  if (!found) return {offset: -1, timestampMs: -1}
  const data = await dataOf(found, log)
  // A compressed batch is not decompressed. Returning its first offset misses no record.
  if (data.length > 0 && (readBatchHeader(data, 0).attributes & 7) === 0)
    for (const record of iterateRecords(data))
      if (record.timestamp >= timestampMs && record.offset >= logStartOffset)
        return {offset: record.offset, timestampMs: record.timestamp}
  return {offset: Math.max(found.baseOffset, logStartOffset), timestampMs: found.maxTimestampMs}
}

/** The record with the newest timestamp; for a compressed batch, its last record. */
export async function newestTimestamp({batches, kept}: Searched, log: EntryLog): Promise<Found> {
  const newest = batches.newest
  const earlier = kept.newerThan(Math.max(kept.maxTimestampMs, newest?.maxTimestampMs ?? -1), 0)
  const found = earlier ?? newest
  if (!found) return {offset: -1, timestampMs: -1}
  const data = await dataOf(found, log)
  if (data.length === 0) return {offset: found.baseOffset, timestampMs: found.maxTimestampMs}
  const header = readBatchHeader(data, 0)
  for (const record of iterateRecords(data))
    if (record.timestamp === found.maxTimestampMs) return {offset: record.offset, timestampMs: record.timestamp}
  return {offset: header.baseOffset + header.lastOffsetDelta, timestampMs: found.maxTimestampMs}
}
