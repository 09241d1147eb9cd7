import {brokersOf} from '../base/contracts/layout.ts'
import type {LogAddress} from '../base/contracts/log-client.ts'
import {type GroupName, type NodeId, type Offset, splitGroupName} from '../base/ids.ts'
import {type Access, clientPorts} from '../base/io/node/client-ports.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {findLeader} from '../cluster/faults/leader.ts'
import type {DiskReader} from '../engines/disk/reader.ts'
import {deleteTopic, makeTopic, reassign} from '../protocol/client/admin.ts'
import {NoResponse} from '../protocol/client/connection.ts'
import {endOf, fetchFrom} from '../protocol/client/consumer.ts'
import {electPreferredLeader} from '../protocol/client/elect-leader.ts'
import {upgradeFeatures} from '../protocol/client/features.ts'
import {KafkaCluster} from '../protocol/client/metadata.ts'
import {TOPIC} from '../protocol/kafka/config-resources.ts'
import {after} from '../workloads/after.ts'
import type {CheckedClient} from '../workloads/clients/checked-client.ts'
import {CALLS} from '../workloads/conformance/calls.ts'
import type {Unsupported} from '../workloads/support.ts'
import type {Cluster} from './api.ts'
import {eachLeader, type TransferResult} from './each-leader.ts'
import type {LogExtent, Logs} from './logs-api.ts'

const REQUEST_MS = 3_000
const RETRY_MS = 100
/** A leader may acknowledge the request before it steps down. */
const STEP_DOWN_MS = 500
const EXTENT_AGE_MS = 250

/** Each ConfigRecord holds the name of its topic, so a long one fills the log sooner. */
const FILLER_TOPIC = 'chronik-snapshot-'.padEnd(160, 'x')
const FILLER_CONFIGS = ['retention.ms', 'retention.bytes', 'segment.ms', 'delete.retention.ms']
const FILLER_REQUESTS = 48

interface Context {
  cluster: Pick<Cluster, 'snapshot' | 'has' | 'seen'>
  openOwn?(): CheckedClient
  reader(): DiskReader | undefined
  access: Access
  unsupported: Unsupported
  now(): number
  signal: AbortSignal
}

export class LabLogs implements Logs {
  readonly #context: Context
  readonly #extents = new Map<string, {atMs: number; extent: LogExtent | undefined}>()

  constructor(context: Context) {
    this.#context = context
  }

