// One history of a Raft group: the states of all its disks, and what its nodes have reported meanwhile.
import {UNNAMED_VOTE} from '../../base/contracts/disk-reading.ts'
import type {Index, NodeId, Term} from '../../base/ids.ts'
import {partitionPoint} from '../../base/lists.ts'
import {majorityOf} from '../../base/majority.ts'
import type {PushedChange} from '../evidence.ts'
import type {EntryId, LogRecording} from './recording.ts'
import {type Change, isFor, type Replica, type ReplicaState, replicasOf} from './replica-states.ts'
import {mayBeFromTerm, mayRewriteBefore} from './write-order.ts'

/** The election of a term that began within the recording. */
export interface Election {
  term: Term
  /** Each write of a vote. A candidate's is for itself. */
  votes: Change[]
  /** The first entry of the term, or else the first report of its leader. Absent: it had no leader that shows. */
  firstSign?: LeaderSign
}

/** `change`: the write of an entry. Without it, the node has reported that it leads. */
export interface LeaderSign {
  node: NodeId
  atMs: number
  change?: Change
}

export class RaftHistory {
  readonly recording: LogRecording
  readonly replicas: readonly Replica[]
  /** Those of all replicas, in the order of their times. */
  readonly changes: readonly Change[]
  /** The reports that arrived within the recording. Each shows a state from before its time. */
  readonly reports: readonly PushedChange[]
  readonly majority: number
  /** The elections up to this term may have been held before the recording. */
  readonly firstTerm: Term
  /** The terms from `firstTerm` on that may have had a leader. */
  readonly termsWithLeader: readonly Term[]
  readonly #elections = new Map<Term, Election>()
  readonly #reportedLeaders = new Map<Term, NodeId>()
  /** By node and term: the states in which the node may have acknowledged more entries of that term. */
  readonly #stored = new Map<string, Array<{to: Index; atMs: number}>>()
  readonly #leaderStates = new Map<Term, ReplicaState[]>()

