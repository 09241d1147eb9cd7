import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import {FileWindow} from '../disk/file-window.ts'
import {EntryPool, isHead, type LogIdentity, markAfter, readBatch, type ValidBatch} from './batches.ts'

export interface SegmentFile {
  number: number
  path: string
  bytes: number
}

/** A segment as it was read, without its records. */
export interface Segment extends SegmentFile {
  window: FileWindow
  /** Where its valid part ends. */
  validEnd: number
  batches: number
  startsWithHead: boolean
  /** The position of the previous segment's seal, according to this segment's head. */
  predecessorBytes: number
  sealAt: number | undefined
  /** The first batch after the seal. */
  afterSeal: number | undefined
  invalid: string | undefined
}

/** The extension of segments, or of their sidecars. */
type End = 'log' | 'idx'

/** The segments in `dir`, or their sidecars, sorted by number (`2` before `10`). Other files are ignored. */
export function segmentFiles(files: ReadOnlyFiles, dir: string, partition?: number, end: End = 'log'): SegmentFile[] {
  const found: SegmentFile[] = []
  for (const name of files.list(dir)) {
    const of = segmentNumbers(name, end)
    if (!of || (partition !== undefined && of.partition !== partition)) continue
    const path = `${dir}/${name}`
    const stat = files.stat(path)
    if (stat?.kind === 'file') found.push({number: of.number, path, bytes: stat.size})
  }
  return found.sort((a, b) => a.number - b.number)
}

export function segmentNumbers(name: string, end: End = 'log'): {partition: number; number: number} | undefined {
  const match = /^wal_(0|[1-9]\d{0,9})_(0|[1-9]\d{0,14})\.(log|idx)$/.exec(name)
  return match?.[3] === end ? {partition: Number(match[1]), number: Number(match[2])} : undefined
}

/** Reads a segment as far as it is valid, and calls back for each batch. */
export function readSegment(
  files: ReadOnlyFiles,
  file: SegmentFile,
  log: LogIdentity,
  each: (batch: ValidBatch) => void,
): Segment {
  const {bytes, number, path} = file
  const window = new FileWindow(files, path, bytes)
  const segment: Segment = {
    number,
    path,
    bytes,
    window,
    validEnd: 0,
    batches: 0,
    startsWithHead: false,
    predecessorBytes: 0,
    sealAt: undefined,
    afterSeal: undefined,
    invalid: undefined,
  }
  const pool = new EntryPool()
  while (segment.validEnd < window.size) {
    const batch = readBatch(window, segment.validEnd, log, pool)
    if (typeof batch === 'string') {
      segment.invalid = batch
      break
    }
    if (segment.batches === 0) {
      segment.startsWithHead = isHead(batch)
      segment.predecessorBytes = batch.mark.predecessorBytes
    }
    if (segment.sealAt !== undefined) segment.afterSeal ??= batch.at
    if (batch.seal) segment.sealAt ??= batch.at
    each(batch)
    segment.batches++
    segment.validEnd = batch.end
  }
  segment.bytes = window.size
  return segment
}

export interface SegmentFinding {
  path: string
  at: number
  bytes: number
  why: string
  /** The chain of segments is broken here: one is missing, or a head or a seal between two. */
  chain?: true
  /** All records were read, but they contradict each other. */
  fold?: true
}

