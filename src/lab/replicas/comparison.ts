// Reads every replica of every partition that has a final read. checks/definitions/replicas.ts decides on the results.

import type {NodeView} from '../../base/contracts/supervisor-protocol.ts'
import {type GroupName, type NodeId, splitGroupName} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {lastingDamage} from '../../checks/damage.ts'
import type {EvidenceSet, ReplicaReading, ReplicaSource} from '../../checks/evidence.ts'
import {differencesFrom, type FinalLog, finalLogs, isBehind} from '../../checks/history/final-log.ts'
import {replicasOf} from '../../checks/replicas.ts'
import {wasDeleted} from '../../checks/topic-orders.ts'
import {after} from '../../workloads/after.ts'
import type {NodeFetcher} from '../../workloads/clients/node-reader.ts'
import type {StoreCopies} from '../../workloads/set/store-copies.ts'
import type {Cluster, LabContext, NodeHandle} from '../api.ts'
import {leaderIn, without} from '../damage/serve.ts'
import {type DiskRecords, type ReplicaContent, readFromNode} from './readers.ts'

const RETRY_MS = 250
const DIFFERENCES_KEPT = 50
/** Elections are random, so not every node may lead within this many failovers per broker. */
const FAILOVERS_PER_BROKER = 2

export interface ComparisonContext extends Pick<LabContext, 'cluster' | 'signal' | 'now'> {
  /** Absent: no leader is moved to read its replica. */
  logs?: LabContext['logs']
  /** False: no leader is killed any more to read another replica. Default: true. */
  mayFailOver?(): boolean
  /** For a cluster that others use too: it is not healed, and only the values that this accepts are compared. */
  session?: {isOwnValue(value: string): boolean}
  evidence: EvidenceSet
  fetcher(node: NodeId): NodeFetcher
  replicationFactor(): number
  /** A node that responds to a read serves its own copy, and does not forward the request. */
  readsLocally: boolean
  /** Present if the records are values in a key-value store. */
  storeCopies?: Pick<StoreCopies, 'read'>
  /** Undefined: records cannot be read from a disk. */
  diskRecords(): DiskRecords | undefined
}

/** One replica, and the best result for it so far. */
interface Replica {
  log: FinalLog
  node: NodeId
  reading: ReplicaReading
}

export class ReplicaComparison {
  readonly #context: ComparisonContext
  readonly #cluster: Cluster
  /** The last operations of the final reads that replicas were compared with. */
  readonly #compared = new Set<number>()

  constructor(context: ComparisonContext) {
    this.#context = context
    this.#cluster = context.cluster
  }

