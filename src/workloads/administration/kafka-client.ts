// A consumer is a group without members, and its setting is its committed offset.
import {createTopic, deleteTopic} from '../../protocol/client/admin.ts'
import {GroupOffsets} from '../../protocol/client/group-offsets.ts'
import {METADATA} from '../../protocol/client/metadata.ts'
import {nameOf} from '../../protocol/client/producer.ts'
import {CONFIG_OPERATIONS, TOPIC} from '../../protocol/kafka/config-resources.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import type {MetadataResponse} from '../../protocol/kafka/generated/metadata-response.ts'
import type {KafkaApis} from '../calls/built-in-workload.ts'
import type {Rejected} from '../calls/definition.ts'
import {KafkaWorkloadClient} from '../clients/kafka-workload-client.ts'
import {topicConfigs} from '../clients/topic-configs.ts'
import {CALLS} from '../conformance/calls.ts'
import type {AdministrationClient, TopicSettings} from './client.ts'

const REQUEST_MS = 2_000
const CHANGE_MS = 6_000
const CONFIGS = [
  ['maxAgeMs', 'retention.ms'],
  ['maxBytes', 'retention.bytes'],
] as const

export const KAFKA_APIS: KafkaApis = {
  Produce: [3, 9],
  Fetch: [4, 11],
  Metadata: [10, 12],
  OffsetCommit: [2, 8],
  OffsetFetch: [1, 7],
  FindCoordinator: [0, 3],
  CreateTopics: [0, 7],
  DeleteTopics: [0, 5],
  DescribeConfigs: [1, 4],
  DeleteGroups: [0, 2],
  IncrementalAlterConfigs: [0, 1],
}

export class KafkaAdministrationClient extends KafkaWorkloadClient implements AdministrationClient {
  create: AdministrationClient['create'] = async ({topic, replicas, settings}) => {
    const configs = Object.fromEntries(
      CONFIGS.flatMap(([key, name]) => (key in settings ? [[name, `${settings[key]}`]] : [])),
    )
    const code = await createTopic(
      this.cluster,
      {topic, partitions: 1, replicationFactor: replicas, configs},
      CHANGE_MS,
    )
    return code === KafkaError.INVALID_REPLICATION_FACTOR ? {rejected: nameOf(code)} : requireSuccess(code)
  }

  configure: AdministrationClient['configure'] = async ({topic, settings}) => {
    const configs = CONFIGS.map(([key, name]) =>
      key in settings
        ? {name, configOperation: CONFIG_OPERATIONS.set, value: `${settings[key]}`}
        : {name, configOperation: CONFIG_OPERATIONS.delete, value: null},
    )
    const resources = [{resourceType: TOPIC, resourceName: topic, configs}]
    const {responses} = await this.cluster.any().ask(CALLS.IncrementalAlterConfigs, {resources}, CHANGE_MS)
    requireSuccess(responses[0].errorCode)
  }

  delete: AdministrationClient['delete'] = async ({topic}) =>
    requireSuccess(await deleteTopic(this.cluster, topic, CHANGE_MS))

  putConsumer: AdministrationClient['putConsumer'] = ({topic, consumer, setting}) =>
    this.#changeGroup(topic, consumer, offsets => offsets.commit(topic, 0, setting))

  deleteConsumer: AdministrationClient['deleteConsumer'] = ({topic, consumer}) =>
    this.#changeGroup(topic, consumer, (offsets, group) =>
      offsets.ask(async coordinator => {
        const [{errorCode}] = (await coordinator.ask(CALLS.DeleteGroups, {groupsNames: [group]}, REQUEST_MS)).results
        return errorCode === 0 ? {} : {error: nameOf(errorCode)}
      }),
    )

  append: AdministrationClient['append'] = ({topic, value}) => {
    this.cluster.forget(topic, 0)
    return this.logClient.append({topic, partition: 0}, value)
  }

  read: AdministrationClient['read'] = ({topic, from}, options) =>
    this.logClient.read({topic, partition: 0}, from, options)

  describe: AdministrationClient['describe'] = async ({topic, consumers: names}) => {
    const metadata = await this.#metadata(topic)
    if (!metadata) return null
    const [{leaderId, replicaNodes, isrNodes}] = metadata.partitions
    const [settings, ...offsets] = await Promise.all([
      this.#settings(topic),
      ...names.map(name => this.#committed(groupOf(metadata, name), topic)),
    ])
    return {
      settings,
      consumers: Object.fromEntries(names.flatMap((name, at) => (offsets[at] < 0 ? [] : [[name, offsets[at]]]))),
      replicas: replicaNodes.length,
      outOfSync: replicaNodes.filter(id => leaderId < 0 || !isrNodes.includes(id)).map(id => `broker ${id}`),
    }
  }

  async #metadata(name: string): Promise<TopicMetadata | undefined> {
    const request = {topics: [{name}], allowAutoTopicCreation: false}
    const [topic] = (await this.cluster.any().ask(METADATA, request, REQUEST_MS)).topics
    if (topic.errorCode === KafkaError.UNKNOWN_TOPIC_OR_PARTITION) return undefined
    requireSuccess(topic.errorCode)
    return topic
  }

  async #settings(topic: string): Promise<TopicSettings> {
    const names = CONFIGS.map(([, name]) => name)
    const own = await topicConfigs(this.cluster.any(), topic, names, REQUEST_MS)
    return Object.fromEntries(CONFIGS.flatMap(([key, name]) => (own.has(name) ? [[key, Number(own.get(name))]] : [])))
  }

  /** -1: none. */
  async #committed(group: string, topic: string): Promise<number> {
    const result = await new GroupOffsets(this.cluster, group, REQUEST_MS).read(topic, 0)
    if ('error' in result) throw new Error(result.error)
    return result.offset
  }

  async #changeGroup(
    topic: string,
    consumer: string,
    change: (offsets: GroupOffsets, group: string) => Promise<object>,
  ): Promise<Rejected | undefined> {
    const metadata = await this.#metadata(topic)
    if (!metadata) return {rejected: 'the topic does not exist'}
    const group = groupOf(metadata, consumer)
    const result = await change(new GroupOffsets(this.cluster, group, REQUEST_MS), group)
    if ('error' in result) throw new Error(`${result.error}`)
    return undefined
  }
}

type TopicMetadata = MetadataResponse['topics'][number]

/** A coordinator that is absent when a topic is deleted keeps its offsets, so each topic id has groups of its own. */
function groupOf({name, topicId}: TopicMetadata, consumer: string): string {
  return `${name}-${topicId}-${consumer}`
}

/** After any error the outcome is unknown: a broker that forwards a request again may see its own first attempt. */
function requireSuccess(code: number): undefined {
  if (code !== 0) throw new Error(nameOf(code))
  return undefined
}
