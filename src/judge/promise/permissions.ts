// The one place that decides whether an anomaly is permitted. Its inputs are the promise that the cluster is held to,
// and what happened to the replicas of the affected partition at that time.

import {type GroupName, type NodeId, OFFSETS_TOPIC} from '../../base/ids.ts'
import {majorityOf} from '../../base/majority.ts'
import {removedAnything} from '../../contracts/power-loss.ts'
import {isDamage} from '../damage.ts'
import type {About, DurabilityPromise, Evidence, FaultRecord, Operation} from '../evidence.ts'
import type {Anomaly, AnomalyKind} from '../history.ts'
import {coordinatorPartition} from './coordinator-partition.ts'
import {endOf, OBSERVATION_LAG_MS, PartitionTimeline, type Period} from './timeline.ts'

export type Decision =
  | {is: 'violation'}
  /** Data is gone, or the anomaly follows from that, and the promise does not cover these faults. */
  | {is: 'permitted loss'; why: string}
  /** No data is gone: a response was out of date, in a way that the engine documents. */
  | {is: 'documented'; why: string}
  /** The evidence neither explains it nor shows a broken promise. */
  | {is: 'undecided'; why: string}

const VIOLATION: Decision = {is: 'violation'}

/** What clients see when the end of a log is lost and its offsets are used again. */
const FOLLOWS_LOSS: ReadonlySet<AnomalyKind> = new Set([
  'vanished',
  'inconsistent-offsets',
  'duplicate',
  'retry-refused',
  'nonmonotonic-send',
  'realtime-order',
  'stale-high-watermark',
  'stale-end',
  'high-watermark-regress',
  'offset-beyond-log',
])

/** A replica may apply or write a committed record this much later than the client learns of the commit. */
const WRITE_LAG_MS = 3_000
/** For runs that did not record `log.flush.start.offset.checkpoint.interval.ms`: its default. */
const LOG_START_CHECKPOINT_MS = 60_000
/**
 * A former leader serves reads as a follower, and keeps its high watermark until its first fetch succeeds
 * (UnifiedLog.maybeUpdateHighWatermark). That may take one `replica.fetch.backoff.ms`, 1 s by default.
 */
const FIRST_FETCH_MS = 2_000

/** Sources are those of Apache Kafka 4.3.1; docs/promises.md explains each. */
const DOCUMENTED = {
  highWatermark: 'the high watermark lags around a leader change (KIP-207; Partition.fetchOffsetForTimestamp)',
  concurrentCommit: 'a fetch reports the high watermark from before it read the records (Partition.readRecords)',
  logStart:
    'all in-sync replicas crashed before the log start offset was checkpointed (UnifiedLog.maybeIncrementLogStartOffset)',
  groupOffset: 'a new coordinator responds from its lagging high watermark (CoordinatorLoaderImpl)',
} as const
const OWN_CLIENT_LAG = 'the end of a log lags around a leader change, because reads do not ask a quorum'

export class Permissions {
  readonly #evidence: Evidence
  readonly #about: About
  readonly #promise: DurabilityPromise
  readonly #timelines = new Map<GroupName, PartitionTimeline>()
  #byNumber: Map<number, Operation> | undefined
  #offsetsPartitions: number | undefined

  constructor(evidence: Evidence, about: About) {
    this.#evidence = evidence
    this.#about = about
    this.#promise = about.promise ?? {}
  }

  decide(anomaly: Anomaly): Decision {
    this.#byNumber ??= new Map(this.#evidence.history.map(o => [o.number, o]))
    const operations = anomaly.operations.flatMap(n => this.#byNumber?.get(n) ?? [])
    if (operations.length === 0) return VIOLATION
    if (anomaly.lost) return this.#lostRecord(anomaly.key, anomaly.lost, operations)
    const loss = this.#followsLoss(anomaly, operations)
    if (loss !== undefined) return {is: 'permitted loss', why: loss}
    const documented = this.#documented(anomaly, operations)
    return documented === undefined ? VIOLATION : {is: 'documented', why: documented}
  }

  /** Two operations contradict each other, and between them the partition was permitted to lose its end. */
  #followsLoss(anomaly: Anomaly, operations: readonly Operation[]): string | undefined {
    const isGroupOffset = anomaly.kind === 'group-offset-regress' || anomaly.kind === 'stale-group-offset'
    if ((!isGroupOffset && !FOLLOWS_LOSS.has(anomaly.kind)) || anomaly.inFinalLog) return undefined
    if (operations.length < 2) return undefined
    const partition = isGroupOffset ? this.#offsetsPartition(operations[0]) : anomaly.key
    const period = {fromMs: Math.min(...operations.map(writtenAt)), toMs: Math.max(...operations.map(endedAt))}
    return this.whyCopiesAreGone(
      partition,
      period,
      operations
        .map(confirmedAt)
        .sort((a, b) => a - b)
        .at(-2),
    )
  }

