import type {Index, Offset} from '../../../base/ids.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import {type BatchRefusal, checkBatch} from '../../../protocol/kafka/record-batch.ts'
import type {AbortedTransaction} from '../../../protocol/wal/partition-state.ts'
import type {BatchIndex} from './batch-index.ts'
import type {Newer} from './newest-records.ts'
import type {SequenceCheck} from './producers.ts'

export type Acks = -1 | 0 | 1

/** What clients see of the log. These belong together. */
interface Shown {
  /** The high watermark: by default the offset after the last applied record. */
  highWatermark(nextOffset: Offset, batches: BatchIndex): Offset
  /** The last Raft index that clients may read; the last one in the log may not be committed. */
  lastIndex(batches: BatchIndex, log: {lastIndex(): Index}): Index
}

/** Decisions of a partition that a planted bug may replace. */
export interface PartitionRules {
  /**
   * What the acknowledgement of an append waits for. -1: the commit · 1: the sync on this node · 0: nothing. `internal`
   * marks writes of the group coordinator.
   */
  acknowledgesAfter(acks: Acks, internal: boolean): Acks
  /**
   * Is the batch at `index` added to the producer table? `recovered` is the last index that was found in the log at the
   * start.
   */
  remembers(index: Index, recovered: Index): boolean
  /** What happens to a batch after the check of its sequence. */
  sequence(check: SequenceCheck): SequenceCheck
  /** What is wrong with a producer's batch, if anything. */
  refusal(batch: Uint8Array): BatchRefusal | undefined
  shown: Shown
  /**
   * Raft index of the first batch for a read from `offset`; `epochStart` is the first offset of the leader's own epoch.
   */
  begins(batches: BatchIndex, offset: Offset, epochStart: Offset): Index | undefined
  /** The batches of a fetch response, given those from the log. */
  served(batches: readonly Uint8Array[]): Uint8Array[]
  /** The last stable offset. `openFrom`: where the oldest open transaction begins. */
  stable(highWatermark: Offset, openFrom: Offset | undefined): Offset
  /** The aborted transactions that are reported to a read_committed consumer. */
  aborted(within: AbortedTransaction[]): AbortedTransaction[]
  /** The error for writes that still wait when a leader stops leading: the next leader may have them. */
  deposed(): number
  /** Which of two records of a key a compaction leaves, by their offsets. */
  newer: Newer
  /** The newest timestamp of the batch at `index` for the time index. */
  timeOf(index: Index, recovered: Index, timestampMs: number): number
}

export const defaultPartitionRules: PartitionRules = {
  acknowledgesAfter: acks => acks,
  remembers: () => true,
  sequence: check => check,
  refusal: checkBatch,
  shown: {highWatermark: nextOffset => nextOffset, lastIndex: batches => batches.lastIndex},
  begins: (batches, offset) => batches.holding(offset),
  served: batches => [...batches],
  stable: (highWatermark, openFrom = highWatermark) => Math.min(highWatermark, openFrom),
  aborted: within => within,
  deposed: () => KafkaError.NOT_LEADER_OR_FOLLOWER,
  newer: (_known, later) => later,
  timeOf: (_index, _recovered, timestampMs) => timestampMs,
}
