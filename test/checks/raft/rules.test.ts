import {describe, expect, it} from 'vitest'
import {changeBetween, runsAfter} from '../../../src/checks/raft/stored-log.ts'
import {RecordedCluster, runsOf} from './recorded-cluster.ts'

const cluster = (nodes?: number) => new RecordedCluster(nodes)

it('passes nothing if no write of an entry could be read', () => {
  expect(cluster().elect([2, 3], 2).verdict()).toMatchObject({result: 'not applicable'})
})

it('passes an election that overwrites an uncommitted entry', () => {
  const elected = cluster().store([1], [1, 1, 1]).elect([2, 3], 2).store([2, 3], [1, 1, 2]).reportsLeader(2, 3)
  expect(elected.writes(1, {term: 2, vote: 0}).store([1], [1, 1, 2]).outcome()).toBe('pass')
})

it.each([
  [
    [1, 1],
    [1, 1, 2, 2],
  ],
  [[1, 1, 2], [1]],
  [
    [1, 1, 2, 2],
    [1, 3],
  ],
  [
    [1, 2],
    [1, 2],
  ],
  [[1, 2], []],
  [[], [1]],
])('describes the change from the log %j to %j', (before, after) => {
  expect(runsAfter(runsOf(before), changeBetween(runsOf(before), runsOf(after)))).toEqual(runsOf(after))
})

it('does not take a compaction for a change', () => {
  expect(changeBetween(runsOf([1, 1, 2]), [{from: 3, to: 3, term: 2}])).toEqual({})
})

describe('terms and votes', () => {
  it('fails a stored term that decreases', () => {
    expect(cluster().elect([2], 3).writes(2, {term: 2, vote: 0}).outcome()).toBe('n2 term-never-decreases')
  })

  it('fails a restart with a lower term or without the vote, once they were stored', () => {
    const restarted = (stored: RecordedCluster, state: object) =>
      stored
        .reportsState(3, 'follower', 0, {term: 2, vote: 2})
        .reportsState(3, 'follower', 0, {incarnation: 'second', ...state})
        .outcome()
    const stored = () => cluster().elect([2, 3], 2).store([2, 3], [1, 1, 2])
    expect(restarted(stored(), {term: 1})).toBe('n3 recover-term-and-vote')
    expect(restarted(stored(), {vote: 0})).toBe('n3 recover-term-and-vote')
    expect(restarted(stored(), {})).toBe('pass')
    expect(restarted(cluster().elect([2], 2), {term: 1})).toBe('pass')
  })

  const voted = () => cluster().elect([2], 2).elect([1], 2).writes(3, {term: 2, vote: 2})

  it('fails a second vote in a term, and an erased one', () => {
    expect(voted().writes(3, {vote: 1}).writes(3, {term: 3, vote: 0}).outcome()).toBe('n3 one-vote-per-term')
    expect(voted().writes(3, {vote: 0}).outcome()).toBe('n3 one-vote-per-term')
  })

  it('accepts an erased vote if the engine declares that, but no other vote after it', () => {
    const rules = {winnerForgetsItsVote: true}
    expect(voted().writes(3, {vote: 0}).outcome(rules)).toBe('pass')
    expect(voted().writes(3, {vote: 0}).writes(3, {vote: 1}).outcome(rules)).toBe('n3 one-vote-per-term')
  })

  it('accepts a vote after a pre-vote for itself only if the engine declares that', () => {
    const changed = () => cluster().elect([2], 2).elect([3], 2).writes(3, {vote: 2}).writes(3, {term: 3, vote: 0})
    expect(changed().outcome({preVoteStoresOwnVote: true})).toBe('pass')
    expect(changed().outcome()).toBe('n3 one-vote-per-term')
  })

  it('accepts a store that writes the term of a vote before its candidate', () => {
    const inSteps = cluster().elect([2], 2).writes(3, {term: 2, vote: 0}).writes(3, {vote: 1}).writes(3, {vote: 2})
    expect(inSteps.store([2, 3], [1, 1, 2]).outcome()).toBe('pass')
  })
})

describe('a vote', () => {
  const withLongerLog = () => cluster().store([1, 3], [1, 1, 1])

  it('fails if the log of its candidate is older', () => {
    expect(withLongerLog().elect([2, 3], 2).outcome()).toBe('n3 vote-for-current-log')
  })

  it('compares the last terms before the lengths', () => {
    const diverged = () => cluster().store([1], [1, 1, 1, 1]).elect([2, 3], 2).store([2, 3], [1, 1, 2])
    expect(diverged().elect([1, 3], 3).store([1], [1, 1, 1, 1, 3]).outcome()).toBe('n3 vote-for-current-log')
    expect(diverged().elect([3, 1], 3).outcome()).toBe('pass')
  })

  it('passes if the candidate stores its last entry only after it has campaigned', () => {
    expect(withLongerLog().elect([2, 3], 2).store([2], [1, 1, 1]).outcome()).toBe('pass')
  })

  it('passes if it only records a leader that others have elected', () => {
    expect(cluster().store([3], [1, 1, 1]).elect([2, 1, 3], 2).outcome()).toBe('pass')
  })

  it('says nothing if a snapshot hides the end of a log', () => {
    expect(withLongerLog().writes(2, {snapshot: 3}).elect([2, 3], 2).outcome()).toBe('pass')
  })
})