  extent(node: NodeId, group: GroupName): LogExtent | undefined {
    const {cluster, now} = this.#context
    const view = cluster.snapshot().nodes.find(n => n.id === node)
    if (!view?.dataDir) return undefined
    const key = `${node} ${view.state} ${group}`
    const cached = this.#extents.get(key)
    if (cached && now() - cached.atMs < EXTENT_AGE_MS) return cached.extent
    const extent = readExtent(this.#context.reader(), view.dataDir, group)
    this.#extents.set(key, {atMs: now(), extent})
    return extent
  }

  compacted(group: GroupName, o: {after: Offset; withinMs: number}): Promise<Offset | undefined> {
    return this.#retry(o.withinMs, async client => {
      const oldest = await oldestOffset(client, group)
      return oldest !== undefined && oldest > o.after ? oldest : undefined
    })
  }

  async transferLeadership(group: GroupName, node: NodeId, o: {withinMs: number}): Promise<boolean> {
    return (await this.#transfer(group, node, o.withinMs)) === 'done'
  }

  /** Makes each replica the leader in turn, and yields those that become it. */
  async *eachLeader(
    {topic, partition}: LogAddress,
    failoverTimeoutMs: number,
    onUnread?: (node: NodeId) => void,
  ): AsyncGenerator<NodeId> {
    const {cluster, signal} = this.#context
    if (!cluster.has('partition-leaders') || !cluster.has('peers')) return
    const group = `${topic}/${partition}`
    const transferTo = (node: NodeId): Promise<TransferResult> => this.#transfer(group, node, failoverTimeoutMs)
    yield* eachLeader({cluster, group, failoverTimeoutMs, transferTo, signal}, onUnread)
  }

  async #transfer(group: GroupName, node: NodeId, withinMs: number): Promise<TransferResult> {
    const {cluster, openOwn, unsupported} = this.#context
    if (openOwn && cluster.has('partition-leaders')) return this.#stepDownUntil(openOwn(), group, node, withinMs)
    if (unsupported['leader-transfer']) return 'unsupported'
    const at = splitGroupName(group)
    const leads = await this.#retry(withinMs, async client => {
      const [topic] = await client.refresh([at.topic], REQUEST_MS)
      const partition = topic?.partitions.find(p => p.partition === at.partition)
      if (!partition) return undefined
      const {leader, replicas} = partition
      if (leader === node || !replicas.includes(node)) return leader === node
      if (replicas[0] === node) await electPreferredLeader(client, at, REQUEST_MS)
      else await reassign(client, {...at, replicas: [node, ...replicas.filter(r => r !== node)]}, REQUEST_MS)
      return undefined
    })
    return leads ? 'done' : 'failed'
  }

  /** Asks one leader after the other to step down, until the node leads. */
  async #stepDownUntil(
    client: CheckedClient,
    group: GroupName,
    node: NodeId,
    withinMs: number,
  ): Promise<TransferResult> {
    const {cluster, signal} = this.#context
    try {
      for (
        const timeout = timeoutClock.start(withinMs);
        !timeout.isOver && !signal.aborted;
        await after(STEP_DOWN_MS, signal)
      ) {
        const leader = await cluster.seen(s => findLeader(s.readings, group, 'metadata'), {withinMs: 0})
        if (leader === node) return 'done'
        if (leader !== undefined && (await client.stepDown(splitGroupName(group))) === false) return 'unsupported'
      }
      return 'failed'
    } finally {
      await client.close()
    }
  }

  async forceSnapshot(node: NodeId, o: {withinMs: number}): Promise<boolean> {
    const index = (): number => this.extent(node, this.#context.cluster.snapshot().group)?.snapshotIndex ?? 0
    const before = index()
    let value = 1_000_000_000
    const isTaken = await this.#retry(o.withinMs, async client => {
      await makeTopic(client, {name: FILLER_TOPIC, numPartitions: 1, replicationFactor: 1, configs: []}, REQUEST_MS)
      const alter = (): Promise<unknown> => {
        const configs = FILLER_CONFIGS.map(name => ({name, configOperation: 0, value: String(value++)}))
        const resources = [{resourceType: TOPIC, resourceName: FILLER_TOPIC, configs}]
        return client.any().ask(CALLS.IncrementalAlterConfigs, {resources}, o.withinMs)
      }
      await Promise.all(Array.from({length: FILLER_REQUESTS}, alter))
      return index() > before || undefined
    })
    await this.#retry(0, client => deleteTopic(client, FILLER_TOPIC, REQUEST_MS))
    return isTaken === true
  }

  upgradeFeatures(o: {withinMs: number}): ReturnType<Logs['upgradeFeatures']> {
    return this.#retry(o.withinMs, client => upgradeFeatures(client.any(), o.withinMs))
  }

  /** Repeats an attempt until it returns a value. */
  async #retry<T>(withinMs: number, attempt: (client: KafkaCluster) => Promise<T | undefined>): Promise<T | undefined> {
    const {access, cluster, signal} = this.#context
    const addresses = brokersOf(cluster.snapshot()).flatMap(n => (n.state === 'up' ? [n.kafka] : []))
    if (addresses.length === 0) return undefined
    const client = new KafkaCluster(clientPorts(access), addresses, 'chronik-verify')
    const timeout = timeoutClock.start(withinMs)
    try {
      do {
        try {
          const result = await attempt(client)
          if (result !== undefined) return result
        } catch (error) {
          if (!(error instanceof NoResponse)) throw error
        }
        await after(RETRY_MS, signal)
      } while (!timeout.isOver && !signal.aborted)
      return undefined
    } finally {
      client.close()
    }
  }
}

function readExtent(reader: DiskReader | undefined, dataDir: string, group: GroupName): LogExtent | undefined {
  try {
    const log = reader?.evidence?.logs(dataDir, group).find(g => g.group === group)
    if (!log) return undefined
    const {files, firstIndex, lastIndex, snapshot} = log
    return {firstIndex, lastIndex, snapshotIndex: Math.max(0, snapshot.index), segments: files.length}
  } catch (error) {
    // A running node may delete a segment while it is being read.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}

async function oldestOffset(client: KafkaCluster, group: GroupName): Promise<Offset | undefined> {
  const {partition, topic} = splitGroupName(group)
  const start = await endOf(client, 'earliest', {topic, partition, withinMs: REQUEST_MS})
  if ('error' in start) return undefined
  // The cleaner may leave empty batches, which hold the sequence numbers of producers.
  for (let from = start.offset; ; ) {
    const fetched = await fetchFrom(client, topic, partition, from, {withinMs: REQUEST_MS, waitMs: 0})
    if ('error' in fetched || fetched.next === from) return undefined
    if (fetched.records.length > 0) return fetched.records[0].offset
    from = fetched.next
  }
}
