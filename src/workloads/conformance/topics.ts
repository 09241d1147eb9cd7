import {KafkaError} from '../../protocol/kafka/errors.ts'
import {CALLS} from './calls.ts'
import type {CheckingClient} from './client.ts'

/** Its creation is committed, then each replica syncs a log for each partition. */
const CREATED_MS = 1_000
const UNKNOWN_ID = 'f'.repeat(32)
/** A year: no record expires, however far a fault has moved the clock of its node. */
export const RETENTION_MS = 365 * 24 * 3_600_000

/** Creates a topic with three partitions, and checks that every broker knows it. */
export async function createTopic(
  client: CheckingClient,
  topic: string,
  moreConfigs?: Record<string, number | string>,
): Promise<void> {
  const {nodes, replicas} = client
  const values = {'retention.ms': RETENTION_MS, ...moreConfigs}
  const configs = Object.entries(values).map(([name, value]) => ({name, value: String(value)}))
  const topics = [{name: topic, numPartitions: 3, replicationFactor: replicas, configs}]
  const made = await client.ask(
    CALLS.CreateTopics,
    {topics, timeoutMs: client.limit(CREATED_MS)},
    client.any(),
    CREATED_MS,
  )
  const [{errorCode, numPartitions, replicationFactor, topicId}] = made.topics
  client.expectEqual(`creation of ${topic}`, [errorCode, numPartitions, replicationFactor], [0, 3, replicas])
  for (const node of nodes) {
    const seen = await client.ask(CALLS.Metadata, {topics: [{name: topic}]}, client.to(node))
    const [named] = seen.topics
    // Kafka ignores the names in a request that has ids, and responds in any order.
    const withId = async (id: string) =>
      (await client.ask(CALLS.Metadata, {topics: [{name: null, topicId: id}]}, client.to(node))).topics[0]
    const [byId, nobody] = [await withId(topicId), await withId(UNKNOWN_ID)]
    client.expectEqual(`brokers by n${node}`, seen.brokers.map(b => b.nodeId).sort(), [...nodes].sort())
    client.expectEqual(`a topic without a name by n${node}`, nobody.errorCode, KafkaError.UNKNOWN_TOPIC_ID)
    for (const one of [named, byId]) {
      client.expectEqual(`${topic} by n${node}`, [one.name, one.topicId, one.errorCode], [topic, topicId, 0])
      const led = one.partitions.map(p => [p.errorCode, p.leaderId === p.replicaNodes[0], p.replicaNodes.length])
      const expected = [0, true, replicas]
      client.expectEqual(`partitions of ${topic} by n${node}`, led, [expected, expected, expected])
    }
  }
}

/** Every kind of invalid CreateTopics request. */
export async function createInvalid(client: CheckingClient, existing: string): Promise<void> {
  const {nodes, replicas} = client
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
    [{...one, numPartitions: 5_001}, client.differs('partition-limit') ? KafkaError.INVALID_PARTITIONS : 0],
    [{...one, configs: [{name: 'preallocate', value: 'False'}]}, 0],
    [{...one, configs: [lag('min', 2), lag('max', 1)]}, KafkaError.INVALID_CONFIG],
  ]
  for (const [about, expected] of wrong) {
    const {topics} = await client.ask(CALLS.CreateTopics, {
      topics: [about],
      timeoutMs: client.limit(500),
      validateOnly: true,
    })
    client.expectEqual(`creation of ${JSON.stringify(about)}`, topics[0]?.errorCode, expected)
  }
  const twice = await client.ask(CALLS.CreateTopics, {topics: [one, one], timeoutMs: client.limit(500)})
  const both = twice.topics.map(t => t.errorCode)
  client.expectEqual('creation of a topic named twice', both, [KafkaError.INVALID_REQUEST])
  const unknown = await client.ask(CALLS.Metadata, {topics: [{name: topic}], allowAutoTopicCreation: false})
  client.expectEqual('a topic that was never made', unknown.topics[0]?.errorCode, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
}

/** Grows a topic to `count` partitions. Returns the error. */
export async function addPartitions(
  client: CheckingClient,
  topic: {name: string; count: number},
  more = {},
): Promise<number | undefined> {
  const request = {topics: [{assignments: null, ...topic}], timeoutMs: client.limit(CREATED_MS), ...more}
  return (await client.ask(CALLS.CreatePartitions, request, client.any(), CREATED_MS)).results[0]?.errorCode
}