describe('a leader', () => {
  it('fails if its other vote is from an earlier term', () => {
    const stale = cluster().elect([2, 3], 2).elect([2], 3).store([2], [1, 1, 3])
    expect(stale.outcome()).toBe('n2 majority-of-votes')
    expect(stale.verdict().story?.events.filter(({node}) => node === 3)).toHaveLength(1)
  })

  it('fails without a majority in a term that another node has won', () => {
    const won = cluster().elect([2], 2).elect([1, 3], 2).store([1, 3], [1, 1, 2]).reportsLeader(1)
    expect(won.outcome()).toBe('pass')
    expect(won.reportsLeader(2).outcome()).toBe('n2 majority-of-votes')
  })

  it('needs three votes among five nodes', () => {
    expect(cluster(5).elect([2, 3], 2).reportsLeader(2).outcome()).toBe('n2 majority-of-votes')
    expect(cluster(5).elect([2, 3, 4], 2).reportsLeader(2).outcome()).toBe('pass')
  })

  it('passes if a voter has stored a later term in place of its vote', () => {
    expect(cluster().elect([2], 2).elect([3], 3).reportsLeader(2).outcome()).toBe('pass')
  })

  it('passes if a losing candidate stores the first entry before the winner does', () => {
    expect(cluster().elect([1], 2).elect([2, 3], 2).store([1, 2], [1, 1, 2]).outcome()).toBe('pass')
  })

  it('fails if it lacks an entry that a restart has removed from a voter', () => {
    const committed = cluster().store([1, 2], [1, 1, 1]).acknowledges(1, 3, 1)
    const elected = committed.writes(2, {log: [1, 1]}, {isAfterStart: true}).elect([3, 2], 2)
    expect(elected.store([3], [1, 1, 2]).outcome()).toBe('n3 leader-completeness')
  })

  it('fails if it removes an entry of its own', () => {
    expect(cluster().store([1], [1, 1, 1]).store([1], [1, 1]).outcome()).toBe('n1 leader-append-only')
  })
})

describe('a truncation', () => {
  const replicated = () => cluster().store([1, 2], [1, 1, 1])

  it("fails if the follower's leader has the entry", () => {
    expect(replicated().store([2], [1, 1]).outcome()).toBe('n2 truncate-at-conflict')
    const underNewLeader = replicated().elect([1, 2], 2).store([1], [1, 1, 1, 2])
    expect(underNewLeader.store([2], [1, 1]).outcome()).toBe('n2 truncate-at-conflict')
  })

  it('passes at a conflict, even if the new entries and the new term come in later writes', () => {
    const elected = cluster().store([1], [1, 1, 1]).elect([2, 3], 2).store([2], [1, 1, 2])
    expect(elected.store([1], [1, 1]).writes(1, {term: 2, vote: 0}).store([1], [1, 1, 2]).outcome()).toBe('pass')
  })

  it('passes in a recovery, and for a snapshot', () => {
    expect(
      replicated()
        .writes(2, {log: [1, 1]}, {isAfterStart: true})
        .outcome(),
    ).toBe('pass')
    expect(
      replicated()
        .writes(2, {log: [1, 1], snapshot: 2})
        .outcome(),
    ).toBe('pass')
  })
})

describe("a truncation of the leader's entries before a snapshot", () => {
  // n1 shares entries 3 and 4 with its leader n2. Its entry 5 conflicts.
  const diverged = (ofFollower = [1, 1, 1, 1, 1]) =>
    cluster()
      .store([2, 3], [1, 1, 1, 1])
      .store([1], ofFollower)
      .elect([2, 3], 2)
      .store([2, 3], [1, 1, 1, 1, 2, 2])
      .writes(1, {term: 2, vote: 0})
  const compacted = (snapshot: number) => diverged().writes(2, {snapshot})

  it('passes if the snapshot covers a conflict, also in several steps', () => {
    expect(diverged().store([1], [1, 1]).writes(1, {snapshot: 5}).outcome()).toBe('pass')
    const inSteps = diverged().store([1], [1, 1, 1, 1]).store([1], [1, 1]).writes(1, {snapshot: 1})
    expect(inSteps.writes(1, {snapshot: 6}).outcome()).toBe('pass')
  })

  it('fails if the log has no conflict, or the snapshot ends before it', () => {
    const withoutConflict = diverged([1, 1, 1, 1]).writes(2, {snapshot: 6}).store([1], [1, 1])
    expect(withoutConflict.writes(1, {snapshot: 6}).outcome()).toBe('n1 truncate-at-conflict')
    expect(diverged().store([1], [1, 1]).writes(1, {snapshot: 4}).outcome()).toBe('n1 truncate-at-conflict')
  })

  it('fails if the node appends entries first', () => {
    const appended = compacted(6).store([1], [1, 1]).store([1], [1, 1, 1])
    expect(appended.writes(1, {snapshot: 6}).outcome()).toBe('n1 truncate-at-conflict')
  })

  it('passes without the installation, after a kill, only if the leader has such a snapshot', () => {
    const killed = (snapshot: number) =>
      compacted(snapshot)
        .store([1], [1, 1])
        .writes(1, {log: [1, 1, 1]}, {isAfterStart: true})
        .outcome()
    expect([killed(5), killed(4)]).toEqual(['pass', 'n1 truncate-at-conflict'])
  })
})

