// The rules for terms, votes and elections (Raft, sections 5.2 and 5.4.1).
import type {NodeId, Term} from '../../../base/ids.ts'
import {groupedBy} from '../../../base/lists.ts'
import type {PushedChange} from '../../evidence.ts'
import {withoutLateReports} from '../../lost-state.ts'
import type {Permissions} from '../../promise/permissions.ts'
import {hardStateWords, nodeWords} from '../../words.ts'
import type {Election, LeaderSign, RaftHistory} from '../history.ts'
import type {EntryId} from '../recording.ts'
import {type Change, isFor} from '../replica-states.ts'
import {isMoreUpToDate, lastEntryOf} from '../stored-log.ts'
import {byWrite, entryWords, type Violation} from '../violation.ts'
import {logsAtVote} from '../write-order.ts'

export type VotePermissions = Pick<Permissions, 'isPreVote' | 'mayClearVote' | 'mayRestartWithVote'>

/** It compares the first report of a process with what the previous one had both reported and stored. */
export function* forgetfulRestarts(history: RaftHistory, permissions: VotePermissions): Generator<Violation> {
  const lastReports = new Map<NodeId, PushedChange>()
  for (const report of withoutLateReports(history.reports)) {
    const {atMs, incarnation, node, term, vote} = report
    const last = lastReports.get(node)
    lastReports.set(node, report)
    if (!last || last.incarnation === incarnation) continue
    const stored = history.stateAt(node, last.atMs)
    const hasOtherVote = term === stored.term && stored.vote > 0 && vote !== undefined && vote !== stored.vote
    const forgetsVote = hasOtherVote && last.vote === stored.vote && !permissions.mayRestartWithVote(node, vote)
    if (term >= Math.min(stored.term, last.term) && !forgetsVote) continue
    const text = `n${node} restarts with ${hardStateWords({term, vote})}, although its disk has ${hardStateWords(stored)}`
    yield {rule: 'recover-term-and-vote', node, term: stored.term, atMs, source: 'state', text}
  }
}

export function* fallingTerms({changes}: RaftHistory): Generator<Violation> {
  for (const change of changes) {
    const {before, node, term} = change
    if (term < before.term)
      yield {
        ...byWrite(change),
        rule: 'term-never-decreases',
        text: `n${node} stores term ${term} after term ${before.term}`,
      }
  }
}

export function* changedVotes(history: RaftHistory, permissions: VotePermissions): Generator<Violation> {
  for (const {changes, node, states} of history.replicas) {
    const isBinding = ({term, vote}: {term: Term; vote: NodeId}): boolean =>
      vote > 0 && !permissions.isPreVote(node, vote, history.leaderOf(term) === node)
    let cast = isBinding(states[0]) ? states[0] : undefined
    for (const change of changes) {
      const {before, term, vote} = change
      const first = cast?.term === term ? cast.vote : undefined
      const isReplaced = vote === 0 ? !permissions.mayClearVote(true) : isBinding(change)
      if (first !== undefined && vote !== first && vote !== before.vote && isReplaced) {
        const what = vote === 0 ? 'erases' : `votes for n${vote}, after`
        yield {
          ...byWrite(change),
          rule: 'one-vote-per-term',
          text: `n${node} ${what} its vote for n${first} in term ${term}`,
        }
      }
      if (isBinding(change)) cast = change
    }
  }
}

export function* votesForOlderLogs(history: RaftHistory): Generator<Violation> {
  for (const {term, votes} of history.elections)
    for (const [at, vote] of votes.entries()) {
      const {node, vote: candidate, write} = vote
      const earlier = votes.slice(0, at).filter(other => other.vote === candidate)
      const campaign = earlier.find(other => other.node === candidate)
      const changesLog = write.adds || write.removesFrom !== undefined || write.replacesLog
      // Some libraries store the leader as their vote once they hear from it, whatever its log was.
      if (candidate === node || !campaign || earlier.length >= history.majority || changesLog) continue
      const [own, offered] = [lastEntryOf(vote), offeredEntry(history, campaign)]
      if (!own || !offered) continue
      const isNewer = (end: EntryId | undefined): boolean => end !== undefined && isMoreUpToDate(end, offered)
      if (!isNewer(own) || !logsAtVote(history, vote).map(lastEntryOf).every(isNewer)) continue
      const logs = `whose log ends with ${entryWords(offered)}; its own ends with ${entryWords(own)}`
      yield {
        ...byWrite(vote),
        rule: 'vote-for-current-log',
        text: `n${node} votes in term ${term} for n${candidate}, ${logs}`,
      }
    }
}

/** The newest entry that a candidate may have named in its requests. It may store entries after it has sent them. */
function offeredEntry(history: RaftHistory, campaign: Change): EntryId | undefined {
  const {node, term} = campaign
  const possible = logsAtVote(history, campaign).map(lastEntryOf)
  if (possible.includes(undefined)) return undefined
  const states = history.replica(node).states.filter(state => state.term === term)
  // A later snapshot may hide the end, but it cannot change it.
  const later = states.map(({runs, snapshot}) => lastEntryOf({runs: runs.filter(run => run.term < term), snapshot}))
  return [...possible, ...later].reduce((newest, end) => (newest && end && isMoreUpToDate(end, newest) ? end : newest))
}

export function* leadersWithoutMajority(history: RaftHistory): Generator<Violation> {
  for (const election of history.elections) {
    const {term, votes} = election
    const candidates = votes.filter(({node, vote}) => vote === node).map(({node}) => node)
    for (const {atMs, change, node} of signsOfLeaders(history, election)) {
      if (!candidates.includes(node)) continue
      const votersOf = (candidate: NodeId): NodeId[] => mayHaveVotedFor(history, {candidate, term, votes, atMs})
      // A report names the leader. The first entry may have come from another candidate.
      const suspects = !change || history.leaderOf(term) === node ? [node] : history.replicas.map(one => one.node)
      const mayHaveWon = (one: NodeId): boolean => votersOf(one).length >= history.majority
      if (suspects.some(one => mayHaveWon(one) && votes.some(vote => vote.node === one && isFor(vote, one)))) continue
      const text = `n${node} leads term ${term}, in which only ${nodeWords(votersOf(node))} had stored a vote for it`
      yield {rule: 'majority-of-votes', node, term, atMs, source: change ? 'disk' : 'state', change, text}
      break
    }
  }
}

/** The first sign of a leader, and then the first report of each node that leads. A faulty term may have several. */
function signsOfLeaders({reports}: RaftHistory, {firstSign, term}: Election): LeaderSign[] {
  const claims = reports.filter(report => report.role === 'leader' && report.term === term)
  const firstClaims = [...groupedBy(claims, ({node}) => node)].map(([node, [{atMs}]]) => ({atMs, node}))
  return firstSign ? [firstSign, ...firstClaims] : []
}

/** A node that stores several changes at once may respond with a vote that a later term has replaced on its disk. */
function mayHaveVotedFor(
  history: RaftHistory,
  {candidate, term, votes, atMs}: {candidate: NodeId; term: Term; votes: readonly Change[]; atMs: number},
): NodeId[] {
  const mayHaveVoted = (node: NodeId): boolean => {
    const own = votes.filter(vote => vote.node === node && vote.atMs <= atMs)
    const hasCastAnother = own.some(({vote}) => vote !== node)
    return own.some(vote => isFor(vote, candidate)) || (!hasCastAnother && history.stateAt(node, atMs).term > term)
  }
  return history.replicas.map(({node}) => node).filter(node => node === candidate || mayHaveVoted(node))
}
