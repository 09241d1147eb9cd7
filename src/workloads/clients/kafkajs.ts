import {type Admin, type Consumer, Kafka, logLevel, type Producer} from 'kafkajs'
import type {NodeId, Offset} from '../../base/ids.ts'
import {type Access, clientPorts} from '../../base/io/node/client-ports.ts'
import type {Address} from '../../base/io/ports.ts'
import {Aborted} from '../../protocol/client/aborted.ts'
import {GroupOffsets} from '../../protocol/client/group-offsets.ts'
import {KafkaCluster} from '../../protocol/client/metadata.ts'
import {createTopic} from './create-topic.ts'
import type {Fetched, LogReader} from './driver.ts'
import {patchKafkajs} from './kafkajs-patches.ts'
import {securedKafkajs} from './secured.ts'

patchKafkajs()

/** The time limit for creating a topic and electing its leaders. */
const CREATED_MS = 10_000

/**
 * The workloads' kafkajs clients, whose codec is independent of chronik's. Only the second library's producers and the
 * single-node readers bypass them. Logging is off.
 */
export class KafkaClients {
  readonly #bootstrap: () => readonly string[]
  protected readonly access: Access
  readonly #clients: Array<{disconnect(): Promise<void>}> = []

  /** `bootstrap` is called for each new client. */
  constructor(bootstrap: () => readonly string[], access: Access = {}) {
    this.#bootstrap = bootstrap
    this.access = access
  }

