import {crc32} from '../../base/crc32.ts'
import type {Index} from '../../base/ids.ts'
import type {DiskFile} from '../../base/io/ports.ts'
import type {ConfState} from '../../protocol/wal/eraftpb.ts'
import type {Batch} from './batch.ts'
import {batchIn, type GroupIdentity, scanBatch} from './batch-scan.ts'
import type {WalParts} from './parts.ts'
import {SegmentReader} from './segment-reader.ts'

export interface Segment {
  number: number
  path: string
  file: DiskFile
  /**
   * The length of the valid part, where the next batch is written; its CRC-32; and its numbers of batches and records,
   * including marks.
   */
  size: number
  crc32: number
  batches: number
  records: number
  /** The index after which the log started when the segment was created; 0 for a new log. */
  markerIndex: Index
  /** Where the seal begins; undefined while there is none. */
  sealAt?: number | undefined
  /** The table of entries for the sidecar: from when the segment is sealed until the sidecar is written. */
  entries?: Uint8Array
  /** There may be a sidecar on the disk, or it is being written. */
  hasSidecar?: boolean
  /** This process has not read the segment, only its sidecar. */
  unread?: boolean
}

/** A segment as it was read. `each` was called with its batches. */
export interface ScannedSegment extends Segment {
  reader: SegmentReader
  fileBytes: number
  /** Where the last valid batch begins. */
  lastBatchAt: number
  hasHead: boolean
  /** The ConfState in its head. */
  confState: ConfState | undefined
  /** The position of the previous segment's seal, according to the first batch. */
  predecessorBytes: number
  /** The first valid batch after the seal. */
  afterSeal: number | undefined
  /** Why the byte at `size` is invalid; undefined if the whole file is valid. */
  invalid: string | undefined
}

/** Reads a segment up to the first invalid byte. */
export async function scanSegment(
  path: string,
  number: number,
  file: DiskFile,
  group: GroupIdentity,
  parts: WalParts,
  each: (batch: Batch) => void,
): Promise<ScannedSegment> {
  const fileBytes = await file.size()
  const segment: ScannedSegment = {
    number,
    path,
    file,
    size: 0,
    reader: new SegmentReader(path, file, fileBytes),
    fileBytes,
    crc32: 0,
    batches: 0,
    records: 0,
    markerIndex: 0,
    lastBatchAt: 0,
    hasHead: false,
    confState: undefined,
    predecessorBytes: 0,
    sealAt: undefined,
    afterSeal: undefined,
    invalid: undefined,
  }
  const {reader} = segment
  while (segment.size < fileBytes) {
    const from = segment.size
    const first = await scanBatch(reader, from, group, parts)
    if ('invalid' in first) {
      segment.invalid = first.invalid
      break
    }
    // That read buffered many batches, which are processed synchronously with one checksum call.
    let batch: ReturnType<typeof batchIn> = first
    while ('mark' in batch) {
      count(segment, batch)
      each(batch)
      batch = batchIn(reader.held(batch.end), batch.end, group, parts)
    }
    segment.crc32 = crc32(reader.held(from).subarray(0, segment.size - from), segment.crc32)
  }
  return segment
}

function count(segment: ScannedSegment, batch: Batch): void {
  if (segment.batches === 0) {
    segment.hasHead = isHead(batch)
    segment.confState = batch.confState
    segment.markerIndex = batch.marker?.index ?? 0
    segment.predecessorBytes = batch.mark.predecessorBytes
  }
  if (segment.sealAt !== undefined) segment.afterSeal ??= batch.at
  if (batch.seal) segment.sealAt ??= batch.at
  segment.batches++
  segment.records += batch.records
  segment.lastBatchAt = batch.at
  segment.size = batch.end
}

export function isHead(batch: Batch): boolean {
  return !batch.seal && batch.hardState !== undefined && batch.confState !== undefined && batch.marker !== undefined
}
