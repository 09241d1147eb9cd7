import {hex32} from '../../../base/bytes.ts'
import type {PartitionState} from '../../../base/contracts/node-state.ts'
import type {Index, NodeId, Offset, Term} from '../../../base/ids.ts'
import {invariant} from '../../../base/invariant.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import {type BatchRefusal, readBatchHeader, stampBatch} from '../../../protocol/kafka/record-batch.ts'
import {readMarker} from '../../../protocol/kafka/transaction-marker.ts'
import {encodeCompactionOrder} from '../../../protocol/wal/compaction.ts'
import type {Entry} from '../../../protocol/wal/eraftpb.ts'
import {CONTEXT_BATCH, CONTEXT_COMPACTION, CONTEXT_LOG_START} from '../../../protocol/wal/metadata-command.ts'
import {decodePartitionState, encodePartitionState} from '../../../protocol/wal/partition-state.ts'
import type {SegmentState} from '../../../protocol/wal/sidecar.ts'
import {encodeLogStart} from '../../formats/log-start.ts'
import type {AppendOptions, AppendResult, Partition, PartitionRead, PartitionRefusal, ProducerView} from '../backend.ts'
import type {Group} from '../group/group.ts'
import type {StateMachine} from '../group/state-machine.ts'
import {sameNodes} from '../members/next-change.ts'
import {FRAME_BYTES_MAX} from '../peers/frame.ts'
import {AppliedState} from './applied.ts'
import {beginning} from './compact-log.ts'
import {Compacting, type CompactingHost} from './compacting.ts'
import type {CompactionPolicy} from './compaction-rule.ts'
import {Gate} from './gate.ts'
import {type Permit, type PermitRequest, type ProducersOverlay, producerBatchOf} from './producers.ts'
import {type RetentionPolicy, wantedLogStart} from './retention-rule.ts'
import {type Acks, defaultPartitionRules, type PartitionRules} from './rules.ts'
import {newestTimestamp, offsetForTimestamp} from './time-search.ts'
import {Trimming} from './trimming.ts'

/** An entry is sent whole, in one frame with what was gathered before it. */
const REPLICATED_BYTES_MAX = FRAME_BYTES_MAX - 512 * 1024

/** What a partition uses of its node. */
export interface PartitionHost extends CompactingHost {
  now(): number
  diskFull(): boolean
  /** The replica starts or stops leading. */
  leadership(partition: PartitionReplica, leading: boolean, epoch: Term): void
}

export interface PartitionSettings {
  /** Default: the correct rules. */
  rules?: PartitionRules
  minInsyncReplicas: number
  replicaLagTimeMaxMs: number
}

/** Records that a policy says to delete. It is valid only in the turn in which it was computed. */
export interface Deletion {
  propose(): void
}

/** A batch that this leader has proposed and that is not applied yet. */
interface Pending {
  index: Index
  baseOffset: Offset
  /** The pending acks=all responses for this batch, including its retries. */
  settle: Array<(result: AppendResult | PartitionRefusal) => void>
}

/**
 * One replica of a topic partition: the state machine of its group.
 *
 * A leader also has an append state (next offset, producer table): the applied state plus its own proposals. It accepts
 * its first write once an entry of its own term is applied, so no entry of another term can intervene. The append state
 * is dropped when it stops leading.
 */
export class PartitionReplica implements Partition, StateMachine {
  readonly topic: string
  readonly partition: number
  readonly topicId: string
  readonly #bornReplicas: readonly NodeId[]
  readonly #node: NodeId
  readonly #host: PartitionHost
  readonly #settings: PartitionSettings
  readonly #rules: PartitionRules
  #group: Group | undefined

  readonly #applied: AppliedState
  readonly #trimming: Trimming
  readonly #compacting: Compacting

