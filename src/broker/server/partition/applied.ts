import {type Index, keepsValues, type Offset, type Term} from '../../../base/ids.ts'
import {invariant} from '../../../base/invariant.ts'
import {readBatchHeader} from '../../../protocol/kafka/record-batch.ts'
import {readMarker} from '../../../protocol/kafka/transaction-marker.ts'
import {decodeCompactionOrder} from '../../../protocol/wal/compaction.ts'
import {type Entry, EntryType} from '../../../protocol/wal/eraftpb.ts'
import {CONTEXT_BATCH, CONTEXT_COMPACTION, CONTEXT_LOG_START} from '../../../protocol/wal/metadata-command.ts'
import {type CompactionState, decodePartitionState, type PartitionState} from '../../../protocol/wal/partition-state.ts'
import type {SegmentState} from '../../../protocol/wal/sidecar.ts'
import {decodeLogStart} from '../../formats/log-start.ts'
import {BatchIndex} from './batch-index.ts'
import {applyCompaction} from './compaction-rule.ts'
import {KeptBatches} from './kept-batches.ts'
import {LastValues} from './last-values.ts'
import {Producers, producerBatchOf} from './producers.ts'
import {defaultPartitionRules, type PartitionRules} from './rules.ts'
import {Transactions} from './transactions.ts'

/** The applied state of a partition's replica. It depends on the committed entries alone. */
export class AppliedState {
  nextOffset: Offset = 0
  /** The batches that are in the log. */
  readonly batches = new BatchIndex()
  readonly producers = new Producers()
  readonly transactions = new Transactions()
  /** The earlier batches that survived compaction. */
  readonly kept = new KeptBatches()
  /** The newest compaction command. */
  compaction: CompactionState | undefined
  #epochs: Array<{epoch: Term; startOffset: Offset}> = []
  #digest = 0
  #logStart: Offset = 0
  readonly #topic: string
  readonly #partition: number
  /** Only for topics that keep the newest record of each key. */
  readonly values: LastValues | undefined

  constructor(topic: string, partition: number) {
    this.#topic = topic
    this.#partition = partition
    this.values = keepsValues(topic) ? new LastValues() : undefined
  }

  get epochs(): ReadonlyArray<{epoch: Term; startOffset: Offset}> {
    return this.#epochs
  }

  /** The same on every replica that applied the same entries. 32 bits are enough to notice accidental differences. */
  get digest(): number {
    return this.#digest
  }

