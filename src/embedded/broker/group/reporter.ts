import type {GroupName, Index, NodeId, Term} from '../../../base/ids.ts'
import {merged} from '../../../base/merged.ts'
import type {GroupChange, MembersInForce} from '../../../contracts/node-state.ts'
import type {ConfState} from '../../../formats/eraftpb.ts'
import {type Message, MessageType, type RawNode} from '../../raft/types.ts'
import type {GroupLog} from '../../wal/types.ts'

/** A group's state as reported to watchers. */
export type GroupNews = Omit<GroupChange, 'sequence' | 'monotonicMs' | 'wallMs'>

/** The fields in every report. They are compared with the last report, so that no change is missed. */
type Told = Omit<GroupNews, 'votes' | 'members'>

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
  #reported: Told
  #toldMembers: ConfState
  #ledWhenTold = false
  /** The last turn has left a change for the next tick. */
  #hasUntold = false
  /** A tick has found a change that no turn has reported. */
  #tellsAll = false
  /** Who voted for this node, and in which term. */
  #votes: {term: Term; from: NodeId[]} = {term: 0, from: []}

  constructor(group: Reported) {
    this.#group = group
    this.#reported = {...this.current(), commit: 0, synced: 0, syncedTerm: 0}
    this.#toldMembers = group.configuration
  }

  /** Call with each stepped message, so that watchers learn who elected a leader. */
  countVote(message: Message): void {
    if (message.type !== MessageType.MsgVoteResp || message.reject) return
    if (message.term !== this.#votes.term) this.#votes = {term: message.term, from: []}
    if (!this.#votes.from.includes(message.from)) this.#votes.from.push(message.from)
  }

  current(): Told {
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
  lookForChanges(): boolean {
    // Between turns, the only possible change is an expiring lease.
    this.#tellsAll ||= this.#hasUntold || this.#reported.serving !== this.#group.countsAsServing
    return this.#tellsAll
  }

  /** The report for the end of this turn, if any. It then counts as sent. */
  takeNews(): GroupNews | undefined {
    const now = this.current()
    const {configuration, leading} = this.#group
    const members = configuration === this.#toldMembers ? undefined : this.members()
    if (!members && leading === this.#ledWhenTold && !isNewsForNow(this.#reported, now)) {
      this.#hasUntold = hasWrittenOrApplied(this.#reported, now)
      const isDue = this.#hasUntold && this.#tellsAll
      this.#tellsAll = false
      if (!isDue) return undefined
    }
    const elected = now.role === 'leader' && this.#reported.role !== 'leader'
    this.#reported = now
    this.#toldMembers = configuration
    this.#ledWhenTold = leading
    this.#hasUntold = false
    this.#tellsAll = false
    const votes = elected ? [...this.#votes.from].sort((a, b) => a - b) : undefined
    return votes || members ? merged(now, {votes, members}) : now
  }
}

/** These changes are reported in the turn that makes them. */
function isNewsForNow(told: Told, now: Told): boolean {
  return (
    told.role !== now.role ||
    told.leader !== now.leader ||
    told.term !== now.term ||
    told.vote !== now.vote ||
    told.commit !== now.commit ||
    told.syncedTerm !== now.syncedTerm ||
    // Committed entries that are synced here survive this process. Entries that wait for their commit may not.
    Math.min(told.commit, told.synced) !== Math.min(told.commit, now.synced) ||
    told.serving !== now.serving
  )
}

/** These change with every write, so they are reported at the next tick. */
function hasWrittenOrApplied(told: Told, now: Told): boolean {
  return (
    told.applied !== now.applied ||
    told.lastIndex !== now.lastIndex ||
    told.lastTerm !== now.lastTerm ||
    told.synced !== now.synced
  )
}
