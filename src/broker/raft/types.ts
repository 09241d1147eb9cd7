import type {Index, NodeId, Term} from '../../base/ids.ts'
import type {Random} from '../../base/random.ts'
import type {ConfChange, ConfChangeV2, ConfState, Entry, HardState, Snapshot} from '../../protocol/wal/eraftpb.ts'

/** etcd/raft's message types, by their names in raftpb. */
export const MessageType = {
  MsgHup: 0,
  MsgBeat: 1,
  MsgProp: 2,
  MsgApp: 3,
  MsgAppResp: 4,
  MsgVote: 5,
  MsgVoteResp: 6,
  MsgSnap: 7,
  MsgHeartbeat: 8,
  MsgHeartbeatResp: 9,
  MsgUnreachable: 10,
  MsgSnapStatus: 11,
  MsgCheckQuorum: 12,
  MsgTransferLeader: 13,
  MsgTimeoutNow: 14,
  MsgReadIndex: 15,
  MsgReadIndexResp: 16,
  MsgPreVote: 17,
  MsgPreVoteResp: 18,
  MsgStorageAppend: 19,
  MsgStorageAppendResp: 20,
  MsgStorageApply: 21,
  MsgStorageApplyResp: 22,
  MsgForgetLeader: 23,
} as const
export type MessageType = (typeof MessageType)[keyof typeof MessageType]

/**
 * The storage threads, as recipients of messages in asynchronous mode. etcd/raft uses 2^64 - 1 and 2^64 - 2, which are
 * not safe integers.
 */
export const LOCAL_APPEND_THREAD: NodeId = Number.MAX_SAFE_INTEGER
export const LOCAL_APPLY_THREAD: NodeId = Number.MAX_SAFE_INTEGER - 1

/** A message of the protocol. Fields that a type does not use are 0, empty or undefined. */
export interface Message {
  type: MessageType
  from: NodeId
  to: NodeId
  term: Term
  logTerm: Term
  /** Depends on the type: previous index of MsgApp, last acknowledged one of MsgAppResp, … */
  index: Index
  entries: Entry[]
  commit: Index
  vote: NodeId
  snapshot?: Snapshot
  reject: boolean
  rejectHint: Index
  context?: Uint8Array
  responses?: Message[]
}

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader'

export interface SoftState {
  leader: NodeId
  role: Role
}

export interface ReadState {
  index: Index
  context: Uint8Array
}

/** What the node has to do now, from `ready()`. In synchronous mode `advance()` says that it is done. */
export interface Ready {
  softState?: SoftState
  readStates: ReadState[]
  /** May be sent at once: they do not depend on unsynced state. */
  messages: Message[]
  /**
   * One unit for the log, written and synced together. The messages in `after` are delivered only after that sync:
   * those to this node are stepped into the core, and the others are sent.
   */
  append?: {hardState?: HardState; entries: Entry[]; snapshot?: Snapshot; mustSync: boolean; after: Message[]}
  /** Committed entries, in order. When they are applied, step `done` into the core. */
  apply?: {entries: Entry[]; done: Message}
}

/** Entries for which the log returned `pending`. The node reads them and then calls `entriesFetched`. */
export interface EntriesWanted {
  low: Index
  high: Index
  why: 'send' | 'apply' | 'campaign'
  /** With `send`: the follower that they are for. */
  to?: NodeId
}

/** What the core needs from its log. Every call returns at once, from memory or with `pending`. */
export interface RaftStorage {
  initialState(): {hardState: HardState; confState: ConfState}
  /** The snapshot's index + 1. Entries may exist from here on. */
  firstIndex(): Index
  /** The last entry's index, or the snapshot's when there is no entry. */
  lastIndex(): Index
  /** The term of an entry, or of the snapshot at its index. */
  term(at: Index): Term | 'compacted' | 'unavailable'
  /** Entries low … high - 1, up to `bytesMax` (encoded) but at least one. */
  entries(
    low: Index,
    high: Index,
    bytesMax: number,
    why: EntriesWanted,
  ): Entry[] | 'compacted' | 'unavailable' | 'pending'
  snapshot(): Snapshot | 'pending'
}