  constructor(recording: LogRecording, reports: readonly PushedChange[]) {
    const {first, fromMs, group, toMs} = recording
    this.recording = recording
    this.replicas = replicasOf(recording)
    this.changes = this.replicas.flatMap(({changes}) => changes).sort((a, b) => a.atMs - b.atMs)
    this.majority = majorityOf(first.length)
    this.firstTerm = Math.max(...first.map(({term}) => term))
    const ofVoters = reports.filter(report => report.group === group && first.some(({node}) => node === report.node))
    this.reports = ofVoters.filter(({atMs}) => fromMs <= atMs && atMs <= toMs)
    for (const {node, role, term} of ofVoters) if (role === 'leader') this.#reportedLeaders.set(term, node)
    for (const {states} of this.replicas) for (const run of states[0].runs) this.#addStored(states[0], run)
    for (const change of this.changes) this.#addChange(change)
    for (const {atMs, node, role, term} of this.reports)
      if (role === 'leader' && term > this.firstTerm) this.#election(term).firstSign ??= {node, atMs}
    const decided = this.elections.filter(({firstSign, votes}) => firstSign || this.#mayElect(votes))
    this.termsWithLeader = [this.firstTerm, ...decided.map(({term}) => term)]
  }

  get elections(): Election[] {
    return [...this.#elections.values()].sort((a, b) => a.term - b.term)
  }

  electionOf(term: Term): Election | undefined {
    return this.#elections.get(term)
  }

  /** Undefined if the term had none, or if several candidates may have won it. */
  leaderOf(term: Term): NodeId | undefined {
    const {firstSign, votes = []} = this.#elections.get(term) ?? {}
    const reported = this.#reportedLeaders.get(term)
    if (reported !== undefined || !firstSign) return reported
    // A leader may send its first entry before it has stored it, so that entry does not show who leads.
    const candidates = votes.filter(({node, vote}) => vote === node).map(({node}) => node)
    if (candidates.length === 1 && votes.every(({vote}) => vote !== UNNAMED_VOTE)) return candidates[0]
    return candidates.find(node => votes.filter(({vote}) => vote === node).length >= this.majority)
  }

  replica(node: NodeId): Replica {
    return this.replicas.find(one => one.node === node) as Replica
  }

  stateAt(node: NodeId, atMs: number): ReplicaState {
    const {states} = this.replica(node)
    return states[partitionPoint(states, state => state.atMs <= atMs) - 1] ?? states[0]
  }

  /** The states of a term's leader in that term, from the log with which it campaigned up to its first removal. */
  leaderStates(term: Term): ReplicaState[] {
    const states = this.#leaderStates.get(term) ?? this.#findLeaderStates(term)
    this.#leaderStates.set(term, states)
    return states
  }

  /** Whether a leader of a later term may have been elected by this time, and without the vote of `except`. */
  mayHaveLeaderAfter(term: Term, atMs: number, except?: NodeId): boolean {
    const voters = this.replicas.filter(({node}) => node !== except && this.stateAt(node, atMs).term > term)
    return voters.length >= this.majority
  }

  /**
   * The nodes that, by this time, may have acknowledged this entry to the leader that created it, for a commit that
   * `reporter` can know of. That leader always counts, because it may write its own log in parallel (Ongaro's thesis,
   * section 10.2.1).
   */
  acknowledgersOf({index, term}: EntryId, atMs: number, reporter?: NodeId): NodeId[] {
    const mayHaveLed = (node: NodeId): boolean =>
      node === (this.leaderOf(term) ?? this.#elections.get(term)?.firstSign?.node)
    const hasStored = (node: NodeId): boolean => {
      const copy = this.#stored.get(`${node} ${term}`)?.find(({to}) => to >= index)
      if (!copy || copy.atMs > atMs) return false
      // A later leader may have sent the entry instead, whichever term the node's disk had.
      return (
        !this.mayHaveLeaderAfter(term, copy.atMs) ||
        this.#mayLearnOfCommit(reporter, term, {fromMs: copy.atMs, toMs: atMs})
      )
    }
    return this.replicas.map(({node}) => node).filter(node => mayHaveLed(node) || hasStored(node))
  }

  /**
   * Whether a node may learn of a commit that the leader of this term has made within this period. The leader must
   * still be in its term, and so must the node, or else a later leader from which it can learn that. In figure 8 of the
   * Raft paper, they have all left it.
   */
  #mayLearnOfCommit(node: NodeId | undefined, term: Term, {fromMs, toMs}: {fromMs: number; toMs: number}): boolean {
    const isInTerm = (one: NodeId | undefined): boolean => one === undefined || this.stateAt(one, fromMs).term <= term
    const mayLeadLater = (vote: Change): boolean => vote.term > term && vote.atMs <= toMs && isFor(vote, vote.node)
    const candidates = this.changes.filter(mayLeadLater).map(vote => vote.node)
    return isInTerm(this.leaderOf(term)) && [node, ...candidates].some(isInTerm)
  }

  #mayElect(votes: readonly Change[]): boolean {
    return votes.some(({node}) => votes.filter(vote => isFor(vote, node)).length >= this.majority)
  }

  #findLeaderStates(term: Term): ReplicaState[] {
    const leader = this.leaderOf(term)
    if (leader === undefined) return []
    const {changes, states} = this.replica(leader)
    const inTerm = changes.filter(({before}) => before.term === term)
    const start = inTerm.findLast(change => mayRewriteBefore(this, change, term))?.atMs ?? -Infinity
    const end = inTerm.find(({atMs, write}) => atMs > start && write.removesFrom !== undefined)?.atMs ?? Infinity
    return states.filter(state => state.term === term && start <= state.atMs && state.atMs < end)
  }

  #addChange(change: Change): void {
    const {atMs, before, node, term, vote, write} = change
    if (term > this.firstTerm && vote !== 0 && (vote !== before.vote || term !== before.term))
      this.#election(term).votes.push(change)
    for (const run of write.adds ?? []) {
      if (mayBeFromTerm(this, change, run.term)) this.#addStored(change, run)
      if (run.term > this.firstTerm) this.#election(run.term).firstSign ??= {node, atMs, change}
    }
  }

  #addStored({atMs, node}: ReplicaState, {term, to}: {term: Term; to: Index}): void {
    const stored = this.#stored.get(`${node} ${term}`) ?? []
    this.#stored.set(`${node} ${term}`, stored)
    stored.push({to, atMs})
  }

  #election(term: Term): Election {
    const election = this.#elections.get(term) ?? {term, votes: []}
    this.#elections.set(term, election)
    return election
  }
}
