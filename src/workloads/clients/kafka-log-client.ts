import type {
  AppendResult,
  LogAddress,
  LogClient,
  LogClientFactory,
  ReadResult,
} from '../../base/contracts/log-client.ts'
import {type Access, clientPorts} from '../../base/io/node/client-ports.ts'
import {CREATE_TOPICS, makeTopic} from '../../protocol/client/admin.ts'
import {endOf, fetchFrom} from '../../protocol/client/consumer.ts'
import {KafkaCluster, METADATA} from '../../protocol/client/metadata.ts'
import {nameOf, Producer} from '../../protocol/client/producer.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'

const REQUEST_MS = 1_500
const CREATE_MS = 5_000
const RETRY_MS = 50

/** The log client for Kafka's protocol. It needs only ApiVersions, Metadata, Produce and Fetch. */
export function kafkaLogClient(access: Access = {}): LogClientFactory {
  return brokers => new KafkaLogClient(new KafkaCluster(clientPorts(access), brokers, 'chronik', {asksAll: true}))
}

export class KafkaLogClient implements LogClient {
  readonly #cluster: KafkaCluster
  readonly #producer: Producer

  constructor(cluster: KafkaCluster) {
    this.#cluster = cluster
    this.#producer = new Producer(cluster, {acks: -1, idempotent: false, requestMs: REQUEST_MS, deliveryMs: REQUEST_MS})
  }

  /** Without CreateTopics, it relies on automatic topic creation, and the broker chooses the number of partitions. */
  async create(name: string, {partitions, replicas, signal}: Parameters<LogClient['create']>[1]): Promise<void> {
    const cluster = this.#cluster
    const isAutomatic = !(await cluster.versions(REQUEST_MS)).has(CREATE_TOPICS.key)
    if (!isAutomatic) {
      const topic = {name, numPartitions: partitions, replicationFactor: replicas, configs: []}
      const {errorCode, errorMessage} = await makeTopic(cluster, topic, CREATE_MS)
      if (errorCode !== 0 && errorCode !== KafkaError.TOPIC_ALREADY_EXISTS)
        throw new Error(`${nameOf(errorCode)}${errorMessage ? ` (${errorMessage})` : ''}`)
    }
    for (; !signal.aborted; await cluster.pause(RETRY_MS)) {
      const [topic] = await cluster.refresh([name], REQUEST_MS, cluster.any(), isAutomatic).catch(() => [])
      if (topic?.partitions.length && topic.partitions.every(p => p.leader >= 0)) return
    }
    throw new Error(`not every partition of ${name} has a leader`)
  }

  async append({partition, topic}: LogAddress, value: string): Promise<AppendResult> {
    const sent = await this.#producer.send(topic, partition, value)
    if (sent.result === 'ok') return {offset: sent.offset}
    if (sent.result === 'fail') return {rejected: sent.error}
    throw new Error(sent.error)
  }

  async read(log: LogAddress, from: number, {signal}: {signal: AbortSignal}): Promise<ReadResult> {
    const {partition, topic} = log
    for (let next = from; ; signal.throwIfAborted()) {
      const fetched = await fetchFrom(this.#cluster, topic, partition, next, {withinMs: REQUEST_MS, waitMs: 0})
      if (!('error' in fetched)) {
        const {highWatermark: end, records} = fetched
        if (records.length > 0 || fetched.next >= end) return {records, end}
        // The response held only transaction markers, or nothing yet.
        if (fetched.next === next) await this.#cluster.pause(RETRY_MS)
        next = fetched.next
      } else if (fetched.error === 'OFFSET_OUT_OF_RANGE') {
        const [start, end] = [await this.#offset(log, 'earliest'), await this.#offset(log, 'latest')]
        if (next >= end) return {records: [], end}
        if (next >= start) throw new Error(fetched.error)
        next = start
      } else if (await this.#isMissing(topic)) return {missing: true}
      else throw new Error(fetched.error)
    }
  }

  close(): void {
    this.#cluster.close()
  }

  async #offset(log: LogAddress, which: 'earliest' | 'latest'): Promise<number> {
    const found = await endOf(this.#cluster, which, {...log, withinMs: REQUEST_MS})
    if ('error' in found) throw new Error(found.error)
    return found.offset
  }

  /** True only if every broker that the cluster lists says so. */
  async #isMissing(name: string): Promise<boolean> {
    const request = {topics: [{name}], allowAutoTopicCreation: false}
    const brokers = [...this.#cluster.brokers.values()]
    const responses = await Promise.all(brokers.map(at => this.#cluster.to(at).ask(METADATA, request, REQUEST_MS)))
    return brokers.length > 0 && responses.every(r => r.topics[0]?.errorCode === KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  }
}
