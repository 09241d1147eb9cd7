import type {Index, NodeId, Term} from '../../base/ids.ts'
import {invariant} from '../../base/invariant.ts'
import {entrySize} from '../../formats/eraftpb.ts'
import {RaftLog} from './log.ts'
import {isTermless} from './messages.ts'
import {defaultRaftParts} from './parts.ts'
import {ReadRequests} from './read-requests.ts'
import {Tracker} from './tracker.ts'
import {type Message, MessageType, type RaftOptions, type RaftParts, type ReadState, type Role} from './types.ts'

/**
 * Why a node campaigns. After a timeout it may have to ask first (pre-vote); when its leader told it to campaign, it
 * does not.
 */
export type Campaign = 'pre-election' | 'election' | 'transfer'

/**
 * The state of one member of one group, and the messages that it sends. The other files in this folder are the rules
 * that change it.
 */
export class Core {
  readonly id: NodeId
  readonly options: RaftOptions
  readonly parts: RaftParts
  readonly log: RaftLog
  readonly tracker: Tracker
  reads: ReadRequests

  term: Term
  /** The candidate that this node voted for in this term. */
  vote: NodeId
  role: Role = 'follower'
  leader: NodeId = 0

  /**
   * Followers and candidates: ticks since the leader was heard or the campaign began. Leaders: since the last
   * check-quorum.
   */
  electionElapsed = 0
  heartbeatElapsed = 0
  /** Drawn anew with each change of term or role, from electionTicks to 2 × electionTicks - 1. */
  electionTimeout = 0

  /** This factor (at least 1) lengthens every wait for a leader, and a leader's wait for its quorum. */
  timeoutFactor = 1

  /**
   * Up to this index the log is known to be the same as that of this term's leader; later entries may come from
   * another. Not used by leaders.
   */
  agreed: Index = 0

  /** The member that is to lead next; proposals are dropped until it does (thesis 3.10). */
  transferee: NodeId = 0
  /** A leader accepts no change of the configuration before this index is applied (thesis 4.1). */
  pendingConfIndex: Index = 0
  /** It leads by the votes with which all logs began (`RaftOptions.firstLeader`). */
  leadsFirst = false
  /** Leaders only: bytes of proposals that are not committed yet. */
  uncommittedBytes = 0

  /** Messages that may leave at once. */
  messages: Message[] = []
  /** Messages that promise something: they wait until the next unit of the log is synced. */
  afterAppend: Message[] = []
  readStates: ReadState[] = []
  /** Read requests that wait until an entry of this leader's term is committed (thesis 6.4). */
  readsTooEarly: Message[] = []

  /** Followers whose next entries are being read from the disk. */
  readonly fetching = new Set<NodeId>()
  /** A campaign that waits for entries from the disk. */
  waitingCampaign: Campaign | undefined
  /** Proposals were accepted, and their appends leave with the next Ready. */
  unsent = false
  /** This leader's acknowledgement of its own appends, which waits for the next unit of the log. */
  ownResponse: Message | undefined

  readonly debug: ((line: string) => void) | undefined
  readonly info: ((line: string) => void) | undefined
  readonly warn: ((line: string) => void) | undefined
  readonly error: ((line: string) => void) | undefined

  constructor(options: RaftOptions) {
    this.options = options
    this.id = options.id
    this.parts = options.parts ?? defaultRaftParts
    const {log} = options
    this.debug = log && options.debug ? line => log('DEBUG', line) : undefined
    this.info = log && (line => log('INFO', line))
    this.warn = log && (line => log('WARN', line))
    this.error = log && (line => log('ERROR', line))
    const {storage} = options
    this.log = new RaftLog(storage, {
      maxApplyingBytes: options.maxCommittedSizePerReady || options.maxSizePerMessage,
      entrySize: options.entrySize ?? entrySize,
      info: this.info,
    })
    this.tracker = new Tracker(this.parts, options.maxInflightMessages, options.maxInflightBytes ?? 0)
    this.reads = new ReadRequests()
    const start = this.parts.startFrom(storage.initialState().hardState)
    this.term = start.term
    this.vote = start.vote
    if (start.term || start.vote || start.commit) {
      const {committed, lastIndex} = this.log
      invariant(start.commit >= committed && start.commit <= lastIndex, 'the recovered commit index is in the log', {
        commit: start.commit,
        committed,
        lastIndex,
      })
      this.log.committed = start.commit
    }
    if (options.applied) this.log.appliedTo(options.applied, 0)
  }

  /** May this node campaign and be elected? Not as a learner, and not while it waits for a snapshot. */
  get promotable(): boolean {
    const own = this.tracker.get(this.id)
    return own !== undefined && !own.learner && !this.log.unstable.snapshot
  }

  /** This node's number as etcd/raft logs it. */
  get name(): string {
    return hex(this.id)
  }

  /** Queues a message: one that promises something waits for the log, others leave at once. */
  send(m: Message): void {
    if (m.from === 0) m.from = this.id
    const {type} = m
    // Votes and their answers already name the term that they are about. Proposals and reads name none, because a later
    // leader may handle them.
    if (m.term === 0 && !isTermless(type)) m.term = this.term
    if (type === MessageType.MsgAppResp || type === MessageType.MsgVoteResp || type === MessageType.MsgPreVoteResp)
      this.afterAppend.push(m)
    else {
      invariant(m.to !== this.id, 'nothing but answers is sent to oneself', {type})
      this.messages.push(m)
    }
  }
}

export function hex(node: NodeId): string {
  return node.toString(16)
}
