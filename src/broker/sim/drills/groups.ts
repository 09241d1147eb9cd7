// What consumer groups and transactions cost their coordinators.
import {groupName, type NodeId, OFFSETS_TOPIC} from '../../../base/ids.ts'
import {findCoordinator} from '../../../protocol/client/coordinator.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import {CALLS} from '../../../workloads/conformance/calls.ts'
import {ConformanceFailure} from '../../../workloads/conformance/client.ts'
import {type KnownGroup, NewConsumer} from '../../../workloads/conformance/consumer.ts'
import {coordinatorOf} from '../../../workloads/conformance/coordinator.ts'
import {Log} from '../../../workloads/conformance/records.ts'
import {PARTITION, TransactionFixture} from '../../../workloads/conformance/transaction-fixture.ts'
import type {Drill, DrillContext} from './drill.ts'

/** Java's hash of this name leaves 1 when it is divided by the three partitions of the offsets. */
const GROUP = {id: 'drilling', partition: 1}
const OFFSETS = groupName(OFFSETS_TOPIC, GROUP.partition)
/** A transaction ends with three commits, one after the other. */
const ENDED_MS = 30

export const QUIET_COORDINATORS: Drill = {
  name: 'coordinators store what changes, and nothing else',
  async play(on) {
    const group = await knownGroup(on)
    await sendIdleHeartbeats(on, group)
    await sendRejectedCommits(on, group)
    await endAtOnce(on)
    await writeWithoutCoordinator(on)
  },
}

/** A new consumer group for the drill's topic, and the node of its coordinator. */
interface DrillGroup extends KnownGroup {
  node: NodeId
}

async function knownGroup(on: DrillContext): Promise<DrillGroup> {
  const {client: checkingClient, topic} = on
  if (!(await findCoordinator(checkingClient.kafka, 'group', GROUP.id, 2_000)))
    throw new ConformanceFailure('no coordinator at the first try')
  const {connection, node} = await coordinatorOf(checkingClient, 'group', GROUP.id)
  checkingClient.expectEqual(`the coordinator of ${GROUP.id}`, `n${node}`, `n${(await on.roles(OFFSETS)).leader}`)
  const [{topicId}] = (await checkingClient.ask(CALLS.Metadata, {topics: [{name: topic}]})).topics
  const topics = new Map([[topic, {id: topicId, partitions: 3}]])
  return {client: checkingClient, groupId: GROUP.id, coordinator: connection, topics, node}
}

function memberOf(group: KnownGroup, id: string): NewConsumer {
  return new NewConsumer(group, {
    id,
    instanceId: null,
    topics: [...group.topics.keys()],
    assignor: null,
    byPattern: false,
  })
}

async function sendIdleHeartbeats(on: DrillContext, group: DrillGroup): Promise<void> {
  const member = memberOf(group, 'only')
  while (await member.poll()) await on.pause(5)
  const {raft} = on.replica(group.node, OFFSETS)
  const {lastIndex} = raft
  member.subscribe([on.topic])
  for (let n = 0; n < 3; n++) await member.poll()
  on.atMost('entries for heartbeats that change nothing', raft.lastIndex - lastIndex, 0)
  await member.leave()
}

