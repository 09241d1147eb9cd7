import {EMPTY, fromUtf8, utf8} from '../../base/bytes.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Cancellable} from '../../base/io/ports.ts'
import type {Operation as Recorded} from '../../checks/evidence.ts'
import type {Put, SeenTables} from '../../checks/tables.ts'
import {type SeenTransactions, valueIn, type WrittenTransaction} from '../../checks/transactions.ts'
import {RULES} from '../../engines/embedded/contract.ts'
import {addPartitions, createTopic, deleteTopic, type NewTopic, reassign} from '../../protocol/client/admin.ts'
import {type ClientPorts, NoResponse} from '../../protocol/client/connection.ts'
import {endOf, fetchFrom} from '../../protocol/client/consumer.ts'
import {GroupMember} from '../../protocol/client/group-member.ts'
import {GroupOffsets} from '../../protocol/client/group-offsets.ts'
import {KafkaCluster} from '../../protocol/client/metadata.ts'
import {Producer} from '../../protocol/client/producer.ts'
import {TopicReader} from '../../protocol/client/topic-reader.ts'
import {TransactionalProducer} from '../../protocol/client/transactions.ts'
import {CheckingClient} from '../../workloads/conformance/client.ts'
import {Recorder} from '../../workloads/recorder.ts'
import {RecordingClient} from '../../workloads/recording-client.ts'
import {KAFKA_PORT, type SimCluster} from './cluster.ts'
import type {Owner} from './event-loop.ts'
import type {Host} from './network.ts'
import type {Placement, PlacementRequest} from './placements.ts'
import type {Operation} from './schedule.ts'

const REQUEST_MS = 1_500
const DELIVERY_MS = 4_000
/** For a consumer: how often it sends heartbeats, and how long it and its group wait for each other. */
const BEAT_MS = 100
const TRANSACTION_TIMES = {requestMs: 500, timeoutMs: 2_000}
const MEMBER_TIMES = {sessionMs: 1_500, rebalanceMs: 1_000, responseTimeoutMs: REQUEST_MS}

class SimRecorder extends Recorder {
  /** acks=1 promises nothing that survives the leader, so the record may or may not be there in the end. */
  override acknowledged(o: Recorded, offset: number | undefined): void {
    if (o.acks === 1) this.ended(o, 'info', 'acknowledged by the leader only')
    else super.acknowledged(o, offset)
  }
}

/** The simulated clients, and everything that they did and saw. */
export class Clients {
  readonly recorder = new SimRecorder(() => this.nowMs())
  readonly history = this.recorder.operations
  readonly transactions: SeenTransactions = {written: [], read: new Map()}
  /** What consumers of committed records saw from the beginning on, by topic and partition. */
  readonly followed = new Map<string, Map<number, string[]>>()
  readonly tables: SeenTables = {written: [], read: new Map()}
  readonly placements: PlacementRequest[] = []
  /** The names of topics that are deleted and created again. */
  readonly again: ReadonlySet<string>
  /** How many clients belong to a consumer group now, or try to join one. */
  groupMembers = 0
  /** The number of admin requests in flight: creating or deleting one of these topics, or changing placements. */
  pendingRequests = 0
  readonly #cluster: SimCluster
  readonly #known = new Map<string, Client>()
  readonly #failed: (error: unknown) => void

  constructor(cluster: SimCluster, again: ReadonlySet<string>, failed: (error: unknown) => void) {
    this.#cluster = cluster
    this.again = again
    this.#failed = failed
  }

  /** Starts an operation, which may never complete. */
  begin(operation: Operation): void {
    this.client(operation.client).run(operation)
  }

