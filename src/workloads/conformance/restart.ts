import type {NodeId} from '../../base/ids.ts'
import {NoResponse} from '../../protocol/client/connection.ts'
import {GROUP, TOPIC} from '../../protocol/kafka/config-resources.ts'
import {CALLS} from './calls.ts'
import {type CheckingClient, ConformanceFailure} from './client.ts'
import {coordinatorOf} from './coordinator.ts'
import {committedOffset, GroupCalls} from './groups.ts'
import {batchOf, Log, newProducer} from './records.ts'
import type {ConformanceTarget} from './target.ts'
import {addPartitions} from './topics.ts'
import {PARTITION, TransactionFixture} from './transaction-fixture.ts'
import {User} from './users.ts'

/** Every log of the cluster is opened, and gets a leader. */
const RESTART_MS = 10_000
const RETRY_MS = 50
/** It outlasts the restart. */
const SESSION_MS = 600_000

/** State that the brokers have acknowledged. */
interface Stored {
  /** Queries whose results must survive the restart. */
  ask: Record<string, () => Promise<unknown>>
  /** Continues work that was started before the restart. */
  resume?(): Promise<void>
}

/** Stores every kind of broker state, kills all brokers, and expects the same responses after the restart. */
export async function restartCluster(client: CheckingClient, target: ConformanceTarget): Promise<void> {
  const stored: Stored[] = []
  for (const store of [storeTopic, storeRecords, storeGroup, storeTransaction, storeUser])
    stored.push(await store(client, target))
  const expected: Array<[what: string, ask: () => Promise<unknown>, before: unknown]> = []
  for (const [what, ask] of stored.flatMap(one => Object.entries(one.ask))) expected.push([what, ask, await ask()])
  await target.nodes.restartAll()
  client.coordinators.clear()
  await untilRecovered(client)
  for (const [what, ask, before] of expected) {
    // Kafka's high watermark is behind until the followers have fetched.
    if (!client.differs('durable-log-bounds')) await client.expectEventually(`${what} after the restart`, ask, before)
    else client.expectEqual(`${what} after the restart`, await ask(), before)
  }
  for (const {resume} of stored) await resume?.()
}

/** Waits until every broker reports a leader and a full ISR for each partition. */
export async function untilRecovered(client: CheckingClient): Promise<void> {
  const isOver = client.deadline(RESTART_MS)
  for (const node of client.nodes)
    for (let lacks = await whatLacks(client, node); lacks !== undefined; lacks = await whatLacks(client, node)) {
      if (isOver())
        throw new ConformanceFailure(`${client.limit(RESTART_MS)} ms after the restart of all, n${node} ${lacks}`)
      await client.kafka.pause(RETRY_MS)
    }
}

async function whatLacks(client: CheckingClient, node: NodeId): Promise<string | undefined> {
  try {
    const topics = await client.kafka.refresh(undefined, client.limit(RESTART_MS), client.to(node))
    if (topics.length === 0) return 'knows no topic'
    const unserved = topics.find(t => t.partitions.some(p => p.leader < 0 || p.isr.length < p.replicas.length))
    return unserved && `says that ${unserved.name} lacks a leader or a replica`
  } catch (error) {
    if (error instanceof NoResponse) return `does not respond: ${error.message}`
    throw error
  }
}

async function storeTopic(client: CheckingClient, {topic}: ConformanceTarget): Promise<Stored> {
  client.expectEqual('a fourth partition', await addPartitions(client, {name: topic, count: 4}), 0)
  const resources = [
    {resourceType: TOPIC, resourceName: topic, configs: [{name: 'max.message.bytes', value: '5000'}]},
    {resourceType: GROUP, resourceName: topic, configs: [{name: 'consumer.session.timeout.ms', value: '50000'}]},
  ]
  const {responses} = await client.ask(CALLS.IncrementalAlterConfigs, {resources})
  client.expectEqual(
    'configurations of a topic and of a group',
    [responses[0]?.errorCode, responses[1]?.errorCode],
    [0, 0],
  )
  const partitions = async (): Promise<unknown> => {
    const [{partitions, topicId}] = (await client.ask(CALLS.Metadata, {topics: [{name: topic}]})).topics
    return [topicId, ...partitions.sort((a, b) => a.partitionIndex - b.partitionIndex).map(p => p.replicaNodes)]
  }
  const configurations = async (): Promise<unknown> => {
    const asked = resources.map(({configs, ...which}) => ({...which, configurationKeys: [configs[0].name]}))
    const {results} = await client.ask(CALLS.DescribeConfigs, {resources: asked})
    return results.map(({configs}) => configs[0]?.value)
  }
  await client.expectEventually('these configurations', configurations, ['5000', '50000'])
  return {ask: {'the topic': partitions, configurations}}
}

