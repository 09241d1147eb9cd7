import {describe, expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {MessageType} from '../../../../src/broker/raft/types.ts'
import type {Group} from '../../../../src/broker/server/group/group.ts'
import {HEARTBEAT_TICKS} from '../../../../src/broker/server/peers/heartbeat.ts'
import {
  ConfChangeTransition,
  ConfChangeType,
  type ConfChangeV2,
  NO_CONF_STATE,
} from '../../../../src/protocol/wal/eraftpb.ts'
import {MemoryDisk} from '../../../helpers/memory-disk.ts'
import {OneGroup, quiet} from '../../../helpers/one-group.ts'

const {MsgApp, MsgAppResp, MsgHeartbeat, MsgHeartbeatResp, MsgPreVote, MsgSnap, MsgTimeoutNow, MsgVote, MsgVoteResp} =
  MessageType

/** Node 1, which leads; node 2 has its first entry. */
async function leader(): Promise<{node: OneGroup; group: Group}> {
  const node = await OneGroup.open(new MemoryDisk(), 1)
  await node.lead()
  node.sent.length = 0
  return {node, group: node.group as Group}
}

describe('groups: handing over what is led here', () => {
  it('settles for everybody who asked for it as soon as another leads', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    await node.lead()
    const timers = node.clock.timers
    let settled = 0
    const asked = [node.groups.handOver(), node.groups.handOver()]
    for (const one of asked) void one.then(() => settled++)
    await quiet()
    expect([node.sentOf(MsgTimeoutNow).map(m => m.to)[0], settled]).toEqual([2, 0])
    await node.hear(MsgAppResp, {from: 2, term: 9})
    // A node that stopped now could take its vote for the successor with it.
    expect([node.group?.raft.role, settled]).toEqual(['follower', 0])
    await node.hear(MsgHeartbeat, {from: 2})
    expect([node.group?.raft.role, settled, node.clock.timers]).toEqual(['follower', 2, timers])
  })

  it('settles after two election timeouts when nobody takes it', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    await node.lead()
    let settled = 0
    void node.groups.handOver().then(() => settled++)
    await node.clock.advance(2 * node.groups.electionMs - 1)
    expect(settled).toBe(0)
    await node.clock.advance(1)
    expect([node.group?.raft.role, settled]).toEqual(['leader', 1])
  })

  it.each([
    ['takes it', false, 'candidate'],
    ['that is about to stop does not take it, and does not campaign', true, 'follower'],
  ])('a follower %s', async (_, isStopping, role) => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    await node.hear(MsgHeartbeat, {from: 2, term: 3})
    if (isStopping) node.groups.declineLeadership()
    await node.hear(MsgTimeoutNow, {from: 2, term: 3})
    if (isStopping) for (let tick = 0; tick < 100; tick++) node.group?.tick(false)
    expect(node.group?.role).toBe(role)
  })

  it('a leader that has told another to campaign does not fall asleep', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    await node.lead()
    expect(node.group?.quiescentIndex).toBe(1)
    node.group?.handOverTo(2)
    await quiet()
    expect(node.group?.quiescentIndex).toBeUndefined()
  })

  /** A leader that has just checked its quorum: node 2 answered before that, node 3 never did. */
  async function afterQuorumCheck(): Promise<OneGroup> {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    await node.lead()
    while (node.group?.raft.progress.get(2)?.recentActive) node.group.tick(false)
    await quiet()
    return node
  }

  it('finds the follower that answers, also right after the leader has checked its quorum', async () => {
    const node = await afterQuorumCheck()
    void node.groups.handOver()
    await quiet()
    expect(node.sentOf(MsgTimeoutNow).map(m => m.to)).toEqual([2])
  })

  it('takes the follower that is asked for then, unless it is silent', async () => {
    const {group} = await afterQuorumCheck()
    expect([group?.handOverTo(3), group?.handOverTo(2)]).toEqual([false, true])
  })
})

describe('groups: leases', () => {
  it('a leader whose lease has run out asks its quorum, and answers then', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    await node.lead()
    await node.clock.advance(120)
    expect(node.group?.serving).toBe(false)
    const leads = node.group?.leadsStill()
    await quiet()
    await node.hear(MsgHeartbeatResp, {from: 2, context: node.sentOf(MsgHeartbeat).at(-1)?.context})
    expect(await leads).toBe(true)
  })

  it('a follower forgets a leader that is dead, and no other', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    await node.hear(MsgHeartbeat, {from: 2, term: 3})
    node.groups.nodeDied(3)
    expect(node.group?.leader).toBe(2)
    node.groups.nodeDied(2)
    expect(node.group?.leader).toBe(0)
  })
})

