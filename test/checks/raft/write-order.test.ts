// A node that handles several messages at once may store its HardState before or after its entries.
import {describe, expect, it} from 'vitest'
import {RecordedCluster} from './recorded-cluster.ts'

const cluster = (nodes?: number) => new RecordedCluster(nodes)
const AFTER_START = {isAfterStart: true} as const

describe('an entry that is stored after a later term', () => {
  const entry = [1, 1, 1]
  const termFirst = () => cluster().store([1], entry).elect([3], 2).writes(2, {term: 2, vote: 0})

  it('counts for the commit of its own leader, even if that has stored the later term by its response', () => {
    expect(termFirst().store([2], entry).reportsLeader(1, 3).outcome()).toBe('pass')
    expect(termFirst().store([2], entry).writes(1, {term: 2, vote: 0}).acknowledges(1, 3, 1).outcome()).toBe('pass')
  })

  it('counts for a write that a node of the later term has forwarded', () => {
    expect(termFirst().store([2], entry).acknowledges(3, 3, 1).outcome()).toBe('pass')
  })

  it('counts if a later leader may have sent it too', () => {
    const elected = cluster(5).store([1, 2], entry).elect([2, 4, 5], 2).writes(3, {term: 2, vote: 0})
    expect(elected.store([3], entry).acknowledges(1, 3, 1).outcome()).toBe('pass')
  })

  it('counts for a later leader that may have learned of that commit, directly or through another', () => {
    expect(termFirst().store([2], entry).elect([1, 2], 3).reportsLeader(1, 3).outcome()).toBe('pass')
    const throughLeader = termFirst().store([2], entry).elect([1, 3], 3).reportsLeader(1)
    expect(throughLeader.elect([2, 3], 4).reportsLeader(2, 3).outcome()).toBe('pass')
  })

  it('does not count after a restart, or after its leader has left its term', () => {
    expect(termFirst().writes(2, {log: entry}, AFTER_START).reportsLeader(1, 3).outcome()).toBe('n1 commit-in-own-term')
    const reelected = cluster().store([1], entry).elect([1, 2], 3).store([2], entry).elect([3], 2)
    expect(reelected.reportsLeader(1, 3).outcome()).toBe('n1 commit-in-own-term')
  })

  it('does not count for a leader that was elected before, while the old one is cut off', () => {
    const replicated = cluster(5).store([1, 2], entry).elect([2, 3, 4], 2).store([3], entry)
    expect(replicated.writes(5, {term: 2, vote: 0}).reportsLeader(2, 3).outcome()).toBe('n2 commit-in-own-term')
  })

  it('does not hide a node that accepts it after its vote for a leader that lacks it', () => {
    const accepted = cluster().store([1], entry).elect([3, 2], 2).store([2], entry).reportsLeader(1, 3)
    expect(accepted.store([3], [1, 1, 2]).outcome()).toBe('n3 leader-completeness')
  })
})

it('an entry that is stored before a later term counts only while its own leader can commit it', () => {
  const entry = [1, 1, 1]
  const entriesFirst = (all: RecordedCluster) => all.store([2], entry).writes(2, {term: 3, vote: 0})
  const reelected = entriesFirst(cluster().store([1], entry).elect([1, 3], 3))
  expect(reelected.reportsLeader(1, 3).outcome()).toBe('n1 commit-in-own-term')
  const cutOff = entriesFirst(cluster(5).store([1, 3], entry).elect([3, 4, 5], 3))
  expect(cutOff.reportsLeader(1, 3).outcome()).toBe('pass')
})

