// Partitions that are moved to other nodes.
import {groupName, type NodeId} from '../../../base/ids.ts'
import {CALLS} from '../../../workloads/conformance/calls.ts'
import {ConformanceFailure} from '../../../workloads/conformance/client.ts'
import {MessageType} from '../../raft/types.ts'
import {type Drill, type DrillContext, range, TIMED_OUT_MS} from './drill.ts'

export const MOVES: Drill = {
  name: 'a partition is moved without an election, and a cancelled move is undone',
  async play(on) {
    const {leader, followers} = await on.roles()
    await on.write(leader)
    const meter = await on.measure(async () => {
      await on.reassign(leader, on.topic, followers)
      await untilMoved(on, leader)
    })
    if (meter.sent(on.group, MessageType.MsgTimeoutNow).length === 0)
      throw new ConformanceFailure(`n${leader} has left ${on.group} without a successor`)
    const former = (): NodeId[] => [leader, ...followers].filter(node => on.replica(node).isFormer)
    await on.asleep(followers)
    on.client.expectEqual('replicas that count as removed', former(), [leader])
    await on.reassign(leader, on.topic, [...followers, leader])
    await untilMoved(on, leader)
    on.client.expectEqual('replicas that count as removed after the move back', former(), [])
    await cancelMoves(on, leader, followers)
  },
}

/** A move to a dead node does not end, so it can be replaced and cancelled. */
async function cancelMoves(on: DrillContext, first: NodeId, [second, dead]: readonly NodeId[]): Promise<void> {
  const topic = await on.create('moved', [first], {partitions: 2, timeoutMs: TIMED_OUT_MS})
  await on.nodes.kill(dead)
  await on.pause(TIMED_OUT_MS / 2)
  for (const partition of [0, 1]) await on.reassign(first, topic, [dead], partition)
  await on.reassign(first, topic, [dead, second])
  on.client.expectEqual('partitions that are being moved', await moving(on, first), [0, 1])
  for (const partition of [0, 1]) await on.reassign(first, topic, null, partition)
  await on.nodes.start(dead)
  await untilMoved(on, first)
  const {topics} = await on.client.ask(CALLS.Metadata, {topics: [{name: topic}]}, on.client.to(first), TIMED_OUT_MS)
  const replicas = topics[0].partitions.map(partition => partition.replicaNodes)
  on.client.expectEqual('replicas after the moves are cancelled', replicas, [[first], [first]])
}

const PARTITIONS = 8
const WATCHED_MS = 2_500

export const MISSED_MOVES: Drill = {
  name: 'a replica that missed its removal disturbs nobody',
  async play(on) {
    const {leader, followers} = await on.roles()
    const [other, away] = followers
    const topic = await on.create('left', [leader, ...followers], {partitions: PARTITIONS, timeoutMs: TIMED_OUT_MS})
    const groups = range(0, PARTITIONS).map(partition => groupName(topic, partition))
    const isOpen = (): boolean => groups.every(group => on.find(away, group))
    await on.until(`n${away} has opened ${topic}`, isOpen, TIMED_OUT_MS)
    await on.nodes.kill(away)
    await on.pause(TIMED_OUT_MS / 2)
    for (const partition of range(0, PARTITIONS)) await on.reassign(leader, topic, [leader, other], partition)
    await untilMoved(on, leader)
    await on.start(away)
    await on.pause(TIMED_OUT_MS)
    const {messages} = await on.measure(async () => {
      for (const group of groups) on.replica(away, group).campaign()
      await on.pause(WATCHED_MS)
    })
    const sentBy = (node: NodeId): number => messages.filter(m => m.from === node && groups.includes(m.group)).length
    on.atMost(`messages of n${leader} in ${topic}, which sleeps`, sentBy(leader), 0)
    const {topics} = await on.client.ask(CALLS.Metadata, {topics: [{name: topic}]}, on.client.to(away))
    const named = topics[0].partitions.map(partition => partition.leaderId)
    const leaders = groups.map(group => on.replica(leader, group).leader)
    on.client.expectEqual(`the leaders that n${away} names`, named, leaders)
  },
}

async function moving({client: checkingClient}: DrillContext, node: NodeId): Promise<number[]> {
  const {topics} = await checkingClient.ask(
    CALLS.ListPartitionReassignments,
    {topics: null},
    checkingClient.to(node),
    TIMED_OUT_MS,
  )
  return topics.flatMap(topic => topic.partitions.map(partition => partition.partitionIndex))
}

function untilMoved(on: DrillContext, node: NodeId): Promise<void> {
  return on.client.expectEventually(
    'partitions that are still being moved',
    () => moving(on, node),
    [],
    2 * TIMED_OUT_MS,
  )
}
