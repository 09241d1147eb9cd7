// The one place that decides whether an anomaly is permitted. Its inputs are the promise that the cluster is held to,
// and what happened to the replicas of the affected partition at that time.

import {brokersOf} from '../../base/contracts/layout.ts'
import {removedAnything} from '../../base/contracts/power-loss.ts'
import {endOfLimit, startOfLimit} from '../../base/cpu-waits.ts'
import {type GroupName, type Index, type NodeId, OFFSETS_TOPIC} from '../../base/ids.ts'
import {lastingDamage} from '../damage.ts'
import {
  type About,
  type DurabilityPromise,
  type Evidence,
  emptyEvidence,
  type FaultRecord,
  metadataGroupOf,
  type Operation,
  type PushedChange,
  readsItemsOnly,
} from '../evidence.ts'
import type {Anomaly, AnomalyKind} from '../history.ts'
import {coordinatorPartition} from './coordinator-partition.ts'
import {Copies, type LossCause, requiredCopies} from './copies.ts'
import type {LostWrite, Placement} from './lost-write.ts'
import {endOf, OBSERVATION_LAG_MS, PartitionTimeline, type Period} from './timeline.ts'

export type Decision =
  | {is: 'violation'}
  /** Data is gone, or the anomaly follows from that, and the promise does not cover these faults. */
  | {is: 'permitted loss'; why: string}
  /** No data is gone: a response was out of date, in a way that the engine documents. */
  | {is: 'documented'; why: string}
  /** The evidence neither explains it nor shows a broken promise. */
  | {is: 'undecided'; why: string}

interface Cause extends LossCause {
  /** The nodes that it hit may not have had the replicas. */
  isUncertain?: boolean
}

const VIOLATION: Decision = {is: 'violation'}
/** No node reports its replicas. */
const UNKNOWN_PARTITION: GroupName = ''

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
  // A client chose that offset, and the broker has to keep it.
  'offset-beyond-log',
])

/** For runs that did not record `log.flush.start.offset.checkpoint.interval.ms`: its default. */
const LOG_START_CHECKPOINT_MS = 60_000
/**
 * A former leader serves reads as a follower, and keeps its high watermark until its first fetch succeeds
 * (UnifiedLog.maybeUpdateHighWatermark). That may take one `replica.fetch.backoff.ms`, 1 s by default.
 */
const FIRST_FETCH_MS = 2_000

/** Sources are those of Apache Kafka 4.3.1; docs/internals/permitted-losses.md explains each. */
const DOCUMENTED = {
  highWatermark: 'the high watermark lags around a leader change (KIP-207; Partition.fetchOffsetForTimestamp)',
  concurrentCommit: 'a fetch reports the high watermark from before it read the records (Partition.readRecords)',
  logStart:
    'all in-sync replicas crashed before the log start offset was checkpointed (UnifiedLog.maybeIncrementLogStartOffset)',
  followerFetch: 'a follower serves a fetch with its own high watermark (KIP-392; FetchParams.fetchOnlyLeader)',
  groupOffset: 'a new coordinator responds from its lagging high watermark (CoordinatorLoaderImpl)',
} as const
const OWN_CLIENT_LAG = 'the end of a log lags around a leader change, because reads do not ask a quorum'
const LOCAL_READ = 'a node serves reads from its own copy, which may lag (localReads)'

export class Permissions {
  readonly #evidence: Evidence
  readonly #about: About
  readonly #promise: DurabilityPromise
  readonly #timelines = new Map<string, PartitionTimeline>()
  #byNumber: Map<number, Operation> | undefined
  #offsetsPartitions: number | undefined

  constructor(evidence: Evidence, about: About) {
    this.#evidence = evidence
    this.#about = about
    this.#promise = about.promise ?? {}
  }

  /** For the decisions that depend on an engine's rules alone. */
  static ofRules(engine: About['engine']): Pick<Permissions, 'mayRestartWithVote'> {
    const about = {nodes: [], quorum: 0, replicas: 0, leaderWithinMs: 0, losesUnsynced: false, engine}
    return new Permissions(emptyEvidence(), about)
  }