describe('groups: the first leader of a new one', () => {
  const first = {vote: 1, leads: true}

  it('leads at once, with one sync, and without a message or an entry', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1, {first})
    await quiet()
    const {group, sent} = node
    expect([group?.leading, group?.raft.term, group?.raft.lastIndex, sent]).toEqual([true, 1, 0, []])
    expect(group?.log.syncedHardState).toEqual({term: 1, vote: 1, commit: 0})
    expect(node.changes.at(-1)).toMatchObject({role: 'leader', term: 1, vote: 1, syncedTerm: 1})
  })

  it('does not lead again in the next process, nor in a log that takes the place of another', async () => {
    const disk = new MemoryDisk()
    await (await OneGroup.open(disk, 1, {first})).groups.stop()
    const again = await OneGroup.open(disk, 1, {first})
    expect([again.group?.raft.role, again.group?.raft.term, again.group?.vote]).toEqual(['follower', 1, 1])
    const moved = await OneGroup.open(new MemoryDisk(), 1, {first: {vote: 1, leads: false}})
    expect([moved.group?.raft.role, moved.group?.raft.term, moved.group?.vote]).toEqual(['follower', 1, 1])
  })

  it('does not lead again when the node died in the deletion of the topic, which left the log unlisted', async () => {
    const disk = new MemoryDisk()
    const {groups} = await OneGroup.open(disk, 1, {first})
    await groups.close('orders/0')
    await groups.forget('orders')
    const again = await OneGroup.open(disk, 1, {first})
    expect([again.group?.raft.role, again.group?.raft.term, again.group?.vote]).toEqual(['follower', 1, 1])
  })

  it('is voted for by the others, which vote for nobody else in that term', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 2, {first})
    expect([node.group?.raft.leader, node.group?.vote, node.group?.leading]).toEqual([1, 1, false])
    await node.clock.advance(1_000)
    await node.hear(MsgVote, {from: 3})
    expect(node.sentOf(MsgVoteResp).map(m => m.reject)).toEqual([true])
  })
})

describe('groups: who has caught up with a leader', () => {
  it('is who holds all that was committed, as of the last turn; nobody of an earlier term', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    const {clock, group} = node
    await node.lead()
    const elected = clock.monotonicMs()
    expect([group?.caughtUpMs(2), group?.caughtUpMs(3)]).toEqual([elected, -1])
    await clock.advance(50)
    await node.hear(MsgAppResp, {from: 3, index: group?.raft.lastIndex})
    expect(group?.replicasSeen()?.map(r => r.caughtUpAgoMs)).toEqual([0, 0, 0])
    await node.hear(MsgAppResp, {from: 2, term: 9})
    expect([group?.caughtUpMs(2), group?.caughtUpMs(3)]).toEqual([-1, -1])
  })

  it('one that falls behind keeps the time at which it last had everything', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    const {clock, group} = node
    await node.lead()
    const elected = clock.monotonicMs()
    group?.propose(new Uint8Array([1]), new Uint8Array(0))
    await node.hear(MsgAppResp, {from: 3, index: group?.raft.lastIndex})
    expect(group?.raft.commit).toBe(group?.raft.lastIndex)
    await clock.advance(50)
    await node.hear(MsgAppResp, {from: 3, index: group?.raft.lastIndex})
    expect(group?.caughtUpMs(2)).toBe(elected)
  })
})

describe('groups: what watchers are told', () => {
  /** Beside the last thing that they were told: what is so now. */
  const told = ({changes, group}: OneGroup) => {
    const {applied, commit, lastIndex, leader, role, serving, synced, term} = changes.at(-1) ?? {}
    const now = group?.state()
    return [
      {applied, commit, lastIndex, leader, role, serving, synced, term},
      {
        applied: now?.applied,
        commit: now?.commit,
        lastIndex: now?.lastIndex,
        leader: now?.leader,
        role: now?.role,
        serving: now?.serving,
        synced: now?.synced,
        term: now?.term,
      },
    ]
  }

  it('that a leader serves no more, which time alone brings about, and that it does again', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    node.groups.start()
    await node.lead()
    expect(node.changes.at(-1)?.serving).toBe(true)
    await node.clock.advance(120)
    expect(node.changes.at(-1)).toMatchObject({role: 'leader', serving: false})
    const newest = node.sentOf(MsgHeartbeat).filter(m => m.to === 2)
    await node.hear(MsgHeartbeatResp, {from: 2, context: newest.at(-1)?.context})
    expect(node.changes.at(-1)).toMatchObject({role: 'leader', serving: true})
  })

  it('everything that a picture of it would show, one tick later at most', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    node.groups.start()
    await node.lead()
    // No quorum takes it: it is in the log and synced here, and never committed.
    node.group?.propose(utf8('a'), new Uint8Array(0))
    await quiet()
    await node.clock.advance(10)
    await quiet()
    const [last, now] = told(node)
    expect(now.synced).toBe(now.commit === undefined ? undefined : now.commit + 1)
    expect(last).toEqual(now)
  })
})