/** Adds a fourth partition, then changes the preferred replica of the first one and elects it. */
export async function changeTopic(client: CheckingClient, topic: string): Promise<void> {
  const add = (name: string, count: number, of = {}, more = {}) => addPartitions(client, {name, count, ...of}, more)
  client.expectEqual('as many partitions as there are', await add(topic, 3), KafkaError.INVALID_PARTITIONS)
  client.expectEqual('fewer partitions', await add(topic, 2), KafkaError.INVALID_PARTITIONS)
  client.expectEqual('partitions of no topic', await add('nowhere', 4), KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  // Kafka would accept this.
  if (client.differs('strict-validation'))
    client.expectEqual('partitions of an internal topic', await add('__consumer_offsets', 9), KafkaError.INVALID_TOPIC)
  const assignments = [{brokerIds: [client.nodes[0]]}, {brokerIds: [client.nodes[0]]}]
  const tooMany = await add(topic, 4, {assignments})
  client.expectEqual('two assignments for one partition', tooMany, KafkaError.INVALID_REPLICA_ASSIGNMENT)
  const isTried = {validateOnly: true}
  for (const what of ['a partition that is only validated', 'the same once more'])
    client.expectEqual(what, await add(topic, 4, {}, isTried), 0)
  client.expectEqual('as many partitions as there may be', await add(topic, 5_000, {}, isTried), 0)
  client.expectEqual(
    'one more',
    await add(topic, 5_001, {}, isTried),
    client.differs('partition-limit') ? KafkaError.INVALID_PARTITIONS : 0,
  )
  client.expectEqual('a fourth partition', await add(topic, 4), 0)
  const {leader, replicas} = await client.partition(topic, 3)
  client.expectEqual('the leader of the fourth partition', `n${leader}`, `n${replicas[0]}`)
  const third = await client.partition(topic, 2)
  // Kafka starts each placement at a random broker.
  if (client.nodes.length > 1 && client.differs('rotating-leaders'))
    client.expectEqual('a leader of two partitions in a row', leader === third.leader, false)
  await changeLeader(client, topic)
}

async function changeLeader(client: CheckingClient, topic: string): Promise<void> {
  const before = await client.partition(topic, 0)
  const elect = async (name: string, electionType: number): Promise<number | undefined> => {
    const request = {
      electionType,
      topicPartitions: [{topic: name, partitions: [0]}],
      timeoutMs: client.limit(CREATED_MS),
    }
    // A broker that does not lead the partition has to forward the request.
    const to = client.to(client.nodes.find(node => node !== before.leader) ?? before.leader)
    const response = await client.ask(CALLS.ElectLeaders, request, to, CREATED_MS)
    return response.replicaElectionResults[0]?.partitionResult[0]?.errorCode
  }
  client.expectEqual('election in no topic', await elect('nowhere', 0), KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  client.expectEqual('election of who leads', await elect(topic, 0), KafkaError.ELECTION_NOT_NEEDED)
  client.expectEqual('unclean election where there is a leader', await elect(topic, 1), KafkaError.ELECTION_NOT_NEEDED)
  client.expectEqual(
    'an end of no reassignment',
    await reassign(client, topic, null),
    KafkaError.NO_REASSIGNMENT_IN_PROGRESS,
  )
  client.expectEqual(
    'a reassignment to n99',
    await reassign(client, topic, [99]),
    KafkaError.INVALID_REPLICA_ASSIGNMENT,
  )
  if (before.replicas.length < 2) return
  const turned = [...before.replicas].reverse()
  client.expectEqual('a reassignment to the same replicas', await reassign(client, topic, turned), 0)
  client.expectEqual('election of another first replica', await elect(topic, 0), 0)
  const seen = async (): Promise<unknown> => {
    const after = await client.partition(topic, 0)
    return [after.leader, after.replicas]
  }
  await client.expectEventually('the elected leader and its replicas', seen, [turned[0], turned])
}

/** Reassigns partition 0; null cancels a reassignment. Returns the error. */
export async function reassign(
  client: CheckingClient,
  topic: string,
  replicas: number[] | null,
): Promise<number | undefined> {
  const request = {topics: [{name: topic, partitions: [{partitionIndex: 0, replicas}]}], timeoutMs: client.limit(500)}
  return (await client.ask(CALLS.AlterPartitionReassignments, request)).responses[0]?.partitions[0]?.errorCode
}

export async function deleteTopic(client: CheckingClient, topic: string): Promise<void> {
  const remove = async (name: string): Promise<number | undefined> => {
    const request = {topicNames: [name], timeoutMs: client.limit(500)}
    return (await client.ask(CALLS.DeleteTopics, request, client.any(), CREATED_MS)).responses[0]?.errorCode
  }
  // Kafka would accept this.
  if (client.differs('strict-validation'))
    client.expectEqual('deletion of an internal topic', await remove('__consumer_offsets'), KafkaError.INVALID_TOPIC)
  client.expectEqual(`deletion of ${topic}`, await remove(topic), 0)
  for (const node of client.nodes) {
    const seen = await client.ask(
      CALLS.Metadata,
      {topics: [{name: topic}], allowAutoTopicCreation: false},
      client.to(node),
    )
    client.expectEqual(`a deleted topic by n${node}`, seen.topics[0]?.errorCode, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  }
  client.expectEqual('deletion of a deleted topic', await remove(topic), KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
}

/** Pages through a topic with four partitions using DescribeTopicPartitions. */
export async function paginate(client: CheckingClient, topic: string): Promise<void> {
  const page = async (responsePartitionLimit: number, from?: number, names = [topic]): Promise<unknown> => {
    const cursor = from === undefined ? null : {topicName: topic, partitionIndex: from}
    const request = {topics: names.map(name => ({name})), responsePartitionLimit, cursor}
    const {nextCursor, topics} = await client.ask(CALLS.DescribeTopicPartitions, request)
    return [...topics.map(t => t.errorCode || t.partitions.map(p => p.partitionIndex)), nextCursor?.partitionIndex]
  }
  client.expectEqual('the first page of partitions', await page(3), [[0, 1, 2], 3])
  client.expectEqual('the second page', await page(3, 3), [[3], null])
  client.expectEqual('a page that just holds all', await page(4), [[0, 1, 2, 3], null])
  client.expectEqual('a page from the first partition on', await page(1, 0), [[0], 1])
  client.expectEqual('a page from before the first', await page(1, -1), [KafkaError.INVALID_REQUEST, null])
  client.expectEqual('a page from another topic on', await page(1, 0, ['nowhere']), [KafkaError.INVALID_REQUEST, null])
  const missing = [KafkaError.INVALID_TOPIC, KafkaError.UNKNOWN_TOPIC_OR_PARTITION, null]
  client.expectEqual('pages of topics that are not there', await page(1, undefined, ['nowhere', 'a b']), missing)
}
