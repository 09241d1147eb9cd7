import {utf8} from '../base/bytes.ts'
import type {NodeId} from '../base/ids.ts'
import {clientPorts} from '../base/io/node/client-ports.ts'
import {nodeClock} from '../base/io/node/clock.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import type {Address, Clock} from '../base/io/ports.ts'
import type {TopicOrder} from '../checks/evidence.ts'
import {addPartitions, createTopic, deleteRecords, deleteTopic, isDefiniteFailure} from '../protocol/client/admin.ts'
import {KafkaCluster} from '../protocol/client/metadata.ts'
import {Producer} from '../protocol/client/producer.ts'
import {after} from '../workloads/after.ts'
import {Appender} from '../workloads/appender.ts'
import {type DrainContext, drain} from '../workloads/drain.ts'
import {Recorder} from '../workloads/recorder.ts'
import {RecordingClient} from '../workloads/recording-client.ts'
import {SteadyWriter} from '../workloads/steady-writer.ts'
import type {WorkloadFeature} from '../workloads/support.ts'
import type {History, NodeHandle, Topics, Writer} from './api.ts'
import type {LabClients} from './clients.ts'
import {lacks} from './evidence/lacking.ts'
import {labHistory} from './history-verdict.ts'

const RESPONSE_WITHIN_MS = 5_000
const RETRY_MS = 20
const WRITER_RATE = 100
const RECORDS = 100
const WRITERS = 8
const RECORD_BYTES = 1_024
const BATCH_VALUE_BYTES = 100

/** The node that receives a request. */
type Through = Pick<NodeHandle, 'id'>

/** Topic administration. Each request goes only to the named node; kafkajs would route it to the controller. */
export class LabTopics implements Topics {
  readonly #clients: LabClients
  /** The nodes that can receive requests now. */
  readonly nodes: () => NodeId[]
  readonly #addressOf: (node: NodeId) => Address
  readonly #replicas: () => number
  readonly #now: () => number
  readonly #creates: (topic: string) => void
  readonly #keep: (order: TopicOrder) => void
  readonly #reading: DrainContext
  /** By topic: the offset of the first tracked record. */
  readonly #trackedFrom = new Map<string, number>()
  readonly #askedToRemove = new Set<string>()
  readonly #writing: {acks?: 'all' | '1'; rate?: number; brokers(): Address[]}
  readonly #writers: Writer[] = []
  #values = 0

  constructor(o: {
    clients: LabClients
    /** The nodes that can receive requests now. */
    nodes(): NodeId[]
    replicas(): number
    now(): number
    /** Called before a topic is created. */
    creates(topic: string): void
    keep(order: TopicOrder): void
    history: Recorder
    signal: AbortSignal
    /** All brokers, running or not. */
    brokers(): Address[]
    acks?: 'all' | '1'
    rate?: number
  }) {
    this.#writing = o
    this.#clients = o.clients
    this.nodes = o.nodes
    this.#addressOf = o.clients.addressOf
    this.#replicas = o.replicas
    this.#now = o.now
    this.#creates = o.creates
    this.#keep = o.keep
    this.#reading = {...o, ...o.clients, clients: o.clients.driver()}
  }

  get replicas(): number {
    return this.#replicas()
  }