  // The leader's own state, valid while it leads in #leadingTerm.
  #leadingTerm: Term = 0
  #appendOffset: Offset = 0
  #overlay: ProducersOverlay | undefined
  #pending: Pending[] = []
  #untilSynced: Array<{index: Index; settle: (result: AppendResult | PartitionRefusal) => void; baseOffset: Offset}> =
    []
  #untilReplicated: Array<{index: Index; pending: Pending}> = []
  #deleting: Array<{index: Index; settle: (result: {logStartOffset: Offset} | PartitionRefusal) => void}> = []
  /** The log start has moved: segments may be removed. */
  #trims = false
  #fetches: Array<{offset: Offset; run: () => void; committed: boolean}> = []
  readonly #gate = new Gate(() => this.#appendsWait())

  constructor(
    at: {topic: string; topicId: string; partition: number; replicas: readonly NodeId[]; node: NodeId},
    host: PartitionHost,
    settings: PartitionSettings,
  ) {
    this.topic = at.topic
    this.topicId = at.topicId
    this.partition = at.partition
    this.#bornReplicas = at.replicas
    this.#node = at.node
    this.#host = host
    this.#settings = settings
    this.#rules = settings.rules ?? defaultPartitionRules
    this.#applied = new AppliedState(at.topic, at.partition)
    const group = (): Group => this.group
    this.#compacting = new Compacting(at, this.#applied, group, host, this.#rules.newer)
    this.#trimming = new Trimming(this.#applied, group, () => this.#compacting.pending)
  }

  attach(group: Group): void {
    this.#group = group
  }

