import type {GroupChange, MembersInForce} from '../../../base/contracts/node-state.ts'
import type {GroupName, Index, NodeId, Term} from '../../../base/ids.ts'
import {merged} from '../../../base/merged.ts'
import type {ConfState} from '../../../protocol/wal/eraftpb.ts'
import {type Message, MessageType, type RawNode} from '../../raft/types.ts'
import type {GroupLog} from '../../wal/types.ts'

/** A group's state as reported to watchers. */
export type GroupReport = Omit<GroupChange, 'sequence' | 'monotonicMs' | 'wallMs'>

/** The fields in every report. They are compared with the last report, so that no change is missed. */
type ReportedState = Omit<GroupReport, 'votes' | 'members'>

/** The part of a group that is reported. */
interface Reported {
  readonly name: GroupName
  readonly topicId: string
  readonly raft: RawNode
  readonly log: GroupLog
  readonly vote: NodeId
  readonly applied: Index
  readonly syncedHere: Index
  readonly leading: boolean
  readonly countsAsServing: boolean
  readonly configuration: ConfState
}

/** Decides what is reported about one group to the node's watchers, and when. */
export class Reporter {
  readonly #group: Reported
  #reported: ReportedState
  #reportedMembers: ConfState
  #ledWhenReported = false
  /** The last turn has left a change for the next tick. */
  #hasUnreported = false
  /** A tick has found a change that no turn has reported. */
  #reportsAll = false
  /** Who voted for this node, and in which term. */
  #votes: {term: Term; from: NodeId[]} = {term: 0, from: []}

  constructor(group: Reported) {
    this.#group = group
    this.#reported = {...this.current(), commit: 0, synced: 0, syncedTerm: 0}
    this.#reportedMembers = group.configuration
  }

  /** Call with each stepped message, so that watchers learn who elected a leader. */
  countVote(message: Message): void {
    if (message.type !== MessageType.MsgVoteResp || message.reject) return
    if (message.term !== this.#votes.term) this.#votes = {term: message.term, from: []}
    if (!this.#votes.from.includes(message.from)) this.#votes.from.push(message.from)
  }

  current(): ReportedState {
    const group = this.#group
    const {log, raft} = group
    return {
      group: group.name,
      topicId: group.topicId || undefined,
      role: raft.role,
      leader: raft.leader,
      term: raft.term,
      vote: group.vote,
      commit: raft.commit,
      applied: group.applied,
      lastIndex: raft.lastIndex,
      lastTerm: raft.lastTerm,
      synced: group.syncedHere,
      syncedTerm: log.syncedHardState.term,
      serving: group.countsAsServing,
    }
  }

  members(): MembersInForce {
    const {voters, votersOutgoing, learners} = this.#group.configuration
    return {
      voters: [...voters],
      votersOutgoing: votersOutgoing.length > 0 ? votersOutgoing : undefined,
      learners: learners.length > 0 ? learners : undefined,
    }
  }

  /**
   * Has anything changed since the last report? If so, the next turn reports it. Every awake group calls this on every
   * tick, so it allocates nothing.
   */
  checkForChanges(): boolean {
    // Between turns, the only possible change is an expiring lease.
    this.#reportsAll ||= this.#hasUnreported || this.#reported.serving !== this.#group.countsAsServing
    return this.#reportsAll
  }

  /** The report for the end of this turn, if any. It then counts as sent. */
  takeReport(): GroupReport | undefined {
    const now = this.current()
    const {configuration, leading} = this.#group
    const members = configuration === this.#reportedMembers ? undefined : this.members()
    if (!members && leading === this.#ledWhenReported && !isUrgent(this.#reported, now)) {
      this.#hasUnreported = hasWrittenOrApplied(this.#reported, now)
      const isDue = this.#hasUnreported && this.#reportsAll
      this.#reportsAll = false
      if (!isDue) return undefined
    }
    const elected = now.role === 'leader' && this.#reported.role !== 'leader'
    this.#reported = now
    this.#reportedMembers = configuration
    this.#ledWhenReported = leading
    this.#hasUnreported = false
    this.#reportsAll = false
    const votes = elected ? [...this.#votes.from].sort((a, b) => a - b) : undefined
    return votes || members ? merged(now, {votes, members}) : now
  }
}

/** These changes are reported in the turn that makes them. */
function isUrgent(last: ReportedState, now: ReportedState): boolean {
  return (
    last.role !== now.role ||
    last.leader !== now.leader ||
    last.term !== now.term ||
    last.vote !== now.vote ||
    last.commit !== now.commit ||
    last.syncedTerm !== now.syncedTerm ||
    // Committed entries that are synced here survive this process. Entries that wait for their commit may not.
    Math.min(last.commit, last.synced) !== Math.min(last.commit, now.synced) ||
    last.serving !== now.serving
  )
}

/** These change with every write, so they are reported at the next tick. */
function hasWrittenOrApplied(last: ReportedState, now: ReportedState): boolean {
  return (
    last.applied !== now.applied ||
    last.lastIndex !== now.lastIndex ||
    last.lastTerm !== now.lastTerm ||
    last.synced !== now.synced
  )
}
