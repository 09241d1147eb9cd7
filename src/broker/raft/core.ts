import type {Index, NodeId, Term} from '../../base/ids.ts'
import {invariant} from '../../base/invariant.ts'
import {entrySize} from '../../protocol/wal/eraftpb.ts'
import {RaftLog} from './log.ts'
import {isTermless} from './messages.ts'
import {defaultRaftParts} from './parts.ts'
import {ReadRequests} from './read-requests.ts'
import {Tracker} from './tracker.ts'
import {type Message, MessageType, type RaftOptions, type RaftParts, type ReadState, type Role} from './types.ts'

/** Why a node campaigns. An election timeout may start with a pre-vote; a leadership transfer skips it. */
export type Campaign = 'pre-election' | 'election' | 'transfer'

/**
 * The state and outgoing messages of one member of one group. The other files in this directory are its transitions.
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
   * Followers and candidates: ticks since the last leader contact or the start of the campaign. Leaders: since the last
   * check-quorum.
   */
  electionElapsed = 0
  heartbeatElapsed = 0
  /** Randomised at each change of term or role, from electionTicks to 2 × electionTicks - 1. */
  electionTimeout = 0

  /** Multiplies the election timeout and the check-quorum interval. At least 1. */
  timeoutFactor = 1

  /** The log is known to match that of this term's leader up to this index. Not used by leaders. */
  agreed: Index = 0

  /** The target of a leadership transfer; proposals are dropped meanwhile (thesis 3.10). */
  transferee: NodeId = 0
  /** A leader accepts no change of the configuration before this index is applied (thesis 4.1). */
  pendingConfIndex: Index = 0
  /** It leads by the initial votes of a new log (`RaftOptions.firstLeader`). */
  leadsFirst = false
  /** Leaders only: bytes of proposals that are not committed yet. */
  uncommittedBytes = 0

  /** Messages that may be sent at once. */
  messages: Message[] = []
  /** Votes and acknowledgements, which wait until the next write of the log is synced. */
  afterAppend: Message[] = []
  readStates: ReadState[] = []
  /** Read requests that wait until an entry of this leader's term is committed (thesis 6.4). */
  deferredReads: Message[] = []

  /** Followers whose next entries are being read from the disk. */
  readonly fetching = new Set<NodeId>()
  /** A campaign that waits for entries from the disk. */
  waitingCampaign: Campaign | undefined
  /** Proposals were accepted, and their appends are sent with the next Ready. */
  unsent = false
  /** The leader's acknowledgement of its own appends, which waits for the next write of the log. */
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

  /** This node's id as etcd/raft logs it. */
  get name(): string {
    return hex(this.id)
  }

  /** Queues a message. Votes and acknowledgements wait for the log's sync; others are sent at once. */
  send(m: Message): void {
    if (m.from === 0) m.from = this.id
    const {type} = m
    // Vote requests and responses already carry their term. Proposals and reads carry none, because a later leader may
    // handle them.
    if (m.term === 0 && !isTermless(type)) m.term = this.term
    if (type === MessageType.MsgAppResp || type === MessageType.MsgVoteResp || type === MessageType.MsgPreVoteResp)
      this.afterAppend.push(m)
    else {
      invariant(m.to !== this.id, 'only responses are sent to oneself', {type})
      this.messages.push(m)
    }
  }
}

export function hex(node: NodeId): string {
  return node.toString(16)
}
