import {equalBytes} from '../../base/bytes.ts'
import {crc32} from '../../base/crc32.ts'
import {isDiskFull, systemCode} from '../../base/errors.ts'
import type {Disk, DiskFile} from '../../base/io/ports.ts'
import {
  decodeSidecar,
  encodeBatchTable,
  encodeEntryTable,
  encodeSidecar,
  type SegmentState,
  type Sidecar,
} from '../../protocol/wal/sidecar.ts'
import type {Batch} from './batch.ts'
import {type GroupIdentity, scanBatch} from './batch-scan.ts'
import type {EntryIndex} from './entry-index.ts'
import type {WalParts} from './parts.ts'
import {readFully, SegmentReader} from './segment-reader.ts'
import {isHead, type ScannedSegment, type Segment} from './segment-scan.ts'

/**
 * The sidecar of a sealed segment, `wal_0_3.idx` next to `wal_0_3.log` (docs/internals/formats.md), which recovery
 * reads instead of the segment. It is removed if its segment is missing or the last one. It is used only if all of the
 * following hold; otherwise the segment is read and the sidecar rewritten.
 *
 * - It parses, and has a valid CRC and a known version.
 * - It names this log and this segment.
 * - The segment has the recorded length, starts with a valid head, and ends with the seal at the recorded position.
 * - Its entries continue from the last index in the head.
 * - The segment has the recorded CRC. This is checked at startup within a budget (SegmentChecks), or else afterwards.
 */
export interface UsableSidecar {
  sidecar: Sidecar
  segment: ScannedSegment
  head: Batch
  seal: Batch
}

/** A head and a seal take a sector or two. When they do not fit, more is read. */
const WINDOW_BYTES = 4096
const PIECE_BYTES = 1 << 20
/** An entry takes about 5 bytes, so a larger file is not one of ours. */
const SIDECAR_BYTES_MAX = 256 << 20

export function sidecarPath(segment: string): string {
  return segment.replace(/\.log$/, '.idx')
}

/** Records which entries a segment holds when it is sealed. */
export function noteEntries(segment: Segment, index: EntryIndex): void {
  const table = index.tableFrom(segment.number)
  // A segment that holds no entry of the log needs no sidecar.
  if (table.terms.length > 0) segment.entries = encodeEntryTable(table)
}

/**
 * The sidecar that replaces a sealed segment at startup; undefined if the segment has to be read. Rejects with the
 * disk's error if the segment is unreadable.
 */
export async function usableSidecar(
  at: {path: string; number: number; file: DiskFile},
  disk: Disk,
  group: GroupIdentity,
  parts: WalParts,
  mayCheck: (bytes: number) => boolean,
): Promise<UsableSidecar | undefined> {
  const {file, number, path} = at
  const sidecar = await readSidecar(disk, sidecarPath(path))
  if (!sidecar || sidecar.segment !== number || !group.logId || !equalBytes(sidecar.logId, group.logId))
    return undefined
  const fileBytes = await file.size()
  if (fileBytes !== sidecar.bytes || sidecar.sealAt >= fileBytes) return undefined
  const reader = new SegmentReader(path, file, fileBytes, WINDOW_BYTES)
  const head = await scanBatch(reader, 0, group, parts)
  const seal = await scanBatch(reader, sidecar.sealAt, group, parts)
  if ('invalid' in head || 'invalid' in seal || !isHead(head) || !seal.seal || seal.end !== fileBytes) return undefined
  if (!follows(sidecar, head)) return undefined
  // The CRC is checked last, because it reads the whole segment and uses up the budget of other logs.
  const checked = mayCheck(fileBytes)
  if (checked && (await crcOf(path, file, fileBytes)) !== sidecar.crc32) return undefined
  const segment: ScannedSegment = {
    number,
    path,
    file,
    size: fileBytes,
    crc32: sidecar.crc32,
    batches: sidecar.segmentBatches,
    records: sidecar.records,
    markerIndex: head.marker?.index ?? 0,
    sealAt: sidecar.sealAt,
    hasSidecar: true,
    unread: !checked,
    reader,
    fileBytes,
    lastBatchAt: sidecar.sealAt,
    hasHead: true,
    confState: head.confState,
    predecessorBytes: head.mark.predecessorBytes,
    afterSeal: undefined,
    invalid: undefined,
  }
  return {sidecar, segment, head, seal}
}

/** Are the sidecar's entries between head and seal and after the marker, with no gap before them? */
function follows({entries, sealAt}: Sidecar, head: Batch): boolean {
  const {ats, first, lengths} = entries
  const marker = head.marker ?? {index: 0, installed: false}
  const before = marker.installed ? marker.index : Math.max(marker.index, head.mark.lastIndex)
  const last = ats.length - 1
  return (
    last >= 0 &&
    first > marker.index &&
    first <= before + 1 &&
    ats[0] >= head.end &&
    ats[last] + lengths[last] <= sealAt
  )
}

/** Undefined when there is none, or it cannot be read. */
async function readSidecar(disk: Disk, path: string): Promise<Sidecar | undefined> {
  try {
    const file = await disk.open(path, 'read')
    try {
      const size = await file.size()
      if (size > SIDECAR_BYTES_MAX) return undefined
      const read = decodeSidecar(await readFully(path, file, 0, size))
      return typeof read === 'string' ? undefined : read
    } finally {
      await file.close()
    }
  } catch (error) {
    if (systemCode(error) !== undefined) return undefined
    throw error
  }
}

/** The CRC-32 of a segment, read in pieces. Undefined if `shouldContinue` returns false between two pieces. */
export async function crcOf(
  path: string,
  file: DiskFile,
  bytes: number,
  shouldContinue?: () => Promise<boolean>,
): Promise<number | undefined> {
  let crc = 0
  for (let at = 0; at < bytes; at += PIECE_BYTES) {
    if (at > 0 && shouldContinue && !(await shouldContinue())) return undefined
    crc = crc32(await readFully(path, file, at, Math.min(PIECE_BYTES, bytes - at)), crc)
  }
  return crc
}

/** Writes a sidecar durably, unless the disk is full or the entries do not fit a table. It only speeds up startup. */
export async function writeSidecar(
  disk: Disk,
  logId: Uint8Array,
  segment: Segment,
  entries: Uint8Array,
  {batches, state}: SegmentState,
): Promise<void> {
  const {number, records, sealAt, size} = segment
  const table = encodeBatchTable(batches)
  if (sealAt === undefined || !table) return
  const about = {
    logId,
    segment: number,
    bytes: size,
    sealAt,
    crc32: segment.crc32,
    segmentBatches: segment.batches,
    records,
    state,
  }
  const bytes = encodeSidecar(about, entries, table)
  const path = sidecarPath(segment.path)
  let file: DiskFile | undefined
  try {
    file = await disk.open(path, 'create')
    await file.append([bytes])
    await file.sync()
  } catch (error) {
    await file?.close()
    if (!isDiskFull(error)) throw error
    if (file) await disk.remove(path)
    return
  }
  await file.close()
}

export async function removeSidecar(disk: Disk, segment: Segment): Promise<void> {
  try {
    await disk.remove(sidecarPath(segment.path))
  } catch (error) {
    if (systemCode(error) !== 'ENOENT') throw error
  }
}