  /** Creates the topic and waits until each partition has a leader. Returns false if it already existed. */
  async createTopic(
    topic: string,
    partitions: number,
    replicationFactor: number,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<boolean> {
    const admin = await this.admin('admin', LONG_RETRY)
    const configEntries = Object.entries(configs).map(([name, value]) => ({name, value}))
    const wanted = {topic, numPartitions: partitions, replicationFactor, configEntries}
    const created = await createTopic(admin, wanted, CREATED_MS)
    await this.drop(admin)
    return created !== undefined
  }

  /** An idempotent producer retries until it gets a response. A plain one never retries, so it never appends twice. */
  async producer(name: string, idempotent: boolean): Promise<Producer> {
    const kafka = this.#kafka(name, idempotent ? LONG_RETRY : SHORT_RETRY)
    const producer = kafka.producer({
      idempotent,
      allowAutoTopicCreation: false,
      maxInFlightRequests: 1,
      metadataMaxAge: 60_000,
      retry: idempotent ? LONG_RETRY : {...SHORT_RETRY, retries: 0},
    })
    this.#clients.push(producer)
    await producer.connect()
    return producer
  }

  /** A transactional producer. It retries across leader changes, and gives up a transaction that a broker rejects. */
  async transactional(transactionalId: string, transactionTimeout: number): Promise<Producer> {
    const producer = this.#kafka(transactionalId, LONG_RETRY).producer({
      transactionalId,
      transactionTimeout,
      allowAutoTopicCreation: false,
      maxInFlightRequests: 1,
      metadataMaxAge: 60_000,
      retry: LONG_RETRY,
    })
    this.#clients.push(producer)
    await producer.connect()
    return producer
  }

  /** The node that coordinates this consumer group, or the transactions of this transactional id. */
  async coordinatorOf(what: 'group' | 'transactions', id: string): Promise<NodeId> {
    const cluster = rawCluster(this.#kafka(`coordinator-of-${id}`, LONG_RETRY))
    try {
      await cluster.connect()
      await cluster.refreshMetadata()
      const coordinatorType = what === 'group' ? 0 : 1
      return (await cluster.findGroupCoordinatorMetadata({groupId: id, coordinatorType})).coordinator.nodeId
    } finally {
      await cluster.disconnect().catch(() => undefined)
    }
  }

  /**
   * A group member. It recovers from coordinator failures by itself, and must never be stopped: if kafkajs is stopped
   * while re-creating its fetchers (after a node is added to the metadata), it enters a busy loop that starves all
   * timers of this process.
   */
  async consumer(groupId: string): Promise<Consumer> {
    const consumer = this.#kafka(groupId, LONG_RETRY).consumer({
      groupId,
      allowAutoTopicCreation: false,
      maxWaitTimeInMs: 50,
      heartbeatInterval: 300,
      sessionTimeout: 6_000,
      rebalanceTimeout: 2_000,
      metadataMaxAge: 1_000,
      retry: {...LONG_RETRY, restartOnFailure: async () => true},
    })
    await consumer.connect()
    return consumer
  }

  async admin(name: string, retry: Retry = SHORT_RETRY): Promise<Admin> {
    const admin = this.#kafka(name, retry).admin()
    this.#clients.push(admin)
    await admin.connect()
    return admin
  }

  /** kafkajs cannot set RequireStable in OffsetFetch, so this uses chronik's own client. */
  groupOffsets(group: string, withinMs: number): GroupOffsets {
    const addresses = (): Address[] =>
      this.#bootstrap().map(address => {
        const colon = address.lastIndexOf(':')
        return {host: address.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(address.slice(colon + 1))}
      })
    const cluster = new KafkaCluster(clientPorts(this.access), addresses, `chronik-verify-offsets-of-${group}`)
    this.#clients.push({disconnect: async () => cluster.close()})
    return new GroupOffsets(cluster, group, withinMs)
  }

  async reader(name: string): Promise<PartitionReader> {
    const reader = new PartitionReader(this.#kafka(name, SHORT_RETRY))
    this.#clients.push(reader)
    try {
      await reader.connect()
    } catch (error) {
      await this.drop(reader)
      throw error
    }
    return reader
  }

  /** Closes a client that is not needed any more; never throws. */
  async drop(client: {disconnect(): Promise<void>}): Promise<void> {
    const at = this.#clients.indexOf(client)
    if (at >= 0) this.#clients.splice(at, 1)
    await client.disconnect().catch(() => undefined)
  }

  async closeAll(): Promise<void> {
    await Promise.all([...this.#clients].map(client => this.drop(client)))
  }

  /**
   * Each client starts with a random node. A node without a quorum knows no leader, so a client that only used that one
   * would never find any.
   */
  bootstrap(): string[] {
    const nodes = this.#bootstrap()
    const first = Math.floor(Math.random() * nodes.length)
    return [...nodes.slice(first), ...nodes.slice(0, first)]
  }

  #kafka(name: string, retry: Retry): Kafka {
    return new Kafka({
      clientId: `chronik-verify-${name}`,
      brokers: this.bootstrap(),
      ...securedKafkajs(this.access),
      connectionTimeout: 1_000,
      requestTimeout: 1_500,
      logLevel: logLevel.NOTHING,
      logCreator: () => () => undefined,
      retry,
    })
  }
}

interface Retry {
  initialRetryTime: number
  maxRetryTime: number
  factor: number
  multiplier: number
  retries: number
}

/**
 * A failover takes a few hundred milliseconds, so retry quickly, and for as long as a full cluster restart may take.
 */
const LONG_RETRY: Retry = {initialRetryTime: 15, maxRetryTime: 40, factor: 0.2, multiplier: 1.5, retries: 500}
const SHORT_RETRY: Retry = {initialRetryTime: 15, maxRetryTime: 40, factor: 0.2, multiplier: 1.5, retries: 4}

/** The kafkajs internals needed to fetch without a group. */
interface RawCluster {
  connect(): Promise<void>
  disconnect(): Promise<void>
  addTargetTopic(topic: string): Promise<void>
  refreshMetadata(): Promise<void>
  findTopicPartitionMetadata(topic: string): Array<{partitionId: number; leader: number}>
  findBroker(o: {nodeId: number}): Promise<RawBroker>
  removeBroker(o: {host: string; port: number}): void
  findGroupCoordinatorMetadata(o: {groupId: string; coordinatorType: 0 | 1}): Promise<{coordinator: {nodeId: NodeId}}>
  fetchTopicsOffset(
    topics: Array<{topic: string; partitions: Array<{partition: number}>; fromBeginning: boolean}>,
  ): Promise<Array<{partitions: Array<{partition: number; offset: string}>}>>
}

interface RawBroker {
  fetch(o: {
    replicaId: number
    isolationLevel: number
    maxWaitTime: number
    minBytes: number
    maxBytes: number
    topics: Array<{topic: string; partitions: Array<{partition: number; fetchOffset: string; maxBytes: number}>}>
  }): Promise<{
    responses: Array<{
      partitions: Array<{
        highWatermark: string
        lastStableOffset: string
        abortedTransactions: Array<{producerId: string; firstOffset: string}>
        messages: RawMessage[]
      }>
    }>
  }>
}

interface RawMessage {
  offset: string
  key: Buffer | null
  value: Buffer | null
  isControlRecord: boolean
  /** Absent in message formats from before transactions. */
  batchContext?: {firstOffset: string; lastOffsetDelta: number; producerId: string; inTransaction: boolean}
}

/** Isolation levels of the protocol. */
const READ_UNCOMMITTED = 0
const READ_COMMITTED = 1
/** The key of an abort marker: the version, then type 0. */
const ABORT_MARKER_KEY = Buffer.from([0, 0, 0, 0])

type CreateCluster = (o: {
  allowAutoTopicCreation: boolean
  metadataMaxAge: number
  isolationLevel: number
  maxInFlightRequests: null
}) => RawCluster

function rawCluster(kafka: Kafka): RawCluster {
  const create = Object.getOwnPropertySymbols(kafka).find(
    s => s.description === 'private:Kafka:createCluster',
  ) as symbol
  const make = (kafka as unknown as Record<symbol, CreateCluster>)[create]
  return make({
    allowAutoTopicCreation: false,
    metadataMaxAge: 60_000,
    isolationLevel: READ_UNCOMMITTED,
    maxInFlightRequests: null,
  })
}

/** Fetches partitions directly from their leaders, without a consumer group. */
export class PartitionReader implements LogReader {
  readonly #cluster: RawCluster

  constructor(kafka: Kafka) {
    this.#cluster = rawCluster(kafka)
  }

  async connect(): Promise<void> {
    await this.#cluster.connect()
  }

  /** Returns at once. kafkajs closes the connection when the fetch in flight completes. */
  async disconnect(): Promise<void> {
    this.#cluster.disconnect().catch(() => undefined)
  }

  logStart(topic: string, partition: number): Promise<Offset> {
    return this.#offset(topic, partition, true)
  }

  logEnd(topic: string, partition: number): Promise<Offset> {
    return this.#offset(topic, partition, false)
  }

  #offset(topic: string, partition: number, fromBeginning: boolean): Promise<Offset> {
    return this.#attempt(topic, async () => {
      const [found] = await this.#cluster.fetchTopicsOffset([{topic, partitions: [{partition}], fromBeginning}])
      return Number(found.partitions[0].offset)
    })
  }

  /**
   * Records from `from` on, and the high watermark; waits up to `waitMs` when there is none. `committed`: without those
   * of open and aborted transactions.
   */
  async fetch(topic: string, partition: number, from: Offset, waitMs: number, committed = false): Promise<Fetched> {
    return this.#attempt(topic, async () => {
      const leader = this.#cluster.findTopicPartitionMetadata(topic).find(p => p.partitionId === partition)?.leader
      if (leader === undefined || leader < 0) throw new Error(`no leader of ${topic}/${partition}`)
      const broker = await this.#cluster.findBroker({nodeId: leader})
      const {responses} = await broker.fetch({
        replicaId: -1,
        isolationLevel: committed ? READ_COMMITTED : READ_UNCOMMITTED,
        maxWaitTime: waitMs,
        minBytes: 1,
        maxBytes: 4_000_000,
        topics: [{topic, partitions: [{partition, fetchOffset: String(from), maxBytes: 2_000_000}]}],
      })
      const {abortedTransactions, highWatermark, lastStableOffset, messages} = responses[0].partitions[0]
      return {
        highWatermark: Number(highWatermark),
        lastStable: Number(lastStableOffset),
        next: Math.max(from, Number(messages.at(-1)?.offset ?? -1) + 1),
        records: visibleRecords(messages, abortedTransactions)
          .map(m => ({
            offset: Number(m.offset),
            value: m.value ? m.value.toString('utf8') : '',
            ...(m.key ? {key: m.key.toString('utf8')} : {}),
          }))
          .filter(m => m.offset >= from),
      }
    })
  }

  /** Makes one attempt. On failure it refreshes the metadata, so that the next one reaches the right node. */
  async #attempt<T>(topic: string, run: () => Promise<T>): Promise<T> {
    await this.#cluster.addTargetTopic(topic)
    try {
      return await run()
    } catch (error) {
      const {host, port, name} = error as {host?: string; port?: number; name?: string}
      if (name === 'KafkaJSConnectionClosedError' && host && port) this.#cluster.removeBroker({host, port})
      await this.#cluster.refreshMetadata().catch(() => this.#cluster.connect().catch(() => undefined))
      throw error
    }
  }
}

/**
 * Filters out markers and aborted records. kafkajs does that only for group members, and leaks a record when two
 * aborted transactions start before the fetched range.
 */
function visibleRecords(
  messages: readonly RawMessage[],
  named: ReadonlyArray<{producerId: string; firstOffset: string}>,
): RawMessage[] {
  const aborted = new Aborted(named.map(a => ({producerId: Number(a.producerId), firstOffset: Number(a.firstOffset)})))
  return messages.filter(({batchContext: batch, isControlRecord, key}) => {
    if (!batch) return true
    const hidden = aborted.hides({
      lastOffset: Number(batch.firstOffset) + batch.lastOffsetDelta,
      producerId: Number(batch.producerId),
      transactional: batch.inTransaction,
      aborts: isControlRecord && key !== null && ABORT_MARKER_KEY.equals(key),
    })
    return !hidden && !isControlRecord
  })
}
