// Failover time, and its effect on other groups.
import {groupName, type NodeId} from '../../../base/ids.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import {CALLS} from '../../../workloads/conformance/calls.ts'
import {ConformanceFailure} from '../../../workloads/conformance/client.ts'
import {MessageType} from '../../raft/types.ts'
import {type Drill, type DrillContext, ELECTION_MS, produce, TIMED_OUT_MS} from './drill.ts'

const {MsgPreVote, MsgVote} = MessageType
/** A node redials at once if a connection breaks after being open this long. */
const CONNECTED_MS = 250

export const DEAD_LEADER: Drill = {
  name: 'a dead leader is replaced at once',
  async play(on) {
    const {leader, followers} = await on.roles()
    // The others know the leader of this topic from heartbeats.
    const alone = await on.create('alone', [followers[0]], {timeoutMs: 200})
    await on.write(leader)
    await on.pause(CONNECTED_MS)
    await on.asleep([leader, ...followers])
    const {term} = on.replica(leader)
    const meter = await on.measure(async () => {
      await on.nodes.kill(leader)
      const next = (): NodeId | undefined => followers.find(node => on.replica(node).role === 'leader')
      await on.until(`another one leads ${on.group}`, () => next() !== undefined, ELECTION_MS - 20)
      await on.pause(2)
      const asked = {topics: [{name: alone}]}
      const [{partitions}] = (await on.client.ask(CALLS.Metadata, asked, on.client.to(followers[1]))).topics
      on.client.expectEqual(`the leader of ${alone}, which lives`, `n${partitions[0].leaderId}`, `n${followers[0]}`)
      await on.asleep(followers)
      await on.start(leader)
    })
    on.atMost('elections for one crash and a restart', on.replica(leader).term - term, 1)
    for (const group of [1, 2].map(partition => groupName(on.topic, partition)))
      on.atMost(
        `campaigns in ${group}, whose leader lives`,
        meter.sent(group, MsgPreVote).filter(m => m.from !== leader).length,
        0,
      )
  },
}

export const SILENT_LEADER: Drill = {
  name: 'a leader that is cut off is replaced, and its log repaired',
  async play(on) {
    const {leader, followers} = await on.roles()
    await on.write(leader, 8)
    await on.asleep([leader, ...followers])
    const shared = on.replica(leader).raft.lastIndex
    const cutMs = on.nowMs
    setCut(on, leader, true)
    await on.write(leader, 3, {acks: 1})
    const refusal = produce(on.client.secondary, on.topic, leader, 2 * TIMED_OUT_MS)
    // An earlier failure may end the drill before this is awaited.
    refusal.catch(() => undefined)
    const isConfirmed = on.replica(leader).readable()
    await on.until(
      'a sleeping follower takes over',
      () => followers.some(node => on.replica(node).leading),
      TIMED_OUT_MS,
    )
    // The last heartbeat may have left 40 ms before the cut.
    if (on.nowMs - cutMs < ELECTION_MS - 50)
      throw new ConformanceFailure(`a new leader after ${on.nowMs - cutMs} ms of silence`)
    await on.until(`n${leader} steps down`, () => on.replica(leader).role !== 'leader', 3 * ELECTION_MS)
    on.client.expectEqual('a write that waited for its commit', await refusal, KafkaError.NOT_LEADER_OR_FOLLOWER)
    if (await isConfirmed) throw new ConformanceFailure(`n${leader} is sure that it leads, without any response`)
    // The leader after the next one has to find out where the logs agree.
    const {leader: second} = await on.roles()
    await on.write(second, 4)
    await on.nodes.kill(second)
    await on.start(second)
    const {term} = on.replica((await on.roles()).leader)
    const meter = await on.measure(() => {
      setCut(on, leader, false)
      return on.start(leader)
    })
    const again = on.entriesSent(meter, leader).filter(index => index <= shared)
    on.atMost(`entries sent to n${leader} that it had`, again.length, 0)
    on.atMost('elections when the former leader is back', on.replica(leader).term - term, 0)
  },
}

function setCut(on: DrillContext, node: NodeId, cut: boolean): void {
  const {cluster} = on
  for (const {id, name} of cluster.machines.filter(machine => machine.id !== node)) {
    // Otherwise what was sent in earlier terms would arrive when the cut ends.
    if (!cut) cluster.network.resetBetween(cluster.machine(node).name, name)
    on.setLink(node, id, {cut})
    on.setLink(id, node, {cut})
  }
}

export const CLEAN_STOPS: Drill = {
  name: 'a leader that is stopped hands over, and leaves its disk in order',
  async play(on) {
    await stopLeader(on, {behind: false})
    await stopLeader(on, {behind: true})
    const {leader, followers} = await on.roles()
    const all = [leader, ...followers]
    await on.write(leader)
    // So that each node leads something, and still runs when it is asked to take over.
    for (const node of followers) await on.create(`of-${node}`, [node, leader], {timeoutMs: TIMED_OUT_MS})
    await on.asleep(all)
    const meter = await on.measure(() => Promise.all(all.map(node => on.nodes.stop(node))))
    on.atMost('campaigns of nodes that are stopping', meter.sent(on.group, MsgVote).length, 0)
    await on.start(...all)
  },
}

/** `behind`: its followers do not have the last entry yet. */
async function stopLeader(on: DrillContext, {behind}: {behind: boolean}): Promise<void> {
  const {leader, followers} = await on.roles()
  await on.write(leader)
  await on.asleep([leader, ...followers])
  const {disk} = on.cluster.machine(leader)
  if (behind) on.setSyncs(followers, 20)
  await on.write(leader, 1, {acks: behind ? 1 : -1})
  on.setSyncs(followers)
  const askedMs = on.nowMs
  await on.nodes.stop(leader)
  if (!followers.some(node => on.replica(node).role === 'leader'))
    throw new ConformanceFailure(`n${leader} has ended without a successor`)
  on.atMost(`ms until n${leader} has ended`, Math.round(on.nowMs - askedMs), ELECTION_MS)
  const unsynced = [...disk.files()].flatMap(([path, file]) =>
    path.startsWith(on.folder) && file.unsynced ? path : [],
  )
  on.client.expectEqual(`files that n${leader} has not synced`, unsynced, [])
  await on.start(leader)
}
