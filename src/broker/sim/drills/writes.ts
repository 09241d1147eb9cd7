// What it costs to replicate records.
import type {NodeId} from '../../../base/ids.ts'
import {entrySize} from '../../../protocol/wal/eraftpb.ts'
import {MessageType} from '../../raft/types.ts'
import {type Drill, type DrillContext, ELECTION_MS} from './drill.ts'

const {MsgApp} = MessageType
const WRITES = 12
/** Less than it takes until an idle mark ends the log. */
const BETWEEN_MS = 15
/** With the 40 ms between two heartbeats it is longer than a lease, and shorter than an election timeout. */
const SLOW_LINK_MS = 85
const MESSAGE_BYTES_MAX = 1024 * 1024

export const CHEAP_WRITES: Drill = {
  name: 'a write costs each replica one sync',
  async play(on) {
    const {leader, followers} = await on.roles()
    await on.write(leader)
    await on.pause(BETWEEN_MS)
    const meter = await on.measure(async () => {
      for (let n = 0; n < WRITES; n++) {
        await on.write(leader)
        await on.log.read(0, {to: on.client.to(leader)})
        await on.pause(BETWEEN_MS)
      }
    })
    for (const node of [leader, ...followers]) {
      on.atMost(`syncs of n${node} for ${WRITES} writes`, meter.events(node, 'sync', on.folder), WRITES)
      on.atMost(`reads of n${node} for the newest entries`, meter.events(node, 'read', on.folder), 0)
    }
    for (const node of followers) on.atMost(`entries sent to n${node}`, on.entriesSent(meter, node).length, WRITES)
  },
}

const SLOW_SYNC_MS = 20
/** Four trips over a link, and a sync. */
const WRITE_MS = 3

export const GROUP_COMMIT: Drill = {
  name: 'writes share a sync, and nobody waits for an idle disk',
  async play(on) {
    const {leader, followers} = await on.roles()
    const nodes = [leader, ...followers]
    await on.write(leader)
    await on.pause(BETWEEN_MS)
    on.setSyncs(nodes, SLOW_SYNC_MS)
    const meter = await on.measure(() => on.writeTogether(leader, WRITES).then(() => on.pause(BETWEEN_MS)))
    on.setSyncs(nodes)
    on.atMost(`syncs of n${leader} for ${WRITES} writes at once`, meter.events(leader, 'sync', on.folder), 2)
    on.atMost('ms for the next write', Math.floor(await on.time(() => on.write(leader))), WRITE_MS)
    const readEnd = (): Promise<unknown> => on.log.read(WRITES + 2, {to: on.client.to(leader)})
    on.atMost('ms for a read that may not wait', Math.floor(await on.time(readEnd)), 0)
  },
}

export const SLOW_FOLLOWERS: Drill = {
  name: 'a leader does not wait for slow followers',
  async play(on) {
    const {leader, followers} = await on.roles()
    await on.write(leader)
    await on.pause(BETWEEN_MS)
    const {raft} = on.replica(leader)
    const writes = 3
    on.setSyncs(followers, 40)
    const meter = await on.measure(async soFar => {
      await on.write(leader, writes, {acks: 1})
      for (const node of followers)
        on.atMost(`entries held back from n${node}`, writes - on.entriesSent(soFar, node).length, 0)
      await on.until('the entries are committed', () => raft.commit === raft.lastIndex, 200)
      await on.pause(BETWEEN_MS)
    })
    for (const node of followers) on.atMost(`entries sent to n${node}`, on.entriesSent(meter, node).length, writes)
    on.setSyncs(followers)
    await on.asleep([leader, ...followers])
    await readWithoutLease(on, leader, followers)
  },
}

/**
 * Over slow links, a lease has expired by the time its responses arrive. The leader then confirms with its followers
 * before it serves the read.
 */
async function readWithoutLease(on: DrillContext, leader: NodeId, followers: readonly NodeId[]): Promise<void> {
  for (const node of followers) on.setLink(node, leader, {delayMs: SLOW_LINK_MS})
  await on.until(`the lease of n${leader} runs out`, () => !on.replica(leader).serving, 2 * ELECTION_MS)
  const response = await on.log.read(0, {to: on.client.to(leader), bytes: 1})
  for (const node of followers) on.setLink(node, leader)
  on.client.expectEqual('a read without a lease', response, '0')
}

export const CATCH_UP: Drill = {
  name: 'a follower that was away gets what it lacks',
  async play(on) {
    await catchUp(on, {newLeader: false})
    // A new process has the entries on its disk only, and a new leader does not know where the logs agree.
    await catchUp(on, {newLeader: true})
  },
}

async function catchUp(on: DrillContext, {newLeader}: {newLeader: boolean}): Promise<void> {
  const {leader, followers} = await on.roles()
  const [away, other] = followers
  await on.write(leader, 5)
  await on.asleep([leader, ...followers])
  const had = on.replica(away).raft.lastIndex
  await on.nodes.kill(away)
  await on.write(leader, 3, {bytes: 0.4 * MESSAGE_BYTES_MAX})
  await on.asleep([leader, other])
  if (newLeader) {
    for (const node of [leader, other]) await on.nodes.kill(node)
    await on.start(leader, other)
  }
  const meter = await on.measure(() => on.start(away))
  on.atMost(`entries sent to n${away} that it had`, on.entriesSent(meter, away).filter(index => index <= had).length, 0)
  for (const {entries} of meter.sent(on.group, MsgApp, away)) {
    const bytes = entries.reduce((sum, entry) => sum + entrySize(entry), 0)
    on.atMost(`bytes in an append to n${away}`, bytes, MESSAGE_BYTES_MAX)
  }
}
