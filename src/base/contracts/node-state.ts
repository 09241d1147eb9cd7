import type {GroupName, Index, NodeId, Offset, Term} from '../ids.ts'

/** The result of a group's recovery in this incarnation of the node. It never changes afterwards. */
export interface RecoveryReport {
  group: GroupName
  /** The HardState that was recovered; all 0 for a group that was created by this process. */
  term: Term
  vote: NodeId
  commit: Index
  /** The snapshot after which the log begins; index 0 when there is none. */
  snapshotIndex: Index
  snapshotTerm: Term
  firstIndex: Index
  lastIndex: Index
  /** Entries in the recovered log. */
  entries: number
  /** Valid records in all segments. */
  records: number
  /** What was truncated, and why; `kept` is a copy of it, absent if the disk was full. */
  cuts: Array<{file: string; at: number; bytes: number; why: string; kept?: string}>
  /** The segment files in order, with their size after recovery. */
  files: Array<{file: string; bytes: number}>
  /** This process created the group. */
  born: boolean
}

/** A line of a node's log. */
export interface LogLine {
  at: number
  bytes: number
  /** The time at the beginning of the line, if there is one. */
  wallMs?: number
}

/**
 * The state of the current incarnation according to its log, for nodes that report it nowhere else. Fields that were
 * not logged are absent.
 */
export interface LoggedState {
  file: string
  /** Length of the log when it was read. */
  bytes: number
  /** The first line of this incarnation's recovery, and the number of recoveries in the log. */
  began: LogLine
  recoveries: number
  /** The last line with a time. */
  ended?: LogLine
  group: GroupName
  /** `isVoteLater`: the vote was reported later in the same term, so the node may have cast it since. */
  hardState?: LogLine & {term: Term; vote?: NodeId; commit?: Index; isVoteLater?: true}
  entries?: LogLine & {entries?: number; firstIndex?: Index; lastIndex: Index}
  /** Damage that the node found and truncated: FILE@BYTE. */
  cuts?: Array<LogLine & {place: string}>
  /** Terms in which the node logged, after its recovery, that it became leader. */
  leaderships: Array<LogLine & {term: Term}>
}

/** A group that the node refused to open. */
export interface RefusedGroup {
  group: GroupName
  file: string
  at: number
  why: string
}

export type RoleWord = 'follower' | 'pre-candidate' | 'candidate' | 'leader'

/** The voters and learners of the current configuration. */
export interface MembersInForce {
  voters: NodeId[]
  /** In a joint configuration: the old voters, whose majority is needed too. */
  votersOutgoing?: NodeId[]
  learners?: NodeId[]
}

/** The current state of one Raft group on one node. */
export interface GroupState extends MembersInForce {
  group: GroupName
  /** For partitions: the id of the topic, 32 hex digits, or the engine's id of the group. Absent: not reported. */
  topicId?: string
  role: RoleWord
  /** 0: not known. */
  leader: NodeId
  term: Term
  /** 0: none. Absent: not reported. */
  vote?: NodeId
  commit: Index
  applied: Index
  firstIndex: Index
  lastIndex: Index
  /**
   * What the engine's `state` has left out. Without `commit`, that and `applied` are 0. Without `lastIndex`, that and
   * `synced` equal `commit`.
   */
  unreported?: Array<'commit' | 'lastIndex'>
  /** The term of the last entry. Absent: not reported. */
  lastTerm?: Term
  /** The last index that this node has fsynced. */
  synced: Index
  /**
   * The term of the fsynced HardState. `term` may be higher, but has then not been sent to any peer, and a crash may
   * lose it. Absent: not reported.
   */
  syncedTerm?: Term
  /**
   * For a node that may report a term before it is stored: the highest term that this process is known to have acted
   * on, or 0. Only that term, and its vote in it, must survive a crash.
   */
  actedTerm?: Term
  /** Leaders only: the last index that each follower acknowledged. */
  match?: Record<number, Index>
  /**
   * The leader has applied an entry of its own term, and holds a lease: a quorum responded so recently that no other
   * node can lead. While nodes are starved of CPU, it stays true until a quorum stops responding.
   */
  serving: boolean
  /**
   * The log was lost and is being rebuilt from the other replicas. Until it has what they had at the start of the
   * rebuild, this node neither votes nor campaigns.
   */
  rebuilding?: true
  /** The group is idle, and its replicas have agreed to suspend heartbeats. */
  asleep?: true
  /** A reassignment removed this replica. The node keeps its log, but gets no new entries. */
  former?: true
  /** SHA-256 (hex) of the applied state, if the state machine has one. */
  stateHash?: string
  /** An only voter that has restarted: its states at the last indexes of the log that it recovered. */
  replayed?: AppliedState[]
  /** Absent for engines that report it only in their log (`LoggedState`). */
  recovery?: RecoveryReport
  /** For engines whose state is polled. */
  firstObserved?: FirstObserved
}

