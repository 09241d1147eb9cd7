// What it costs to replicate records.
import type {NodeId} from '../../base/ids.ts'
import {entrySize} from '../../formats/eraftpb.ts'
import {MessageType} from '../../raft/types.ts'
import {Wrong} from '../../visitor/asker.ts'
import {CALLS} from '../../visitor/calls.ts'
import {Log} from '../../visitor/records.ts'
import {type Drill, ELECTION_MS, type Ground, range} from './drill.ts'
import type {Meter} from './meter.ts'

const {MsgApp, MsgHeartbeat} = MessageType
const WRITES = 12
/** Less than it takes until an idle mark ends the log. */
const BETWEEN_MS = 15
/** Less than the five heartbeats for which a group with writers stays awake. */
const WRITER_PAUSES_MS = 160
/** With the 40 ms between two heartbeats it is longer than a lease, and shorter than an election timeout. */
const SLOW_LINK_MS = 85
const MESSAGE_BYTES_MAX = 1024 * 1024

export const CHEAP_WRITES: Drill = {
  name: 'a write costs one sync and one message a replica',
  async play(on) {
    const {leader, followers} = await on.roles()
    await on.write(leader)
    await writeInARow(on, leader, followers)
    await writeAndRead(on, leader, followers)
    await readBehindAWait(on, leader)
    await on.write(leader)
    const {beats} = await on.measure(() => on.pause(WRITER_PAUSES_MS))
    if (beats.some(({rest}) => rest?.some(([group]) => group === on.replica(leader).address)))
      throw new Wrong(`n${leader} offers to sleep ${WRITER_PAUSES_MS} ms after a write`)
  },
}

/** The news that an entry is committed travels with the next entry, or with another message that leaves before it. */
async function writeInARow(on: Ground, leader: NodeId, followers: readonly NodeId[]): Promise<void> {
  const meter = await on.measure(() => on.write(leader, WRITES))
  for (const node of followers) {
    const appends = meter.sent(on.group, MsgApp, node)
    const leftAnyway = new Set(meter.messages.flatMap(message => (appends.includes(message) ? [] : message.write)))
    const writes = new Set(
      appends.flatMap(({entries, write}) => (entries.length === 0 && leftAnyway.has(write) ? [] : write)),
    )
    const beats = meter.beats.filter(({from, to}) => from === leader && to === node).length
    on.atMost(`packets to n${node} for ${WRITES} writes in a row`, writes.size, WRITES + 1 + 2 * beats)
  }
}

async function writeAndRead(on: Ground, leader: NodeId, followers: readonly NodeId[]): Promise<void> {
  await on.pause(BETWEEN_MS)
  const {address, raft} = on.replica(leader)
  const first = raft.lastIndex + 1
  const meter = await on.measure(async () => {
    for (const index of range(first, WRITES)) {
      const begunMs = on.nowMs
      await on.write(leader)
      const heard = on.replica(leader).replicasSeen()
      // Their answers renew its lease.
      if (!heard?.some(({heardAgoMs = Infinity, node}) => node !== leader && heardAgoMs <= on.nowMs - begunMs))
        throw new Wrong(`n${leader} has not noted that a follower accepted entry ${index}`)
      await on.log.read(0, {to: on.asker.to(leader)})
      await on.pause(BETWEEN_MS)
    }
  })
  for (const node of [leader, ...followers]) {
    on.atMost(`syncs of n${node} for ${WRITES} writes`, meter.events(node, 'sync', on.folder), WRITES)
    on.atMost(`reads of n${node} for the newest entries`, meter.events(node, 'read', on.folder), 0)
  }
  for (const node of followers) {
    on.asker.same(`entries sent to n${node}`, on.entriesSent(meter, node), range(first, WRITES))
    const [appends, heartbeats] = [MsgApp, MsgHeartbeat].map(type => meter.sent(on.group, type, node).length)
    // One with the entry, one with its commit; the answer to a heartbeat may come between the two.
    on.atMost(`appends to n${node} for ${WRITES} writes`, appends, 2 * WRITES + heartbeats)
    heartbeatsShareAPacket(on, meter, leader, node)
    const named = meter.beats.filter(({to, led}) => to === node && led?.some(([group]) => group === address))
    on.atMost(`heartbeats that tell n${node} who leads ${on.group}`, named.length, 1)
  }
  on.atMost('orders to wake a group that is awake', meter.beats.filter(({wake}) => wake?.includes(address)).length, 0)
  on.atMost('writes of nothing to a socket', meter.emptyWrites, 0)
}

/**
 * The heartbeat of a group leaves with that of its leader's node. But the news of a commit that has waited long enough
 * may leave between the two, and takes the node's heartbeat along.
 */
function heartbeatsShareAPacket(on: Ground, meter: Meter, leader: NodeId, node: NodeId): void {
  const own = meter.sent(on.group, MsgHeartbeat, node).map(heartbeat => heartbeat.write)
  const withCommit = meter.sent(on.group, MsgApp, node).flatMap(({entries, write}) => (entries.length > 0 ? [] : write))
  const beats = meter.beats
    .filter(({from, to}) => from === leader && to === node)
    .map(({write}, n) => (withCommit.includes(write) && own[n] > write ? own[n] : write))
  on.asker.same(`packets to n${node} with a heartbeat of ${on.group}, and with one of its leader's node`, own, beats)
}

