// Retention, log compaction and DeleteRecords.
import {utf8} from '../../base/bytes.ts'
import {deleteRecords, INCREMENTAL_ALTER_CONFIGS, makeTopic} from '../../protocol/client/admin.ts'
import {endOf} from '../../protocol/client/consumer.ts'
import {type KafkaCluster, METADATA} from '../../protocol/client/metadata.ts'
import {nameOf, Producer} from '../../protocol/client/producer.ts'
import {CONFIG_OPERATIONS, TOPIC} from '../../protocol/kafka/config-resources.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import type {KafkaApis} from '../calls/built-in-workload.ts'
import {KafkaWorkloadClient} from '../clients/kafka-workload-client.ts'
import {topicConfigs} from '../clients/topic-configs.ts'
import type {RemovalClient, RetentionLimits, TopicContents} from './client.ts'

const REQUEST_MS = 1_500
const CREATE_MS = 5_000
/** Only closed segments are deleted or cleaned, and Apache Kafka rejects a segment size below 1 MiB. */
const SEGMENT_MS = 1_000
/** In a DeleteRecords request, this offset means the high watermark. */
const HIGH_WATERMARK = -1

export const KAFKA_APIS: KafkaApis = {
  Produce: [3, 9],
  Fetch: [4, 11],
  ListOffsets: [1, 7],
  CreateTopics: [0, 7],
  DeleteRecords: [0, 2],
}

export class KafkaRemovalClient extends KafkaWorkloadClient implements RemovalClient {
  readonly #producer: Producer

  constructor(cluster: KafkaCluster) {
    super(cluster)
    this.#producer = new Producer(cluster, {acks: -1, idempotent: false, requestMs: REQUEST_MS, deliveryMs: REQUEST_MS})
  }

  create: RemovalClient['create'] = async ({topic: name, replicas, limits: wanted}) => {
    const create = async (limits: RetentionLimits): Promise<number> => {
      const configs = configsOf(limits).flatMap(({name, value}) => (value === null ? [] : {name, value}))
      const topic = {name, numPartitions: 1, replicationFactor: replicas, configs}
      return (await makeTopic(this.cluster, topic, CREATE_MS)).errorCode
    }
    const limits = supported(wanted)
    let errorCode = await create(limits)
    // The broker lacks a setting. Limits that are not exact only permit removals, so they may still be reported.
    if (errorCode === KafkaError.INVALID_CONFIG) errorCode = await create({})
    if (errorCode !== 0 && errorCode !== KafkaError.TOPIC_ALREADY_EXISTS) throw new Error(nameOf(errorCode))
    return {limits, isExact: false}
  }

  configure: RemovalClient['configure'] = async ({topic, limits: wanted, isCompressed}) => {
    if (!(await this.cluster.versions(REQUEST_MS)).has(INCREMENTAL_ALTER_CONFIGS.key))
      return {rejected: 'the broker does not support IncrementalAlterConfigs'}
    const limits = supported(wanted)
    const configs = [...configsOf(limits), {name: 'compression.type', value: isCompressed ? 'gzip' : null}].map(
      one => ({
        ...one,
        configOperation: one.value === null ? CONFIG_OPERATIONS.delete : CONFIG_OPERATIONS.set,
      }),
    )
    const resources = [{resourceType: TOPIC, resourceName: topic, configs}]
    const [{errorCode}] = (await this.cluster.any().ask(INCREMENTAL_ALTER_CONFIGS, {resources}, CREATE_MS)).responses
    if (errorCode === KafkaError.INVALID_CONFIG) return {rejected: nameOf(errorCode)}
    if (errorCode !== 0) throw new Error(nameOf(errorCode))
    return {limits}
  }

  /** A broker describes a topic from its own metadata, and configures the topic's log from the same metadata. */
  readLimits: RemovalClient['readLimits'] = async ({topic}) => {
    const broker = this.cluster.any()
    const request = {topics: [{name: topic}], allowAutoTopicCreation: false}
    const {brokers, topics} = await broker.ask(METADATA, request, REQUEST_MS)
    const own = brokers.find(({host, port}) => host === broker.address.host && port === broker.address.port)
    if (!own || !topics[0]?.partitions[0]?.replicaNodes.includes(own.nodeId)) return null
    const configs = await topicConfigs(broker, topic, ['retention.bytes', 'retention.ms', 'cleanup.policy'], REQUEST_MS)
    const limit = (name: string): number | undefined => (configs.has(name) ? Number(configs.get(name)) : undefined)
    const maxPerKey = configs.get('cleanup.policy')?.includes('compact') ? 1 : undefined
    return {maxBytes: limit('retention.bytes'), maxAgeMs: limit('retention.ms'), maxPerKey}
  }

  append: RemovalClient['append'] = async ({topic, key, value, bytes, timestamp}) => {
    const record = {key: utf8(key), value: value === null ? undefined : utf8(value.padEnd(bytes)), timestamp}
    const sent = await this.#producer.sendAll(topic, 0, [record])
    if (sent.result === 'ok') return {offset: sent.offset}
    if (sent.result === 'fail') return {rejected: sent.error}
    throw new Error(sent.error)
  }

  read: RemovalClient['read'] = async ({topic}, options) => {
    const log = {topic, partition: 0}
    const start = await endOf(this.cluster, 'earliest', {...log, withinMs: REQUEST_MS})
    if ('error' in start) throw new Error(start.error)
    const records: TopicContents['records'] = []
    let end: number | undefined
    for (let from = start.offset; from < (end ?? Infinity); ) {
      const read = await this.logClient.read(log, from, options)
      if ('missing' in read) return {rejected: 'the topic does not exist'}
      // A new leader's high watermark may lag.
      end = Math.min(end ?? Infinity, read.end)
      records.push(...read.records.map(({offset, value}) => ({offset, value: value.trimEnd()})))
      from = (read.records.at(-1)?.offset ?? Infinity) + 1
    }
    return {records, end: end ?? start.offset}
  }

  purge: RemovalClient['purge'] = async ({topic, before = HIGH_WATERMARK}) => {
    const deleted = await deleteRecords(this.cluster, {topic, partition: 0, withinMs: REQUEST_MS}, before)
    if ('error' in deleted) throw new Error(deleted.error)
    return {start: Math.max(0, deleted.logStart)}
  }
}

function supported({maxBytes, maxAgeMs, maxPerKey}: RetentionLimits): RetentionLimits {
  return {maxBytes, maxAgeMs, maxPerKey: maxPerKey && 1}
}

/**
 * `null` stands for the default. Tombstones keep their default lifetime, because a replica that is down for longer than
 * that lifetime never applies the tombstones.
 */
function configsOf({maxBytes, maxAgeMs, maxPerKey}: RetentionLimits): Array<{name: string; value: string | null}> {
  const configs = {
    'retention.bytes': maxBytes,
    'retention.ms': maxAgeMs,
    'segment.ms': (maxBytes ?? maxAgeMs ?? maxPerKey) && SEGMENT_MS,
    // DeleteRecords needs the policy `delete`.
    'cleanup.policy': maxPerKey && 'compact,delete',
    'min.cleanable.dirty.ratio': maxPerKey && 0.01,
  }
  return Object.entries(configs).map(([name, value]) => ({name, value: value === undefined ? null : `${value}`}))
}