async function storeRecords(client: CheckingClient, {topic}: ConformanceTarget): Promise<Stored> {
  const log = new Log(client, topic, 0)
  const now = client.kafka.clock.wallMs()
  const {producerEpoch, producerId} = await newProducer(client)
  const write = (n: number) => log.write(batchOf([now + n], {producerId, producerEpoch, baseSequence: n}))
  for (const n of [0, 1, 2]) client.expectEqual('a record', await write(n), `at ${n}`)
  client.expectEqual('the deletion of a record', await log.deleteBefore(1), 'at 1')
  return {
    ask: {
      // Kafka checkpoints the log start offset only once a minute.
      ...(client.differs('durable-log-bounds') && {'the start of the log': () => log.offsetOf(-2)}),
      'its records': () => log.read(1),
      'a record by its time': () => log.offsetOf(now + 2),
    },
    resume: async () => {
      client.expectEqual('a batch from before the restart, once more', await write(2), 'at 2')
      client.expectEqual('the next batch of its producer', await write(3), 'at 3')
      client.expectEqual(
        'a new producer has an id of its own',
        (await newProducer(client)).producerId !== producerId,
        true,
      )
    },
  }
}

async function storeGroup(client: CheckingClient, {topic}: ConformanceTarget): Promise<Stored> {
  const groupId = `members-of-${topic}`
  const calls = async () => new GroupCalls(client, groupId, (await coordinatorOf(client, 'group', groupId)).connection)
  const before = await calls()
  const member = await before.join('', {sessionTimeoutMs: SESSION_MS, groupInstanceId: 'fixed'})
  const [synced] = await before.sync(member, [member.memberId])
  client.expectEqual(
    'a member with an offset',
    [member.errorCode, synced, await before.commit(member, topic, 2)],
    [0, 0, 0],
  )
  return {
    ask: {
      'the group': async () => (await calls()).described(),
      'the assignment of its member': async () => (await calls()).sync(member, []),
      'its offset': () => committedOffset(client, groupId, topic),
    },
    resume: async () => client.expectEqual('the member leaves', await (await calls()).remove(member), [0]),
  }
}

async function storeTransaction(client: CheckingClient, {clocksAgree, topic}: ConformanceTarget): Promise<Stored> {
  // A coordinator whose clock is ahead would rightly expire the transaction.
  if (!clocksAgree) return {ask: {}}
  const groupId = `movers-of-${topic}`
  const log = new Log(client, topic, PARTITION)
  const producer = await new TransactionFixture(client, topic).begin()
  const aborted = [await producer.addPartition(), await producer.write(0), await producer.end(false)]
  client.expectEqual('a transaction that is aborted', aborted, [0, 'at 0', 0])
  client.expectEqual('one that stays open', [await producer.addPartition(), await producer.write(1)], [0, 'at 2'])
  client.expectEqual('its offset', [await producer.addGroup(groupId), await producer.commitOffset(groupId, 9)], [0, 0])
  const committed = () => log.read(0, {committed: true})
  const offset = () => committedOffset(client, groupId, topic, true)
  return {
    ask: {'the open transaction': () => producer.state(), 'committed records': committed, 'its offset': offset},
    resume: async () => {
      client.expectEqual('the commit of a transaction from before the restart', await producer.end(true), 0)
      client.expectEqual(
        'what it has committed',
        [await committed(), await offset()],
        ['aborted from 0,0,1,2,3', 'at 9'],
      )
    },
  }
}

async function storeUser(client: CheckingClient, {keepsAcls, topic}: ConformanceTarget): Promise<Stored> {
  const user = new User(client, topic)
  client.expectEqual(
    'a quota and a password',
    [await user.setQuota('producer_byte_rate', 9), await user.setPassword({})],
    [0, 0],
  )
  if (keepsAcls) client.expectEqual('an ACL', await user.allow(), 0)
  return {ask: {quotas: () => user.quotas(), passwords: () => user.passwords(), ACLs: () => user.acls()}}
}