  get group(): Group {
    invariant(this.#group, 'a partition has its group before it is used', {topic: this.topic})
    return this.#group
  }

  /** The assigned replicas in their order; when the members have changed, the voters, sorted. */
  get replicas(): readonly NodeId[] {
    const {voters} = this.group
    const born = this.#bornReplicas
    return sameNodes(voters, born) ? born : voters
  }

  get leader(): NodeId {
    return this.group.raft.leader
  }

  get epoch(): Term {
    return this.group.raft.term
  }

  get serving(): boolean {
    return this.#leadingTerm !== 0 && this.group.serving
  }

  async leadsStill(): Promise<boolean> {
    return (await this.group.leadsStill()) && this.leading
  }

  async readable(): Promise<boolean> {
    return this.group.raft.role === 'leader' && (await this.group.readable()) && this.leading
  }

  handOverTo(node: NodeId): boolean {
    return this.group.handOverTo(node)
  }

  get leading(): boolean {
    return this.#leadingTerm !== 0
  }

  get highWatermark(): Offset {
    return this.#rules.shown.highWatermark(this.#applied.nextOffset, this.#applied.batches)
  }

  get lastStableOffset(): Offset {
    const {highWatermark, logStartOffset} = this
    const {openFrom} = this.#applied.transactions
    return this.#rules.stable(highWatermark, openFrom === undefined ? undefined : Math.max(openFrom, logStartOffset))
  }

  get logStartOffset(): Offset {
    return this.#applied.logStartOffset
  }

  get logEndOffset(): Offset {
    return this.leading ? this.#appendOffset : this.#applied.nextOffset
  }

  // StateMachine

  apply(entries: readonly Entry[]): void {
    const {logStartOffset} = this
    const recovered = this.group.log.report?.lastIndex ?? 0
    if (entries.length > 0) this.#compacting.before(entries[0].index)
    for (const entry of entries) {
      // A topic that keeps the newest record of each key is compacted by the number of entries.
      if (!this.#applied.values) this.#trimming.before(entry)
      this.#applied.apply(entry, recovered, this.#rules)
      this.#committed(entry.index)
    }
    if (this.logStartOffset > logStartOffset) this.#trims = true
    if (this.#fetches.length > 0) this.#wakeFetches()
  }

  snapshot(): Uint8Array {
    return encodePartitionState(beginning(this.#applied.state(), 0))
  }

  restore(state: Uint8Array): void {
    this.#applied.restore(state)
    this.#trimming.restored()
  }

  resume(states: readonly SegmentState[], recovered: Index): void {
    const ends = states.map(({batches, state: {data, metadata}}) => ({
      ...metadata,
      batches,
      state: decodePartitionState(data),
    }))
    this.#applied.resume(ends, recovered, this.#rules)
    this.#trimming.resumed(ends)
    this.#compacting.resumed(ends)
  }

  dropped(index: Index): void {
    this.#applied.dropped(index)
  }

  /**
   * The leader's own batch at `index` is committed, which means synced on a majority. It is acknowledged once it is
   * also on min.insync.replicas.
   */
  #committed(index: Index): void {
    const {logStartOffset} = this
    while (this.#deleting.length > 0 && this.#deleting[0].index <= index)
      this.#deleting.shift()?.settle({logStartOffset})
    const first = this.#pending[0]
    if (!first || first.index !== index || this.#leadingTerm === 0) return
    this.#pending.shift()
    if (first.settle.length === 0) return
    if (this.#syncedReplicas(index) >= this.#settings.minInsyncReplicas) this.#respond(first)
    else this.#untilReplicated.push({index, pending: first})
  }

  #respond(pending: Pending): void {
    for (const settle of pending.settle) settle(this.#result(pending.baseOffset))
  }

  #result(baseOffset: Offset): AppendResult {
    return {baseOffset, logStartOffset: this.logStartOffset}
  }

  #syncedReplicas(index: Index): number {
    let count = 0
    for (const p of this.group.raft.progress.values()) if (p.match >= index) count++
    return count
  }

  afterTurn(): void {
    const {group} = this
    this.#compacting.run()
    if (this.#trims) {
      this.#trims = false
      void this.#trimming.trim()
    }
    const leads = group.leading
    const {term} = group.raft
    if (leads && this.#leadingTerm !== term) {
      if (this.#leadingTerm !== 0) this.#stopLeading()
      this.#leadingTerm = term
      this.#appendOffset = this.#applied.nextOffset
      this.#overlay = this.#applied.producers.overlay()
      this.#host.leadership(this, true, term)
    } else if (!leads && this.#leadingTerm !== 0) this.#stopLeading()
    if (leads) this.#acknowledgeWrites()
    this.#gate.admitWaiting()
  }

  /** Acknowledges the writes that are ready. */
  #acknowledgeWrites(): void {
    const {group} = this
    if (this.#untilSynced.length > 0) {
      const {syncedIndex} = group.log
      while (this.#untilSynced.length > 0 && this.#untilSynced[0].index <= syncedIndex) {
        const waiting = this.#untilSynced.shift()
        waiting?.settle(this.#result(waiting.baseOffset))
      }
    }
    while (
      this.#untilReplicated.length > 0 &&
      this.#syncedReplicas(this.#untilReplicated[0].index) >= this.#settings.minInsyncReplicas
    )
      this.#respond((this.#untilReplicated.shift() as {pending: Pending}).pending)
  }

  /** This node can no longer determine the outcome of its pending writes. */
  #stopLeading(): void {
    const term = this.#leadingTerm
    this.#leadingTerm = 0
    this.#overlay = undefined
    const refused = {error: this.#rules.deposed()}
    const waiting = [...this.#pending, ...this.#untilReplicated.map(w => w.pending)]
    const synced = this.#untilSynced
    this.#pending = []
    this.#untilReplicated = []
    this.#untilSynced = []
    for (const pending of waiting) for (const settle of pending.settle) settle(refused)
    for (const {settle} of [...synced, ...this.#deleting.splice(0)]) settle(refused)
    this.#wakeFetches(true)
    this.#host.leadership(this, false, term)
  }

  stateHash(): string {
    return hex32(this.#applied.digest)
  }

  // Clients

  /**
   * Voters that have everything the leader has committed, or had it within `replica.lag.time.max.ms`. Only the leader
   * knows them.
   */
  isr(): NodeId[] {
    if (!this.leading) return this.leader === 0 ? [] : [this.leader]
    const since = this.#host.now() - this.#settings.replicaLagTimeMaxMs
    return this.replicas.filter(r => r === this.#node || this.group.caughtUpMs(r) >= since)
  }

  refusalOf(batch: Uint8Array): BatchRefusal | undefined {
    return this.#rules.refusal(batch)
  }

  /**
   * Writes wait while a full batch is queued for the disk, and while a new leader applies earlier entries. A connection
   * with waiting requests is not read. On a full disk, all writes are admitted and rejected, because it may stay full.
   */
  #appendsWait(): boolean {
    const {log, raft} = this.group
    if (this.#host.diskFull() || raft.role !== 'leader' || this.group.closed) return false
    return this.#overlay === undefined || log.backpressured
  }

  append(batch: Uint8Array, acks: Acks, options?: AppendOptions): Promise<AppendResult | PartitionRefusal> {
    return this.#gate.enter(() => this.#append(batch, acks, options))
  }

  permit(request: PermitRequest): Permit | undefined {
    return this.#overlay?.permit(request)
  }

  producers(): ProducerView[] {
    return this.#applied.producers.all().map(({batches, coordinatorEpoch, epoch, id, lastTimestampMs, openFrom}) => ({
      producerId: id,
      epoch,
      lastSequence: batches[batches.length - 1]?.lastSequence ?? -1,
      lastTimestampMs: lastTimestampMs ?? -1,
      coordinatorEpoch: coordinatorEpoch ?? -1,
      openFrom: openFrom ?? -1,
    }))
  }

  #append(batch: Uint8Array, acks: Acks, options?: AppendOptions): Promise<AppendResult | PartitionRefusal> {
    const overlay = this.#overlay
    if (!overlay || !this.group.leading || (options?.epoch ?? this.#leadingTerm) !== this.#leadingTerm)
      return Promise.resolve({error: KafkaError.NOT_LEADER_OR_FOLLOWER})
    if (this.#host.diskFull())
      return Promise.resolve({error: KafkaError.KAFKA_STORAGE_ERROR, message: 'the disk is full'})
    const {minInsyncReplicas} = this.#settings
    if (acks === -1 && this.isr().length < minInsyncReplicas) {
      const message = `${this.isr().length} replicas in sync, min.insync.replicas is ${minInsyncReplicas}`
      return Promise.resolve({error: KafkaError.NOT_ENOUGH_REPLICAS, message})
    }
    if (batch.length > REPLICATED_BYTES_MAX && this.replicas.length > 1) {
      const message = `${batch.length} bytes, and nodes give each other ${REPLICATED_BYTES_MAX} at most`
      return Promise.resolve({error: KafkaError.MESSAGE_TOO_LARGE, message})
    }
    const header = readBatchHeader(batch, 0)
    const count = header.lastOffsetDelta + 1
    const producer = producerBatchOf(header)
    const marker = header.control ? readMarker(batch) : undefined
    const check = marker ? overlay.checkEnd(marker) : this.#rules.sequence(overlay.check(producer))
    if (check !== 'fresh') {
      if (!('error' in check)) return this.#acknowledgeRetry(check.baseOffset, acks)
      // Another node may lead by now and have the batch before this one; there this sequence is correct.
      const {error} = check
      return this.leadsStill().then(still => ({error: still ? error : KafkaError.NOT_LEADER_OR_FOLLOWER}))
    }
    if (header.transactional && !marker && !overlay.permits(header.producerId, options?.permit))
      // If the permit is void, or predates this replica's knowledge of the producer, the coordinator must be queried
      // again.
      return Promise.resolve({
        error: options && 'permit' in options ? KafkaError.NOT_ENOUGH_REPLICAS : KafkaError.INVALID_TXN_STATE,
      })
    const baseOffset = this.#appendOffset
    stampBatch(batch, baseOffset, this.#leadingTerm)
    const proposed = this.group.propose(batch, CONTEXT_BATCH)
    if ('dropped' in proposed)
      return Promise.resolve({
        error: proposed.dropped === 'full' ? KafkaError.REQUEST_TIMED_OUT : KafkaError.NOT_LEADER_OR_FOLLOWER,
      })
    this.#appendOffset += count
    if (marker) overlay.end(marker)
    else overlay.add(producer, baseOffset)
    const pending: Pending = {index: proposed.index, baseOffset, settle: []}
    this.#pending.push(pending)
    const after = this.#rules.acknowledgesAfter(acks, options?.internal ?? false)
    if (after === 0) return Promise.resolve(this.#result(baseOffset))
    return new Promise(settle => {
      if (after === 1) this.#untilSynced.push({index: proposed.index, baseOffset, settle})
      else pending.settle.push(settle)
    })
  }

  async deleteBefore(offset: Offset): Promise<{logStartOffset: Offset} | PartitionRefusal> {
    if (!(await this.leadsStill())) return {error: KafkaError.NOT_LEADER_OR_FOLLOWER}
    const {highWatermark, logStartOffset} = this
    const to = offset === -1 ? highWatermark : offset
    if (to < 0 || to > highWatermark) return {error: KafkaError.OFFSET_OUT_OF_RANGE}
    if (to <= logStartOffset) return {logStartOffset}
    const proposed = this.group.propose(encodeLogStart(to), CONTEXT_LOG_START)
    if ('dropped' in proposed) return {error: KafkaError.NOT_LEADER_OR_FOLLOWER}
    return new Promise(settle => this.#deleting.push({index: proposed.index, settle}))
  }

  /** Removes the segments that could not be removed when the log start moved. */
  retryTrimming(): void {
    void this.#trimming.trim()
  }

  /** Repeats a compaction whose result did not fit on the disk. */
  retryCompaction(): void {
    this.#compacting.again()
  }

  /** The move of the log start that the policy calls for. Undefined if there is none, or this replica does not lead. */
  dueRetention(policy: RetentionPolicy, nowMs: number): Deletion | undefined {
    if (!this.serving) return undefined
    const to = wantedLogStart(this.#trimming.segments(), policy, nowMs)
    if (to === undefined || to <= this.logStartOffset) return undefined
    return {propose: () => void this.deleteBefore(to)}
  }

  /** The compaction that the policy calls for. Undefined if there is none, or this replica does not lead. */
  dueCompaction(policy: CompactionPolicy, nowMs: number): Deletion | undefined {
    if (!this.serving) return undefined
    const command = this.#compacting.wanted(this.lastStableOffset, policy, nowMs)
    return command && {propose: () => void this.group.propose(encodeCompactionOrder(command), CONTEXT_COMPACTION)}
  }

  /** Handles a retry of a batch that is in the log: it waits for the same commit or sync. */
  #acknowledgeRetry(baseOffset: Offset, acks: -1 | 0 | 1): Promise<AppendResult | PartitionRefusal> {
    const waiting =
      this.#pending.find(p => p.baseOffset === baseOffset) ??
      this.#untilReplicated.find(w => w.pending.baseOffset === baseOffset)?.pending
    if (!waiting || acks === 0) return Promise.resolve(this.#result(baseOffset))
    if (acks === -1) return new Promise(settle => waiting.settle.push(settle))
    const {index} = waiting
    if (index <= this.group.log.syncedIndex) return Promise.resolve(this.#result(baseOffset))
    return new Promise(settle => {
      // Sorted by index, so that the first one that waits is also synced first.
      const at = this.#untilSynced.findIndex(w => w.index > index)
      this.#untilSynced.splice(at < 0 ? this.#untilSynced.length : at, 0, {index, baseOffset, settle})
    })
  }

  async read(offset: Offset, maxBytes: number, committed = false): Promise<PartitionRead | PartitionRefusal> {
    const {batches, epochs, kept, transactions} = this.#applied
    const {highWatermark, lastStableOffset, logStartOffset} = this
    if (offset < logStartOffset || offset > highWatermark) return {error: KafkaError.OFFSET_OUT_OF_RANGE}
    const end = committed ? lastStableOffset : highWatermark
    const known = {highWatermark, lastStableOffset, logStartOffset}
    const first =
      offset >= end ? undefined : this.#rules.begins(batches, offset, epochs[epochs.length - 1]?.startOffset ?? 0)
    const {all} = kept
    const {batches: found, bytes, ends} = kept.read(offset, Math.max(1, maxBytes))
    if (offset >= end || (first === undefined && found.length === 0)) return {batches: [], aborted: [], ...known}
    const budget = maxBytes - bytes
    const {log} = this.group
    // The last stable offset is where a batch begins.
    const last = end < highWatermark ? (batches.holding(end) ?? 1) - 1 : this.#rules.shown.lastIndex(batches, log)
    const continues = first !== undefined && ends && (bytes === 0 || budget > 0)
    const entries = continues ? await log.read(first, last + 1, Math.max(1, budget)) : []
    // The log start advanced during the read, so its aborted transactions are no longer known.
    if (offset < this.logStartOffset) return {error: KafkaError.OFFSET_OUT_OF_RANGE}
    // It was compacted, and the surviving batches are available now or shortly.
    if (kept.all !== all) return this.read(offset, maxBytes, committed)
    if (continues && entries.length === 0 && bytes === 0) {
      if (!this.#applied.compaction || this.group.closed) return {error: KafkaError.OFFSET_OUT_OF_RANGE}
      await this.#host.pause()
      return this.read(offset, maxBytes, committed)
    }
    for (const {context, data} of entries) {
      if (context[0] !== CONTEXT_BATCH[0]) continue
      if (bytes > 0 && data.length > budget) break
      found.push(data)
    }
    const served = this.#rules.served(found)
    const aborted = committed ? this.#rules.aborted(transactions.abortedWithin(offset, endOf(served) ?? end)) : []
    return {batches: served, aborted, ...known}
  }

  compacted(): ReturnType<Partition['compacted']> {
    const {values} = this.#applied
    return {values: values?.all() ?? [], undecided: values?.undecided() ?? []}
  }

  whenAbove(offset: Offset, run: () => void, committed = false): () => void {
    // The high watermark may have moved, or this replica may have stopped to lead, since the caller checked.
    if (!this.leading || (committed ? this.lastStableOffset : this.highWatermark) > offset) {
      run()
      return () => undefined
    }
    const waiting = {offset, run, committed}
    this.#fetches.push(waiting)
    return () => {
      const at = this.#fetches.indexOf(waiting)
      if (at >= 0) this.#fetches.splice(at, 1)
    }
  }

  #wakeFetches(all = false): void {
    const {highWatermark, lastStableOffset} = this
    const ready = this.#fetches.filter(f => all || f.offset < (f.committed ? lastStableOffset : highWatermark))
    if (ready.length === 0) return
    this.#fetches = this.#fetches.filter(f => !ready.includes(f))
    for (const {run} of ready) run()
  }

  offsetForTimestamp(timestampMs: number): Promise<{offset: Offset; timestampMs: number}> {
    return offsetForTimestamp(this.#applied, this.group.log, timestampMs, this.logStartOffset)
  }

  newestTimestamp(): Promise<{offset: Offset; timestampMs: number}> {
    return newestTimestamp(this.#applied, this.group.log)
  }

  endOffsetForEpoch(epoch: Term): {epoch: Term; endOffset: Offset} {
    let at = this.#applied.epochs.length - 1
    while (at >= 0 && this.#applied.epochs[at].epoch > epoch) at--
    if (at < 0 || epoch > this.epoch) return {epoch: -1, endOffset: -1}
    const next = this.#applied.epochs[at + 1]
    return {epoch: this.#applied.epochs[at].epoch, endOffset: next ? next.startOffset : this.logEndOffset}
  }

  state(): PartitionState {
    return {
      topic: this.topic,
      partition: this.partition,
      leader: this.leader,
      epoch: this.epoch,
      replicas: [...this.replicas],
      isr: this.isr(),
      highWatermark: this.highWatermark,
      logEndOffset: this.logEndOffset,
      logStartOffset: this.logStartOffset,
    }
  }
}

/** The offset after the last of these batches. */
function endOf(batches: readonly Uint8Array[]): Offset | undefined {
  if (batches.length === 0) return undefined
  const {baseOffset, lastOffsetDelta} = readBatchHeader(batches[batches.length - 1])
  return baseOffset + lastOffsetDelta + 1
}
