import {describe, expect, it} from 'vitest'
import type {Role} from '../../../../src/broker/raft/types.ts'
import {
  ELECTIONS_MAX,
  type ElectingGroup,
  ElectionTurns,
  FORMER_SLOWDOWN,
} from '../../../../src/broker/server/group/election-turns.ts'
import {HEARTBEAT_TICKS} from '../../../../src/broker/server/peers/heartbeat.ts'

const TURN_TICKS = 45

class FakeGroup implements ElectingGroup {
  leader = 0
  role: Role = 'follower'
  hasWriters = false
  isFormer = false
  readonly isPreferred: boolean

  constructor(isPreferred: boolean) {
    this.isPreferred = isPreferred
  }

  campaignIfIdle(): void {
    if (this.leader === 0 && this.role === 'follower') this.role = 'pre-candidate'
  }
}

/** A node whose groups have no leader; it has the first replica of every third. */
function nodeWith(count: number) {
  const turns = new ElectionTurns<FakeGroup>()
  const groups = Array.from({length: count}, (_, n) => new FakeGroup(n % 3 === 0))
  /** Gives the groups without a leader whose timers ran. */
  const tick = (): FakeGroup[] => {
    turns.tick(TURN_TICKS)
    return groups.filter(group => turns.mayTick(group) && group.leader === 0)
  }
  const campaigning = (): FakeGroup[] => groups.filter(group => group.role !== 'follower' && group.leader === 0)
  return {turns, groups, tick, campaigning}
}

describe('turns for elections', () => {
  it('a few groups wait for nothing but their own timeouts', () => {
    const {tick, campaigning} = nodeWith(ELECTIONS_MAX)
    for (let n = 0; n < 3 * TURN_TICKS; n++) expect(tick()).toHaveLength(ELECTIONS_MAX)
    expect(campaigning()).toEqual([])
  })

  it('former replicas give their turns back, and their timers run slowly', () => {
    const {groups, tick, turns} = nodeWith(600)
    tick()
    for (const group of groups.slice(0, -1)) group.isFormer = true
    tick()
    const ticked = Array.from({length: FORMER_SLOWDOWN}, tick).flat()
    expect(ticked.filter(group => !group.isFormer)).toHaveLength(FORMER_SLOWDOWN)
    expect(ticked.filter(group => group.isFormer)).toHaveLength(599)
    expect(turns.areQueued).toBe(false)
  })

  it('of many, the preferred replicas campaign first, and the next as soon as one has a leader', () => {
    const {groups, tick, campaigning} = nodeWith(600)
    tick()
    for (let n = 0; n < Math.floor(200 / ELECTIONS_MAX); n++) {
      expect(tick()).toEqual(campaigning())
      expect(campaigning()).toHaveLength(ELECTIONS_MAX)
      for (const group of campaigning()) group.leader = 1
    }
    expect(groups.filter(group => group.leader !== 0 && !group.isPreferred)).toEqual([])
  })

  it('groups without a quorum keep no other from its turn', () => {
    const {tick} = nodeWith(10 * ELECTIONS_MAX)
    const ticked = new Set<FakeGroup>()
    for (let n = 0; n < 11 * (TURN_TICKS + 1); n++) {
      const now = tick()
      expect(now.length).toBeLessThanOrEqual(ELECTIONS_MAX)
      for (const group of now) ticked.add(group)
    }
    expect(ticked.size).toBe(10 * ELECTIONS_MAX)
  })

  it('when a node has died, campaigns begin at once as far as there are turns; a closed group gives its own back', () => {
    const {turns, groups, campaigning} = nodeWith(ELECTIONS_MAX + 5)
    for (const group of groups) turns.campaign(group)
    expect(campaigning()).toHaveLength(ELECTIONS_MAX)
    turns.forget(groups[0])
    turns.tick(TURN_TICKS)
    expect(campaigning()).toHaveLength(ELECTIONS_MAX + 1)
  })

  it('while groups wait, a leader without writers leaves out every second heartbeat; no other group stands still', () => {
    const ticksOf = (count: number, is: Partial<FakeGroup>): string => {
      const {turns, groups, tick} = nodeWith(count)
      const group = Object.assign(groups[0], {leader: 1}, is)
      return Array.from({length: 4 * HEARTBEAT_TICKS}, () => {
        tick()
        return turns.mayTick(group) ? 'x' : '.'
      }).join('')
    }
    expect(ticksOf(100, {role: 'leader'})).toBe('xxxx....xxxx....')
    expect(ticksOf(100, {role: 'leader', hasWriters: true})).not.toContain('.')
    expect(ticksOf(100, {role: 'follower'})).not.toContain('.')
    expect(ticksOf(ELECTIONS_MAX, {role: 'leader'})).not.toContain('.')
  })

  it('a group that has found a leader while it waited ticks again', () => {
    const {turns, groups, tick} = nodeWith(100)
    tick()
    groups[98].leader = 2
    expect([turns.mayTick(groups[97]), turns.mayTick(groups[98])]).toEqual([false, true])
  })
})