describe('groups: while the members change', () => {
  const adding = (
    type: ConfChangeType,
    nodeId: number,
    transition: ConfChangeTransition = ConfChangeTransition.Auto,
  ): ConfChangeV2 => ({
    transition,
    changes: [{type, nodeId}],
    context: new Uint8Array(0),
  })

  it.each([
    ['has a learner', adding(ConfChangeType.AddLearnerNode, 4), {learners: [4]}],
    ['is joint', adding(ConfChangeType.AddNode, 4, ConfChangeTransition.JointExplicit), {votersOutgoing: [1, 2, 3]}],
  ])('a group whose configuration %s does not fall asleep', async (_, change, configuration) => {
    const {node, group} = await leader()
    group.change(change)
    await quiet()
    await node.hear(MsgAppResp, {from: 2, index: 2})
    expect(group.state()).toMatchObject({commit: 2, applied: 2, lastIndex: 2, ...configuration})
    expect(group.quiescentIndex).toBeUndefined()
  })

  it('a change that is asked for while another is on its way adds nothing to the log', async () => {
    const {group} = await leader()
    group.change(adding(ConfChangeType.AddLearnerNode, 4))
    expect(group.raft.lastIndex).toBe(2)
    group.change(adding(ConfChangeType.AddLearnerNode, 5))
    expect(group.raft.lastIndex).toBe(2)
  })

  it('a learner whose only voter has died forgets that leader, and plans no campaign', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    const confState = {...NO_CONF_STATE, voters: [2], learners: [1]}
    const snapshot = {data: new Uint8Array(0), metadata: {index: 9, term: 3, confState}}
    await node.hear(MsgSnap, {from: 2, term: 3, snapshot})
    expect([node.group?.voters, node.group?.leader]).toEqual([[2], 2])
    const {timers} = node.clock
    node.groups.nodeDied(2)
    await quiet()
    expect([node.group?.leader, node.clock.timers]).toEqual([0, timers])
  })
})

describe('groups: sleep and ticks', () => {
  it('a sleeping leader sleeps on when a heartbeat is answered, and wakes when a member campaigns', async () => {
    const {node, group} = await leader()
    group.fallAsleep(new Set([2, 3]))
    await node.hear(MsgHeartbeatResp, {from: 2})
    expect(group.asleep).toBe(true)
    await node.hear(MsgPreVote, {from: 3, term: group.term + 1})
    expect([group.role, group.asleep]).toEqual(['leader', false])
  })

  it.each([
    0, 4,
  ])('a follower that wakes after %d silent ticks waits for all the rest of its election timeout', async silent => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    const group = node.group as Group
    await node.hear(MsgHeartbeat, {from: 2, term: 3})
    group.raft.pinElectionTimeout(20)
    group.fallAsleep(new Set())
    group.wake(silent)
    let ticks = silent
    for (; group.role === 'follower' && ticks < 100; ticks++) group.tick(false)
    expect(ticks).toBe(20)
  })

  it('a leader that is elected again sends its heartbeats in the same ticks as the others of its node', async () => {
    const {node, group} = await leader()
    group.tick(false)
    await node.hear(MsgAppResp, {from: 2, term: 9})
    await node.lead()
    const beaten: number[] = []
    for (let tick = 0; tick <= 2 * HEARTBEAT_TICKS; tick++) {
      node.sent.length = 0
      group.tick(tick % HEARTBEAT_TICKS === 0)
      await quiet()
      if (node.sentOf(MsgHeartbeat).length > 0) beaten.push(tick)
    }
    expect(beaten).toEqual([0, HEARTBEAT_TICKS, 2 * HEARTBEAT_TICKS])
  })
})

describe('groups: one that is closed', () => {
  it('neither sends nor writes what still waited for its turn', async () => {
    const {node, group} = await leader()
    group.propose(utf8('a'), new Uint8Array(0))
    await node.groups.close(group.name)
    await quiet()
    expect([node.sent, group.log.lastIndex()]).toEqual([[], 1])
  })

  it('does not answer for entries whose sync ends afterwards', async () => {
    const disk = new MemoryDisk()
    const node = await OneGroup.open(disk, 1)
    const held: Array<() => void> = []
    disk.meet = ({call}) => (call === 'sync' ? new Promise<void>(resolve => held.push(resolve)) : undefined)
    const entry = {type: 0, term: 3, index: 1, data: utf8('a'), context: new Uint8Array(0)} as const
    await node.hear(MsgApp, {from: 2, term: 3, entries: [entry]})
    const closed = node.groups.close('orders/0')
    disk.meet = () => {}
    for (const end of held) end()
    await closed
    await quiet()
    expect([held.length, node.group?.log.syncedIndex, node.sent]).toEqual([1, 1, []])
  })
})