/** Classifies invalid bytes as torn or damaged (docs/internals/formats.md). */
export function judgeSegments(
  segments: readonly Segment[],
  log: LogIdentity,
): {torn: SegmentFinding[]; damage: SegmentFinding[]; interruptedRotation: boolean} {
  const torn: SegmentFinding[] = []
  const damage: SegmentFinding[] = []
  const reportDamage = (s: Segment, at: number, why: string, chain?: true): void => {
    damage.push({path: s.path, at, bytes: Math.max(0, s.bytes - at), why, chain})
  }
  const cut = (s: Segment, why: string): void => {
    torn.push({path: s.path, at: s.validEnd, bytes: s.bytes - s.validEnd, why})
  }
  for (const [i, segment] of segments.entries()) {
    const before = segments[i - 1]
    if (before && segment.number !== before.number + 1)
      reportDamage(segment, 0, `segment ${before.number + 1} is missing`, true)
    if (segment.batches > 0 && !segment.startsWithHead)
      reportDamage(segment, 0, 'its first batch is not a segment head', true)
    if (segment.afterSeal !== undefined) reportDamage(segment, segment.afterSeal, 'a batch after its seal', true)
    if (i < segments.length - 2) checkSealed(segment, segments[i + 1], reportDamage)
  }
  const last = segments[segments.length - 1]
  const previous = segments[segments.length - 2]
  const markAt = markAfterInvalid(last, log)
  // Even if the next head says that it was empty: a segment begins with a head.
  if (previous && previous.batches === 0 && !previous.invalid) reportDamage(previous, 0, 'it is empty')
  if (markAt !== undefined)
    reportDamage(last, last.validEnd, `${last.invalid}; a valid batch mark follows at ${markAt}`)
  else if (last.batches === 0) {
    // The previous segment shows whether this is an interrupted rotation or a lost log.
    if (!previous) reportDamage(last, 0, last.invalid ?? 'it is empty, but groups.log lists the group')
    else if (previous.sealAt !== undefined)
      reportDamage(last, 0, 'it has no valid head, and the segment before it is sealed', true)
    else if (previous.invalid) reportDamage(previous, previous.validEnd, previous.invalid)
    else if (last.bytes > 0) cut(last, 'the head of an interrupted rotation, torn')
  } else {
    if (last.sealAt !== undefined) reportDamage(last, last.sealAt, 'it is sealed, and no segment follows', true)
    if (last.invalid) cut(last, `torn: ${last.invalid}`)
    if (previous) checkBeforeLast(previous, last, log, reportDamage, cut)
  }
  const interruptedRotation =
    damage.length === 0 && previous !== undefined && (last.batches === 0 || previous.sealAt === undefined)
  return {torn, damage, interruptedRotation}
}

type ReportDamage = (s: Segment, at: number, why: string, chain?: true) => void

function markAfterInvalid(segment: Segment, log: LogIdentity): number | undefined {
  return segment.invalid ? markAfter(segment.window, segment.validEnd, log) : undefined
}

/**
 * Checks a segment whose successor is in use: it must be valid throughout, and end with a seal at the position in the
 * successor's head.
 */
function checkSealed(segment: Segment, next: Segment, reportDamage: ReportDamage): void {
  if (segment.invalid) reportDamage(segment, segment.validEnd, segment.invalid)
  else if (segment.sealAt === undefined)
    reportDamage(segment, segment.validEnd, 'it has no seal, and segments follow', true)
  else if (next.batches > 0 && segment.sealAt !== next.predecessorBytes)
    reportDamage(
      segment,
      segment.sealAt,
      `its seal is at byte ${segment.sealAt}, but the next segment expects ${next.predecessorBytes}`,
      true,
    )
}

/** Checks the segment before the last one, when the last one has a valid head. */
function checkBeforeLast(
  segment: Segment,
  last: Segment,
  log: LogIdentity,
  reportDamage: ReportDamage,
  cut: (s: Segment, why: string) => void,
) {
  if (segment.sealAt !== undefined || last.batches > 1) return checkSealed(segment, last, reportDamage)
  if (segment.validEnd !== last.predecessorBytes)
    return reportDamage(
      segment,
      segment.validEnd,
      segment.invalid ??
        `it is valid up to byte ${segment.validEnd}, but the next segment expects ${last.predecessorBytes}`,
      segment.invalid ? undefined : true,
    )
  const markAt = markAfterInvalid(segment, log)
  if (markAt !== undefined)
    reportDamage(segment, segment.validEnd, `${segment.invalid}; a valid batch mark follows at ${markAt}`)
  else if (segment.invalid) cut(segment, `the seal of an interrupted rotation, torn: ${segment.invalid}`)
}
