// The one definition of a recovered cluster. No node exits, every node catches up while nothing is written, and then
// every partition accepts writes. New entries and snapshots would repair a follower that is stuck, and so hide its bug.
import {isDown, type NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {formatDuration, STARVED_PERCENT} from '../../base/units.ts'
import {anomaly, type KnownAnomaly} from '../../checks/anomalies/index.ts'
import {notCaughtUp} from '../../checks/catch-up.ts'
import {excused} from '../../checks/timeouts.ts'
import {fail, type Judgement, unknown} from '../../checks/verdict.ts'
import type {Throttle} from '../../workloads/throttle.ts'
import type {ClusterState, Condition, LabContext} from '../api.ts'
import type {LabCluster} from '../cluster.ts'
import {CATCHES_UP, RECOVERS} from './model.ts'

/** The limit of each wait, in failover timeouts. */
const FAILOVERS = 2
const WRITES = 3
/** A partition that has vanished gets only this share of the limit. */
const UNLISTED_SHARE = 0.15
/**
 * A leader need not commit an entry when it is elected, so without writes its commit index may stay below that of its
 * predecessor. After this share of the limit, it is enough to have caught up with that leader.
 */
const LEADERS_COMMIT_SHARE = 0.25

export interface RecoveryContext extends Pick<LabContext, 'check' | 'load' | 'now'> {
  cluster: LabCluster
  readings: readonly NodeReading[]
  found(title: string, judgement: Judgement): void
  /** The caller has suspended it before the heal. It is resumed here. */
  throttle: Pick<Throttle, 'isSuspended'>
  /** These nodes may refuse to start, or stay behind. */
  damaged: ReadonlySet<NodeId>
  /** A node was to be added, removed or replaced, and that has not ended. It may then be no member. */
  hasUnfinishedChange: boolean
}

export interface Recovery {
  acceptsWrites: boolean
  /** Adds the verdict. Absent: the cluster has recovered. */
  reportProblem?(): unknown
}

export function awaitRecovery(context: RecoveryContext): Promise<Recovery> {
  return new RecoveryWait(context).run()
}

export function recoveryWords({failoverTimeoutMs}: Pick<LabCluster, 'failoverTimeoutMs'>): string {
  const limit = formatDuration(FAILOVERS * failoverTimeoutMs)
  return `every node catches up without further writes, and then every partition accepts writes, each within ${limit}`
}

class RecoveryWait {
  readonly #context: RecoveryContext
  readonly #withinMs: number
  readonly #beganMs: number
  /** The nodes that have not reached what was committed at the heal. */
  readonly #behind: Map<NodeId, Condition<ClusterState>>
  /** Those of them that had not caught up with their leaders either, at the last look. */
  #stuck: NodeId[]
  #listedAtMs: number

  constructor(context: RecoveryContext) {
    const {cluster, damaged, now} = context
    this.#context = context
    this.#withinMs = FAILOVERS * cluster.failoverTimeoutMs
    this.#beganMs = now()
    this.#listedAtMs = this.#beganMs
    this.#behind = new Map(cluster.nodes.filter(({id}) => !damaged.has(id)).map(({id, caughtUp}) => [id, caughtUp]))
    this.#stuck = [...this.#behind.keys()]
  }

  async run(): Promise<Recovery> {
    const {check, cluster, damaged, load, throttle} = this.#context
    const within = {withinMs: this.#withinMs}
    const quiet = await cluster.seen(state => this.#endOfQuietWait(state), within)
    throttle.isSuspended = false
    const stuck = quiet === undefined ? this.#stuck : []
    if (quiet === 'unlisted') return this.#unknown('no node knows the partition')
    if (this.#hasExit) return this.#unknown('a node is down')

    const acknowledged = await load.acknowledged(WRITES, {...within, what: 'after healing', mayTimeOut: true})
    if (this.#hasExit) return this.#unknown('a node is down')
    if (acknowledged < WRITES && damaged.size > 0) return this.#unknown('no writes; files were damaged')
    if (acknowledged < WRITES) return {acceptsWrites: false, reportProblem: () => check('writes-resume')}

    if (this.#behind.size > 0) await cluster.seen(state => this.#hasExit || this.#haveCaughtUp(state), within)
    if (this.#hasExit) return this.#unknown('a node is down')
    if (this.#behind.size > 0) {
      const since = {atMs: this.#beganMs, event: 'the heal'} as const
      const anomalies = [...this.#behind.keys()].map(node => notCaughtUp(node, this.#context.readings, since))
      const unfinished = this.#context.hasUnfinishedChange ? 'a change of the members has not ended' : undefined
      return this.#failure(RECOVERS, anomalies, unfinished)
    }
    // A busy machine has extended the first wait, and does not explain why the writes have ended the second.
    const confirmed = {nodes: stuck, atMs: this.#beganMs, isConfirmed: true} as const
    if (stuck.length > 0) return this.#failure(CATCHES_UP, [anomaly('stuck-replica', confirmed, {})])
    return {acceptsWrites: true}
  }

  #endOfQuietWait(state: ClusterState): 'caught up' | 'exit' | 'unlisted' | undefined {
    const {cluster, now} = this.#context
    if (this.#hasExit) return 'exit'
    const isLate = timeoutClock.countedSince(this.#beganMs) > LEADERS_COMMIT_SHARE * this.#withinMs
    this.#dropCaughtUp(state)
    this.#stuck = [...this.#behind.keys()].filter(id => !isLate || !cluster.isLevelWithLeaders(id, state))
    if (this.#stuck.length > 0) this.#listedAtMs = now()
    else if (!this.#lacksPartition(state)) return 'caught up'
    return timeoutClock.countedSince(this.#listedAtMs) > UNLISTED_SHARE * this.#withinMs ? 'unlisted' : undefined
  }

  #dropCaughtUp(state: ClusterState): void {
    for (const [id, caughtUp] of this.#behind) if (caughtUp(state)) this.#behind.delete(id)
  }

  #haveCaughtUp(state: ClusterState): boolean {
    this.#dropCaughtUp(state)
    return this.#behind.size === 0
  }

  get #hasExit(): boolean {
    const {cluster, damaged} = this.#context
    return cluster.snapshot().nodes.some(node => isDown(node) && !damaged.has(node.id))
  }

  #lacksPartition({readings}: ClusterState): boolean {
    const {cluster, load} = this.#context
    if (!cluster.has('partition-leaders')) return false
    const listed = readings.flatMap(({live}) => [
      ...(live?.groups.map(({group}) => group) ?? []),
      ...(live?.partitions.map(({topic, partition}) => `${topic}/${partition}`) ?? []),
    ])
    return load.progress().some((_, partition) => !listed.includes(load.group(partition)))
  }

  /** An exit and a lost partition fail their own checks. */
  #unknown(seen: string): Recovery {
    const {check, cluster} = this.#context
    return {
      acceptsWrites: false,
      reportProblem: () => check.that(RECOVERS, undefined, {expected: recoveryWords(cluster), seen}),
    }
  }

  /** `doubt`: why the nodes may be right to stay behind. */
  #failure(title: string, anomalies: readonly KnownAnomaly[], doubt?: string): Recovery {
    const {cluster, damaged, found} = this.#context
    const failed = fail({expected: recoveryWords(cluster), anomalies})
    const because = damaged.size > 0 ? 'files were damaged' : doubt
    // A slow node still advances. One that repeats a step without end may itself keep the machine busy.
    const isStuck = anomalies.some(({facts}) => facts.stuckSince !== undefined)
    const busy = timeoutClock.describeBusySince(this.#beganMs, isStuck ? STARVED_PERCENT : undefined)
    const decided = busy === undefined ? failed : excused(failed, 'busy machine', busy)
    const judgement = because === undefined ? decided : unknown({...failed, reason: 'undecided', because})
    return {acceptsWrites: true, reportProblem: () => found(title, judgement)}
  }
}