export interface RaftOptions {
  id: NodeId
  storage: RaftStorage
  random: Random
  electionTicks: number
  heartbeatTicks: number
  /** The last index that was applied before this start. */
  applied?: Index
  /**
   * The log is new, and every member starts in this term with a vote for this node. It leads without an election, since
   * nothing can have been committed before.
   */
  firstLeader?: NodeId
  preVote: boolean
  checkQuorum: boolean
  asyncStorageWrites: boolean
  /** How many bytes of entries one MsgApp may have; 0: one entry. */
  maxSizePerMessage: number
  /** How many bytes of entries may be handed out and not be applied yet; 0: as `maxSizePerMessage`. */
  maxCommittedSizePerReady: number
  /**
   * How many bytes of proposals may wait to be committed; beyond that, proposals are dropped as `full`. 0: no limit.
   */
  maxUncommittedSize: number
  /** How many appends may be in flight to one follower. */
  maxInflightMessages: number
  /** Bytes of payload in them. Default 0: no limit. */
  maxInflightBytes?: number
  readOnly?: 'safe' | 'lease-based'
  disableProposalForwarding?: boolean
  disableConfChangeValidation?: boolean
  stepDownOnRemoval?: boolean
  /**
   * Accepts a leader's snapshot whose configuration does not include this node yet, because the change that adds it
   * comes later in the log. Otherwise such a snapshot is ignored, as in etcd/raft, whose leaders create a new one for
   * each transfer.
   */
  acceptSnapshotOfOthers?: boolean
  /** Receives every line in the wording of etcd/raft: the node's number in hexadecimal, then what happened. */
  log?: (level: 'DEBUG' | 'INFO' | 'WARN' | 'ERROR', line: string) => void
  /** Also write lines of level DEBUG. */
  debug?: boolean
  /**
   * Appends are sent with the next `ready()`, as one message per follower for all proposals. Otherwise each proposal is
   * sent at once.
   */
  coalesceProposals?: boolean
  /**
   * Followers learn a new commit index from the next append or heartbeat, as in the Raft paper. Otherwise each gets an
   * empty append and responds to it, which doubles the messages per write. The first commit of a term and membership
   * changes are always announced at once.
   */
  piggybackCommit?: boolean
  /**
   * Handles a leader's message without a term as etcd/raft does: a candidate that gets one falls back to term 0.
   * Unsafe, and only for comparisons with etcd/raft. Otherwise such messages are ignored.
   */
  acceptTermless?: boolean
  /** How many bytes an entry counts in the limits above. Default: its size in eraftpb's encoding. */
  entrySize?: (entry: Entry) => number
  /** Decisions that a planted bug may replace; see `raft/parts.ts`. */
  parts?: RaftParts
}

/**
 * Decisions of the core as separate functions, so that a planted bug can replace one. `raft/parts.ts` has the correct
 * ones.
 */
export interface RaftParts {
  /** May a leader commit by counting at `index`, whose entry has `entryTerm`, in its own `term`? (Raft 5.4.2) */
  mayCommit(entryTerm: Term, term: Term): boolean
  /** How many votes make a majority of `voters`. */
  quorum(voters: number): number
  /** The HardState that a node starts with, given the one in its log. */
  startFrom(recovered: HardState): HardState
  /** Is a candidate's log (lastTerm, lastIndex) at least as up to date as ours? (Raft 5.4.1) */
  logUpToDate(candidate: {term: Term; index: Index}, ours: {term: Term; index: Index}): boolean
  /** Does a voter in this state vote for `candidate` in the same term? */
  mayVote(state: {vote: NodeId; leader: NodeId}, candidate: NodeId): boolean
  /** The vote that a node keeps when it becomes a follower again in a term in which it was `role`. */
  voteAsFollower(vote: NodeId, role: Role): NodeId
  /**
   * Does an append start before the commit index? Then its entries are ignored, and the response carries the commit
   * index.
   */
  late(log: FollowerLog, append: {index: Index; logTerm: Term}): boolean
  /**
   * Appends a leader's entries to a follower's log. Returns the last index up to which both logs are the same;
   * undefined when the entry before them differs. (Raft 5.3)
   */
  accept(
    log: FollowerLog,
    append: {index: Index; logTerm: Term; entries: readonly Entry[]; commit: Index},
  ): Index | undefined
  /** The role in which a node starts, given its recovered state. */
  roleAtStart(id: NodeId, recovered: HardState): 'follower' | 'leader'
  /**
   * May a leader begin a change of the configuration? It has applied its log up to `applied`, and the last change may
   * be at `pending`. (thesis 4.1)
   */
  changeMayFollow(pending: Index, applied: Index): boolean
  /** The configuration after a snapshot that contains `inSnapshot`; `own` was in force before. */
  configurationAfter(inSnapshot: ConfState, own: ConfState): ConfState
}

