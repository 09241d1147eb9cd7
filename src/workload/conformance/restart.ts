import type {NodeId} from '../../base/ids.ts'
import {NoResponse} from '../../client/connection.ts'
import {GROUP, TOPIC} from '../../formats/kafka/config-resources.ts'
import {CALLS} from './calls.ts'
import {type CheckingClient, Wrong} from './client.ts'
import {coordinatorOf} from './coordinator.ts'
import {committedOffset, GroupCalls} from './groups.ts'
import {batchOf, Log, newProducer} from './records.ts'
import type {ConformanceTarget} from './target.ts'
import {addPartitions} from './topics.ts'
import {PARTITION, TransactionFixture} from './transaction-fixture.ts'
import {User} from './users.ts'

/** Every log of the cluster is opened, and gets a leader. */
const BACK_MS = 10_000
const AGAIN_MS = 50
/** It outlasts the restart. */
const SESSION_MS = 600_000

/** Something that the brokers have acknowledged. */
interface Stored {
  /** What they say of it. */
  ask: Record<string, () => Promise<unknown>>
  /** Work that was begun before the restart goes on after it. */
  goOn?(): Promise<void>
}

/** One of each thing that brokers store is acknowledged. Then all of them die, and have to say the same as before. */
export async function outliveAll(client: CheckingClient, target: ConformanceTarget): Promise<void> {
  const stored: Stored[] = []
  for (const store of [storeTopic, storeRecords, storeGroup, storeTransaction, storeUser])
    stored.push(await store(client, target))
  const said: Array<[what: string, ask: () => Promise<unknown>, before: unknown]> = []
  for (const [what, ask] of stored.flatMap(one => Object.entries(one.ask))) said.push([what, ask, await ask()])
  await target.nodes.restartAll()
  client.coordinators.clear()
  await untilAllLead(client)
  for (const [what, ask, before] of said) {
    // Kafka's high watermark is behind until the followers have fetched.
    if (client.foreign) await client.soon(`${what} after the restart`, ask, before)
    else client.same(`${what} after the restart`, await ask(), before)
  }
  for (const {goOn} of stored) await goOn?.()
}

/** Until every broker answers, and says that each partition has a leader and all its replicas are in sync. */
export async function untilAllLead(client: CheckingClient): Promise<void> {
  const isOver = client.deadline(BACK_MS)
  for (const node of client.nodes)
    for (let lacks = await whatLacks(client, node); lacks !== undefined; lacks = await whatLacks(client, node)) {
      if (isOver()) throw new Wrong(`${client.limit(BACK_MS)} ms after the restart of all, n${node} ${lacks}`)
      await client.kafka.pause(AGAIN_MS)
    }
}

async function whatLacks(client: CheckingClient, node: NodeId): Promise<string | undefined> {
  try {
    const topics = await client.kafka.refresh(undefined, client.limit(BACK_MS), client.to(node))
    if (topics.length === 0) return 'knows no topic'
    const unserved = topics.find(t => t.partitions.some(p => p.leader < 0 || p.isr.length < p.replicas.length))
    return unserved && `says that ${unserved.name} lacks a leader or a replica`
  } catch (error) {
    if (error instanceof NoResponse) return `does not answer: ${error.message}`
    throw error
  }
}

async function storeTopic(client: CheckingClient, {topic}: ConformanceTarget): Promise<Stored> {
  client.same('a fourth partition', await addPartitions(client, {name: topic, count: 4}), 0)
  const resources = [
    {resourceType: TOPIC, resourceName: topic, configs: [{name: 'max.message.bytes', value: '5000'}]},
    {resourceType: GROUP, resourceName: topic, configs: [{name: 'consumer.session.timeout.ms', value: '50000'}]},
  ]
  const {responses} = await client.ask(CALLS.IncrementalAlterConfigs, {resources})
  client.same('configurations of a topic and of a group', [responses[0]?.errorCode, responses[1]?.errorCode], [0, 0])
  const partitions = async (): Promise<unknown> => {
    const [{partitions, topicId}] = (await client.ask(CALLS.Metadata, {topics: [{name: topic}]})).topics
    return [topicId, ...partitions.sort((a, b) => a.partitionIndex - b.partitionIndex).map(p => p.replicaNodes)]
  }
  const configurations = async (): Promise<unknown> => {
    const asked = resources.map(({configs, ...which}) => ({...which, configurationKeys: [configs[0].name]}))
    const {results} = await client.ask(CALLS.DescribeConfigs, {resources: asked})
    return results.map(({configs}) => configs[0]?.value)
  }
  await client.soon('these configurations', configurations, ['5000', '50000'])
  return {ask: {'the topic': partitions, configurations}}
}

