import {utf8} from '../../base/bytes.ts'
import type {NodeId} from '../../base/ids.ts'
import {addPartitions, createTopic, deleteRecords, deleteTopic, surelyNotDone} from '../../client/admin.ts'
import {KafkaCluster} from '../../client/metadata.ts'
import {Producer} from '../../client/producer.ts'
import {type Access, clientPorts} from '../../io/node/client-ports.ts'
import {nodeClock} from '../../io/node/clock.ts'
import type {Address, Clock} from '../../io/ports.ts'
import type {TopicOrder} from '../../judge/evidence.ts'
import {type DrainWorld, drain} from '../../workload/drain.ts'
import type {History, NodeHandle, Topics} from './api.ts'
import {labHistory} from './history-verdict.ts'

const ANSWER_WITHIN_MS = 5_000
const RECORDS = 100
const RECORD_BYTES = 1_024
const BATCH_VALUE_BYTES = 100

/** The node that is given an order. */
type Through = Pick<NodeHandle, 'id'>

/**
 * Orders about topics, each sent to the node that is named and to no other: kafkajs would look for the controller by
 * itself.
 */
export class LabTopics implements Topics {
  readonly #access: Access
  /** Those that may be asked now. */
  readonly nodes: () => NodeId[]
  readonly #addressOf: (node: NodeId) => Address
  readonly #replicas: () => number
  readonly #now: () => number
  readonly #creates: (topic: string) => void
  readonly #keep: (order: TopicOrder) => void
  readonly #reading: DrainWorld
  /** By topic: the offset of the first tracked record. */
  readonly #trackedFrom = new Map<string, number>()
  readonly #askedToRemove = new Set<string>()
  // Deprecated names in `chronik/lab`.
  readonly enlarge = this.addPartitions
  readonly shorten = this.writeAndTrim
  readonly toldBy = this.listedBy

  constructor(o: {
    access: Access
    /** Those that may be asked. */
    nodes(): NodeId[]
    addressOf(node: NodeId): Address
    replicas(): number
    now(): number
    /** Told before a topic is created. */
    creates(topic: string): void
    keep(order: TopicOrder): void
    reading: DrainWorld
  }) {
    this.#access = o.access
    this.nodes = o.nodes
    this.#addressOf = o.addressOf
    this.#replicas = o.replicas
    this.#now = o.now
    this.#creates = o.creates
    this.#keep = o.keep
    this.#reading = o.reading
  }

  create(
    name: string,
    through: Through,
    o: {partitions?: number; configs?: Record<string, string>; on?: NodeHandle} = {},
  ): Promise<boolean> {
    const partitions = o.partitions ?? 1
    const replicas = o.on && this.#replicasWith(o.on.id)
    this.#creates(name)
    return this.#order(
      'create',
      name,
      partitions,
      through,
      cluster =>
        createTopic(
          cluster,
          {topic: name, partitions, replicationFactor: this.#replicas(), replicas, configs: o.configs},
          ANSWER_WITHIN_MS,
        ),
      o.configs,
    )
  }