  create(
    name: string,
    through: Through,
    o: {partitions?: number; replicas?: number; configs?: Record<string, string>; on?: NodeHandle} = {},
  ): Promise<boolean> {
    const partitions = o.partitions ?? 1
    const count = o.replicas ?? this.#replicas()
    const replicas = o.on && this.#replicasWith(o.on.id, count)
    this.#creates(name)
    const {'create-topics': noCreate, 'kafka-protocol': noKafka} = this.#clients.unsupported
    // A log client takes no settings, so none are recorded: they would change what an acknowledgement promises.
    if (noKafka ?? noCreate)
      return this.#request('create', name, noCreate ? 1 : partitions, through, async () => {
        await this.#reading.clients.createTopic(name, partitions, count)
        return 0
      })
    return this.#request(
      'create',
      name,
      partitions,
      through,
      cluster =>
        createTopic(
          cluster,
          {topic: name, partitions, replicationFactor: count, replicas, configs: o.configs},
          RESPONSE_WITHIN_MS,
        ),
      o.configs,
    )
  }

  /** This node and the next ones that are up. Undefined when the brokers have no choice anyway. */
  #replicasWith(node: NodeId, count: number): NodeId[] | undefined {
    const up = this.nodes()
    const inTurn = [node, ...up.filter(n => n > node), ...up.filter(n => n < node)]
    return inTurn.length > count ? inTurn.slice(0, count).sort((a, b) => a - b) : undefined
  }

  async addPartitions(name: string, through: Through, partitions: number): Promise<boolean> {
    this.#require('create-partitions')
    return this.#request('enlarge', name, partitions, through, cluster =>
      addPartitions(cluster, {topic: name, count: partitions}, RESPONSE_WITHIN_MS),
    )
  }

  async remove(name: string, through: Through): Promise<boolean> {
    this.#require('delete-topics')
    this.#askedToRemove.add(name)
    return this.#request('delete', name, 0, through, cluster => deleteTopic(cluster, name, RESPONSE_WITHIN_MS))
  }

  /** Records a deletion that stays open, so that no check expects anything of the topic. */
  leaveToWorkload(name: string): void {
    if (this.#askedToRemove.has(name)) return
    this.#askedToRemove.add(name)
    this.#creates(name)
    const atMs = this.#now()
    this.#keep({do: 'delete', name, partitions: 0, through: 0, atMs, endedAtMs: atMs, result: 'open'})
  }

  wasAskedToRemove(name: string): boolean {
    return this.#askedToRemove.has(name)
  }

  async writeAndTrim(name: string, o: {records?: number} = {}): Promise<boolean> {
    this.#require('delete-records')
    const cluster = this.#cluster(this.nodes().map(this.#addressOf))
    try {
      const producer = this.#producer(cluster, RESPONSE_WITHIN_MS)
      for (let n = 0; n < (o.records ?? RECORDS); n++)
        if ((await producer.send(name, 0, `${n} `.padEnd(RECORD_BYTES, '.'))).result !== 'ok') return false
      return 'logStart' in (await deleteRecords(cluster, {topic: name, partition: 0, withinMs: RESPONSE_WITHIN_MS}, -1))
    } catch {
      return false
    } finally {
      cluster.close()
    }
  }

  async write(name: string, {records, tracked, withinMs}: Parameters<Topics['write']>[1]): Promise<number | undefined> {
    if (this.#clients.unsupported.offsets) return this.#writeUnordered(name, {records, tracked, withinMs})
    if (this.#clients.unsupported.idempotence) return this.#writeSingly(name, {records, tracked, withinMs})
    // The limit excludes the time spent waiting for a CPU.
    const clock: Clock = {...nodeClock, monotonicMs: () => timeoutClock.countedSince(0)}
    const cluster = this.#cluster(this.nodes().map(this.#addressOf), clock)
    const value = utf8('.'.repeat(BATCH_VALUE_BYTES))
    try {
      const producer = this.#producer(cluster, withinMs)
      const client = new RecordingClient(cluster, this.#reading.history, RESPONSE_WITHIN_MS)
      const at = {process: `writer-of-${name}`, topic: name, partition: 0}
      let first: number | undefined
      for (let left = records; left > 0; left -= RECORDS) {
        const count = Math.min(left, RECORDS)
        const sent = await (tracked
          ? client.send(
              at,
              producer,
              Array.from({length: count}, () => this.#nextValue(name)),
            )
          : producer.sendAll(name, 0, Array(count).fill({value})))
        if (sent.result !== 'ok') return undefined
        first ??= sent.offset
        if (tracked) this.#track(name, sent.offset)
      }
      return first
    } finally {
      cluster.close()
    }
  }

  /** A broker without a log keeps no order, so writes may overlap. */
  async #writeUnordered(topic: string, o: Parameters<Topics['write']>[1]): Promise<number | undefined> {
    const firsts = await Promise.all(
      Array.from({length: Math.min(WRITERS, o.records)}, (_, i) =>
        this.#writeSingly(topic, {...o, records: Math.ceil((o.records - i) / WRITERS)}, `writer-${i + 1}`),
      ),
    )
    return firsts.every(first => first !== undefined) ? Math.min(...firsts) : undefined
  }

  /** Without idempotence a write cannot be retried, so a record that is not acknowledged is followed by a new one. */
  async #writeSingly(topic: string, o: Parameters<Topics['write']>[1], writer = 'writer'): Promise<number | undefined> {
    const {clients, history, signal} = this.#reading
    const spec = {name: `${writer}-of-${topic}`, kind: 'plain', topic, partition: 0, acks: -1} as const
    const appender = new Appender(clients, o.tracked ? history : new Recorder(this.#now), spec)
    let first: number | undefined
    let left = o.records
    for (let timeout = timeoutClock.start(o.withinMs); left > 0 && !timeout.isOver && !signal.aborted; ) {
      const offset = (await appender.append(this.#nextValue(topic)))?.offset
      if (offset === undefined) {
        await after(RETRY_MS)
        continue
      }
      first ??= offset
      if (o.tracked) this.#track(topic, offset)
      // As with batches, the time limit applies to each hundred records.
      if (--left % RECORDS === 0) timeout = timeoutClock.start(o.withinMs)
    }
    await appender.close()
    return left === 0 ? first : undefined
  }

  writer(topic: string): Writer {
    const {acks, brokers, rate = WRITER_RATE} = this.#writing
    const {access, unsupported} = this.#clients
    const noKafka = unsupported['kafka-protocol']
    if (acks === '1' && noKafka) throw lacks(`--acks 1 needs Kafka's protocol`)
    const writer = new SteadyWriter(this.#reading, {
      topic,
      acks: acks === '1' ? 1 : -1,
      rate,
      kafka: noKafka ? undefined : new KafkaCluster(clientPorts(access), brokers, 'chronik-verify', {asksAll: true}),
      nextValue: () => this.#nextValue(topic),
      onAcknowledged: offset => this.#track(topic, offset),
    })
    this.#writers.push(writer)
    return writer
  }

  /** Stops the writers that the lab has left running. */
  async close(): Promise<void> {
    await Promise.all(this.#writers.map(writer => writer.stop()))
  }

  #nextValue(topic: string): string {
    return `${topic}.${this.#values++}`
  }

  #track(topic: string, offset: number): void {
    this.#trackedFrom.set(topic, Math.min(offset, this.#trackedFrom.get(topic) ?? Infinity))
  }

  acknowledged(topic: string): string[] {
    const sends = this.#reading.history.operations.filter(o => o.do === 'send' && o.topic === topic)
    return sends.flatMap(send => (send.result === 'ok' ? (send.value ?? []) : []))
  }

  async readBack(topic: string, {withinMs}: {withinMs: number}): Promise<History> {
    const {history} = this.#reading
    const clients = this.#clients.driver()
    const from = this.#trackedFrom.get(topic)
    if (from !== undefined) await drain({...this.#reading, clients}, {topic, partition: 0, from}, {withinMs})
    await clients.closeAll()
    return {
      ...labHistory(
        topic,
        history.operations.filter(o => o.topic === topic),
        this.#clients.unsupported,
      ),
      singleTopic: true,
    }
  }

  async listedBy(node: NodeHandle, name: string): Promise<boolean | undefined> {
    this.#require('kafka-protocol')
    const cluster = this.#cluster([this.#addressOf(node.id)])
    try {
      return (await cluster.refresh([name], RESPONSE_WITHIN_MS)).length > 0
    } catch {
      return undefined
    } finally {
      cluster.close()
    }
  }

  #require(feature: WorkloadFeature): void {
    const why = this.#clients.unsupported[feature]
    if (why !== undefined) throw lacks(why)
  }

  #producer(cluster: KafkaCluster, deliveryMs: number): Producer {
    const idempotent = !this.#clients.unsupported.idempotence
    return new Producer(cluster, {acks: -1, idempotent, requestMs: RESPONSE_WITHIN_MS, deliveryMs})
  }

  #cluster(addresses: readonly Address[], clock = nodeClock): KafkaCluster {
    return new KafkaCluster({...clientPorts(this.#clients.access), clock}, addresses, 'chronik-verify')
  }

  async #request(
    what: TopicOrder['do'],
    name: string,
    partitions: number,
    through: Through,
    ask: (cluster: KafkaCluster) => Promise<number>,
    configs?: Record<string, string>,
  ): Promise<boolean> {
    const atMs = this.#now()
    const cluster = this.#cluster([this.#addressOf(through.id)])
    const kept = {do: what, name, partitions, configs, through: through.id, atMs}
    this.#keep({...kept, endedAtMs: atMs, result: 'open'})
    try {
      const code = await ask(cluster)
      const result = code === 0 ? 'ok' : isDefiniteFailure(what, code) ? 'fail' : 'info'
      this.#keep({...kept, endedAtMs: this.#now(), result, ...(code === 0 ? {} : {error: `error ${code}`})})
      return result === 'ok'
    } catch (error) {
      this.#keep({...kept, endedAtMs: this.#now(), result: 'info', error: (error as Error).message})
      return false
    } finally {
      cluster.close()
    }
  }
}