  decide(anomaly: Anomaly): Decision {
    this.#byNumber ??= new Map(this.#evidence.history.map(o => [o.number, o]))
    const operations = anomaly.operations.flatMap(n => this.#byNumber?.get(n) ?? [])
    if (operations.length === 0) return VIOLATION
    if (anomaly.lost) return this.#lostRecord(anomaly.key, anomaly.lost, operations)
    const loss = this.#followsLoss(anomaly, operations)
    if (loss.is === 'permitted loss') return loss
    const documented = this.#documented(anomaly, operations)
    return documented === undefined ? loss : {is: 'documented', why: documented}
  }

  /** Decides an anomaly of a workload that the loss of all these writes would explain. */
  decideLostWrites(writes: readonly LostWrite[]): Decision {
    let decision = VIOLATION
    for (const write of writes) {
      const own = this.#decideBy(this.causesOf(write))
      if (own.is === 'violation') return own
      if (decision.is !== 'undecided') decision = own
    }
    return decision
  }

  /**
   * A healed cluster does not serve what a workload created with this write. A broker has to recover from a power
   * loss, but one that does not fsync its metadata may have lost the topic, which its client reports as an error.
   */
  decideUnavailable(creation: LostWrite): Decision {
    const destroyed = [...this.causesOf(creation)].filter(cause => cause.by !== 'power loss')
    if (destroyed.length > 0) return this.#decideBy(destroyed)
    const [cause] = this.causesOf({...creation, of: 'metadata'})
    return cause ? {is: 'undecided', why: `its topic may have been lost (${this.#explain(cause)})`} : VIOLATION
  }

  /**
   * One node serves reads, and all others fail them. Unless the engine promises local reads, they may be followers
   * whose refusals its client throws, which cannot be told from nodes that are broken.
   */
  decideReadsOnOneNode(): Decision {
    if (this.#about.engine.rules.localReads) return VIOLATION
    return {is: 'undecided', why: 'only one node serves reads. If followers refuse them, return {rejected} from get()'}
  }

  /**
   * Replicas differ on a record that existed at `fromMs`. They have to agree again after a power loss, whatever it has
   * removed. No protocol can ensure that once the disks of a quorum were wiped, along with its terms.
   */
  decideDivergence(partition: GroupName, period: Period): Decision {
    return this.#decideBy([...this.#causes(partition, period, period.fromMs)].filter(cause => cause.by === 'wipe'))
  }

  /** A node whose files are damaged at this time may stay behind or refuse requests. It must not serve wrong data. */
  mayStayBehind(node: NodeId, atMs: number): boolean {
    return lastingDamage(this.#evidence, node, atMs).length > 0
  }

  /** Can faults have destroyed every required copy of the metadata of a topic that was created at this time? */
  mayLackTopic(createdAtMs: number): boolean {
    const [cause] = this.causesOf({of: 'metadata', write: {endedAtMs: createdAtMs}, missedBy: {endedAtMs: Infinity}})
    return cause !== undefined
  }

  /**
   * A node has forgotten a term or a vote on which it had acted by `actedAtMs`. An engine without fsynced metadata may
   * store them with it, and so lose them if a power loss of that node in between has removed data as old as that.
   */
  mayForgetVote(node: NodeId, actedAtMs: number, forgottenByMs = Infinity): boolean {
    const {unsynced} = this.#promise
    if (!unsynced || unsynced.exceptVotes || !this.#about.engine.rules.createsBeforeFsync) return false
    return this.#evidence.faults.some(
      ({atMs, doneAtMs = atMs, removed = []}) =>
        doneAtMs >= actedAtMs &&
        atMs <= forgottenByMs &&
        removed.some(r => r.node === node && removedAnything(r) && atMs - (r.ageMs ?? Infinity) <= actedAtMs),
    )
  }

  /**
   * By this time, the lab has damaged the node's files, or the node has lost power and the engine does not fsync this
   * log. Any page or file may then be missing. A reader with details knows which bytes that can affect, and the labs
   * check those, so it gets no such permission.
   */
  mayHaveBrokenLog(node: NodeId, group: GroupName, atMs: number): boolean {
    if (!readsItemsOnly(this.#about)) return false
    if (lastingDamage(this.#evidence, node, atMs).length > 0) return true
    const isSynced = group === metadataGroupOf(this.#about) && !this.#about.engine.rules.createsBeforeFsync
    if (!this.#promise.unsynced || isSynced) return false
    const {faults, runFaults = faults} = this.#evidence
    return runFaults.some(f => f.atMs <= atMs && f.removed?.some(r => r.node === node && removedAnything(r)))
  }

  /** A node has reported a vote, and later in the same term another one, or none. */
  mayReplaceVote(earlier: NodeId | undefined, {node, role, leader, vote}: PushedChange): boolean {
    if (vote) return this.isPreVote(node, vote, role === 'leader')
    return this.mayClearVote(leader !== 0 || earlier === node)
  }

  /** A node's vote for itself may come from a pre-vote, and is then no second vote, unless it has led in that term. */
  isPreVote(node: NodeId, vote: NodeId | undefined, hasLed: boolean): boolean {
    return this.#about.engine.rules.preVoteStoresOwnVote === true && vote === node && !hasLed
  }

  /**
   * A node may store the leader in place of its vote, because it then grants no further vote in that term.
   * `isDecided`: the node knows the leader, or has voted for itself and may have won.
   */
  mayClearVote(isDecided: boolean): boolean {
    return this.#about.engine.rules.winnerForgetsItsVote === true && isDecided
  }

  /** A node restarts in the term in which it had voted, with another vote or none. It is not known who has led. */
  mayRestartWithVote(node: NodeId, vote: NodeId): boolean {
    return vote ? this.isPreVote(node, vote, false) : this.mayClearVote(true)
  }

  /** A running replica reports a lower commit index. `hasFallenInTerm`: it has already done so in this term. */
  mayLowerCommit({role}: PushedChange, hasFallenInTerm: boolean): boolean {
    return this.#about.engine.rules.followerCommitMayFall === true && role === 'follower' && !hasFallenInTerm
  }

  /**
   * A follower has discarded entries from above its new commit index, the first of which was committed at this time. It
   * has no other way to follow a leader that was permitted to lose that entry.
   */
  mayDiscardCommitted({atMs, group, role}: PushedChange, committedMs: number): boolean {
    return role === 'follower' && this.mayLoseEntry(group, {fromMs: committedMs, toMs: atMs}, committedMs)
  }

  /** A leader's log ends at `lastIndex`, below the commit index of this earlier report. */
  mayLackReportedCommit({applied}: PushedChange, lastIndex: Index): boolean {
    return this.#promise.loneLeaderCommitsEarly === true && this.#about.nodes.length === 1 && applied <= lastIndex
  }

  /** Can faults in this period have destroyed every required copy of a Raft entry that was committed by this time? */
  mayLoseEntry(group: GroupName, period: Period, committedMs: number): boolean {
    const causes =
      group === metadataGroupOf(this.#about)
        ? this.#metadataCopies().lossCauses(period, committedMs)
        : this.#causes(group, period, committedMs)
    const [cause] = causes
    return cause !== undefined
  }

  /** Was the wall clock of a replica changed by this time? */
  mayExpireEarly(partition: GroupName, atMs: number): boolean {
    return this.#timeline(partition).faults.some(fault => fault.what === 'clock' && fault.atMs <= atMs)
  }

  /** What a limit on a topic's size may count for each record beside its value, if the engine declares that. */
  get recordOverheadBytes(): number | undefined {
    return this.#about.engine.rules.recordOverheadBytes
  }

  /** The faults that permit the loss of a workload's write. */
  causesOf(lost: LostWrite): Iterable<Cause> {
    return notSurvived(this.#causesSinceWrite(lost), lost.lastSeenBy?.invokedAtMs)
  }

  *#causesSinceWrite(lost: LostWrite): Iterable<Cause> {
    const {write, missedBy, topic, partition = 0, of, placements} = lost
    const period = {fromMs: write.endedAtMs, toMs: missedBy.endedAtMs}
    // A consumer's state need not be on the replicas of its topic.
    const group = topic === undefined || of === 'consumer' ? UNKNOWN_PARTITION : `${topic}/${partition}`
    if (of === 'metadata') yield* this.#metadataCopies().lossCauses(period, write.endedAtMs)
    else if (placements) for (const one of placements) yield* this.#causesDuring(one, group, period, write.endedAtMs)
    else yield* this.#causes(group, period, write.endedAtMs)
  }

  #metadataCopies(): Copies {
    const {unsynced, survivesOneNode} = this.#promise
    const promise = {survivesOneNode, unsynced: this.#about.engine.rules.createsBeforeFsync ? unsynced : undefined}
    return this.#copies(metadataGroupOf(this.#about), promise)
  }

  #causesDuring(placement: Placement, partition: GroupName, period: Period, writtenMs: number): Iterable<Cause> {
    const {nodes, copiedByMs, fromMs, toMs} = placement
    const both = {fromMs: Math.max(period.fromMs, fromMs), toMs: Math.min(period.toMs, toMs)}
    if (both.fromMs > both.toMs) return []
    const {inSyncMin, unsynced} = this.#promise
    const promise = {unsynced, inSyncMin: inSyncMin === undefined ? undefined : 1}
    const committedMs = Math.max(writtenMs, copiedByMs)
    // A broker that has replaced another may have an id that is not its node's.
    return nodes.every(node => this.#about.nodes.includes(node))
      ? this.#copies(partition, promise, nodes).lossCauses(both, committedMs)
      : this.#causesOnAny(nodes.length, on => this.#copies(partition, promise, on).lossCauses(both, committedMs))
  }

  #causes(partition: GroupName, period: Period, committedMs: number): Iterable<Cause> {
    const {isReported, replicas} = this.#timeline(partition)
    const causesOn = (nodes?: NodeId[]): Iterable<Cause> =>
      this.#copies(partition, this.#promise, nodes).lossCauses(period, committedMs)
    const isKnown = isReported || this.#about.replicas >= replicas.length
    return isKnown ? causesOn() : this.#causesOnAny(this.#about.replicas, causesOn)
  }

  /** For replicas of which only the number is known. A loss is permitted if it would be wherever they are. */
  #causesOnAny(replicas: number, causesOn: (nodes: NodeId[]) => Iterable<Cause>): Cause[] {
    const each = subsetsOf(brokersOf(this.#about), replicas).map(nodes => [...causesOn(nodes)])
    const isUncertain = each.some(causes => causes.length === 0)
    return each.flat().map(cause => ({...cause, isUncertain}))
  }

  #decideBy(causes: Iterable<Cause>): Decision {
    let decision = VIOLATION
    for (const cause of causes) {
      if (!cause.isUncertain && !cause.assumesLag) return {is: 'permitted loss', why: this.#explain(cause)}
      const why = cause.assumesLag
        ? 'a power loss removed a recent write from a minority, and the trace does not show whether the others had stored it'
        : 'faults destroyed data on some nodes, and it is not known which had the replicas'
      decision = {is: 'undecided', why}
    }
    return decision
  }

  #explain({by}: Cause): string {
    if (by === 'power loss') return `no fsync before the ack; ${this.#promise.unsynced?.setting} prevents it`
    return by === 'wipe' ? 'the disks with its copies were wiped' : 'its only copy was damaged'
  }

  /** Two operations contradict each other, and between them the partition was permitted to lose its end. */
  #followsLoss(anomaly: Anomaly, operations: readonly Operation[]): Decision {
    const isGroupOffset = anomaly.kind === 'group-offset-regress' || anomaly.kind === 'stale-group-offset'
    if ((!isGroupOffset && !FOLLOWS_LOSS.has(anomaly.kind)) || anomaly.isWithoutLoss) return VIOLATION
    if (operations.length < 2) return VIOLATION
    const partition = isGroupOffset ? this.#offsetsPartition(operations[0]) : anomaly.key
    const period = {fromMs: Math.min(...operations.map(writtenAt)), toMs: Math.max(...operations.map(endedAt))}
    const confirmations = operations.map(confirmedAt).sort((a, b) => a - b)
    return this.#decideBy(this.#causes(partition, period, confirmations[operations.length - 2]))
  }

  /** How many replicas must hold a record before it is acknowledged with acks=all. */
  requiredCopies(replicas: number): number {
    return requiredCopies(this.#promise, replicas)
  }

  /**
   * Why data committed at `fromMs` may be gone at `toMs`: at one moment in between, faults had destroyed every copy
   * that the promise requires. Undefined: some copy may have survived. `committedMs`: the latest time at which it
   * was committed, if that is not `fromMs`.
   */
  whyCopiesAreGone(partition: GroupName, period: Period, committedMs = period.fromMs): string | undefined {
    const decision = this.#decideBy(this.#causes(partition, period, committedMs))
    return decision.is === 'permitted loss' ? decision.why : undefined
  }

  /** The replicas that may lack at `toMs` what was committed at `fromMs`. */
  withoutCopy(partition: GroupName, period: Period): NodeId[] {
    return this.#copies(partition).withoutCopy(period, period.fromMs)
  }

  #lostRecord(partition: GroupName, lost: NonNullable<Anomaly['lost']>, operations: readonly Operation[]): Decision {
    const period = {fromMs: Math.min(...operations.map(writtenAt)), toMs: lost.goneAtMs}
    const causes = notSurvived(
      this.#causes(partition, period, Math.min(...operations.map(confirmedAt))),
      lost.lastSeenMs,
    )
    if (lost.topicMissing && !this.#about.engine.rules.createsBeforeFsync)
      return this.#decideBy([...causes].filter(cause => cause.by === 'damage'))
    // A broker has to recover from a power loss, whatever that has removed.
    if (lost.isUnreadable) return this.#decideBy([...causes].filter(cause => cause.by !== 'power loss'))
    const decision = this.#decideBy(causes)
    const [send] = operations
    // A record that a consumer saw was committed, whatever its producer had asked for.
    return decision.is === 'violation' && send.acks === 1 && !lost.wasRead
      ? this.#lostByLeader(partition, send)
      : decision
  }

  /** acks=1 promises the leader's copy only, which is dropped when another replica leads before it has fetched it. */
  #lostByLeader(partition: GroupName, send: Operation): Decision {
    const timeline = this.#timeline(partition)
    if (this.#promise.survivesOneNode && !this.#promise.coversAcks1) return {is: 'permitted loss', why: 'acks=1'}
    if (this.#promise.coversAcks1 || timeline.replicas.length === 1) return VIOLATION
    if (this.#about.faultsUnrecorded) return {is: 'undecided', why: 'acks=1, and the faults were not recorded'}
    const {leaderWithinMs} = this.#about
    const around = {
      fromMs: startOfLimit(timeline.cpuWaits, send.invokedAtMs, OBSERVATION_LAG_MS),
      toMs: endOfLimit(timeline.cpuWaits, endedAt(send), leaderWithinMs),
    }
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
    const rules = this.#about.engine.rules
    const [earlier, later = earlier] = operations
    if (kind === 'deleted-read')
      return this.mayForgetLogStart(key, endedAt(earlier), endedAt(later)) ? DOCUMENTED.logStart : undefined
    const ofAnyNode = kind === 'stale-high-watermark' ? this.#whyNodeMayLag(key, earlier, later) : undefined
    if (ofAnyNode !== undefined || !rules.highWatermarkMayLag) return ofAnyNode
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
   * Rapid faults send reads to every node, so two responses may come from different replicas.
   * That explains nothing if the stale one came from a node that had led undisturbed for the time of an election.
   */
  #whyNodeMayLag(partition: GroupName, earlier: Operation, stale: Operation): string | undefined {
    const {engine, lacks, leaderWithinMs} = this.#about
    const isSentToAnyNode = earlier.node !== undefined || stale.node !== undefined
    const {differsFromKafka, linearizableReads} = engine.rules
    if (!isSentToAnyNode || linearizableReads || differsFromKafka?.includes('leader-only-reads')) return undefined
    // A follower may apply an entry before its leader does.
    if (engine.rules.localReads) return LOCAL_READ
    const timeline = this.#timeline(partition)
    const period = {fromMs: startOfLimit(timeline.cpuWaits, earlier.invokedAtMs, leaderWithinMs), toMs: endedAt(stale)}
    const isFromLeader =
      stale.node === undefined ? !timeline.leaderDisturbed(period) : timeline.ledUndisturbed(stale.node, period)
    if (isFromLeader) return undefined
    if (!lacks?.['kafka-protocol']) return DOCUMENTED.followerFetch
    return engine.rules.highWatermarkMayLag ? OWN_CLIENT_LAG : undefined
  }

  /**
   * A new leader's high watermark lags until its followers have fetched, which it gets the time of an election for; it
   * does not advance at all below the minimum ISR. A deposed leader responds until it learns of its successor.
   * An election also counts if it was observed up to `sinceMs` before the earlier operation.
   */
  #mayLag(partition: GroupName, earlier: Operation, stale: Operation, sinceMs = 0): boolean {
    const timeline = this.#timeline(partition)
    const isUnderMinIsr = timeline.inSyncAt(stale.invokedAtMs) < this.requiredCopies(timeline.replicas.length)
    const before = ({invokedAtMs}: Operation, ms: number): number => startOfLimit(timeline.cpuWaits, invokedAtMs, ms)
    const recently = isUnderMinIsr ? -Infinity : before(stale, this.#about.leaderWithinMs)
    const from = (ms: number): Period => ({fromMs: Math.max(ms, recently), toMs: endedAt(stale)})
    return timeline.leaderDisturbed(from(earlier.invokedAtMs)) || timeline.sawElection(from(before(earlier, sinceMs)))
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
      o =>
        o.invokedAtMs >= endedAt(read) &&
        o.highWatermark !== undefined &&
        o.node === read.node &&
        `${o.topic}/${o.partition}` === partition,
    )
    if (!next || (next.highWatermark ?? 0) > offset) return true
    return this.#mayLag(partition, read, next) || this.#whyNodeMayLag(partition, read, next) !== undefined
  }

  /** Did all copies crash between a deletion and a read, and before the new log start offset was checkpointed? */
  mayForgetLogStart(partition: GroupName, fromMs: number, readAtMs: number): boolean {
    if (!this.#about.engine.rules.logStartMayFall) return false
    if (this.#about.faultsUnrecorded) return true
    const {everyMs, firstAfterMs} = this.#promise.logStartCheckpoint ?? {
      everyMs: LOG_START_CHECKPOINT_MS,
      firstAfterMs: 0,
    }
    const timeline = this.#timeline(partition)
    const firstMs = endOfLimit(timeline.cpuWaits, timeline.lastStartedBy(fromMs), firstAfterMs)
    const period = {fromMs, toMs: Math.min(readAtMs, Math.max(endOfLimit(timeline.cpuWaits, fromMs, everyMs), firstMs))}
    const isCrash = (f: FaultRecord): boolean => f.what === 'kill' || f.what === 'power loss'
    const faults = timeline.faultsIn(period)
    return faults.some(fault => this.#copies(partition).hitsLastCopy(fault, fromMs, isCrash))
  }

  /**
   * A leader serves its new log start offset before it responds to the deletion (`Partition.deleteRecordsOnLeader`).
   * Its followers learn it with their next fetch, so they have it once a later append is acknowledged. Was it disturbed
   * between a read and that append?
   */
  mayUndoDeletion(partition: GroupName, period: Period): boolean {
    if (!this.#about.engine.rules.logStartMayFall) return false
    return this.#about.faultsUnrecorded === true || this.#timeline(partition).leaderDisturbed(period)
  }

  /** The partition that stores the offsets of this operation's consumer group. */
  #offsetsPartition({group = ''}: Operation): GroupName {
    this.#offsetsPartitions ??= this.#evidence.readings.reduce(
      (most, {live}) => Math.max(most, live?.partitions.filter(p => p.topic === OFFSETS_TOPIC).length ?? 0),
      1,
    )
    return `${OFFSETS_TOPIC}/${coordinatorPartition(group, this.#offsetsPartitions)}`
  }

  #timeline(partition: GroupName, replicas?: readonly NodeId[]): PartitionTimeline {
    const key = `${partition} ${replicas}`
    const timeline = this.#timelines.get(key) ?? new PartitionTimeline(partition, this.#evidence, this.#about, replicas)
    this.#timelines.set(key, timeline)
    return timeline
  }

  #copies(partition: GroupName, promise = this.#promise, replicas?: readonly NodeId[]): Copies {
    const isSynced = promise.unsynced?.exceptTopics.some(topic => partition.startsWith(`${topic}/`))
    return new Copies(this.#timeline(partition, replicas), isSynced ? {...promise, unsynced: undefined} : promise)
  }
}

function* notSurvived(causes: Iterable<Cause>, lastSeenMs = -Infinity): Iterable<Cause> {
  for (const cause of causes) if (!cause.stoppedAll || cause.toMs >= lastSeenMs) yield cause
}

function subsetsOf(nodes: readonly NodeId[], size: number): NodeId[][] {
  if (size === 0) return [[]]
  return nodes.flatMap((node, at) => subsetsOf(nodes.slice(at + 1), size - 1).map(others => [node, ...others]))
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
