// The part of `Permissions` that counts copies: which faults can have destroyed which replica's copy of a write.

import {removedAnything} from '../../base/contracts/power-loss.ts'
import {endOfLimit, startOfLimit} from '../../base/cpu-waits.ts'
import type {NodeId} from '../../base/ids.ts'
import {majorityOf} from '../../base/majority.ts'
import {isDamage} from '../damage.ts'
import type {DurabilityPromise, FaultRecord} from '../evidence.ts'
import {endOf, type PartitionTimeline, type Period} from './timeline.ts'

/** A replica may apply or write a committed record this much later than the client learns of the commit. */
const WRITE_LAG_MS = 3_000
/**
 * Raft commits an entry once a majority has stored it (Ongaro and Ousterhout 2014, section 5.3). In a traced run, the
 * other replicas get this long to write it, unless a fault keeps them away.
 */
const FOLLOWER_LAG_MS = 1_000

/** The time of a fault after which too few copies of a write were left. */
export interface LossCause extends Period {
  by: 'damage' | 'wipe' | 'power loss'
  /** No replica ran on, so what is read afterwards has survived it. */
  stoppedAll?: boolean
  /** It explains the loss only if other replicas had not stored the write yet, which the trace does not show. */
  assumesLag?: boolean
}

export function requiredCopies({inSyncMin}: DurabilityPromise, replicas: number): number {
  return Math.min(replicas, inSyncMin ?? majorityOf(replicas))
}

/** The copies of one partition's writes. */
export class Copies {
  readonly #timeline: PartitionTimeline
  readonly #promise: DurabilityPromise

  /** `promise` has `unsynced` only if that applies to this partition. */
  constructor(timeline: PartitionTimeline, promise: DurabilityPromise) {
    this.#timeline = timeline
    this.#promise = promise
  }