async function storeRecords(client: CheckingClient, {topic}: ConformanceTarget): Promise<Stored> {
  const log = new Log(client, topic, 0)
  const now = client.kafka.clock.wallMs()
  const {producerEpoch, producerId} = await newProducer(client)
  const write = (n: number) => log.write(batchOf([now + n], {producerId, producerEpoch, baseSequence: n}))
  for (const n of [0, 1, 2]) client.same('a record', await write(n), `at ${n}`)
  client.same('the deletion of a record', await log.deleteBefore(1), 'at 1')
  return {
    ask: {
      // Kafka checkpoints the log start offset only once a minute.
      ...(!client.foreign && {'the start of the log': () => log.offsetOf(-2)}),
      'its records': () => log.read(1),
      'a record by its time': () => log.offsetOf(now + 2),
    },
    goOn: async () => {
      client.same('a batch from before the restart, once more', await write(2), 'at 2')
      client.same('the next batch of its producer', await write(3), 'at 3')
      client.same('a new producer has an id of its own', (await newProducer(client)).producerId !== producerId, true)
    },
  }
}

async function storeGroup(client: CheckingClient, {topic}: ConformanceTarget): Promise<Stored> {
  const groupId = `members-of-${topic}`
  const calls = async () => new GroupCalls(client, groupId, (await coordinatorOf(client, 'group', groupId)).connection)
  const before = await calls()
  const member = await before.join('', {sessionTimeoutMs: SESSION_MS, groupInstanceId: 'fixed'})
  const [synced] = await before.sync(member, [member.memberId])
  client.same('a member with an offset', [member.errorCode, synced, await before.commit(member, topic, 2)], [0, 0, 0])
  return {
    ask: {
      'the group': async () => (await calls()).described(),
      'the assignment of its member': async () => (await calls()).sync(member, []),
      'its offset': () => committedOffset(client, groupId, topic),
    },
    goOn: async () => client.same('the member leaves', await (await calls()).remove(member), [0]),
  }
}

async function storeTransaction(client: CheckingClient, {clocksAgree, topic}: ConformanceTarget): Promise<Stored> {
  // A coordinator whose clock is ahead rightly takes the transaction for one whose time is over.
  if (!clocksAgree) return {ask: {}}
  const groupId = `movers-of-${topic}`
  const log = new Log(client, topic, PARTITION)
  const producer = await new TransactionFixture(client, topic).begin()
  const aborted = [await producer.addPartition(), await producer.write(0), await producer.end(false)]
  client.same('a transaction that is aborted', aborted, [0, 'at 0', 0])
  client.same('one that stays open', [await producer.addPartition(), await producer.write(1)], [0, 'at 2'])
  client.same('its offset', [await producer.addGroup(groupId), await producer.commitOffset(groupId, 9)], [0, 0])
  const committed = () => log.read(0, {committed: true})
  const offset = () => committedOffset(client, groupId, topic, true)
  return {
    ask: {'the open transaction': () => producer.state(), 'committed records': committed, 'its offset': offset},
    goOn: async () => {
      client.same('the commit of a transaction from before the restart', await producer.end(true), 0)
      client.same('what it has committed', [await committed(), await offset()], ['aborted from 0,0,1,2,3', 'at 9'])
    },
  }
}

async function storeUser(client: CheckingClient, {keepsAcls, topic}: ConformanceTarget): Promise<Stored> {
  const user = new User(client, topic)
  client.same(
    'a quota and a password',
    [await user.setQuota('producer_byte_rate', 9), await user.setPassword({})],
    [0, 0],
  )
  if (keepsAcls) client.same('an ACL', await user.allow(), 0)
  return {ask: {quotas: () => user.quotas(), passwords: () => user.passwords(), ACLs: () => user.acls()}}
}