  /** A conformance client. Its requests are not recorded, because it checks the responses itself. */
  checkingClient(nodes: readonly NodeId[], replicas: number): CheckingClient {
    const address = (node: NodeId) => ({host: this.#cluster.machine(node).name, port: KAFKA_PORT})
    const [one, other] = ['visitor', 'visitor-waits'].map(name => this.client(name).kafka)
    return new CheckingClient([one, other], {nodes, replicas, address, differences: RULES.differsFromKafka})
  }

  client(name: string): Client {
    let client = this.#known.get(name)
    if (!client) {
      client = new Client(name, this.#cluster, this, this.#failed)
      this.#known.set(name, client)
    }
    return client
  }

  nowMs(): number {
    return this.#cluster.loop.now / 1_000
  }
}

/** One simulated client: a host that runs the client library on simulated ports. */
class Client implements Owner, Host {
  readonly name: string
  readonly on = true
  alive = true
  paused = false
  readonly #clients: Clients
  readonly #cluster: SimCluster
  readonly kafka: KafkaCluster
  readonly #recording: RecordingClient
  readonly #failed: (error: unknown) => void
  #producers = new Map<string, {process: string; producer: Producer}>()
  #processes = 0
  #values = 0
  readonly #positions = new Map<string, {next: number; busy: boolean}>()

  constructor(name: string, cluster: SimCluster, clients: Clients, failed: (error: unknown) => void) {
    this.name = name
    this.#clients = clients
    this.#cluster = cluster
    this.#failed = failed
    cluster.network.add(this)
    const {loop} = cluster
    const ports: ClientPorts = {
      clock: {
        monotonicMs: () => loop.now / 1_000,
        wallMs: () => Math.floor(1_700_000_000_000 + loop.now / 1_000),
        after: (ms, run): Cancellable => {
          const step = loop.schedule(Math.ceil(ms * 1_000), this, 'timer', '', Math.round(ms), run)
          return {
            cancel: () => {
              step.run = undefined
            },
          }
        },
        soon: run => {
          loop.schedule(1, this, 'soon', '', 0, run)
        },
      },
      network: cluster.network.port(this, this),
    }
    const brokers = cluster.machines.map(m => ({host: m.name, port: KAFKA_PORT}))
    const first = cluster.streams.of('bootstrap', name).below(brokers.length)
    this.kafka = new KafkaCluster(ports, [...brokers.slice(first), ...brokers.slice(0, first)], name)
    this.#recording = new RecordingClient(this.kafka, clients.recorder, REQUEST_MS)
  }

  #newProcess(): string {
    return `${this.name}.${++this.#processes}`
  }

  threw(error: unknown): void {
    this.#failed(error)
  }

  run(operation: Operation): void {
    void this.#execute(operation)
  }

  async #execute(operation: Operation): Promise<void> {
    try {
      switch (operation.do) {
        case 'send':
          return await this.#send(operation)
        case 'read':
          if (this.#clients.again.has(operation.topic)) return await this.#readWhole(operation)
          return await this.#read(operation.topic, operation.partition)
        case 'create-topic':
          return await this.#topicRequest(operation.topic, createTopic(this.kafka, operation, REQUEST_MS))
        case 'delete-topic':
          return await this.#topicRequest(operation.topic, deleteTopic(this.kafka, operation.topic, REQUEST_MS))
        case 'add-partitions':
        case 'reassign':
          return await this.#changePlacement(operation)
        case 'commit-offset':
          return await this.#commitOffset(operation)
        case 'delete-records':
          return await this.#deleteRecords(operation)
        case 'list-end':
          return await this.#listEnd(operation.topic, operation.partition)
        case 'read-offset':
          return await this.#readOffset(operation)
        case 'join-group':
          return await this.#joinGroup(operation)
        case 'transact':
          return await this.#transact(operation)
        case 'put':
          return await this.#put(operation)
        case 'read-committed':
          return await this.#readCommitted(operation)
      }
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
    }
  }

  async #topicRequest(topic: string, response: Promise<number>): Promise<void> {
    const counts = this.#clients.again.has(topic) ? 1 : 0
    this.#clients.pendingRequests += counts
    try {
      await response
    } finally {
      this.#clients.pendingRequests -= counts
    }
  }

  async #changePlacement(request: Placement): Promise<void> {
    const given: PlacementRequest = {request, givenAtMs: this.#clients.nowMs()}
    this.#clients.placements.push(given)
    this.#clients.pendingRequests++
    try {
      const errorCode = await (request.do === 'reassign'
        ? reassign(this.kafka, request, REQUEST_MS)
        : addPartitions(this.kafka, request, REQUEST_MS))
      if (errorCode === 0) given.acknowledgedAtMs = this.#clients.nowMs()
    } finally {
      this.#clients.pendingRequests--
    }
  }

  async #send(operation: Extract<Operation, {do: 'send'}>): Promise<void> {
    const {topic, partition, acks, idempotent} = operation
    const kind = `${acks}${idempotent ? ` idempotent ${topic}/${partition}` : ''}`
    let used = this.#producers.get(kind)
    // An idempotent producer sends one batch after the other, so a second send at the same time needs another producer.
    if (!used || used.producer.spent || (idempotent && used.producer.busy)) {
      const options = {acks, idempotent, requestMs: REQUEST_MS, deliveryMs: DELIVERY_MS}
      used = {process: this.#newProcess(), producer: new Producer(this.kafka, options)}
      this.#producers.set(kind, used)
    }
    const value = `${this.name}-${++this.#values}`.padEnd(operation.bytes ?? 0, '.')
    const sent = await this.#recording.send({process: used.process, topic, partition}, used.producer, [value])
    // As in Jepsen, a process issues nothing after an operation with an unknown outcome.
    if (sent.result === 'info' && this.#producers.get(kind) === used) this.#producers.delete(kind)
  }

  /** Continues to read from where this client is. */
  async #read(topic: string, partition: number): Promise<void> {
    const key = `${topic}/${partition}`
    const position = this.#positions.get(key) ?? {next: 0, busy: false}
    this.#positions.set(key, position)
    if (position.busy) return
    position.busy = true
    const fetched = await this.#recording.read({process: `${this.name} ${key}`, topic, partition}, position.next, 100)
    if ('error' in fetched) {
      // Like a consumer with auto.offset.reset=earliest.
      if (fetched.error === 'OFFSET_OUT_OF_RANGE') position.next = await this.#earliest(topic, partition, position.next)
    } else {
      const last = fetched.records[fetched.records.length - 1]
      if (last) position.next = last.offset + 1
    }
    // Only when the position is known: a read that began earlier would be set back by the end of this one.
    position.busy = false
  }

  /**
   * Reads from the first record on, like a new reader: a position in a topic means nothing in the next one of the same
   * name.
   */
  async #readWhole({topic, partition}: {topic: string; partition: number}): Promise<void> {
    await this.#recording.read({process: this.#newProcess(), topic, partition}, 0, 100)
  }

