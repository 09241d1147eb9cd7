import {KafkaError} from '../../formats/kafka/errors.ts'
import {CALLS} from './calls.ts'
import type {Asker} from './client.ts'

/** Its creation is committed, then each replica syncs a log for each partition. */
const CREATED_MS = 1_000
const UNKNOWN_ID = 'f'.repeat(32)
/** A year: no record expires, however far a fault has moved the clock of its node. */
export const RETENTION_MS = 365 * 24 * 3_600_000

/** Creates a topic of three partitions, which every broker knows then. */
export async function createTopic(
  asker: Asker,
  topic: string,
  moreConfigs?: Record<string, number | string>,
): Promise<void> {
  const {nodes, replicas} = asker
  const values = {'retention.ms': RETENTION_MS, ...moreConfigs}
  const configs = Object.entries(values).map(([name, value]) => ({name, value: String(value)}))
  const topics = [{name: topic, numPartitions: 3, replicationFactor: replicas, configs}]
  const made = await asker.ask(
    CALLS.CreateTopics,
    {topics, timeoutMs: asker.limit(CREATED_MS)},
    asker.any(),
    CREATED_MS,
  )
  const [{errorCode, numPartitions, replicationFactor, topicId}] = made.topics
  asker.same(`creation of ${topic}`, [errorCode, numPartitions, replicationFactor], [0, 3, replicas])
  for (const node of nodes) {
    const seen = await asker.ask(CALLS.Metadata, {topics: [{name: topic}]}, asker.to(node))
    const [named] = seen.topics
    // Kafka ignores the names in a request that has ids, and responds in any order.
    const withId = async (id: string) =>
      (await asker.ask(CALLS.Metadata, {topics: [{name: null, topicId: id}]}, asker.to(node))).topics[0]
    const [byId, nobody] = [await withId(topicId), await withId(UNKNOWN_ID)]
    asker.same(`brokers by n${node}`, seen.brokers.map(b => b.nodeId).sort(), [...nodes].sort())
    asker.same(`a topic without a name by n${node}`, nobody.errorCode, KafkaError.UNKNOWN_TOPIC_ID)
    for (const one of [named, byId]) {
      asker.same(`${topic} by n${node}`, [one.name, one.topicId, one.errorCode], [topic, topicId, 0])
      const led = one.partitions.map(p => [p.errorCode, p.leaderId === p.replicaNodes[0], p.replicaNodes.length])
      const right = [0, true, replicas]
      asker.same(`partitions of ${topic} by n${node}`, led, [right, right, right])
    }
  }
}

