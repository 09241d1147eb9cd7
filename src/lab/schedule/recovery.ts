// The one wait for a recovery, which judges its own result. After an incident, no node exits, every node catches up
// while nothing is written, and then every partition accepts writes. New entries and snapshots would repair a follower
// that is stuck, and so hide its bug. A step of a lab waits only for the nodes, while its load goes on.

import {isDown, type NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {nodeNames} from '../../base/node-names.ts'
import {formatDuration, STARVED_PERCENT} from '../../base/units.ts'
import {anomaly, type KnownAnomaly} from '../../checks/anomalies/index.ts'
import {notCaughtUp} from '../../checks/catch-up.ts'
import {dueTo, excused} from '../../checks/timeouts.ts'
import {fail, type Judgement, pass, unknown} from '../../checks/verdict.ts'
import type {Throttle} from '../../workloads/throttle.ts'
import type {ClusterState, Condition, LabContext} from '../api.ts'
import {hasExited, type LabCluster} from '../cluster.ts'
import type {CatchUpOptions} from '../cluster-hooks.ts'
import {described} from '../condition-info.ts'
import {measureNodeCpu} from '../node-cpu.ts'
import {exitWords} from '../unexpected-exits.ts'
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

/** Writes are awaited for only this share of the limit if a node has used CPU time throughout without advancing. */
const AFTER_LOOP_SHARE = 0.25
/** A node that has used so much CPU time without advancing was not kept from it by a busy machine. */
const ENOUGH_CPU = {minMs: 1_000, shareOfLimit: 0.25}

export interface CatchUpContext extends Pick<LabContext, 'now'> {
  cluster: LabCluster
  readings: readonly NodeReading[]
  found(title: string, judgement: Judgement): void
}

export interface RecoveryContext extends CatchUpContext, Pick<LabContext, 'check' | 'load'> {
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

/** Returns when the last of the nodes was seen to have caught up. Undefined: the verdict says why one has not. */
export async function awaitCatchUp(
  context: CatchUpContext & {exited(): NodeId[]},
  options: CatchUpOptions,
): Promise<number | undefined> {
  const {cluster, found, now} = context
  const {nodes = cluster.nodes, withinMs = FAILOVERS * cluster.failoverTimeoutMs} = options
  const ids = nodes.map(({id}) => id)
  const behind = new NodesBehind(context, ids, withinMs)
  // An unexpected exit has a verdict of its own.
  const exited = (): NodeId[] => context.exited().filter(id => behind.nodes.includes(id))
  const haveAllExited = (): boolean =>
    cluster.snapshot().nodes.every(node => !behind.nodes.includes(node.id) || hasExited(node))
  const awaited = `${nodeNames(ids)} to catch up`
  await cluster.seen(
    described(state => behind.haveCaughtUp(state) || exited().length > 0 || haveAllExited(), {awaited}),
    {withinMs},
  )
  const state = cluster.has('replica-state') ? 'caught up' : 'ready'
  const title = `${ids.length === cluster.nodes.length ? 'all' : 'restarted'} nodes are ${state}`
  const expected = `${nodeNames(ids)} ${state} within ${formatDuration(withinMs)}`
  if (behind.nodes.length === 0) {
    found(title, pass({expected, seen: `${state}: ${nodeNames(ids)}`, nodes: ids, occasions: ids.length}))
    return now()
  }
  if (exited().length > 0) found(title, unknown({expected, seen: exitWords(exited()), ...dueTo('node exited')}))
  else found(title, behind.judge(expected, behind.anomalies('the wait began')))
  return undefined
}

/** The awaited nodes that have not reached what was committed when the wait began. */
class NodesBehind {
  readonly beganMs: number
  readonly #context: CatchUpContext
  readonly #conditions: Map<NodeId, Condition<ClusterState>>
  readonly #cpuMsOf: (node: NodeId) => number
  readonly #enoughCpuMs: number

  constructor(context: CatchUpContext, ids: readonly NodeId[], withinMs: number) {
    const {cluster, now} = context
    this.#enoughCpuMs = Math.max(ENOUGH_CPU.minMs, ENOUGH_CPU.shareOfLimit * withinMs)
    this.#context = context
    this.beganMs = now()
    this.#conditions = new Map(cluster.nodes.filter(({id}) => ids.includes(id)).map(({id, caughtUp}) => [id, caughtUp]))
    this.#cpuMsOf = measureNodeCpu(cluster.snapshot().nodes.filter(({id}) => ids.includes(id)))
  }

  get nodes(): NodeId[] {
    return [...this.#conditions.keys()]
  }

  haveCaughtUp(state: ClusterState): boolean {
    for (const [id, caughtUp] of this.#conditions) if (caughtUp(state)) this.#conditions.delete(id)
    return this.#conditions.size === 0
  }

  anomalies(event: 'the heal' | 'the wait began'): KnownAnomaly[] {
    return this.nodes.map(node => notCaughtUp(node, this.#context.readings, {atMs: this.beganMs, event}))
  }

  /** A slow node still advances. One that repeats a step without end may itself keep the machine busy. */
  judge(expected: string, anomalies: readonly KnownAnomaly[]): Judgement {
    const failed = fail({expected, anomalies})
    if (this.isLooping(anomalies)) return failed
    const stuck = stuckNodesOf(anomalies)
    const busy = timeoutClock.describeBusySince(this.beganMs, stuck.length > 0 ? STARVED_PERCENT : undefined)
    return busy === undefined ? failed : excused(failed, 'busy machine', busy)
  }

  /** Has one of these nodes had enough CPU time, without advancing at all? */
  isLooping(anomalies: readonly KnownAnomaly[]): boolean {
    return stuckNodesOf(anomalies).some(node => this.#cpuMsOf(node) >= this.#enoughCpuMs)
  }
}

function stuckNodesOf(anomalies: readonly KnownAnomaly[]): NodeId[] {
  return anomalies.filter(({facts}) => facts.stuckSince !== undefined).flatMap(({nodes}) => nodes)
}

class RecoveryWait {
  readonly #context: RecoveryContext
  readonly #withinMs: number
  readonly #behind: NodesBehind
  /** Those of them that had not caught up with their leaders either, at the last look. */
  #stuck: NodeId[]
  #listedAtMs: number

  constructor(context: RecoveryContext) {
    const {cluster, damaged} = context
    this.#context = context
    this.#withinMs = FAILOVERS * cluster.failoverTimeoutMs
    this.#stuck = cluster.nodes.map(({id}) => id).filter(id => !damaged.has(id))
    this.#behind = new NodesBehind(context, this.#stuck, this.#withinMs)
    this.#listedAtMs = this.#behind.beganMs
  }

  async run(): Promise<Recovery> {
    const {check, cluster, damaged, load, throttle} = this.#context
    const within = {withinMs: this.#withinMs}
    const quiet = await cluster.seen(state => this.#endOfQuietWait(state), within)
    throttle.isSuspended = false
    const stuck = quiet === undefined ? this.#stuck : []
    if (quiet === 'unlisted') return this.#unknown('no node knows the partition')
    if (this.#hasExit) return this.#unknown('a node is down')

    // The cluster has then failed, and a busy machine must not excuse that as a timeout of the writes.
    const behind = this.#behind
    const isLooping = stuck.length > 0 && behind.isLooping(behind.anomalies('the heal'))
    const withinMs = isLooping ? AFTER_LOOP_SHARE * this.#withinMs : this.#withinMs
    const acknowledged = await load.acknowledged(WRITES, {withinMs, what: 'after healing', mayTimeOut: true})
    if (this.#hasExit) return this.#unknown('a node is down')
    if (acknowledged < WRITES && isLooping) return {...this.#stillBehind(), acceptsWrites: false}
    if (acknowledged < WRITES && damaged.size > 0) return this.#unknown('no writes; files were damaged')
    if (acknowledged < WRITES) return {acceptsWrites: false, reportProblem: () => check('writes-resume')}

    if (behind.nodes.length > 0) await cluster.seen(state => this.#hasExit || behind.haveCaughtUp(state), within)
    if (this.#hasExit) return this.#unknown('a node is down')
    if (behind.nodes.length > 0) return this.#stillBehind()
    // A busy machine has extended the first wait, and does not explain why the writes have ended the second.
    const confirmed = {nodes: stuck, atMs: behind.beganMs, isConfirmed: true} as const
    if (stuck.length > 0) return this.#failure(CATCHES_UP, [anomaly('stuck-replica', confirmed, {})])
    return {acceptsWrites: true}
  }

  #stillBehind(): Recovery {
    const unfinished = this.#context.hasUnfinishedChange ? 'a change of the members has not ended' : undefined
    return this.#failure(RECOVERS, this.#behind.anomalies('the heal'), unfinished)
  }

  #endOfQuietWait(state: ClusterState): 'caught up' | 'exit' | 'unlisted' | undefined {
    const {cluster, now} = this.#context
    if (this.#hasExit) return 'exit'
    const isLate = timeoutClock.countedSince(this.#behind.beganMs) > LEADERS_COMMIT_SHARE * this.#withinMs
    this.#behind.haveCaughtUp(state)
    this.#stuck = this.#behind.nodes.filter(id => !isLate || !cluster.isLevelWithLeaders(id, state))
    if (this.#stuck.length > 0) this.#listedAtMs = now()
    else if (!this.#lacksPartition(state)) return 'caught up'
    return timeoutClock.countedSince(this.#listedAtMs) > UNLISTED_SHARE * this.#withinMs ? 'unlisted' : undefined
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
    const failed = this.#behind.judge(recoveryWords(cluster), anomalies)
    const because = damaged.size > 0 ? 'files were damaged' : doubt
    const judgement = because === undefined ? failed : unknown({...failed, reason: 'undecided', because})
    return {acceptsWrites: true, reportProblem: () => found(title, judgement)}
  }
}