  /**
   * The faults in this period that completed the destruction of every copy that the promise requires. The write existed
   * at `fromMs`, and was committed by `committedMs`.
   */
  *lossCauses(period: Period, committedMs: number): Generator<LossCause, undefined> {
    const faults = this.#timeline.faultsIn(period)
    const cause = (by: LossCause['by'], f: FaultRecord): LossCause => ({by, fromMs: f.atMs, toMs: endOf(f)})
    if (this.#timeline.replicas.length === 1)
      for (const fault of faults) if (isUnrestored(fault) && !isWipe(fault)) yield cause('damage', fault)
    for (const fault of faults) if (this.hitsLastCopy(fault, period.fromMs, isWipe)) yield cause('wipe', fault)
    if (!this.#promise.unsynced) return
    for (const fault of faults) {
      const loses = fault.kept && this.#crashStateLoses(fault, committedMs)
      const isCause = fault.kept
        ? loses !== 'no'
        : this.hitsLastCopy(fault, period.fromMs, f => this.#destroys(f)) &&
          this.#removedEnough({fromMs: period.fromMs, toMs: endOf(fault)}, committedMs)
      const stoppedAll = fault.kept !== undefined || this.#timeline.replicas.every(node => fault.nodes.includes(node))
      if (isCause) yield {...cause('power loss', fault), stoppedAll, assumesLag: loses === 'if others lag'}
    }
  }

  /** The replicas that may lack at `toMs` what was committed at `fromMs`. */
  withoutCopy(period: Period, committedMs: number): NodeId[] {
    return this.#timeline.withoutCopy(
      period,
      (fault, node) => isUnrestored(fault) || this.#copyAfter(fault, node, committedMs) !== 'kept',
    )
  }

  /** With this fault, have those that `counts` hit every required copy of what existed at `fromMs`? */
  hitsLastCopy(fault: FaultRecord, fromMs: number, counts: (fault: FaultRecord) => boolean): boolean {
    if (!counts(fault)) return false
    const timeline = this.#timeline
    const untilThen = {fromMs, toMs: endOf(fault)}
    const replicas = timeline.replicasAt(untilThen.toMs)
    const hit = timeline.withoutCopy(untilThen, counts)
    if (hit.length < requiredCopies(this.#promise, replicas.length)) return false
    if (this.#promise.survivesOneNode && hit.length < 2) return false
    // With an ISR, the acknowledgement promises a copy on each of its members, not only on the minimum.
    return !this.#hasIsr || replicas.every(node => hit.includes(node) || timeline.wasOutsideIsr(node, untilThen))
  }

  /**
   * In a crash state all nodes stop at once, and the trace tells what each disk holds. Raft loses a record only if a
   * majority lacks it. Kafka removes each broker that shut down uncleanly from the ISR and the eligible replicas
   * (KIP-966; ReplicationControlManager.handleBrokerShutdown). It then elects the last leader, which any replica may
   * have become, without comparing logs (PartitionChangeBuilder.canElectLastKnownLeader).
   */
  #crashStateLoses({atMs, kept = [], removed = []}: FaultRecord, committedMs: number): 'yes' | 'no' | 'if others lag' {
    const {cpuWaits, replicas} = this.#timeline
    const lacking = kept.filter(({node, untilMs}) => replicas.includes(node) && untilMs < Math.min(committedMs, atMs))
    const byPowerLoss = lacking.filter(({node}) => removed.some(r => r.node === node && removedAnything(r)))
    if (byPowerLoss.length < (this.#promise.survivesOneNode ? 2 : 1)) return 'no'
    const majority = majorityOf(replicas.length)
    if (this.#hasIsr || lacking.length >= majority) return 'yes'
    const unproven = kept.filter(one => one.isUnlocated && replicas.includes(one.node) && !lacking.includes(one))
    const wasAway = (f: FaultRecord): boolean => f.atMs <= committedMs && committedMs <= (f.healedAtMs ?? -Infinity)
    const mayLag = committedMs > startOfLimit(cpuWaits, atMs, FOLLOWER_LAG_MS) || this.#timeline.faults.some(wasAway)
    const lagging = mayLag ? Math.min(unproven.length, replicas.length - majority) : 0
    return lacking.length + lagging >= majority ? 'if others lag' : 'no'
  }

  /**
   * Did the faults remove enough to explain a loss? With an ISR, the one replica that is elected decides what the log
   * holds. With Raft, a replica that has the record does not vote for one that lacks it.
   */
  #removedEnough(period: Period, committedMs: number): boolean {
    const timeline = this.#timeline
    const removesCopy = (f: FaultRecord): boolean =>
      f.nodes.some(n => timeline.replicasAt(f.atMs).includes(n) && this.#copyAfter(f, n, committedMs) === 'removed')
    if (!timeline.faultsIn(period).some(removesCopy)) return false
    return this.#hasIsr || this.withoutCopy(period, committedMs).length >= majorityOf(timeline.replicas.length)
  }

  /** What a fault may have done to a node's copy of something that was committed by this time. */
  #copyAfter(fault: FaultRecord, node: NodeId, committedMs: number): 'removed' | 'not written yet' | 'kept' {
    if (!this.#destroys(fault)) return 'kept'
    // Without a list of what it has removed, a fault may have removed everything.
    if (!fault.removed) return 'removed'
    const receivedMs = this.#timeline.wroteCopyBy(node, committedMs, fault, f => isDamage(f) || this.#destroys(f))
    const writtenMs = endOfLimit(this.#timeline.cpuWaits, receivedMs, WRITE_LAG_MS)
    const reaches = fault.removed.some(
      r => r.node === node && removedAnything(r) && writtenMs >= fault.atMs - (r.ageMs ?? Infinity),
    )
    if (reaches) return 'removed'
    return writtenMs >= fault.atMs ? 'not written yet' : 'kept'
  }

  #destroys(fault: FaultRecord): boolean {
    return isWipe(fault) || (this.#promise.unsynced !== undefined && fault.what === 'power loss')
  }

  get #hasIsr(): boolean {
    return this.#promise.inSyncMin !== undefined
  }
}

function isWipe(fault: FaultRecord): boolean {
  return fault.what === 'wipe'
}

function isUnrestored(fault: FaultRecord): boolean {
  return isDamage(fault) && !fault.restored
}