/** An answer that is ready waits for the one before it, and nothing is sent meanwhile. */
async function readBehindAWait(on: Ground, leader: NodeId): Promise<void> {
  const {beside} = on.asker
  const to = beside.to(leader)
  const end = Number(String(await on.log.offsetOf(-1)).slice('at '.length))
  const {emptyWrites} = await on.measure(() =>
    Promise.all([
      new Log(beside, on.topic, 0).read(end, {to, waitMs: 1_000}),
      beside.ask(CALLS.DescribeCluster, {endpointType: 1}, to),
      on.pause(BETWEEN_MS).then(() => on.write(leader)),
    ]),
  )
  on.atMost('writes of nothing to a socket', emptyWrites, 0)
}

const SLOW_SYNC_MS = 20
/** Four trips over a link, and a sync. */
const WRITE_MS = 3

export const GROUP_COMMIT: Drill = {
  name: 'writes share a sync, and nobody waits for an idle disk',
  async play(on) {
    const {leader, followers} = await on.roles()
    const nodes = [leader, ...followers]
    // The heartbeats of a second term on the same node have to join those of the node again.
    await on.handOver(leader, followers[0])
    await on.handOver(followers[0], leader)
    await on.write(leader)
    await on.pause(BETWEEN_MS)
    on.setSyncs(nodes, SLOW_SYNC_MS)
    const meter = await on.measure(() => on.writeTogether(leader, WRITES).then(() => on.pause(BETWEEN_MS)))
    on.setSyncs(nodes)
    on.atMost(`syncs of n${leader} for ${WRITES} writes at once`, meter.events(leader, 'sync', on.folder), 2)
    on.atMost('ms for the next write', Math.floor(await on.time(() => on.write(leader))), WRITE_MS)
    const readEnd = (): Promise<unknown> => on.log.read(WRITES + 2, {to: on.asker.to(leader)})
    on.atMost('ms for a read that may not wait', Math.floor(await on.time(readEnd)), 0)
    await writeAndRead(on, leader, followers)
  },
}

export const SLOW_FOLLOWERS: Drill = {
  name: 'a leader does not wait for slow followers',
  async play(on) {
    const {leader, followers} = await on.roles()
    await on.write(leader)
    await on.pause(BETWEEN_MS)
    const {address, raft} = on.replica(leader)
    const sent = range(raft.lastIndex + 1, 3)
    on.setSyncs(followers, 40)
    const meter = await on.measure(async soFar => {
      await on.write(leader, sent.length, {acks: 1})
      for (const node of followers) on.asker.same(`entries on their way to n${node}`, on.entriesSent(soFar, node), sent)
      await on.until('the entries are committed', () => raft.commit === raft.lastIndex, 200)
      await on.pause(BETWEEN_MS)
    })
    for (const node of followers) on.asker.same(`entries sent to n${node}`, on.entriesSent(meter, node), sent)

    const [slow, quick] = followers
    on.setSyncs([quick])
    await on.asleep([leader, ...followers])
    on.setSyncs([slow], 500)
    const {beats} = await on.measure(() => on.write(leader).then(() => on.pause(450)))
    on.setSyncs([slow])
    if (beats.some(({rest}) => rest?.some(([group]) => group === address)))
      throw new Wrong(`n${leader} offers to sleep while n${slow} has not synced the last entry`)
    await on.asleep([leader, ...followers])
    await readWithoutLease(on, leader, followers)
  },
}

/** Over slow links a lease has ended when its answers arrive. The leader asks its followers then, and answers. */
async function readWithoutLease(on: Ground, leader: NodeId, followers: readonly NodeId[]): Promise<void> {
  for (const node of followers) on.setLink(node, leader, {delayMs: SLOW_LINK_MS})
  await on.until(`the lease of n${leader} runs out`, () => !on.replica(leader).serving, 2 * ELECTION_MS)
  const answer = await on.log.read(0, {to: on.asker.to(leader), bytes: 1})
  for (const node of followers) on.setLink(node, leader)
  on.asker.same('a read without a lease', answer, '0')
}

export const CATCH_UP: Drill = {
  name: 'a follower that was away gets what it lacks',
  async play(on) {
    await catchUp(on, {newLeader: false})
    // A new process has the entries on its disk only, and a new leader does not know where the logs agree.
    await catchUp(on, {newLeader: true})
  },
}

async function catchUp(on: Ground, {newLeader}: {newLeader: boolean}): Promise<void> {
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
  const {leader: present} = await on.roles()
  const meter = await on.measure(async () => {
    on.setLink(present, away, {delayMs: 5})
    await on.nodes.start(away)
    const isAskedAgain = (): boolean => on.replica(present).raft.progress.get(away)?.match === 0
    await on.until(`n${present} forgets what the former process of n${away} had`, isAskedAgain, 2 * ELECTION_MS)
    on.setLink(present, away)
    await on.start(away)
  })
  on.asker.same(`the first entry sent to n${away}`, [Math.min(...on.entriesSent(meter, away))], [had + 1])
  if (!newLeader) on.atMost(`reads of n${present} for its newest entries`, meter.events(present, 'read', on.folder), 0)
  for (const {entries} of meter.sent(on.group, MsgApp, away)) {
    const bytes = entries.reduce((sum, entry) => sum + entrySize(entry), 0)
    on.atMost(`bytes in an append to n${away}`, bytes, MESSAGE_BYTES_MAX)
  }
}