it('fails an entry that follows another one than in the log of its leader', () => {
  const elected = cluster().store([1], [1, 1, 1]).elect([2, 3], 2).store([2], [1, 1, 2, 2])
  expect(elected.writes(1, {term: 2, vote: 0, log: [1, 1, 1, 2]}).outcome()).toBe('n1 log-matching')
})

describe('a commit', () => {
  it('fails before a majority has stored the entry, even if one does so later', () => {
    const appended = () => cluster().store([1], [1, 1, 1])
    expect(appended().reportsLeader(1, 3).store([2], [1, 1, 1]).outcome()).toBe('n1 commit-on-majority')
    expect(appended().acknowledges(1, 3, 1).outcome()).toBe('n1 commit-on-majority')
  })

  it('passes before the leader has stored the entry itself', () => {
    expect(cluster().store([2], [1, 1, 1]).acknowledges(1, 3, 1).store([1], [1, 1, 1]).outcome()).toBe('pass')
  })

  // Figure 8 of the Raft paper
  const replicatedLate = () => cluster().store([1], [1, 1, 1]).elect([1, 2], 3).store([2], [1, 1, 1])

  it("fails for an entry of an earlier term, until one of the leader's term is on a majority", () => {
    expect(replicatedLate().reportsLeader(1, 3).outcome()).toBe('n1 commit-in-own-term')
    expect(replicatedLate().store([1, 2], [1, 1, 1, 3]).reportsLeader(1, 3).outcome()).toBe('pass')
  })

  it('passes for an entry of an earlier term that its own leader could commit', () => {
    expect(cluster().store([1, 2], [1, 1, 1]).elect([2, 3], 2).reportsLeader(2, 3).outcome()).toBe('pass')
  })

  it('fails for a write whose entry was overwritten', () => {
    const elected = cluster().store([1], [1, 1, 1]).elect([2, 3], 2).store([2, 3], [1, 1, 2])
    const overwritten = elected.writes(1, {term: 2, vote: 0, log: [1, 1, 2]})
    expect(overwritten.acknowledges(1, 3, 1).outcome()).toBe('n1 acknowledge-own-entry')
  })

  it("fails on a follower whose entry is not its leader's, unless it has stored that by the next term", () => {
    const reported = () => {
      const elected = cluster().store([1], [1, 1, 1]).elect([2, 3], 2).store([2, 3], [1, 1, 2])
      return elected.writes(1, {term: 2, vote: 0}).reportsState(1, 'follower', 3)
    }
    expect(reported().writes(1, {term: 3}).outcome()).toBe('n1 state-machine-safety')
    expect(reported().store([1], [1, 1, 2]).writes(1, {term: 3}).outcome()).toBe('pass')
  })
})

describe('the story', () => {
  const withLoss = () => {
    const harmless = cluster().store([1, 2], [1, 1, 1]).store([2], [1, 1]).store([2, 3], [1, 1, 1])
    const removed = harmless.store([1, 2], [1, 1, 1, 1]).acknowledges(1, 4, 1).store([2], [1, 1, 1])
    return removed
      .elect([2, 3], 2)
      .store([2, 3], [1, 1, 1, 2])
      .writes(1, {term: 2, vote: 0, log: [1, 1, 1, 2]})
  }

  it('is about the violation that has lost a write, and follows that entry to its end', () => {
    const {story, anomalies} = withLoss().verdict()
    expect(story?.entry).toEqual({index: 4, term: 1})
    expect(story?.events.map(({node, source, breaks}) => [node, breaks ?? source])).toEqual([
      [1, 'disk'],
      [2, 'disk'],
      [1, 'client'],
      [2, 'truncate-at-conflict'],
      [2, 'disk'],
      [1, 'disk'],
    ])
    expect(anomalies).toMatchObject([{kind: 'broken-rule', identity: ['truncate-at-conflict']}])
  })

  it('shows the logs before the write that broke the rule, and at the end', () => {
    const lastTerms = withLoss()
      .verdict()
      .story?.logs.map(({replicas}) => replicas.map(({runs}) => `${runs.at(-1)?.to}@${runs.at(-1)?.term}`))
    expect(lastTerms).toEqual([
      ['4@1', '4@1', '3@1'],
      ['4@2', '4@2', '4@2'],
    ])
  })
})