export interface AppliedState {
  applied: Index
  stateHash: string
}

/** The first response of a process. Since its recovery it may have voted, or learned a higher term. */
export interface FirstObserved {
  term: Term
  vote?: NodeId
  commit?: Index
  lastIndex?: Index
  /** No message of a peer had reached the process yet. */
  isBeforePeers?: true
}

/** A topic partition as one node sees it. */
export interface PartitionState {
  topic: string
  partition: number
  /** 0: not known. */
  leader: NodeId
  epoch: Term
  replicas: NodeId[]
  isr: NodeId[]
  /** Of the local replica; absent when this node has none. */
  highWatermark?: Offset
  logEndOffset?: Offset
  logStartOffset?: Offset
}

/** Group commit statistics of one node since its start, for the logs that it has now. */
export interface WalFigures {
  profile: string
  /**
   * Batches written, each with one sync; the entries and bytes in them; and how long (ms) their writes and syncs took.
   */
  batches: number
  writes: number
  bytes: number
  syncMs: number
  /** Entries that wait for a batch, and batches that are being written. */
  waiting: number
  running: number
}

/** The response to `state` on a node's control socket. */
export interface NodeLive {
  node: NodeId
  clusterId: string
  directoryId: string
  /** A random id of this process of the node: 16 hex digits. */
  incarnation: string
  pid: number
  /** Increases with every change that is sent to watchers. */
  sequence: number
  uptimeMs: number
  /** The node's monotonic clock at this reading, ms. */
  monotonicMs: number
  kafka: {host: string; port: number}
  raft: {host: string; port: number}
  groups: GroupState[]
  refused: RefusedGroup[]
  partitions: PartitionState[]
  /** The topics in the metadata. */
  topics: Array<{name: string; id: string; partitions: number}>
  /** Its broker did not respond: `topics` and `partitions` are not known, rather than empty. */
  topicsUnknown?: true
  connections: number
  /** Absent for engines that do not report it. */
  wal?: WalFigures
  /** Milliseconds since the last message from each peer; absent for peers that have sent none. */
  heardMs?: Record<number, number>
  /** The number of brokers in its Metadata response; see the rule `brokersStandAlone`. */
  brokersNamed?: number
  /** Present if its engine reports only this, and no Raft state. */
  isLeader?: boolean
  residentBytes: number
}

/** A response without its clocks and counters, which advance although the node's state stays the same. */
export function withoutMeasurements(live: NodeLive): Partial<NodeLive> {
  const {sequence, uptimeMs, monotonicMs, connections, wal, heardMs, residentBytes, ...state} = live
  return state
}

/**
 * Sent to watchers when a group of this node changed its role, leader, term, vote, commit or members, or synced more of
 * what is committed.
 */
export interface GroupChange {
  sequence: number
  monotonicMs: number
  wallMs: number
  group: GroupName
  topicId?: string
  role: RoleWord
  leader: NodeId
  term: Term
  vote?: NodeId
  commit: Index
  applied: Index
  lastIndex: Index
  unreported?: GroupState['unreported']
  lastTerm?: Term
  synced: Index
  syncedTerm?: Term
  actedTerm?: Term
  serving: boolean
  /** The voters that elected it, when it has just become leader. */
  votes?: NodeId[]
  /** The members, when they have changed. */
  members?: MembersInForce
}

/** The partitions of this node that have no leader, or whose ISR lacks it, by its own report. */
export function outOfSync({node, partitions}: NodeLive): PartitionState[] {
  return partitions.filter(p => p.replicas.includes(node) && (p.leader === 0 || !p.isr.includes(node)))
}

/** Is the node known to be an in-sync replica of every partition that it holds? */
export function isInSync(live: NodeLive): boolean {
  return !live.topicsUnknown && outOfSync(live).length === 0
}