/** The log of a follower that receives an append. */
export interface FollowerLog {
  readonly lastIndex: Index
  readonly committed: Index
  matches(index: Index, term: Term): boolean
  /** Entries low … high - 1, as far as they are in memory. */
  slice(low: Index, high: Index, bytesMax: number, why: EntriesWanted): Entry[] | 'compacted' | 'pending'
  append(entries: readonly Entry[]): void
  commitTo(to: Index): void
  maybeAppend(index: Index, logTerm: Term, entries: readonly Entry[], leaderCommit: Index): Index | undefined
}

export interface ProgressStatus {
  match: Index
  next: Index
  state: 'probe' | 'replicate' | 'snapshot'
  /** Heard from since the last check-quorum. */
  recentActive: boolean
  learner: boolean
  /** Nothing is sent until a response arrives. */
  paused: boolean
  /** The index of the snapshot in flight, or 0. */
  pendingSnapshot: Index
}

export interface RaftStatus {
  id: NodeId
  role: Role
  leader: NodeId
  hardState: HardState
  applied: Index
  lastIndex: Index
  leadTransferee: NodeId
  /** Leaders only. */
  progress?: Map<NodeId, ProgressStatus>
  confState: ConfState
}

/**
 * Why a message was refused: only the node itself may send it, the sender is not a member, or the proposal cannot be
 * appended here.
 */
export type Refused = 'localMessage' | 'unknownPeer' | 'proposalDropped'

export type Dropped = 'noLeader' | 'full' | 'transferring' | 'removed'

/** One member of one Raft group: pure and synchronous. Calls must not be nested. */
export interface RawNode {
  tick(): void
  step(message: Message): Refused | undefined
  campaign(): void
  /**
   * Proposes an entry; `context` describes its data. Index 0: the proposal was forwarded to the leader. When forwarding
   * is off, only a leader accepts proposals.
   */
  propose(data: Uint8Array, context?: Uint8Array): {index: Index} | {dropped: Dropped}
  /**
   * Proposes a configuration change; undefined leaves a joint configuration. If it is not allowed now (another change
   * is pending, or a joint configuration must be left first), it becomes an empty entry.
   */
  proposeConfChange(change: ConfChange | ConfChangeV2 | undefined): {index: Index} | {dropped: Dropped}
  /** Call when a committed entry with a change is applied. Throws ConfChangeError when it does not fit. */
  applyConfChange(change: ConfChange | ConfChangeV2): ConfState
  /**
   * Requests an index that includes every write acknowledged so far. It arrives in `readStates` with this context, or
   * never if the leader changes.
   */
  readIndex(context: Uint8Array): void
  /**
   * Asks the leader to transfer its leadership to `to`. Proposals are dropped as `transferring` for at most one
   * election timeout.
   */
  transferLeader(to: NodeId): void
  /** Lets this follower vote for another candidate at once. */
  forgetLeader(): void
  reportUnreachable(peer: NodeId): void
  reportSnapshot(peer: NodeId, ok: boolean): void
  /**
   * A member has restarted. Entries that it acknowledged may since have been truncated as a torn write, or lost in a
   * rebuild, so a leader discards its acknowledgements until the new process reports its log.
   */
  reportRestarted(peer: NodeId): void
  entriesFetched(want: EntriesWanted): void
  /** Sets the election timeout until it is next randomised. */
  pinElectionTimeout(ticks: number): void
  /** Multiplies the election timeout and the check-quorum interval by this factor (at least 1). */
  waitLonger(factor: number): void
  hasReady(): boolean
  ready(): Ready
  advance(): void
  status(): RaftStatus
  /** It leads, and has applied every membership change. Otherwise a change would become an empty entry. */
  readonly mayChange: boolean
  /** For hot paths: the leader's own table, empty on other nodes. Read it at once and do not keep it. */
  readonly progress: ReadonlyMap<NodeId, ProgressStatus>
  readonly role: Role
  readonly term: Term
  readonly leader: NodeId
  readonly commit: Index
  readonly lastTerm: Term
  readonly lastIndex: Index
  /** The storage matches this log up to this index. After it, the storage may still hold overwritten entries. */
  readonly stableIndex: Index
}
