// Partition reassignment (KIP-455).
import {createTopic, reassign} from '../../protocol/client/admin.ts'
import type {KafkaConnection} from '../../protocol/client/connection.ts'
import {METADATA} from '../../protocol/client/metadata.ts'
import {nameOf} from '../../protocol/client/producer.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import type {KafkaApis} from '../calls/built-in-workload.ts'
import {KafkaWorkloadClient} from '../clients/kafka-workload-client.ts'
import {CALLS} from '../conformance/calls.ts'
import type {MembershipClient} from './client.ts'

const REQUEST_MS = 1_400
const CHANGE_MS = 6_000
/** With these, a topic accepts writes with one replica, and still loses none unless a disk does. */
const CONFIGS = {'min.insync.replicas': '1', 'unclean.leader.election.enable': 'false'}

export const KAFKA_APIS: KafkaApis = {
  Produce: [3, 9],
  Fetch: [4, 11],
  CreateTopics: [0, 7],
  AlterPartitionReassignments: [0, 1],
  ListPartitionReassignments: [0, 0],
}

export class KafkaMembershipClient extends KafkaWorkloadClient implements MembershipClient {
  /** All descriptions come from one broker, because another may have older metadata. */
  #broker: KafkaConnection | undefined

  create: MembershipClient['create'] = async ({topic, replicas}) => {
    const wanted = {topic, partitions: 1, replicationFactor: replicas, configs: CONFIGS}
    const code = await createTopic(this.cluster, wanted, CHANGE_MS)
    if (code !== 0 && code !== KafkaError.TOPIC_ALREADY_EXISTS) throw new Error(nameOf(code))
  }

  append: MembershipClient['append'] = ({topic, value}) => this.logClient.append({topic, partition: 0}, value)

  read: MembershipClient['read'] = ({topic, from}, options) => this.logClient.read({topic, partition: 0}, from, options)

  assign: MembershipClient['assign'] = async ({topic, nodes}) => {
    const through = {any: () => this.#connection()}
    const code = await reassign(through, {topic, partition: 0, replicas: nodes}, CHANGE_MS)
    if (code === KafkaError.INVALID_REPLICA_ASSIGNMENT) return {rejected: nameOf(code)}
    if (code !== 0) throw new Error(nameOf(code))
    return undefined
  }

  describe: MembershipClient['describe'] = async ({topic: name}) => {
    const broker = this.#connection()
    const wanted = {topics: [{name, partitionIndexes: [0]}], timeoutMs: REQUEST_MS}
    const ongoing = await broker.ask(CALLS.ListPartitionReassignments, wanted, REQUEST_MS)
    if (ongoing.errorCode !== 0) throw new Error(nameOf(ongoing.errorCode))
    const {brokers, topics} = await broker.ask(METADATA, {topics: [{name}], allowAutoTopicCreation: false}, REQUEST_MS)
    const [{errorCode, partitions}] = topics
    if (errorCode === KafkaError.UNKNOWN_TOPIC_OR_PARTITION) return null
    if (errorCode !== 0) throw new Error(nameOf(errorCode))
    const [{leaderId, replicaNodes, isrNodes}] = partitions
    return {
      replicas: replicaNodes,
      inSync: leaderId < 0 ? [] : isrNodes,
      isChanging: ongoing.topics.some(topic => topic.partitions.length > 0),
      available: brokers.map(({nodeId}) => nodeId),
    }
  }

  #connection(): KafkaConnection {
    this.#broker ??= this.cluster.any()
    return this.#broker
  }
}
