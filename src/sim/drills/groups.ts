// What consumer groups and transactions cost their coordinators.
import {groupName, OFFSETS_TOPIC} from '../../base/ids.ts'
import {findCoordinator} from '../../client/coordinator.ts'
import {Wrong} from '../../visitor/asker.ts'
import {CALLS} from '../../visitor/calls.ts'
import {NewConsumer} from '../../visitor/consumer.ts'
import {coordinatorOf} from '../../visitor/coordinator.ts'
import {Log} from '../../visitor/records.ts'
import {PARTITION, TransactionalProducer} from '../../visitor/transactional-producer.ts'
import type {Drill, Ground} from './drill.ts'

/** Java's hash of this name leaves 1 when it is divided by the three partitions of the offsets. */
const GROUP = {id: 'drilling', partition: 1}
/** A transaction ends with three commits, one after the other. */
const ENDED_MS = 30

export const QUIET_COORDINATORS: Drill = {
  name: 'coordinators store what changes, and nothing else',
  async play(on) {
    await beatInVain(on)
    await endAtOnce(on)
  },
}

async function beatInVain(on: Ground): Promise<void> {
  const {asker, topic} = on
  if (!(await findCoordinator(asker.kafka, 'group', GROUP.id, 2_000)))
    throw new Wrong('no coordinator at the first try')
  const {connection, node} = await coordinatorOf(asker, 'group', GROUP.id)
  const offsets = groupName(OFFSETS_TOPIC, GROUP.partition)
  asker.same(`the coordinator of ${GROUP.id}`, `n${node}`, `n${(await on.roles(offsets)).leader}`)
  const [{topicId}] = (await asker.ask(CALLS.Metadata, {topics: [{name: topic}]})).topics
  const topics = new Map([[topic, {id: topicId, partitions: 3}]])
  const options = {id: 'only', instanceId: null, topics: [topic], assignor: null, byPattern: false}
  const member = new NewConsumer({asker, groupId: GROUP.id, coordinator: connection, topics}, options)
  while (await member.poll()) await on.pause(5)
  const {raft} = on.replica(node, offsets)
  const {lastIndex} = raft
  member.subscribe([topic])
  for (let n = 0; n < 3; n++) await member.poll()
  on.atMost('entries for heartbeats that change nothing', raft.lastIndex - lastIndex, 0)
  await member.leave()
}

async function endAtOnce(on: Ground): Promise<void> {
  const {asker} = on
  const producer = await new TransactionalProducer(asker, on.topic).begin()
  asker.same('a transaction', [await producer.addPartition(), await producer.write(0)], [0, 'at 0'])
  const again = await on.measure(async () => asker.same('its partition once more', await producer.addPartition(), 0))
  const entries = again.messages.filter(m => m.group.startsWith('__transaction') && m.entries.length > 0)
  on.atMost('entries for a partition that is added again', entries.length, 0)
  const askedMs = on.nowMs
  asker.same('its commit', await producer.end(true), 0)
  on.atMost('ms until a transaction has ended', Math.round(on.nowMs - askedMs), ENDED_MS)

  asker.same('a second transaction', [await producer.addPartition(), await producer.write(1)], [0, 'at 2'])
  const stall = {call: 'sync', path: `wal/${on.topic}/${PARTITION}/`, skip: 0, what: {stallMs: 60}} as const
  const {leader, followers} = await on.roles(groupName(on.topic, PARTITION))
  for (const node of [leader, ...followers]) on.cluster.machine(node).life?.diskFaults.push({...stall})
  asker.same('its commit, whose marker waits for the disks', await producer.end(true), 0)
  asker.same(
    'what is committed then',
    await new Log(asker, on.topic, PARTITION).offsetOf(-1, {committed: true}),
    'at 4',
  )
}