describe('a truncation that is stored after a later term', () => {
  // n1 and n2 have entry 3 of term 1. n3 leads term 2 without it.
  const diverged = () => cluster(5).store([1, 2], [1, 1, 1]).elect([3, 4, 5], 2).store([3], [1, 1, 2])

  it('passes on a follower if an earlier leader lacks the entry, unless the node has restarted since', () => {
    const following = () => diverged().elect([1, 4, 5], 3).reportsLeader(1).writes(2, {term: 3, vote: 0})
    expect(following().store([2], [1, 1, 2]).outcome()).toBe('pass')
    expect(
      following()
        .writes(2, {log: [1, 1, 1, 3]}, AFTER_START)
        .store([2], [1, 1])
        .outcome(),
    ).toBe('n2 truncate-at-conflict')
  })

  it('fails if every earlier leader has the entry', () => {
    const following = cluster().store([1, 2, 3], [1, 1, 1]).elect([1, 3], 2).reportsLeader(1).elect([3, 1], 3)
    expect(following.reportsLeader(3).writes(2, {term: 3, vote: 0}).store([2], [1, 1]).outcome()).toBe(
      'n2 truncate-at-conflict',
    )
  })

  it('passes on a candidate, which then leads with its new log, and fails once it leads', () => {
    const campaigning = () => diverged().store([4], [1, 1, 2]).elect([2], 3)
    const votes = (all: RecordedCluster) => all.writes(1, {term: 3, vote: 2}).writes(5, {term: 3, vote: 2})
    const elected = votes(campaigning().store([2], [1, 1, 2]).reportsLeader(3, 3))
    expect(elected.store([2, 1, 5], [1, 1, 2, 3]).reportsLeader(2, 4).outcome()).toBe('pass')
    expect(votes(campaigning()).reportsLeader(2).store([2], [1, 1]).outcome()).toBe('n2 leader-append-only')
  })

  it('makes the log of a voter older, but not if its candidate has sent it', () => {
    // n3 has entry 3 of term 2. n1 leads term 3 with entry 3 of term 1.
    const voted = (all: RecordedCluster) => all.elect([2, 3], 4).store([3], [1, 1, 1]).outcome()
    expect(voted(diverged().elect([1, 4, 5], 3).reportsLeader(1))).toBe('pass')
    expect(voted(diverged())).toBe('n3 vote-for-current-log')
  })
})

it('a snapshot that a candidate stores after its term is part of its log', () => {
  const campaigning = cluster().store([1, 3], [1, 1, 1]).reportsLeader(1, 3).elect([2], 2)
  const elected = campaigning.writes(2, {snapshot: 3}).writes(3, {term: 2, vote: 2})
  expect(elected.reportsLeader(2).outcome()).toBe('pass')
})

describe('entries that are stored before a vote', () => {
  it('do not make the log of the voter newer if a leader of that term may have sent them', () => {
    const campaigning = () => cluster(5).store([1], [1, 1, 1]).elect([2], 2)
    const voted = (all: RecordedCluster) => all.store([3], [1, 1, 1]).writes(3, {term: 2, vote: 2}).outcome()
    expect(voted(campaigning().elect([1, 4, 5], 2))).toBe('pass')
    expect(voted(campaigning())).toBe('n3 vote-for-current-log')
  })

  it('do not make the log of the candidate older', () => {
    const elected = cluster(7).store([2, 3], [1, 1, 1]).elect([4, 5, 6, 7], 2).store([4], [1, 1, 2])
    expect(elected.store([3], [1, 1, 2]).elect([3, 2], 2).outcome()).toBe('pass')
  })

  it('are in the log with which a node campaigns after a kill between those writes', () => {
    const killed = cluster(5).store([2], [1, 1, 1]).elect([4, 1, 5], 2).store([4, 3], [1, 1, 2])
    expect(killed.writes(3, {term: 2, vote: 3}, AFTER_START).writes(2, {term: 2, vote: 3}).outcome()).toBe('pass')
  })
})

describe("a follower's commit of an entry that its disk lacks when it stores a later term", () => {
  const leaving = () => {
    const elected = cluster().store([1], [1, 1, 1]).elect([2, 3], 2).store([2, 3], [1, 1, 2])
    return elected.writes(1, {term: 2, vote: 0}).reportsState(1, 'follower', 3).elect([3, 1], 3)
  }

  it('passes if the entry follows, or if a kill or the end of the recording may have come between', () => {
    expect(leaving().store([1], [1, 1, 2]).outcome()).toBe('pass')
    expect(leaving().writes(1, {term: 4, vote: 0}, AFTER_START).outcome()).toBe('pass')
    const cutShort = leaving()
    cutShort.recording.unreadMs = 1
    expect(cutShort.outcome()).toBe('pass')
  })

  it('fails if the entry follows a further term, or an election that has needed its vote', () => {
    expect(leaving().elect([1], 4).store([1], [1, 1, 2]).outcome()).toBe('n1 state-machine-safety')
    expect(leaving().store([3], [1, 1, 2, 3]).store([1], [1, 1, 2]).outcome()).toBe('n1 state-machine-safety')
  })
})
