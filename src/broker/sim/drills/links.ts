// A node's behaviour under message loss and long idle periods.
import {groupName, type NodeId} from '../../../base/ids.ts'
import {ConformanceFailure} from '../../../workloads/conformance/client.ts'
import {MessageType} from '../../raft/types.ts'
import {SERVER_LIMITS} from '../../server/kafka/limits.ts'
import {type Drill, type DrillContext, ELECTION_MS, TIMED_OUT_MS} from './drill.ts'

export const BAD_LINKS: Drill = {
  name: 'lost messages block no read and keep no leader in place',
  async play(on) {
    const {leader, followers} = await on.roles()
    await on.write(leader)
    await on.asleep([leader, ...followers])
    await loseReadIndexRequest(on, leader, followers[0])
    await loseTheOnlyFollower(on, leader, followers[0])
  },
}

/** Before a follower reads its state, it asks its leader what is committed. It gives up after two election timeouts. */
async function loseReadIndexRequest(on: DrillContext, leader: NodeId, follower: NodeId): Promise<void> {
  let mayRead: boolean | undefined
  on.setLink(follower, leader, {dropPermille: 1_000})
  void on
    .replica(follower)
    .readable()
    .then(may => {
      mayRead = may
    })
  await on.pause(1)
  on.setLink(follower, leader)
  await on.until(`n${follower} gives up a question that was lost`, () => mayRead !== undefined, 3 * ELECTION_MS)
  if (mayRead) throw new ConformanceFailure(`n${follower} reads without a response from its leader`)
}

/** One of two replicas is no majority. */
async function loseTheOnlyFollower(on: DrillContext, leader: NodeId, follower: NodeId): Promise<void> {
  const group = groupName(await on.create('pair', [leader, follower], {timeoutMs: TIMED_OUT_MS}), 0)
  const replica = on.replica(leader, group)
  await on.until(`${group} sleeps`, () => replica.asleep, TIMED_OUT_MS)
  on.setLink(follower, leader, {dropPermille: 1_000})
  await on.until(`n${leader} steps down`, () => !replica.leading, 5 * ELECTION_MS)
  on.setLink(follower, leader)
  await on.roles(group)
}

export const LONG_REST: Drill = {
  name: 'a long rest changes nothing',
  withinMs: 2 * SERVER_LIMITS.frameMs,
  async play(on) {
    const {leader: first, followers} = await on.roles()
    const [leader] = followers
    const nodes = [first, ...followers]
    await on.handOver(first, leader)
    await on.asleep(nodes)
    await on.log.read(0, {to: on.client.to(leader)})
    await on.pause(ELECTION_MS)
    const meter = await on.measure(() => on.pause(SERVER_LIMITS.frameMs + ELECTION_MS))
    on.atMost('leaderships that are handed over', meter.messages.filter(isHandOver).length, 0)
    for (const node of nodes) on.atMost(`syncs of n${node} in ${on.group}`, meter.events(node, 'sync', on.folder), 0)
    const {dialled} = await on.measure(() => on.write(leader))
    on.atMost('connections that have to be opened again', dialled.size, 0)
  },
}

function isHandOver({type}: {type: MessageType}): boolean {
  return type === MessageType.MsgTimeoutNow
}
