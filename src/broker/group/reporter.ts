import type {GroupName, Index, NodeId, Term} from '../../base/ids.ts'
import type {GroupChange, MembersInForce} from '../../contracts/node-state.ts'
import type {ConfState} from '../../formats/eraftpb.ts'
import {type Message, MessageType, type RawNode} from '../../raft/types.ts'
import type {GroupLog} from '../../wal/types.ts'

/** What watchers are told of a group. */
export type GroupNews = Omit<GroupChange, 'sequence' | 'monotonicMs' | 'wallMs'>

/** The part that watchers always get. It is compared with what they got last, so that no change is missed. */
type Told = Omit<GroupNews, 'votes' | 'members'>

/** These change with every write, so watchers are told at the next tick; other changes are told in the same turn. */
const TOLD_BY_TICK: ReadonlySet<string> = new Set(['applied', 'lastIndex', 'lastTerm', 'synced'] satisfies Array<
  keyof Told
>)
const NOTHING: ReadonlySet<string> = new Set()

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

/** Decides what the watchers of a node are told of one group, and when. */
export class Reporter {
  readonly #group: Reported
  #told: Told
  #toldMembers: ConfState
  #ledWhenTold = false
  /** A tick has found a change that no turn has told watchers. */
  #tellsAll = false
  /** Who voted for this node, and in which term. */
  #votes: {term: Term; from: NodeId[]} = {term: 0, from: []}

  constructor(group: Reported) {
    this.#group = group
    this.#told = {...this.current(), commit: 0, synced: 0, syncedTerm: 0}
    this.#toldMembers = group.configuration
  }

  /** To be called with each message that is stepped: watchers learn who elected a leader. */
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
   * Has anything changed since watchers were told? Then the next turn tells them. Time alone can do that: a lease runs
   * out. Every group that is awake asks with every tick, so nothing is built for it.
   */
  lookForChanges(): boolean {
    const group = this.#group
    const {log, raft} = group
    const told = this.#told
    this.#tellsAll =
      group.configuration !== this.#toldMembers ||
      told.role !== raft.role ||
      told.leader !== raft.leader ||
      told.term !== raft.term ||
      told.vote !== group.vote ||
      told.commit !== raft.commit ||
      told.applied !== group.applied ||
      told.lastIndex !== raft.lastIndex ||
      told.lastTerm !== raft.lastTerm ||
      told.synced !== group.syncedHere ||
      told.syncedTerm !== log.syncedHardState.term ||
      told.serving !== group.countsAsServing
    return this.#tellsAll
  }

  /** What watchers have to be told at the end of this turn, if anything. It counts as told from now on. */
  takeNews(): GroupNews | undefined {
    const told = this.#told
    const now = this.current()
    const {configuration, leading} = this.#group
    const members = configuration === this.#toldMembers ? undefined : this.members()
    // Committed entries that are synced here survive this process, so that is reported. Entries that wait for their
    // commit are not yet.
    const durable = Math.min(now.commit, now.synced) !== Math.min(told.commit, told.synced)
    const later = this.#tellsAll ? NOTHING : TOLD_BY_TICK
    if (!members && !durable && leading === this.#ledWhenTold && !differ(told, now, later)) return undefined
    const elected = now.role === 'leader' && told.role !== 'leader'
    this.#told = now
    this.#toldMembers = configuration
    this.#ledWhenTold = leading
    this.#tellsAll = false
    const votes = elected ? [...this.#votes.from].sort((a, b) => a - b) : undefined
    return votes || members ? {...now, votes, members} : now
  }
}

/** Do two reports of a group differ in any other field? */
function differ(a: Told, b: Told, apartFrom: ReadonlySet<string>): boolean {
  for (const key in a) if (a[key as keyof Told] !== b[key as keyof Told] && !apartFrom.has(key)) return true
  return false
}