  /** The first offset that clients see. */
  get logStartOffset(): Offset {
    // A compaction leaves gaps, and the log start where it was.
    if (this.kept.length > 0) return this.#logStart
    return Math.max(this.#logStart, this.batches.firstOffset ?? this.nextOffset)
  }

  /** `recovered`: the last index that was found in the log at the start. */
  apply(entry: Entry, recovered: Index = 0, rules: PartitionRules = defaultPartitionRules): void {
    const last = this.#epochs[this.#epochs.length - 1]
    if (!last || entry.term > last.epoch) this.#epochs.push({epoch: entry.term, startOffset: this.nextOffset})
    if (entry.type === EntryType.Normal && entry.context[0] === CONTEXT_LOG_START[0]) {
      const offset = decodeLogStart(entry.data)
      this.#logStart = Math.max(this.#logStart, Math.min(offset, this.nextOffset))
      this.transactions.forgetBelow(this.#logStart)
      this.kept.dropBelow(this.#logStart)
      this.#digest = mixed(this.#digest, entry.index, entry.term, offset >>> 0)
      return
    }
    if (entry.type === EntryType.Normal && entry.context[0] === CONTEXT_COMPACTION[0]) {
      const command = decodeCompactionOrder(entry.data)
      this.compaction = applyCompaction(this.compaction, command, this.#logStart)
      this.#digest = mixed(this.#digest, entry.index, entry.term, command.index >>> 0)
      return
    }
    if (entry.type !== EntryType.Normal || entry.context[0] !== CONTEXT_BATCH[0]) {
      this.#digest = mixed(this.#digest, entry.index, entry.term, 0)
      return
    }
    const header = readBatchHeader(entry.data, 0)
    invariant(header.baseOffset === this.nextOffset, 'base offset is the next offset on apply', {
      topic: this.#topic,
      partition: this.#partition,
      index: entry.index,
      baseOffset: header.baseOffset,
      nextOffset: this.nextOffset,
    })
    const count = header.lastOffsetDelta + 1
    this.batches.add(entry.index, header.baseOffset, rules.timeOf(entry.index, recovered, header.maxTimestamp))
    const remembers = rules.remembers(entry.index, recovered)
    if (header.control) this.#end(entry.data, remembers)
    else {
      if (remembers) this.producers.add(producerBatchOf(header), header.baseOffset)
      if (header.transactional) this.transactions.begin(header.producerId, header.baseOffset)
    }
    this.values?.apply(entry.data)
    this.nextOffset += count
    this.#digest = mixed(this.#digest, entry.index, entry.term, header.crc)
  }

  /** Applies a control batch. */
  #end(batch: Uint8Array, remembers: boolean): void {
    const marker = readMarker(batch)
    if (!marker) return
    if (remembers) this.producers.end(marker)
    this.transactions.end(marker.producerId, this.nextOffset, marker.committed)
  }

  /** A copy, which does not change when more is applied, without what compactions have kept. */
  state(): PartitionState {
    return {
      logStart: this.#logStart,
      nextOffset: this.nextOffset,
      digest: this.#digest,
      epochs: [...this.#epochs],
      producers: this.producers.all(),
      values: this.values?.all() ?? [],
      aborted: [...this.transactions.aborted],
      undecided: this.values?.undecided() ?? [],
      compaction: this.compaction,
    }
  }

  /** Throws ProtobufError when the bytes are not a snapshot of a partition; then nothing has changed. */
  restore(bytes: Uint8Array): void {
    const state = decodePartitionState(bytes)
    this.#become(state)
    this.kept.replace(state.kept ?? [])
  }

  /** Continues from the states at the ends of the oldest segments: the newest state, and the batches of all of them. */
  resume(
    ends: ReadonlyArray<{state: PartitionState; index: Index; batches: SegmentState['batches']}>,
    recovered: Index,
    rules: PartitionRules = defaultPartitionRules,
  ): void {
    const newest = ends[ends.length - 1]
    const logBegins = this.nextOffset
    this.#become(newest.state)
    // A sidecar may predate the last compaction, and still list aborted transactions whose markers are gone. A consumer
    // that got one would skip everything that its producer has written since.
    this.transactions.forgetBelow(logBegins)
    if (!rules.remembers(newest.index, recovered)) this.producers.restore([])
    for (const {batches} of ends)
      for (const [i, index] of batches.indexes.entries())
        this.batches.add(index, batches.baseOffsets[i], rules.timeOf(index, recovered, batches.maxTimestampsMs[i]))
  }

  #become(state: PartitionState): void {
    const {digest, epochs, logStart, nextOffset, producers} = state
    this.nextOffset = nextOffset
    this.#logStart = logStart
    this.#digest = digest
    this.#epochs = [...epochs]
    this.producers.restore(producers)
    this.transactions.restore(producers, state.aborted)
    this.values?.restore(state)
    this.compaction = state.compaction
    this.kept.dropBelow(logStart)
    this.batches.dropTo(Number.MAX_SAFE_INTEGER)
  }

  /** The log now begins after `index`, with this state. */
  compacted(index: Index, {kept = [], nextOffset}: PartitionState): void {
    this.kept.replace(kept)
    this.kept.dropBelow(this.#logStart)
    this.batches.dropTo(index)
    this.transactions.forgetBelow(nextOffset)
  }

  /** The log now begins after `index`. */
  dropped(index: Index): void {
    this.batches.dropTo(index)
    this.transactions.forgetBelow(this.logStartOffset)
  }
}

function mixed(digest: number, index: Index, term: Term, crc: number): number {
  let h = Math.imul(digest ^ (index >>> 0), 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 13) ^ (term >>> 0), 0xc2b2ae35)
  h = Math.imul(h ^ (h >>> 16) ^ crc, 0x27d4eb2f)
  return (h ^ (h >>> 15)) >>> 0
}