/** Every mistake that one can make with a new topic. */
export async function createWrongly(asker: Asker, existing: string): Promise<void> {
  const {nodes, replicas} = asker
  const topic = 'never-made'
  const one = {name: topic, numPartitions: 1, replicationFactor: replicas}
  const assigned = (...brokerIds: number[][]) =>
    brokerIds.map((ids, partitionIndex) => ({partitionIndex, brokerIds: ids}))
  const lag = (bound: string, ms: number) => ({name: `${bound}.compaction.lag.ms`, value: `${ms}`})
  const byHand = {name: topic, numPartitions: -1, replicationFactor: -1}
  const wrong: Array<[topic: object, right: number]> = [
    [{...one, name: 'a b'}, KafkaError.INVALID_TOPIC],
    [{...one, name: '__own'}, 0],
    [{...one, name: existing}, KafkaError.TOPIC_ALREADY_EXISTS],
    [{...one, numPartitions: 0}, KafkaError.INVALID_PARTITIONS],
    [{...one, replicationFactor: 0}, KafkaError.INVALID_REPLICATION_FACTOR],
    [{...one, replicationFactor: 99}, KafkaError.INVALID_REPLICATION_FACTOR],
    [{...one, replicationFactor: 1}, 0],
    [{...one, configs: [{name: 'cleanup.policy', value: 'burn'}]}, KafkaError.INVALID_CONFIG],
    [{...one, configs: [{name: 'colour', value: 'red'}]}, KafkaError.INVALID_CONFIG],
    [{...one, assignments: assigned([nodes[0]])}, KafkaError.INVALID_REQUEST],
    [{...byHand, assignments: assigned([99])}, KafkaError.INVALID_REPLICA_ASSIGNMENT],
    [{...byHand, assignments: assigned([nodes[0], nodes[0]])}, KafkaError.INVALID_REPLICA_ASSIGNMENT],
    [{...byHand, assignments: assigned([nodes[0]], [nodes[0]])}, 0],
    [byHand, 0],
    [{...one, numPartitions: 5_000}, 0],
    [{...one, numPartitions: 5_001}, asker.foreign ? 0 : KafkaError.INVALID_PARTITIONS],
    [{...one, configs: [{name: 'preallocate', value: 'False'}]}, 0],
    [{...one, configs: [lag('min', 2), lag('max', 1)]}, KafkaError.INVALID_CONFIG],
  ]
  for (const [about, right] of wrong) {
    const {topics} = await asker.ask(CALLS.CreateTopics, {
      topics: [about],
      timeoutMs: asker.limit(500),
      validateOnly: true,
    })
    asker.same(`creation of ${JSON.stringify(about)}`, topics[0]?.errorCode, right)
  }
  const twice = await asker.ask(CALLS.CreateTopics, {topics: [one, one], timeoutMs: asker.limit(500)})
  const both = twice.topics.map(t => t.errorCode)
  asker.same('creation of a topic named twice', both, [KafkaError.INVALID_REQUEST])
  const unknown = await asker.ask(CALLS.Metadata, {topics: [{name: topic}], allowAutoTopicCreation: false})
  asker.same('a topic that was never made', unknown.topics[0]?.errorCode, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
}

/** Asks that a topic has `count` partitions. Returns the error. */
export async function addPartitions(
  asker: Asker,
  topic: {name: string; count: number},
  more = {},
): Promise<number | undefined> {
  const request = {topics: [{assignments: null, ...topic}], timeoutMs: asker.limit(CREATED_MS), ...more}
  return (await asker.ask(CALLS.CreatePartitions, request, asker.any(), CREATED_MS)).results[0]?.errorCode
}

/** Gives the topic a fourth partition, and its first one another first replica, which then becomes its leader. */
export async function changeTopic(asker: Asker, topic: string): Promise<void> {
  const add = (name: string, count: number, of = {}, more = {}) => addPartitions(asker, {name, count, ...of}, more)
  asker.same('as many partitions as there are', await add(topic, 3), KafkaError.INVALID_PARTITIONS)
  asker.same('fewer partitions', await add(topic, 2), KafkaError.INVALID_PARTITIONS)
  asker.same('partitions of no topic', await add('nowhere', 4), KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  // Kafka would carry this out.
  if (!asker.foreign)
    asker.same('partitions of an internal topic', await add('__consumer_offsets', 9), KafkaError.INVALID_TOPIC)
  const assignments = [{brokerIds: [asker.nodes[0]]}, {brokerIds: [asker.nodes[0]]}]
  const tooMany = await add(topic, 4, {assignments})
  asker.same('two assignments for one partition', tooMany, KafkaError.INVALID_REPLICA_ASSIGNMENT)
  const isTried = {validateOnly: true}
  for (const what of ['a partition that is only validated', 'the same once more'])
    asker.same(what, await add(topic, 4, {}, isTried), 0)
  asker.same('as many partitions as there may be', await add(topic, 5_000, {}, isTried), 0)
  asker.same('one more', await add(topic, 5_001, {}, isTried), asker.foreign ? 0 : KafkaError.INVALID_PARTITIONS)
  asker.same('a fourth partition', await add(topic, 4), 0)
  const {leader, replicas} = await asker.partition(topic, 3)
  asker.same('the leader of the fourth partition', `n${leader}`, `n${replicas[0]}`)
  const third = await asker.partition(topic, 2)
  // Kafka starts each placement at a random broker.
  if (asker.nodes.length > 1 && !asker.foreign)
    asker.same('a leader of two partitions in a row', leader === third.leader, false)
  await changeLeader(asker, topic)
}

async function changeLeader(asker: Asker, topic: string): Promise<void> {
  const before = await asker.partition(topic, 0)
  const elect = async (name: string, electionType: number): Promise<number | undefined> => {
    const request = {
      electionType,
      topicPartitions: [{topic: name, partitions: [0]}],
      timeoutMs: asker.limit(CREATED_MS),
    }
    // A broker that does not lead the partition has to pass it on.
    const to = asker.to(asker.nodes.find(node => node !== before.leader) ?? before.leader)
    const answer = await asker.ask(CALLS.ElectLeaders, request, to, CREATED_MS)
    return answer.replicaElectionResults[0]?.partitionResult[0]?.errorCode
  }
  asker.same('election in no topic', await elect('nowhere', 0), KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  asker.same('election of who leads', await elect(topic, 0), KafkaError.ELECTION_NOT_NEEDED)
  asker.same('unclean election where there is a leader', await elect(topic, 1), KafkaError.ELECTION_NOT_NEEDED)
  asker.same('an end of no reassignment', await reassign(asker, topic, null), KafkaError.NO_REASSIGNMENT_IN_PROGRESS)
  asker.same('a reassignment to n99', await reassign(asker, topic, [99]), KafkaError.INVALID_REPLICA_ASSIGNMENT)
  if (before.replicas.length < 2) return
  const turned = [...before.replicas].reverse()
  asker.same('a reassignment to the same replicas', await reassign(asker, topic, turned), 0)
  asker.same('election of another first replica', await elect(topic, 0), 0)
  const seen = async (): Promise<unknown> => {
    const after = await asker.partition(topic, 0)
    return [after.leader, after.replicas]
  }
  await asker.soon('the elected leader and its replicas', seen, [turned[0], turned])
}

/** Gives partition 0 these replicas; null takes a reassignment back. Returns the error. */
export async function reassign(asker: Asker, topic: string, replicas: number[] | null): Promise<number | undefined> {
  const request = {topics: [{name: topic, partitions: [{partitionIndex: 0, replicas}]}], timeoutMs: asker.limit(500)}
  return (await asker.ask(CALLS.AlterPartitionReassignments, request)).responses[0]?.partitions[0]?.errorCode
}

export async function deleteTopic(asker: Asker, topic: string): Promise<void> {
  const remove = async (name: string): Promise<number | undefined> => {
    const request = {topicNames: [name], timeoutMs: asker.limit(500)}
    return (await asker.ask(CALLS.DeleteTopics, request, asker.any(), CREATED_MS)).responses[0]?.errorCode
  }
  // Kafka would carry this out.
  if (!asker.foreign)
    asker.same('deletion of an internal topic', await remove('__consumer_offsets'), KafkaError.INVALID_TOPIC)
  asker.same(`deletion of ${topic}`, await remove(topic), 0)
  for (const node of asker.nodes) {
    const seen = await asker.ask(
      CALLS.Metadata,
      {topics: [{name: topic}], allowAutoTopicCreation: false},
      asker.to(node),
    )
    asker.same(`a deleted topic by n${node}`, seen.topics[0]?.errorCode, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  }
  asker.same('deletion of a deleted topic', await remove(topic), KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
}

/** DescribeTopicPartitions tells of a topic with four partitions a page at a time. */
export async function turnPages(asker: Asker, topic: string): Promise<void> {
  const page = async (responsePartitionLimit: number, from?: number, names = [topic]): Promise<unknown> => {
    const cursor = from === undefined ? null : {topicName: topic, partitionIndex: from}
    const request = {topics: names.map(name => ({name})), responsePartitionLimit, cursor}
    const {nextCursor, topics} = await asker.ask(CALLS.DescribeTopicPartitions, request)
    return [...topics.map(t => t.errorCode || t.partitions.map(p => p.partitionIndex)), nextCursor?.partitionIndex]
  }
  asker.same('the first page of partitions', await page(3), [[0, 1, 2], 3])
  asker.same('the second page', await page(3, 3), [[3], null])
  asker.same('a page that just holds all', await page(4), [[0, 1, 2, 3], null])
  asker.same('a page from the first partition on', await page(1, 0), [[0], 1])
  asker.same('a page from before the first', await page(1, -1), [KafkaError.INVALID_REQUEST, null])
  asker.same('a page from another topic on', await page(1, 0, ['nowhere']), [KafkaError.INVALID_REQUEST, null])
  const missing = [KafkaError.INVALID_TOPIC, KafkaError.UNKNOWN_TOPIC_OR_PARTITION, null]
  asker.same('pages of topics that are not there', await page(1, undefined, ['nowhere', 'a b']), missing)
}