  /** This node and the next ones that are up. Undefined when the brokers have no choice anyway. */
  #replicasWith(node: NodeId): NodeId[] | undefined {
    const up = this.nodes()
    const inTurn = [node, ...up.filter(n => n > node), ...up.filter(n => n < node)]
    return inTurn.length > this.#replicas() ? inTurn.slice(0, this.#replicas()).sort((a, b) => a - b) : undefined
  }

  addPartitions(name: string, through: Through, partitions: number): Promise<boolean> {
    return this.#order('enlarge', name, partitions, through, cluster =>
      addPartitions(cluster, {topic: name, count: partitions}, ANSWER_WITHIN_MS),
    )
  }

  remove(name: string, through: Through): Promise<boolean> {
    this.#askedToRemove.add(name)
    return this.#order('delete', name, 0, through, cluster => deleteTopic(cluster, name, ANSWER_WITHIN_MS))
  }

  wasAskedToRemove(name: string): boolean {
    return this.#askedToRemove.has(name)
  }

  async writeAndTrim(name: string, o: {records?: number} = {}): Promise<boolean> {
    const cluster = this.#cluster(this.nodes().map(this.#addressOf))
    try {
      const producer = producerOf(cluster, ANSWER_WITHIN_MS)
      for (let n = 0; n < (o.records ?? RECORDS); n++)
        if ((await producer.send(name, 0, `${n} `.padEnd(RECORD_BYTES, '.'))).result !== 'ok') return false
      return 'logStart' in (await deleteRecords(cluster, {topic: name, partition: 0, withinMs: ANSWER_WITHIN_MS}, -1))
    } catch {
      return false
    } finally {
      cluster.close()
    }
  }

  async write(name: string, {records, tracked, withinMs}: Parameters<Topics['write']>[1]): Promise<number | undefined> {
    // As long as that takes of the time that the machine gives.
    const clock: Clock = {...nodeClock, monotonicMs: this.#now}
    const cluster = this.#cluster(this.nodes().map(this.#addressOf), clock)
    const value = utf8('.'.repeat(BATCH_VALUE_BYTES))
    try {
      const producer = producerOf(cluster, withinMs)
      let first: number | undefined
      for (let left = records; left > 0; left -= RECORDS) {
        const count = Math.min(left, RECORDS)
        const sent = await (tracked
          ? this.#sendTracked(producer, name, count)
          : producer.sendAll(name, 0, Array(count).fill({value})))
        if (sent.result !== 'ok') return undefined
        first ??= sent.offset
      }
      return first
    } finally {
      cluster.close()
    }
  }

  /** One batch of unique values, each with an operation in the history. */
  async #sendTracked(producer: Producer, topic: string, count: number): ReturnType<Producer['sendAll']> {
    const {history} = this.#reading
    const first = history.operations.length
    const values = Array.from({length: count}, (_, n) => `${topic}.${first + n}`)
    const what = {process: `writer-of-${topic}`, do: 'send', topic, partition: 0, acks: -1, idempotent: true} as const
    const sends = values.map(value => history.invoke({...what, value}))
    const sent = await producer.sendAll(
      topic,
      0,
      values.map(value => ({value: utf8(value)})),
    )
    for (const [n, send] of sends.entries())
      if (sent.result === 'ok') history.acknowledged(send, sent.offset + n)
      else history.ended(send, 'info', sent.error)
    if (sent.result === 'ok')
      this.#trackedFrom.set(topic, Math.min(sent.offset, this.#trackedFrom.get(topic) ?? Infinity))
    return sent
  }

  async readBack(topic: string, {withinMs}: {withinMs: number}): Promise<History> {
    const {clients, history} = this.#reading
    const from = this.#trackedFrom.get(topic)
    if (from !== undefined) await drain(this.#reading, {topic, partition: 0, from}, {withinMs})
    await clients.closeAll()
    return {
      ...labHistory(
        topic,
        history.operations.filter(o => o.topic === topic),
      ),
      singleTopic: true,
    }
  }

  async listedBy(node: NodeHandle, name: string): Promise<boolean | undefined> {
    const cluster = this.#cluster([this.#addressOf(node.id)])
    try {
      return (await cluster.refresh([name], ANSWER_WITHIN_MS)).length > 0
    } catch {
      return undefined
    } finally {
      cluster.close()
    }
  }

  #cluster(addresses: readonly Address[], clock = nodeClock): KafkaCluster {
    return new KafkaCluster({...clientPorts(this.#access), clock}, addresses, 'chronik-verify')
  }

  async #order(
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
      const result = code === 0 ? 'ok' : surelyNotDone(what, code) ? 'fail' : 'info'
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

/** Its records are acknowledged by all replicas in sync, and none is written twice. */
function producerOf(cluster: KafkaCluster, deliveryMs: number): Producer {
  return new Producer(cluster, {acks: -1, idempotent: true, requestMs: ANSWER_WITHIN_MS, deliveryMs})
}