/** A commit that is refused stores nothing. */
async function sendRejectedCommits(
  on: DrillContext,
  {client: checkingClient, coordinator, groupId, node}: DrillGroup,
): Promise<void> {
  const commit = async (partitionIndex: number): Promise<number> => {
    const topics = [{name: on.topic, partitions: [{partitionIndex, committedOffset: 7}]}]
    const request = {groupId, memberId: '', generationIdOrMemberEpoch: -1, topics}
    return (await checkingClient.ask(CALLS.OffsetCommit, request, coordinator)).topics[0].partitions[0].errorCode
  }
  checkingClient.expectEqual('a commit', await commit(0), 0)
  const {raft} = on.replica(node, OFFSETS)
  const {lastIndex} = raft
  checkingClient.expectEqual('a commit for no partition', await commit(3), KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  on.atMost('entries for a commit that is refused', raft.lastIndex - lastIndex, 0)
}

export const FEW_MOVES: Drill = {
  name: 'consumers keep their partitions where they can',
  async play(on) {
    const group = await knownGroup(on)
    const [first, second, third] = ['c', 'b', 'a'].map(id => memberOf(group, id))
    await agree(on, [first])
    await second.poll()
    // It is told to revoke a partition, but keeps reporting all of them.
    await first.poll()
    const {id: topicId} = group.topics.get(on.topic) ?? {}
    await first.beat({topicPartitions: [{topicId, partitions: [0, 1, 2]}]})
    await second.poll()
    on.client.expectEqual(`what ${second.id} gets while ${first.id} reads all`, [...second.reads], [])
    await agree(on, [first, second])
    on.atMost('partitions that move for a third member', await agree(on, [first, second, third]), 1)
    await second.leave()
    on.atMost('partitions that move when a member leaves', await agree(on, [first, third]), 1)
    for (const member of [first, third]) await member.leave()
  },
}

/** The members send heartbeats until nothing changes. Returns how many partitions have a new reader then. */
async function agree(on: DrillContext, members: readonly NewConsumer[]): Promise<number> {
  const before = members.map(({reads}) => reads)
  for (let isChanging = true; isChanging; await on.pause(5)) {
    isChanging = false
    for (const member of members) if (await member.poll()) isChanging = true
  }
  on.client.expectEqual('partitions that are read', [members.flatMap(({reads}) => [...reads]).length], [3])
  return members.flatMap(({reads}, n) => [...reads].filter(partition => !before[n].has(partition))).length
}

async function endAtOnce(on: DrillContext): Promise<void> {
  const {client: checkingClient} = on
  const producer = await new TransactionFixture(checkingClient, on.topic).begin()
  checkingClient.expectEqual('a transaction', [await producer.addPartition(), await producer.write(0)], [0, 'at 0'])
  checkingClient.expectEqual('its partition once more', await producer.addPartition(), 0)
  const askedMs = on.nowMs
  checkingClient.expectEqual('its commit', await producer.end(true), 0)
  on.atMost('ms until a transaction has ended', Math.round(on.nowMs - askedMs), ENDED_MS)

  checkingClient.expectEqual(
    'a second transaction',
    [await producer.addPartition(), await producer.write(1)],
    [0, 'at 2'],
  )
  const stall = {call: 'sync', path: `wal/${on.topic}/${PARTITION}/`, skip: 0, what: {stallMs: 60}} as const
  const {leader, followers} = await on.roles(groupName(on.topic, PARTITION))
  for (const node of [leader, ...followers]) on.cluster.machine(node).incarnation?.diskFaults.push({...stall})
  checkingClient.expectEqual('its commit, whose marker waits for the disks', await producer.end(true), 0)
  checkingClient.expectEqual(
    'what is committed then',
    await new Log(checkingClient, on.topic, PARTITION).offsetOf(-1, {committed: true}),
    'at 4',
  )
}

/** A leader asks the coordinator about the first write of a transaction, and about no other. */
async function writeWithoutCoordinator(on: DrillContext): Promise<void> {
  const {client: checkingClient} = on
  const producer = await new TransactionFixture(checkingClient, on.topic, `second-writer-of-${on.topic}`).begin()
  const {node} = await coordinatorOf(checkingClient, 'transactions', producer.id)
  const {leader} = await on.roles(groupName(on.topic, PARTITION))
  checkingClient.expectEqual(
    'a third transaction',
    [await producer.addPartition(), await producer.write(0)],
    [0, 'at 4'],
  )
  const coordinator = on.cluster.machine(node)
  if (node !== leader) coordinator.pause()
  const written = await producer.write(1, checkingClient.to(leader)).finally(() => coordinator.resume())
  checkingClient.expectEqual('its second write, while its coordinator stands still', written, 'at 5')
  checkingClient.expectEqual('its commit', await producer.end(true), 0)
}
