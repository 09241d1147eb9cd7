import {beforeEach, describe, expect, it} from 'vitest'
import {MessageType} from '../../../../src/broker/raft/types.ts'
import {AdaptiveTimeout} from '../../../../src/broker/server/group/adaptive-timeout.ts'
import {encodeBeat} from '../../../../src/broker/server/peers/heartbeat.ts'
import {MemoryDisk} from '../../../helpers/memory-disk.ts'
import {OneGroup, quiet} from '../../../helpers/one-group.ts'

const TICK_MS = 10
const ELECTION_MS = 150

describe('patience', () => {
  let now: number
  let timeout: AdaptiveTimeout
  beforeEach(() => {
    now = 1_000
    timeout = new AdaptiveTimeout({tickMs: TICK_MS, electionMs: ELECTION_MS}, now)
  })

  /** Ticks that come so late, each. */
  const ticks = (...lateMs: number[]): void => {
    for (const late of lateMs) {
      now += TICK_MS + late
      timeout.tick(now)
    }
  }

  it('timers that are on time, or a little late, or late twice, change nothing', () => {
    ticks(...Array(100).fill(0), ...Array(100).fill(20), 5_000, 80)
    expect([timeout.lateMs, timeout.factor, timeout.slackMs]).toEqual([0, 1, 0])
  })

  it('timers that come late time and again make it wait as long as three such stalls more', () => {
    ticks(100, 0, 100, 0, 400)
    expect([timeout.lateMs, timeout.factor, timeout.slackMs]).toEqual([100, 3, 400])
  })

  it('it goes back when the machine has time again', () => {
    ticks(100, 100, 100)
    expect(timeout.factor).toBe(3)
    ticks(...Array(501).fill(0))
    expect([timeout.lateMs, timeout.factor]).toEqual([0, 1])
  })

  it('what a peer says of its timers counts like its own, until it says otherwise or is silent for long', () => {
    timeout.observe(2, 50, now)
    expect([timeout.lateMs, timeout.factor]).toEqual([0, 2])
    timeout.observe(2, 0, now)
    expect(timeout.factor).toBe(1)
    timeout.observe(3, 50, now)
    ticks(...Array(501).fill(0))
    expect(timeout.factor).toBe(1)
  })

  it('over slow links a candidate waits until a quorum can have answered; one slow answer, or one slow node, is no slow link', () => {
    timeout.nodes(3)
    const responses = (node: number, ...ms: number[]): void => {
      for (const after of ms) timeout.recordRoundTrip(node, after, now)
    }
    responses(2, 5, 900, 400)
    expect(timeout.factor).toBe(1)
    responses(2, ...Array(8).fill(400))
    expect(timeout.factor).toBe(4)
    responses(3, 5)
    expect(timeout.factor).toBe(1)
    ticks(...Array(30).fill(0))
    responses(2, 400)
    ticks(...Array(30).fill(0))
    expect(timeout.factor).toBe(4)
  })

  it('there is an end to it, whatever the machine does and a peer says', () => {
    ticks(9_000, 4_000, 900)
    timeout.observe(2, Number.MAX_SAFE_INTEGER, now)
    expect([timeout.factor, timeout.slackMs]).toEqual([6, 5_000])
  })
})

describe('a group on a busy machine', () => {
  const {MsgHeartbeat, MsgPreVote, MsgPreVoteResp, MsgVote} = MessageType

  /** A follower of node 1 that has just heard it; its peers say that their timers are late by so much. */
  async function follower(lateMs: number): Promise<OneGroup> {
    const node = await OneGroup.open(new MemoryDisk(), 2)
    node.groups.start()
    await node.clock.advance(TICK_MS)
    node.groups.heartbeat(1, new TextEncoder().encode(JSON.stringify({i: 'a', n: 1, e: 0, late: lateMs})))
    await node.clock.advance(TICK_MS)
    await node.hear(MsgHeartbeat, {from: 1, term: 5})
    return node
  }

  it('a follower campaigns later, and on a quiet one as soon as ever', async () => {
    for (const [lateMs, silentMs, campaignsWithinMs] of [
      [0, 130, 160],
      [100, 3 * 140, 3 * 160],
    ]) {
      const node = await follower(lateMs)
      await node.clock.advance(silentMs)
      expect(node.sentOf(MsgPreVote)).toEqual([])
      await node.clock.advance(campaignsWithinMs)
      await quiet()
      expect(node.sentOf(MsgPreVote)).not.toEqual([])
    }
  })

  it('a voter promises no less and no more: its vote is free when the promise is over', async () => {
    const node = await follower(100)
    const ask = async (): Promise<boolean | undefined> => {
      await node.hear(MsgPreVote, {from: 3, term: 6, index: 9, logTerm: 9})
      return node.sentOf(MsgPreVoteResp).some(m => !m.reject)
    }
    await node.clock.advance(130)
    expect(await ask()).toBe(false)
    await node.clock.advance(30)
    expect(await ask()).toBe(true)
    expect(node.sentOf(MsgVote)).toEqual([])
  })

  it('a leader waits longer for its quorum, and answers nobody alone meanwhile; it tells that it serves until then', async () => {
    const node = await OneGroup.open(new MemoryDisk(), 1)
    node.groups.start()
    await node.lead()
    node.groups.heartbeat(2, new TextEncoder().encode(JSON.stringify({i: 'a', n: 1, e: 0, late: 100})))
    await node.clock.advance(2 * 2 * ELECTION_MS)
    expect([node.group?.raft.role, node.group?.serving]).toEqual(['leader', false])
    expect(node.group?.state().serving).toBe(true)
    await node.clock.advance(2 * 3 * ELECTION_MS)
    expect(node.group?.raft.role).toBe('follower')
    expect(node.group?.state().serving).toBe(false)
  })
})

describe('a sleeping follower whose leader is silent for 300 ms', () => {
  it.each([
    {lateMs: 0, asleep: false},
    {lateMs: 200, asleep: true},
  ])('is asleep afterwards: $asleep, when the timers of that node are $lateMs ms late', async ({asleep, lateMs}) => {
    const node = await OneGroup.open(new MemoryDisk(), 2, {first: {vote: 1, leads: true}})
    const group = node.group ?? expect.fail('no group')
    node.groups.start()
    await node.clock.advance(5 * TICK_MS)
    await quiet()
    node.groups.heartbeat(1, encodeBeat({i: 'leader', n: 1, e: 1, late: lateMs, rest: [[group.address, 1, 0]]}))
    expect(group.asleep).toBe(true)
    await node.clock.advance(300)
    expect(group.asleep).toBe(asleep)
  })
})
