import type {Offset} from '../../../base/ids.ts'

/** A segment of a partition's log. Lists of them begin with the oldest; the last one is still written to. */
export interface SegmentContent {
  bytes: number
  /** The first offset after its batches; undefined when it has none. */
  endOffset: Offset | undefined
  /** The newest timestamp of its batches; -1 when there is none. */
  maxTimestampMs: number
}

/** Does `cleanup.policy` delete old records? */
export function deletesOld(configs: Readonly<Record<string, string>>): boolean {
  return (configs['cleanup.policy'] ?? 'delete').includes('delete')
}

/** -1: no limit. */
export interface RetentionPolicy {
  retentionMs: number
  retentionBytes: number
}

/**
 * The log start that the policy wants; undefined when nothing is to be removed. Whole segments are removed, the oldest
 * first: when the newest record is older than `retentionMs`, or when the later segments alone still have
 * `retentionBytes`. The last segment is never removed for its size. Records without a timestamp do not age.
 * Segments without records do not count, because elections alone must not delete a record.
 */
export function wantedLogStart(
  segments: readonly SegmentContent[],
  {retentionBytes, retentionMs}: RetentionPolicy,
  nowMs: number,
): Offset | undefined {
  let left = segments.reduce((sum, {bytes, endOffset}) => (endOffset === undefined ? sum : sum + bytes), 0)
  let wanted: Offset | undefined
  for (const [i, {bytes, endOffset, maxTimestampMs}] of segments.entries()) {
    if (endOffset === undefined) continue
    left -= bytes
    const isOld = retentionMs >= 0 && maxTimestampMs >= 0 && maxTimestampMs < nowMs - retentionMs
    const isTooMuch = retentionBytes >= 0 && i < segments.length - 1 && left >= retentionBytes
    if (!isOld && !isTooMuch) break
    wanted = endOffset
  }
  return wanted
}