  /** The partitions that were read to their end since their replicas were last compared. */
  pending(): FinalLog[] {
    const {history, topicOrders} = this.#context.evidence
    if (!this.#cluster.has('peers') || !this.#cluster.has('repeatable-reads')) return []
    return finalLogs(history).filter(log => !this.#compared.has(log.operation) && !wasDeleted(log.group, topicOrders))
  }

  /** Heals the cluster, and tries the cheapest way to read each replica first. */
  async read(): Promise<ReplicaReading[]> {
    const logs = this.pending()
    for (const log of logs) this.#compared.add(log.operation)
    if (!this.#context.session) await this.#heal()
    const replicas = (await Promise.all(logs.map(log => this.#replicasOf(log)))).flat()
    const {readsLocally} = this.#context
    const diskRecords = this.#context.diskRecords()
    // A broker whose partitions have leaders sends reads to them, unless it is known not to.
    if (readsLocally || !this.#cluster.has('partition-leaders'))
      await this.#fromNodes(replicas, readsLocally ? 'node' : 'client')
    await this.#fromStoreCopies(replicas.filter(isUnconfirmed))
    // A compacted log may keep its oldest records outside the log files.
    if (diskRecords)
      await this.#fromDisks(
        replicas.filter(r => isUnconfirmed(r) && r.log.kind !== 'compacted'),
        diskRecords,
      )
    for (const replica of replicas) this.#discardInterrupted(replica)
    if (this.#cluster.isTemporary && !replicas.some(r => r.reading.differing > 0 && !this.#needsToLead(r)))
      await this.#fromLeaders(replicas)
    for (const replica of replicas) this.#discardInterrupted(replica)
    return replicas.map(r => r.reading)
  }

  async #heal(): Promise<void> {
    const cluster = this.#cluster
    if (cluster.snapshot().nodes.some(n => n.faults.length > 0 || n.state === 'paused')) await cluster.heal()
    const mayBeDown = ({id, state}: NodeView): boolean =>
      state === 'killed' ||
      state === 'stopped' ||
      (state === 'CRASHED' && this.#context.evidence.exits.findLast(exit => exit.node === id)?.afterDiskError === true)
    const down = cluster.snapshot().nodes.flatMap(n => (mayBeDown(n) ? n.id : []))
    if (down.length === 0) return
    await cluster.start({nodes: down}).catch((error: {code?: string}) => {
      if (error.code !== 'CHRONIK_NODE_FAILED') throw error
    })
    await Promise.all(down.map(id => cluster.seen(cluster.node(id).caughtUp, this.#within)))
  }

  async #replicasOf(log: FinalLog): Promise<Replica[]> {
    const cluster = this.#cluster
    const reported =
      cluster.has('partition-leaders') && (await cluster.seen(s => replicasOf(s.readings, log.group), this.#within))
    const unread = 'serves no reads of its own'
    const nodes = reported || cluster.brokers.map(n => n.id)
    return nodes.map(node => ({log, node, reading: {...this.#emptyReading(log, node), unread}}))
  }

  #fromNodes(replicas: readonly Replica[], source: ReplicaSource): Promise<void> {
    return this.#retry(replicas, async open => {
      await Promise.all(open.map(async r => this.#record(r, source, await this.#fetch(r))))
      return open.filter(r => r.reading.isBehind)
    })
  }

  /** Keys are not read in the order of their writes, so a copy that lags may lack any of them. */
  async #fromStoreCopies(replicas: readonly Replica[]): Promise<void> {
    const {storeCopies} = this.#context
    if (!storeCopies) return
    const read = async (replica: Replica): Promise<void> => {
      const content = await storeCopies.read(replica.node, splitGroupName(replica.log.group))
      if (!content) return
      this.#record(replica, 'node', content)
      const {reading} = replica
      if ('error' in content && reading.source === undefined) reading.unread = `cannot be read: ${content.error}`
      reading.isBehind = reading.differing > 0 && reading.differences.every(({value}) => value === undefined)
    }
    await this.#retry(replicas, async open => {
      await Promise.all(open.map(read))
      return open.filter(r => r.reading.isBehind)
    })
  }

  /** A difference may be an uncommitted tail that the node has yet to replace, so it is awaited like a lag. */
  #fromDisks(replicas: readonly Replica[], diskRecords: DiskRecords): Promise<void> {
    const decoded = new Set<GroupName>()
    return this.#retry(replicas, async open => {
      const disks = new Map(this.#cluster.snapshot().nodes.map(n => [n.id, diskRecords(n.dataDir)]))
      const contents = open.map(r => disks.get(r.node)?.(r.log.group))
      for (const [at, r] of open.entries()) if (contents[at] && 'records' in contents[at]) decoded.add(r.log.group)
      return open.filter((r, at) => {
        const content = contents[at] ?? (decoded.has(r.log.group) ? {records: new Map()} : undefined)
        if (!content) return false
        this.#record(r, 'disk', content)
        return !this.#hasDamagedFiles(r.node) && ('error' in content || r.reading.differing > 0)
      })
    })
  }

  /** Transfers leadership where the brokers can do that. Otherwise it kills leaders, and starts them again. */
  async #fromLeaders(all: readonly Replica[]): Promise<void> {
    const open = (): Replica[] =>
      all.filter(r => this.#needsToLead(r) && !r.reading.failedAsLeader && this.#isUp(r.node))
    const {logs} = this.#context
    await this.#readLeaders(open())
    if (!logs) return
    const transfer = async (group: GroupName): Promise<void> => {
      for (const replica of open().filter(r => r.log.group === group))
        if (await logs.transferLeadership(group, replica.node, this.#within))
          await this.#readLeaders([replica], replica.node)
    }
    await Promise.all([...new Set(open().map(r => r.log.group))].map(transfer))
    await this.#failOver(open)
  }

  /**
   * In a single Raft group, a killed leader is started only after its successor was killed too. It then lacks the
   * entries of a term and loses the election, so that a third node leads.
   */
  async #failOver(open: () => Replica[]): Promise<void> {
    const cluster = this.#cluster
    const {mayFailOver = () => true, signal} = this.#context
    const killed = new Set<NodeHandle>()
    let down: NodeHandle | undefined
    for (let left = FAILOVERS_PER_BROKER * cluster.brokers.length; left > 0 && !signal.aborted; left--) {
      const [next] = open()
      const areIntact = cluster.nodes.every(n => n === down || this.#isIntact(n.id))
      if (!next || !mayFailOver() || !cluster.has('failover') || !areIntact) break
      const leader = await this.#leader(next.log)
      if (leader === undefined) break
      if (leader === next.node) await this.#readLeaders(open())
      else if (cluster.has('partition-leaders'))
        await without(this.#context, cluster.node(leader), () => this.#readLeaders(open()))
      else {
        await cluster.act({do: 'kill', who: {nodes: [leader]}, timeoutMs: 0})
        await down?.start()
        down = cluster.node(leader)
        killed.add(down)
        await this.#readLeaders(open())
      }
    }
    await down?.start()
    await Promise.all([...killed].map(node => cluster.seen(node.caughtUp, this.#within)))
  }

  /** Reads those of the replicas that lead their partitions. A result counts only if the node still leads. */
  async #readLeaders(replicas: readonly Replica[], expected?: NodeId): Promise<void> {
    const read = async (replica: Replica): Promise<void> => {
      if ((await this.#leader(replica.log, expected)) !== replica.node) return
      let error: string | undefined
      await this.#retry([replica], async () => {
        error = undefined
        const content = await this.#fetch(replica)
        if ((await this.#leader(replica.log)) !== replica.node) return []
        this.#record(replica, 'leader', content)
        if ('error' in content) error = content.error
        return error !== undefined || replica.reading.isBehind ? [replica] : []
      })
      if (error !== undefined && this.#isUp(replica.node))
        Object.assign(replica.reading, {failedAsLeader: true, source: undefined, unread: `responds with ${error}`})
    }
    await Promise.all(replicas.map(read))
  }

  /** Waits for a leader. Where the engine reports none, it is the only node that serves reads. */
  async #leader(log: FinalLog, expected?: NodeId): Promise<NodeId | undefined> {
    const cluster = this.#cluster
    if (cluster.has('partition-leaders') || cluster.has('raft-state')) {
      const group = cluster.has('partition-leaders') ? log.group : cluster.snapshot().group
      return cluster.seen(state => {
        const leader = leaderIn(state, group)
        return leader === (expected ?? leader) && leader
      }, this.#within)
    }
    let serving: NodeId[] = []
    const first = {...log, end: log.from + 1}
    await this.#retry(
      cluster.brokers.map(n => ({node: n.id})),
      async nodes => {
        const contents = await Promise.all(nodes.map(({node}) => this.#fetch({log: first, node})))
        serving = nodes.flatMap(({node}, at) => ('records' in contents[at] ? node : []))
        return serving.length === 0 ? nodes : []
      },
    )
    return serving.length === 1 ? serving[0] : undefined
  }

  /** Repeats `attempt` with the items that it returns, while their nodes are up, for the time of a failover. */
  async #retry<T extends {node: NodeId}>(items: readonly T[], attempt: (open: T[]) => Promise<T[]>): Promise<void> {
    const {signal} = this.#context
    const timeout = timeoutClock.start(this.#within.withinMs)
    for (let open = items.filter(item => this.#isUp(item.node)); open.length > 0; await after(RETRY_MS, signal)) {
      open = (await attempt(open)).filter(item => this.#isUp(item.node))
      if (open.length === 0 || timeout.isOver || signal.aborted) return
    }
  }

  #fetch({log, node}: Pick<Replica, 'log' | 'node'>): Promise<ReplicaContent> {
    return readFromNode(this.#context.fetcher(node), log)
  }

  /** An error leaves the earlier result in place. */
  #record(replica: Replica, source: ReplicaSource, content: ReplicaContent): void {
    if ('error' in content || (content.records.size === 0 && this.#mayHaveNoReplica)) return
    const {session} = this.#context
    const records = session
      ? new Map([...content.records].filter(([, value]) => session.isOwnValue(value)))
      : content.records
    const differences = differencesFrom(replica.log, records)
    // The disk shows the damage itself. What counts is whether the node serves it.
    if (source === 'disk' && differences.length > 0 && this.#hasDamagedFiles(replica.node)) return
    replica.reading = {
      ...this.#emptyReading(replica.log, replica.node),
      source,
      isBehind: isBehind(differences, records),
      differences: differences.slice(0, DIFFERENCES_KEPT),
      differing: differences.length,
    }
  }

  /** A node that went down while it was awaited has not had its time to catch up. */
  #discardInterrupted(replica: Replica): void {
    const {log, node, reading} = replica
    const wasAwaited = reading.isBehind || (reading.source === 'disk' && reading.differing > 0)
    if ((wasAwaited || reading.source === undefined) && !this.#isUp(node))
      replica.reading = {...this.#emptyReading(log, node), unread: 'is down', isDown: true}
  }

  /** A wipe leaves no damaged file behind. */
  #hasDamagedFiles(node: NodeId): boolean {
    return lastingDamage(this.#context.evidence, node).some(f => f.what !== 'wipe')
  }

  /** Only as the leader does a damaged replica that is behind show whether it would serve its incomplete log. */
  #needsToLead(replica: Replica): boolean {
    const {isBehind, node, source} = replica.reading
    return (
      isUnconfirmed(replica) ||
      (isBehind === true && source !== 'leader' && lastingDamage(this.#context.evidence, node).length > 0)
    )
  }

  #emptyReading({group, from, end}: FinalLog, node: NodeId): ReplicaReading {
    return {node, group, from, end, atMs: this.#context.now(), differences: [], differing: 0}
  }

  #isUp(node: NodeId): boolean {
    return this.#cluster.snapshot().nodes.some(n => n.id === node && n.state === 'up')
  }

  /** The engine does not say which nodes hold a partition, and not all of them do. */
  get #mayHaveNoReplica(): boolean {
    return !this.#cluster.has('partition-leaders') && this.#context.replicationFactor() < this.#cluster.brokers.length
  }

  /** The other nodes can rely on it for a quorum. */
  #isIntact(node: NodeId): boolean {
    return this.#isUp(node) && !lastingDamage(this.#context.evidence, node).some(f => f.what === 'wipe')
  }

  get #within(): {withinMs: number} {
    return {withinMs: this.#cluster.failoverTimeoutMs}
  }
}

/** Its own copy has not been read yet. */
function isUnconfirmed({reading}: Replica): boolean {
  return reading.source === undefined || (reading.source === 'client' && reading.differing === 0)
}