  /** How many replicas must hold a record before it is acknowledged with acks=all. */
  requiredCopies(replicas: number): number {
    return Math.min(replicas, this.#promise.inSyncMin ?? majorityOf(replicas))
  }

  /**
   * Why data committed at `fromMs` may be gone at `toMs`: at one moment in between, faults had destroyed every copy
   * that the promise requires. Undefined: some copy must have survived. `committedMs`: the latest time at which it
   * was committed, if that is not `fromMs`.
   */
  whyCopiesAreGone(partition: GroupName, period: Period, committedMs = period.fromMs): string | undefined {
    if (this.#onlyCopyWasDamaged(partition, period)) return 'its only copy was damaged'
    if (this.#allCopiesHit(partition, period, isWipe)) return 'the disks with its copies were wiped'
    const wasRemoved = (untilThen: Period): boolean => this.#couldRemoveCopies(partition, untilThen, committedMs)
    const isGone =
      this.#timeline(partition)
        .faultsIn(period)
        .some(f => this.#crashStateLoses(partition, f, committedMs)) ||
      this.#allCopiesHit(partition, period, f => !f.kept && this.#destroys(partition, f), wasRemoved)
    return isGone ? `no fsync before the ack; ${this.#promise.unsynced?.setting} prevents it` : undefined
  }

  /**
   * In a crash state all nodes stop at once, and the trace tells what each disk holds. Raft loses a record only if a
   * majority lacks it. Kafka removes each broker that shut down uncleanly from the ISR and the eligible replicas
   * (KIP-966; ReplicationControlManager.handleBrokerShutdown). It then elects the last leader, which any replica may
   * have become, without comparing logs (PartitionChangeBuilder.canElectLastKnownLeader).
   */
  #crashStateLoses(partition: GroupName, fault: FaultRecord, committedMs: number): boolean {
    if (!fault.kept || !this.#destroys(partition, fault)) return false
    const {replicas} = this.#timeline(partition)
    const lacking = fault.kept.filter(
      ({node, untilMs}) => replicas.includes(node) && untilMs < Math.min(committedMs, fault.atMs),
    )
    const removed = lacking.filter(({node}) => fault.removed?.some(r => r.node === node && removedAnything(r)))
    if (removed.length < (this.#promise.survivesOneNode ? 2 : 1)) return false
    if (this.#promise.inSyncMin !== undefined) return true
    const majority = majorityOf(Math.min(replicas.length, this.#about.replicas))
    return lacking.length >= majority
  }

  #onlyCopyWasDamaged(partition: GroupName, period: Period): boolean {
    const timeline = this.#timeline(partition)
    return timeline.replicas.length === 1 && timeline.faultsIn(period).some(f => isLastingDamage(f) && !isWipe(f))
  }

  /** The replicas that may lack at `toMs` what was committed at `fromMs`. */
  withoutCopy(partition: GroupName, period: Period, committedMs = period.fromMs): NodeId[] {
    return this.#timeline(partition).withoutCopy(
      period,
      (fault, node) => isLastingDamage(fault) || this.#copyAfter(partition, fault, node, committedMs) !== 'kept',
    )
  }

  /**
   * Did the faults remove enough to explain a loss? With an ISR, the one replica that is elected decides what the log
   * holds. With Raft, a replica that has the record does not vote for one that lacks it.
   */
  #couldRemoveCopies(partition: GroupName, period: Period, committedMs: number): boolean {
    const timeline = this.#timeline(partition)
    const isRemoved = (f: FaultRecord, node: NodeId): boolean =>
      this.#copyAfter(partition, f, node, committedMs) === 'removed'
    if (
      !timeline
        .faultsIn(period)
        .some(f => f.nodes.some(n => timeline.replicasAt(f.atMs).includes(n) && isRemoved(f, n)))
    )
      return false
    if (this.#promise.inSyncMin !== undefined) return true
    return this.withoutCopy(partition, period, committedMs).length >= this.requiredCopies(timeline.replicas.length)
  }

  /** What a fault may have done to a node's copy of something that was committed by this time. */
  #copyAfter(
    partition: GroupName,
    fault: FaultRecord,
    node: NodeId,
    committedMs: number,
  ): 'removed' | 'not written yet' | 'kept' {
    if (!this.#destroys(partition, fault)) return 'kept'
    // A wipe, or a power loss in a run from before removals were recorded.
    if (!fault.removed) return 'removed'
    const writtenMs =
      this.#timeline(partition).wroteCopyBy(
        node,
        committedMs,
        fault,
        f => isDamage(f) || this.#destroys(partition, f),
      ) + WRITE_LAG_MS
    const reaches = fault.removed.some(
      r => r.node === node && removedAnything(r) && writtenMs >= fault.atMs - (r.ageMs ?? Infinity),
    )
    if (reaches) return 'removed'
    return writtenMs >= fault.atMs ? 'not written yet' : 'kept'
  }

  #destroys(partition: GroupName, fault: FaultRecord): boolean {
    const {unsynced} = this.#promise
    const isUnsynced = unsynced !== undefined && !unsynced.exceptTopics.some(t => partition.startsWith(`${t}/`))
    return isWipe(fault) || (isUnsynced && fault.what === 'power loss')
  }

  #allCopiesHit(
    partition: GroupName,
    period: Period,
    destroys: (fault: FaultRecord) => boolean,
    explains: (untilThen: Period) => boolean = () => true,
  ): boolean {
    const timeline = this.#timeline(partition)
    return timeline
      .faultsIn(period)
      .filter(destroys)
      .some(fault => {
        const untilThen = {fromMs: period.fromMs, toMs: endOf(fault)}
        const replicas = timeline.replicasAt(untilThen.toMs)
        const hit = timeline.withoutCopy(untilThen, destroys)
        if (hit.length < this.requiredCopies(replicas.length)) return false
        if (this.#promise.survivesOneNode && hit.length < 2) return false
        if (!explains(untilThen)) return false
        // With an ISR, the acknowledgement promises a copy on each of its members, not only on the minimum.
        const hasIsr = this.#promise.inSyncMin !== undefined
        return !hasIsr || replicas.every(node => hit.includes(node) || timeline.wasOutsideIsr(node, untilThen))
      })
  }

  #lostRecord(partition: GroupName, lost: NonNullable<Anomaly['lost']>, operations: readonly Operation[]): Decision {
    const period = {fromMs: Math.min(...operations.map(writtenAt)), toMs: lost.goneAtMs}
    const mayLoseTopic = this.#about.engine?.rules.createsBeforeFsync || this.#onlyCopyWasDamaged(partition, period)
    if (lost.topicMissing && !mayLoseTopic) return VIOLATION
    const why = this.whyCopiesAreGone(partition, period, Math.min(...operations.map(confirmedAt)))
    if (why !== undefined) return {is: 'permitted loss', why}
    const [send] = operations
    // A record that a consumer saw was committed, whatever its producer had asked for.
    return send.acks === 1 && !lost.wasRead ? this.#lostByLeader(partition, send) : VIOLATION
  }

  /** acks=1 promises the leader's copy only, which is dropped when another replica leads before it has fetched it. */
  #lostByLeader(partition: GroupName, send: Operation): Decision {
    const timeline = this.#timeline(partition)
    if (this.#promise.survivesOneNode && !this.#promise.coversAcks1) return {is: 'permitted loss', why: 'acks=1'}
    if (this.#promise.coversAcks1 || timeline.replicas.length === 1) return VIOLATION
    if (this.#about.faultsUnrecorded) return {is: 'undecided', why: 'acks=1, and the faults were not recorded'}
    const {leaderWithinMs} = this.#about
    const around = {fromMs: send.invokedAtMs - OBSERVATION_LAG_MS, toMs: endedAt(send) + leaderWithinMs}
    const faults = timeline.faultsIn(around)
    // Until the followers can fetch again, the leader's copy stays the only one.
    const isAlone = timeline.inSyncAt(endedAt(send)) <= 1
    const toMs = isAlone ? Infinity : Math.max(around.toMs, ...faults.map(endOf))
    const exposed = {fromMs: send.invokedAtMs, toMs}
    if (!timeline.leaderDisturbed(exposed)) return VIOLATION
    return timeline.faultsIn({...around, toMs}).length > 0
      ? {is: 'permitted loss', why: 'acks=1, and the leader failed before replicating; acks=all prevents it'}
      : {is: 'undecided', why: 'acks=1, and the leader changed without an injected fault'}
  }

  #documented({kind, key, offset = 0}: Anomaly, operations: readonly Operation[]): string | undefined {
    const rules = this.#about.engine?.rules
    const [earlier, later = earlier] = operations
    if (kind === 'deleted-read')
      return this.mayForgetLogStart(key, endedAt(earlier), endedAt(later)) ? DOCUMENTED.logStart : undefined
    if (!rules?.highWatermarkMayLag) return undefined
    if (kind === 'stale-high-watermark' && this.#mayLag(key, earlier, later, FIRST_FETCH_MS))
      return this.#about.lacks?.['kafka-protocol'] ? OWN_CLIENT_LAG : DOCUMENTED.highWatermark
    // Each response contradicts the operation before it. The history does not always show which one is stale.
    const lags = (response: Operation, at: number): boolean =>
      at > 0 && this.#coordinatorMayLag(operations[at - 1], response)
    if (kind === 'stale-group-offset' && operations.some(lags)) return DOCUMENTED.groupOffset
    if (kind === 'read-above-high-watermark' && this.#wasCommittedMeanwhile(key, offset, later))
      return DOCUMENTED.concurrentCommit
    return undefined
  }

  /**
   * A new leader's high watermark lags until its followers have fetched, which it gets the time of an election for; it
   * does not advance at all below the minimum ISR. A deposed leader responds until it learns of its successor.
   * An election also counts if it was observed up to `sinceMs` before the earlier operation.
   */
  #mayLag(partition: GroupName, earlier: Operation, stale: Operation, sinceMs = 0): boolean {
    const timeline = this.#timeline(partition)
    const isUnderMinIsr = timeline.inSyncAt(stale.invokedAtMs) < this.requiredCopies(timeline.replicas.length)
    const recently = isUnderMinIsr ? -Infinity : stale.invokedAtMs - this.#about.leaderWithinMs
    const from = (ms: number): Period => ({fromMs: Math.max(ms, recently), toMs: endedAt(stale)})
    return (
      timeline.leaderDisturbed(from(earlier.invokedAtMs)) || timeline.sawElection(from(earlier.invokedAtMs - sinceMs))
    )
  }

  /** A new coordinator serves a request with RequireStable from its log end, so only a former one can be stale. */
  #coordinatorMayLag(earlier: Operation, stale: Operation): boolean {
    const partition = this.#offsetsPartition(stale)
    if (!this.#mayLag(partition, earlier, stale)) return false
    const period = {fromMs: earlier.invokedAtMs, toMs: endedAt(stale)}
    return !stale.stable || this.#timeline(partition).formerLeaderMayRespond(period)
  }

  /** The high watermark did pass the record during that fetch if the next fetch reports it above the record. */
  #wasCommittedMeanwhile(partition: GroupName, offset: number, read: Operation): boolean {
    const next = this.#evidence.history.find(
      o => o.invokedAtMs >= endedAt(read) && o.highWatermark !== undefined && `${o.topic}/${o.partition}` === partition,
    )
    return !next || (next.highWatermark ?? 0) > offset || this.#mayLag(partition, read, next)
  }

  /** Did all copies crash between a deletion and a read, and before the new log start offset was checkpointed? */
  mayForgetLogStart(partition: GroupName, fromMs: number, readAtMs: number): boolean {
    if (!this.#about.engine?.rules.logStartMayFall) return false
    if (this.#about.faultsUnrecorded) return true
    const {everyMs, firstAfterMs} = this.#promise.logStartCheckpoint ?? {
      everyMs: LOG_START_CHECKPOINT_MS,
      firstAfterMs: 0,
    }
    const firstMs = this.#timeline(partition).lastStartedBy(fromMs) + firstAfterMs
    const period = {fromMs, toMs: Math.min(readAtMs, Math.max(fromMs + everyMs, firstMs))}
    return this.#allCopiesHit(partition, period, f => f.what === 'kill' || f.what === 'power loss')
  }

  /** The partition that stores the offsets of this operation's consumer group. */
  #offsetsPartition({group = ''}: Operation): GroupName {
    this.#offsetsPartitions ??= this.#evidence.readings.reduce(
      (most, {live}) => Math.max(most, live?.partitions.filter(p => p.topic === OFFSETS_TOPIC).length ?? 0),
      1,
    )
    return `${OFFSETS_TOPIC}/${coordinatorPartition(group, this.#offsetsPartitions)}`
  }

  #timeline(partition: GroupName): PartitionTimeline {
    const timeline = this.#timelines.get(partition) ?? new PartitionTimeline(partition, this.#evidence, this.#about)
    this.#timelines.set(partition, timeline)
    return timeline
  }
}

function isWipe(fault: FaultRecord): boolean {
  return fault.what === 'wipe'
}

function isLastingDamage(fault: FaultRecord): boolean {
  return isDamage(fault) && !fault.restored
}

function endedAt(o: Operation): number {
  return o.endedAtMs ?? o.invokedAtMs
}

/** By this time, what the operation wrote or saw was in the log. Without a response, it may be written at any time. */
function confirmedAt(o: Operation): number {
  return o.result === 'ok' ? endedAt(o) : Infinity
}

/** An operation in a transaction ends with the transaction, but was written when it was sent. */
function writtenAt(o: Operation): number {
  return o.transaction === undefined ? endedAt(o) : o.invokedAtMs
}
