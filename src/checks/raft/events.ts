// The events in the life of an entry, and those of an election.
import type {StoryEvent} from '../../base/contracts/raft-story.ts'
import type {NodeId, Term} from '../../base/ids.ts'
import type {RaftHistory} from './history.ts'
import type {EntryId} from './recording.ts'
import type {Change, ReplicaState} from './replica-states.ts'
import type {Commit} from './rules/commits.ts'
import {entryAt, holds, lastEntryOf} from './stored-log.ts'
import {entryWords} from './violation.ts'

/** If a story is too long, the events that are not essential are left out first. */
export interface RankedEvent extends StoryEvent {
  isEssential?: boolean
}

export function eventsOfEntry(history: RaftHistory, entry: EntryId, commits: readonly Commit[]): RankedEvent[] {
  const writes = history.changes.flatMap(change => {
    const text = changeWords(change, entry)
    return text === undefined ? [] : onDisk(change, text)
  })
  const covering = commits.filter(commit => commit.entry.term === entry.term && commit.entry.index >= entry.index)
  const commit = covering.find(one => one.acknowledgement && one.entry.index === entry.index) ?? covering.at(0)
  const overwriter = firstLeaderWithout(history, entry)
  const essential = [...writes.slice(0, 1), ...writes.slice(1).slice(-1)]
  return [
    ...[...essential, ...(commit ? [commitEvent(commit)] : []), ...leaderEvent(history, overwriter)].map(event => ({
      ...event,
      isEssential: true,
    })),
    ...writes.slice(1, -1),
  ]
}

function changeWords(change: Change, entry: EntryId): string | undefined {
  const {before, node, term, write} = change
  const isAdded = write.adds?.some(run => run.term === entry.term && run.from <= entry.index && entry.index <= run.to)
  if (isAdded) return `n${node} appends ${entryWords(entry)}`
  if (!holds(before, entry) || holds(change, entry) !== false) return undefined
  const successor = entryAt(change, entry.index)
  const when = write.isAfterStart ? 'at its restart' : `in term ${term}`
  if (!successor) return `n${node} removes entry ${entry.index} ${when}`
  return `n${node} overwrites entry ${entry.index} with one of term ${successor.term}`
}

function commitEvent({acknowledgement, atMs, entry, node}: Commit): StoryEvent {
  if (acknowledgement)
    return {atMs, node, source: 'client', text: `n${node} acknowledges it to a client: ${acknowledgement.request}`}
  return {atMs, node, source: 'state', text: `n${node} reports the commit index ${entry.index}`}
}

/** The first later term whose leader lacks the entry. */
export function firstLeaderWithout(history: RaftHistory, entry: EntryId): Term | undefined {
  const lacksIt = (term: Term): boolean => {
    const [elected] = history.leaderStates(term)
    return elected !== undefined && holds(elected, entry) === false
  }
  return history.elections.find(({firstSign, term}) => firstSign && term > entry.term && lacksIt(term))?.term
}

/** Empty if the leader of the term is not known. */
export function leaderEvent(history: RaftHistory, term: Term | undefined): StoryEvent[] {
  const [elected] = term === undefined ? [] : history.leaderStates(term)
  const {firstSign, votes = []} = (elected && history.electionOf(elected.term)) ?? {}
  if (!firstSign) return []
  // A report may come long after the election.
  const decisive = votes.filter(({vote}) => vote === elected.node).at(history.majority - 1)
  const atMs = Math.min(firstSign.atMs, decisive?.atMs ?? Infinity)
  return [onDisk({...elected, atMs}, `n${elected.node} leads term ${term}${logEndWords(elected)}`)]
}

/** The votes of a term, and its leader. */
export function eventsOfElection(history: RaftHistory, term: Term): RankedEvent[] {
  const votes = history.electionOf(term)?.votes ?? []
  return [...votes.map(voteEvent), ...leaderEvent(history, term).map(event => ({...event, isEssential: true}))]
}

/** The last vote that another node stored for this one in an earlier term. Its response may have come late. */
export function earlierVoteFor(history: RaftHistory, candidate: NodeId, term: Term): RankedEvent[] {
  const votes = history.elections.filter(election => election.term < term).flatMap(election => election.votes)
  const last = votes.findLast(({node, vote}) => vote === candidate && node !== candidate)
  return last ? [{...voteEvent(last), isEssential: true}] : []
}

function voteEvent(change: Change): StoryEvent {
  const {node, term, vote} = change
  if (vote === node) return onDisk(change, `n${node} campaigns for term ${term}${logEndWords(change)}`)
  return onDisk(change, `n${node} votes${vote > 0 ? ` for n${vote}` : ''} in term ${term}`)
}

function logEndWords(state: ReplicaState): string {
  const end = lastEntryOf(state)
  return end ? `; its log ends with ${entryWords(end)}` : ''
}

function onDisk({atMs, node}: ReplicaState, text: string): StoryEvent {
  return {atMs, node, source: 'disk', text}
}
