// A queue is a topic with one partition, and a share group of the same name. A receipt is an offset.
import {Buffer} from 'node:buffer'
import {randomUUID} from 'node:crypto'
import {DESCRIBE_CONFIGS, INCREMENTAL_ALTER_CONFIGS} from '../../protocol/client/admin.ts'
import {nameOf} from '../../protocol/client/producer.ts'
import {type AcknowledgeType, ShareConsumer} from '../../protocol/client/share-consumer.ts'
import {BROKER, GROUP} from '../../protocol/kafka/config-resources.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import type {KafkaApis} from '../calls/built-in-workload.ts'
import type {Rejected} from '../calls/definition.ts'
import {KafkaWorkloadClient} from '../clients/kafka-workload-client.ts'
import type {Delivery, QueueClient} from './client.ts'

const REQUEST_MS = 3_000
const JOIN_MS = 1_000
/** The first member of a cluster waits for two internal topics. */
const FIRST_JOIN_MS = 8_000
const LEAVE_MS = 500
const LOCK_DURATION = 'share.record.lock.duration.ms'
const DELIVERY_LIMIT = 'share.delivery.count.limit'
/** A replaced client may fail to leave, and a full group admits no member until such sessions expire. */
const SESSION_TIMERS = {'share.heartbeat.interval.ms': '2000', 'share.session.timeout.ms': '8000'}
/** After any other error, the share coordinator may have stored the acknowledgement. */
const DEFINITE_FAILURES: ReadonlySet<number> = new Set([
  KafkaError.INVALID_RECORD_STATE,
  KafkaError.SHARE_SESSION_NOT_FOUND,
  KafkaError.INVALID_SHARE_SESSION_EPOCH,
])

/** Kafka 4.1 has version 1 of ShareFetch, as a preview that is disabled by default. */
export const KAFKA_APIS: KafkaApis = {
  ShareFetch: [2, 2],
  ShareAcknowledge: [2, 2],
  ShareGroupHeartbeat: [1, 1],
  Produce: [3, 9],
  DescribeConfigs: [1, 4],
  IncrementalAlterConfigs: [0, 1],
}

export class KafkaQueueClient extends KafkaWorkloadClient implements QueueClient {
  readonly #consumers = new Map<string, ShareConsumer>()

  create: QueueClient['create'] = async ({queue, replicas, redeliveryMs}, {signal}) => {
    // Before the topic, so that every broker that knows the topic knows this. By default, a group starts at the end.
    if (!(await this.#configure(queue, 'share.auto.offset.reset', 'earliest'))) return {rejected: 'INVALID_CONFIG'}
    // The broker's minimums may be higher.
    for (const [name, value] of Object.entries(SESSION_TIMERS)) await this.#configure(queue, name, value)
    const hasOwnLock = await this.#configure(queue, LOCK_DURATION, String(redeliveryMs))
    await this.logClient.create(queue, {partitions: 1, replicas, signal})
    const error = await this.#consumer(queue).ensureAssigned(FIRST_JOIN_MS)
    if (error !== undefined) throw new Error(error)
    return {
      redeliveryMs: hasOwnLock ? redeliveryMs : await this.#brokerDefault(queue, LOCK_DURATION),
      deliveryLimit: await this.#brokerDefault(queue, DELIVERY_LIMIT),
      // The response follows the write of the share state, and an acknowledged record has no further state (KIP-932).
      acknowledgementIsFinal: true,
    }
  }

  publish: QueueClient['publish'] = async ({queue, value, bytes = 0}) => {
    const appended = await this.logClient.append({topic: queue, partition: 0}, value.padEnd(bytes))
    return 'rejected' in appended ? appended : undefined
  }

  receive: QueueClient['receive'] = async ({queue, max}) => {
    const consumer = this.#consumer(queue)
    const error = await consumer.ensureAssigned(JOIN_MS)
    const records = error === undefined ? await consumer.fetch(max) : {error}
    if ('error' in records) return {rejected: records.error}
    return records.map(({value, offset, deliveryCount}) => ({
      value: value.trimEnd(),
      receipt: String(offset),
      attempt: deliveryCount,
    }))
  }

  acknowledge: QueueClient['acknowledge'] = async ({queue, deliveries}) =>
    (await this.#acknowledge(queue, deliveries, 'accept')) ?? {confirmed: true}

  reject: QueueClient['reject'] = ({queue, deliveries, requeue}) =>
    this.#acknowledge(queue, deliveries, requeue ? 'release' : 'reject')

  override async close(): Promise<void> {
    await Promise.allSettled([...this.#consumers.values()].map(consumer => consumer.leave(LEAVE_MS)))
    await super.close()
  }

  async #acknowledge(queue: string, deliveries: Delivery[], type: AcknowledgeType): Promise<Rejected | undefined> {
    const offsets = deliveries.map(({receipt}) => Number(receipt))
    const errorCode = await this.#consumer(queue).acknowledge(offsets, type)
    if (errorCode === 0) return undefined
    if (DEFINITE_FAILURES.has(errorCode)) return {rejected: nameOf(errorCode)}
    throw new Error(nameOf(errorCode))
  }

  #consumer(queue: string): ShareConsumer {
    const memberId = Buffer.from(randomUUID().replaceAll('-', ''), 'hex').toString('base64url')
    const consumer = this.#consumers.get(queue) ?? new ShareConsumer(this.cluster, {groupId: queue, memberId}, queue)
    this.#consumers.set(queue, consumer)
    return consumer
  }

  /** False if the broker does not permit the value. */
  async #configure(group: string, name: string, value: string): Promise<boolean> {
    const resources = [{resourceType: GROUP, resourceName: group, configs: [{name, value}]}]
    const [{errorCode}] = (await this.cluster.any().ask(INCREMENTAL_ALTER_CONFIGS, {resources}, REQUEST_MS)).responses
    if (errorCode !== 0 && errorCode !== KafkaError.INVALID_CONFIG) throw new Error(nameOf(errorCode))
    return errorCode === 0
  }

  /** The default of a group setting, on the queue's leader. */
  async #brokerDefault(queue: string, setting: string): Promise<number> {
    const node = await this.cluster.leaderNode(queue, 0, REQUEST_MS)
    const broker = node === undefined ? undefined : this.cluster.broker(node)
    const name = `group.${setting}`
    const resources = [{resourceType: BROKER, resourceName: String(node), configurationKeys: [name]}]
    const response = await broker?.ask(DESCRIBE_CONFIGS, {resources}, REQUEST_MS)
    const value = response?.results[0]?.configs.find(config => config.name === name)?.value
    if (!value) throw new Error(`the leader of ${queue} does not report ${name}`)
    return Number(value)
  }
}
