// The rules for commits, and for what follows from one (Raft, sections 5.3 and 5.4).
import type {NodeId, Term} from '../../../base/ids.ts'
import {nodeWords} from '../../words.ts'
import type {RaftHistory} from '../history.ts'
import type {Acknowledgement, EntryId} from '../recording.ts'
import type {Change, ReplicaState} from '../replica-states.ts'
import {entryAt, holds, lastEntryOf} from '../stored-log.ts'
import {entryWords, type Violation} from '../violation.ts'
import {mayShareBatch} from '../write-order.ts'

/** A leader's report of its commit index, or an acknowledgement: either says that an entry is committed. */
export interface Commit {
  entry: EntryId
  /** It was committed by this time. */
  atMs: number
  /** The node that said so, and its term. For an acknowledgement, that is its stored term. */
  node: NodeId
  term: Term
  acknowledgement?: Acknowledgement
  /** A majority had stored what a commit needs. */
  isJustified: boolean
}

/** In the order of their times. */
export function commitsIn(history: RaftHistory): Commit[] {
  const reported = history.reports.flatMap(({atMs, commit, node, role, term}) => {
    const log = role === 'leader' && history.leaderOf(term) === node ? history.leaderStates(term).at(-1) : undefined
    const entry = log && commit > log.snapshot ? entryAt(log, commit) : undefined
    return entry ? {entry, atMs, node, term, isJustified: mayBeCommitted(history, entry, atMs, node)} : []
  })
  const acknowledged = history.recording.acknowledgements.flatMap(acknowledgement => {
    const {atMs, entries} = acknowledgement
    // The node may have forwarded the write, so it need not know of the commit itself.
    const justified = entries.filter(entry => mayBeCommitted(history, entry, atMs))
    const [entry] = [...justified, ...entries]
    const node = acknowledgement.node ?? history.leaderOf(entry.term)
    // Of several entries that may be committed, any one may have been acknowledged.
    if (justified.length > 1 || !history.replicas.some(replica => replica.node === node)) return []
    const {term} = history.stateAt(node as NodeId, atMs)
    return {entry, atMs, node: node as NodeId, term, acknowledgement, isJustified: justified.length > 0}
  })
  return [...reported, ...acknowledged].sort((a, b) => a.atMs - b.atMs)
}

/** An entry is committed once a majority has acknowledged it, or a later one, to the leader that created that. */
function mayBeCommitted(history: RaftHistory, entry: EntryId, atMs: number, reporter?: NodeId): boolean {
  const isOnMajority = (one: EntryId): boolean =>
    history.acknowledgersOf(one, atMs, reporter).length >= history.majority
  if (entry.term < history.firstTerm || isOnMajority(entry)) return true
  return history.elections.some(({firstSign, term}) => {
    const first = firstSign?.change
    if (!first || term <= entry.term || holds(first, entry) === false) return false
    return first.runs.some(run => run.term === term && isOnMajority({index: run.from, term}))
  })
}

export function* earlyCommits(history: RaftHistory, commits: readonly Commit[]): Generator<Violation> {
  for (const commit of commits) {
    if (commit.isJustified) continue
    const {acknowledgement, atMs, entry, node, term} = commit
    const says = acknowledgement
      ? `n${node} acknowledges ${acknowledgement.request}, which is ${entryWords(entry)}`
      : `n${node} reports ${entryWords(entry)} as committed`
    const found = {node, term, atMs, entry, source: acknowledgement ? 'client' : 'state'} as const
    const hasStored = ({states}: {states: ReplicaState[]}): boolean =>
      states.some(state => state.atMs <= atMs && holds(state, entry))
    const holders = history.replicas.filter(hasStored).map(replica => replica.node)
    if (acknowledgement && wasReplaced(history, commit))
      yield {...found, rule: 'acknowledge-own-entry', text: `${says}, although another entry has taken that index`}
    else if (holders.length < history.majority)
      yield {
        ...found,
        rule: 'commit-on-majority',
        text: `${says}, although only ${nodeWords(holders)} had stored it${logEndsWords(history, holders, atMs)}`,
      }
    else
      yield {
        ...found,
        rule: 'commit-in-own-term',
        text: `${says}, although no entry of its term ${term} is on a majority`,
      }
  }
}

/** Where the logs of the other nodes end. */
function logEndsWords(history: RaftHistory, holders: readonly NodeId[], atMs: number): string {
  const ends = history.replicas.flatMap(({node}) => {
    const end = holders.includes(node) ? undefined : lastEntryOf(history.stateAt(node, atMs))
    return end ? `; the log of n${node} ends with ${entryWords(end)}` : []
  })
  return ends.join('')
}

function wasReplaced(history: RaftHistory, {atMs, entry, node}: Commit): boolean {
  const state = history.stateAt(node, atMs)
  return holds(state, entry) === false && entryAt(state, entry.index) !== undefined
}

export function* incompleteLeaders(history: RaftHistory, commits: readonly Commit[]): Generator<Violation> {
  const justified = commits.filter(commit => commit.isJustified)
  for (const {firstSign, term} of history.elections) {
    const states = history.leaderStates(term)
    const end = states[0] && lastEntryOf(states[0])
    if (!firstSign || !end) continue
    const isEarlier = (commit: Commit): boolean =>
      commit.acknowledgement ? commit.atMs < states[0].atMs : commit.term < term
    const lacks = ({entry}: Commit): boolean =>
      holds(states[0], entry) === false && !states.some(state => holds(state, entry))
    const {entry} = justified.find(commit => isEarlier(commit) && lacks(commit)) ?? {}
    if (!entry) continue
    const [{node}] = states
    const text = `n${node} leads term ${term} without the committed ${entryWords(entry)}; its log ends with ${entryWords(end)}`
    yield {rule: 'leader-completeness', node, term, atMs: firstSign.atMs, source: 'disk', entry, text}
  }
}

/** A follower may report a commit before it has stored the leader's entries. */
export function* wrongEntriesCommitted(history: RaftHistory): Generator<Violation> {
  for (const {atMs, commit, node, role, term} of history.reports) {
    const pending = role === 'follower' ? writesUntilStored(history, node, term, atMs) : undefined
    if (!pending) continue
    const states = [history.stateAt(node, atMs), ...pending]
    const [own, log] = [entryAt(states[0], commit), history.leaderStates(term).at(-1)]
    const ofLeader = log && commit > log.snapshot ? entryAt(log, commit) : undefined
    if (!own || !ofLeader || own.term === ofLeader.term || !states.every(state => holds(state, own))) continue
    const text = `n${node} reports ${entryWords(own)} as committed; its leader has one of term ${ofLeader.term} there`
    yield {rule: 'state-machine-safety', node, term, atMs, source: 'state', entry: own, text}
  }
}

/**
 * The writes after this time with which a node has stored all that it had accepted in this term. Undefined if it may
 * not have done so, because it was killed or the recording ends.
 */
function writesUntilStored(history: RaftHistory, node: NodeId, term: Term, atMs: number): Change[] | undefined {
  const later = history.replica(node).changes.filter(change => change.atMs > atMs)
  const leaves = later.findIndex(change => change.term > term)
  if (leaves < 0) return undefined
  const end = later.findIndex((change, at) => at > leaves && !mayShareBatch(history, later[leaves], change, term))
  if (end < 0 && history.recording.unreadMs > 0) return undefined
  const untilNext = end < 0 ? later : later.slice(0, end + 1)
  if (untilNext.some(({write}) => write.isAfterStart)) return undefined
  return end < 0 ? later : later.slice(0, end)
}