  /**
   * Reads a partition from its beginning to its high watermark, and repeats that as long as the topic exists. `as`: the
   * topic's name in the history, when several topics had the name.
   */
  async drain(topic: string, partition: number, as = topic, isThere = (): boolean => true): Promise<void> {
    let from = 0
    while (isThere()) {
      const invokedAtMs = this.#clients.nowMs()
      const fetched = await fetchFrom(this.kafka, topic, partition, from, {withinMs: REQUEST_MS, waitMs: 0})
      if ('error' in fetched) {
        await this.kafka.pause(50)
        if (fetched.error === 'OFFSET_OUT_OF_RANGE') from = await this.#earliest(topic, partition, from)
        continue
      }
      const {recorder} = this.#clients
      const process = `${this.name} drain ${as}/${partition}`
      const read = recorder.invoke({process, do: 'read', topic: as, partition, from, final: true})
      read.invokedAtMs = invokedAtMs
      recorder.read(read, fetched.records, fetched.highWatermark)
      // Transaction markers may follow the last record.
      from = fetched.next
      if (from >= fetched.highWatermark) return
    }
  }

  async #earliest(topic: string, partition: number, otherwise: number): Promise<number> {
    const found = await endOf(this.kafka, 'earliest', {topic, partition, withinMs: REQUEST_MS})
    return 'error' in found ? otherwise : found.offset
  }

  async #deleteRecords(operation: Extract<Operation, {do: 'delete-records'}>): Promise<void> {
    const {topic, partition, keep} = operation
    const at = {topic, partition, withinMs: REQUEST_MS}
    const end = await endOf(this.kafka, 'latest', at)
    if ('error' in end || end.offset <= keep) return
    await this.#recording.deleteRecords({process: this.#newProcess(), topic, partition}, end.offset - keep)
  }

  /** The topics as one broker knows them. Retries until it responds. */
  async topicsOf(node: number): Promise<Record<string, {id: string; partitions: number}>> {
    for (;;) {
      try {
        const from = this.kafka.to({host: this.#cluster.machine(node).name, port: KAFKA_PORT})
        const topics = await this.kafka.refresh(undefined, REQUEST_MS, from)
        return Object.fromEntries(topics.map(t => [t.name, {id: t.id, partitions: t.partitions.length}]))
      } catch (error) {
        if (!(error instanceof NoResponse)) throw error
        await this.kafka.pause(50)
      }
    }
  }

  async create(wanted: NewTopic): Promise<void> {
    for (;;) {
      try {
        const code = await createTopic(this.kafka, wanted, REQUEST_MS)
        if (code === 0 || code === 36) return
      } catch (error) {
        if (!(error instanceof NoResponse)) throw error
      }
      await this.kafka.pause(50)
    }
  }

  async #commitOffset(
    {group, topic, partition}: {group: string; topic: string; partition: number},
    by: GroupOffsets | GroupMember = new GroupOffsets(this.kafka, group, REQUEST_MS),
  ): Promise<void> {
    // Commits its position, as a consumer does.
    const offset = this.#positions.get(`${topic}/${partition}`)?.next ?? 0
    await this.#recording.commit({process: this.#newProcess(), topic, partition, group}, by, offset)
  }

  async #joinGroup(operation: Extract<Operation, {do: 'join-group'}>): Promise<void> {
    const {group, forMs, vanishes} = operation
    const member = new GroupMember(this.kafka, group, MEMBER_TIMES)
    const untilMs = this.#clients.nowMs() + forMs
    this.#clients.groupMembers++
    for (let isMember = false; this.#clients.nowMs() < untilMs; await this.kafka.pause(BEAT_MS)) {
      isMember = isMember ? 'member' in (await member.beat()) : 'joined' in (await member.join())
      if (isMember) await this.#commitOffset(operation, member)
    }
    if (!vanishes) await member.leave()
    this.#clients.groupMembers--
  }

  /** Joins a group, retrying as needed, and leaves it. `refused` receives the reason for each retry. */
  async joinOnce(group: string, refused: (why: string) => void): Promise<void> {
    const member = new GroupMember(this.kafka, group, MEMBER_TIMES)
    for (;;) {
      const done = await member.join()
      if ('joined' in done) break
      refused(done.error)
      await this.kafka.pause(BEAT_MS)
    }
    await member.leave()
  }

  async #readOffset(operation: Extract<Operation, {do: 'read-offset'}>): Promise<void> {
    const {group, topic, partition} = operation
    const offsets = new GroupOffsets(this.kafka, group, REQUEST_MS)
    await this.#recording.committed({process: this.#newProcess(), topic, partition, group}, offsets)
  }

  async #transact({topic, partitions, commit, group}: Extract<Operation, {do: 'transact'}>): Promise<void> {
    const offset = ++this.#values
    const written: WrittenTransaction = {value: `${this.name}-${offset}`, partitions, outcome: 'open'}
    this.#clients.transactions.written.push(written)
    const producer = new TransactionalProducer(this.kafka, this.name, TRANSACTION_TIMES)
    const records = partitions.map(partition => ({partition, value: valueIn(partition, written)}))
    const moved = group === undefined ? undefined : {group, topic, partition: partitions[0], offset}
    const {recorder} = this.#clients
    const recorded = moved && recorder.invoke({process: written.value, do: 'commit', ...moved})
    written.outcome = await producer.write(topic, records, commit, moved)
    if (!recorded) return
    // A group may get its offset shortly after the commit was acknowledged.
    const known = written.outcome !== 'committed' || (await producer.begin()) !== undefined
    if (written.outcome === 'committed' && known) recorder.done(recorded)
    else recorder.ended(recorded, written.outcome === 'aborted' ? 'fail' : 'info', written.outcome)
  }

  /**
   * Starts a read_committed consumer. Returns a function that waits until it has reached the end of the topic, and
   * stops it.
   */
  follow(topic: string, partitions: readonly number[]): () => Promise<void> {
    const read = new Map<number, string[]>(partitions.map(partition => [partition, []]))
    this.#clients.followed.set(topic, read)
    const reader = this.#committedReader(topic, partitions, read)
    void reader.run()
    return async () => {
      for (const partition of partitions) await this.#reaches(reader, topic, partition)
      reader.stop()
    }
  }

  async #reaches(reader: TopicReader, topic: string, partition: number): Promise<void> {
    for (let end: number | undefined; end === undefined || (reader.reached(partition) ?? -1) < end; ) {
      await this.kafka.pause(50)
      const found = await endOf(this.kafka, 'latest', {topic, partition, withinMs: REQUEST_MS})
      if (!('error' in found)) end = found.offset
    }
  }

  #committedReader(topic: string, partitions: readonly number[], read: Map<number, string[]>): TopicReader {
    return new TopicReader(this.kafka, {
      topic,
      partitions,
      fromBeginning: true,
      withinMs: REQUEST_MS,
      record: (partition, {value}) =>
        void read.set(partition, [...(read.get(partition) ?? []), fromUtf8(value ?? EMPTY)]),
      oldMessage: async () => 'there is none',
      unreadable: ({why}) => this.#failed(new Error(why)),
    })
  }

  async #put({topic, partition, key, how}: Extract<Operation, {do: 'put'}>): Promise<void> {
    const value = how === 'remove' ? undefined : `${this.name}-${++this.#values}`
    const at = `${topic}/${partition}`
    const put: Put = {at, key, value, invokedAtMs: this.#clients.nowMs(), result: 'open'}
    this.#clients.tables.written.push(put)
    if (value !== undefined && how !== 'write') {
      const producer = new TransactionalProducer(this.kafka, this.name, TRANSACTION_TIMES)
      const outcome = await producer.write(topic, [{partition, key, value}], how === 'commit')
      put.result = outcome === 'committed' ? 'ok' : outcome === 'aborted' ? 'fail' : 'info'
    } else {
      const producer = new Producer(this.kafka, {
        acks: -1,
        idempotent: false,
        requestMs: REQUEST_MS,
        deliveryMs: DELIVERY_MS,
      })
      const record = {key: utf8(key), value: value === undefined ? value : utf8(value)}
      const sent = await producer.sendAll(topic, partition, [record])
      put.result = sent.result
      if (sent.result === 'ok') put.offset = sent.offset
    }
    put.endedAtMs = this.#clients.nowMs()
  }

  /** Reads a compacted partition from its beginning to its end, as a new consumer of committed records. */
  async readTable(topic: string, partition: number): Promise<void> {
    const values = new Map<string, {value: string; offset: number}>()
    const reader = new TopicReader(this.kafka, {
      topic,
      partitions: [partition],
      fromBeginning: true,
      withinMs: REQUEST_MS,
      record: (_partition, {key, offset, value}) => {
        const name = fromUtf8(key ?? EMPTY)
        if (value) values.set(name, {value: fromUtf8(value), offset})
        else values.delete(name)
      },
      oldMessage: async () => 'there is none',
      unreadable: ({why}) => this.#failed(new Error(why)),
    })
    void reader.run()
    await this.#reaches(reader, topic, partition)
    reader.stop()
    this.#clients.tables.read.set(`${topic}/${partition}`, values)
  }

  async #readCommitted({topic, partitions, forMs}: Extract<Operation, {do: 'read-committed'}>): Promise<void> {
    const reader = this.#committedReader(topic, partitions, this.#clients.transactions.read)
    void reader.run()
    await this.kafka.pause(forMs)
    reader.stop()
  }

  /** Asks the leader for the end of the log. */
  async #listEnd(topic: string, partition: number): Promise<void> {
    await this.#recording.listOffset({process: this.#newProcess(), topic, partition}, 'latest')
  }
}
