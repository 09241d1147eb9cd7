import type {Index, Offset} from '../../../base/ids.ts'
import type {CompactionOrder} from '../../../protocol/wal/compaction.ts'
import type {CompactionState} from '../../../protocol/wal/partition-state.ts'

/** Kafka's default of `log.cleaner.backoff.ms`. Programs that wait for a compaction count on it. */
export const CLEANER_BACKOFF_MS = 15_000

/** Does `cleanup.policy` keep the newest record of each key? */
export function compacts(configs: Readonly<Record<string, string>>): boolean {
  return (configs['cleanup.policy'] ?? '').includes('compact')
}

export interface CompactionPolicy {
  /** More than this part of the log has to be new, 0 to 1 (`min.cleanable.dirty.ratio`). */
  minDirtyRatio: number
  minLagMs: number
  maxLagMs: number
  /** How long tombstones stay after their first compaction. */
  deleteRetentionMs: number
}

export function compactionPolicy(configs: Readonly<Record<string, string>>): CompactionPolicy {
  const value = (name: string, byDefault: number): number => Number(configs[name] ?? byDefault)
  return {
    minDirtyRatio: value('min.cleanable.dirty.ratio', 0.5),
    minLagMs: value('min.compaction.lag.ms', 0),
    maxLagMs: value('max.compaction.lag.ms', Number.POSITIVE_INFINITY),
    deleteRetentionMs: value('delete.retention.ms', 86_400_000),
  }
}

/** A segment that takes no more records. Lists of them begin with the oldest. */
export interface ClosedSegment {
  lastIndex: Index
  /** The first offset after its batches; undefined when it has none. */
  endOffset: Offset | undefined
  bytes: number
  /** The time of its first batch, and the newest one; -1: there is none. */
  firstTimestampMs: number
  maxTimestampMs: number
}

/** What the leader of a partition knows of it. */
export interface Compactable {
  closed: readonly ClosedSegment[]
  /** The size of the data that survived earlier compactions. */
  keptBytes: number
  lastStableOffset: Offset
  before: CompactionState | undefined
}

/** The compaction that the policy wants; undefined when it wants none now. */
export function wantedCompaction(
  {before, closed, keptBytes, lastStableOffset}: Compactable,
  policy: CompactionPolicy,
  nowMs: number,
): CompactionOrder | undefined {
  let clean = keptBytes
  let dirty = 0
  let oldestMs = Number.POSITIVE_INFINITY
  let end: {index: Index; offset: Offset} | undefined
  for (const {bytes, endOffset, firstTimestampMs, lastIndex, maxTimestampMs} of closed) {
    if (endOffset === undefined) continue
    if (endOffset <= (before?.offset ?? 0)) {
      clean += bytes
      continue
    }
    const isYoung = policy.minLagMs > 0 && maxTimestampMs > nowMs - policy.minLagMs
    if (endOffset > lastStableOffset || isYoung) break
    dirty += bytes
    if (firstTimestampMs >= 0) oldestMs = Math.min(oldestMs, firstTimestampMs)
    end = {index: lastIndex, offset: endOffset}
  }
  if (!end) return undefined
  const waitsTooLong = oldestMs < nowMs - policy.maxLagMs
  if (dirty / (clean + dirty) <= policy.minDirtyRatio && !waitsTooLong) return undefined
  const passed = before?.passed.filter(one => one.atMs <= nowMs - policy.deleteRetentionMs) ?? []
  const tombstonesBelow = passed[passed.length - 1]?.offset ?? before?.tombstonesBelow ?? 0
  return {...end, tombstonesBelow, atMs: Math.round(nowMs)}
}

/** Above this many, every second one is dropped, so some tombstones stay longer. */
const PASSED_MAX = 32

/** The state after a compaction command. One that does not go beyond an earlier one has no effect. */
export function applyCompaction(
  before: CompactionState | undefined,
  {atMs, index, offset, tombstonesBelow}: CompactionOrder,
  logStart: Offset,
): CompactionState {
  if (before && index <= before.index) return before
  const passed = [...(before?.passed.filter(one => one.offset > tombstonesBelow) ?? []), {offset, atMs}]
  return {
    index,
    offset,
    tombstonesBelow,
    logStart,
    passed: passed.length > PASSED_MAX ? passed.filter((_, i) => (passed.length - i) % 2 === 1) : passed,
  }
}
