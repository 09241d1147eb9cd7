import {hasPartitionGroups, type Lacks} from '../base/contracts/capabilities.ts'
import type {GroupReading, HardStateFound, Place, RecordFound, Undecoded} from '../base/contracts/disk-reading.ts'
import type {EngineContract} from '../base/contracts/engine.ts'
import type {JournalEvent} from '../base/contracts/journal.ts'
import type {Layout} from '../base/contracts/layout.ts'
import type {GroupChange} from '../base/contracts/node-state.ts'
import type {Removed} from '../base/contracts/power-loss.ts'
import type {NodeReading} from '../base/contracts/supervisor-protocol.ts'
import type {CpuWaits} from '../base/cpu-waits.ts'
import type {GroupName, NodeId, Offset} from '../base/ids.ts'
import type {LogRecording} from './raft/recording.ts'

export type {GroupReading, HardStateFound, Place, RecordFound}

/** Number of a line in events.jsonl, from 1. */
export type EventNumber = number

/** One data directory, read from a copy that was taken while its node was dead. */
export interface DiskReading {
  node: NodeId
  /** The folder of the copy in the run folder. */
  dir: string
  /** The process that had died before the copy; empty when the node was alive. */
  after: string
  /** When the copy began: everything acknowledged before has to be in it. */
  copiedAtMs: number
  groups: GroupReading[]
  /** The ids of the topics that the node has marked as deleted; absent: none. */
  putAside?: string[]
  /** Client records by group, in the order of the log; only when asked for. */
  records: RecordFound[]
  /** Client records that may be on this disk but could not be decoded. Their absence from `records` proves nothing. */
  undecoded?: Undecoded[]
}

/** A change of role, term, vote or commit that a node pushed to the supervisor. */
export interface PushedChange extends GroupChange {
  node: NodeId
  incarnation: string
  /** Order of arrival, from 1. */
  number: number
  /** Monotonic clock of the observer, ms. */
  atMs: number
}

/** A requested fault, and whether it was observed to take effect. */
export interface FaultRecord {
  what: string
  nodes: NodeId[]
  /** When it was requested. */
  atMs: number
  landed: boolean
  /** When it was observed to take effect. */
  landedAtMs?: number
  /** When the action completed. */
  doneAtMs?: number
  /** Processes that it ended. */
  ended?: string[]
  /** What a power loss has removed. Absent: the fault may have removed anything, as a wipe does. */
  removed?: Removed[]
  /**
   * Of the power loss of a crash state, for every node, also those that were only killed: the trace proves that its
   * disk still holds everything that was acknowledged up to this time. `isUnlocated`: the trace does not show where the
   * values are stored, so it proves only that the disk holds what the node had written by then.
   */
  kept?: Array<{node: NodeId; untilMs: number; isUnlocated?: boolean}>
  /** Of a power loss: the fsyncs of all nodes had been held since this time. `wasHit`: one of them was waiting. */
  heldSyncs?: {fromMs: number; wasHit: boolean}
  /** Nodes that it cut off from the others, which therefore cannot lead afterwards. */
  cutOff?: NodeId[]
  /** When it was observed to be over. */
  healedAtMs?: number
  /** It ends by itself after this time. */
  forMs?: number
  /** For damage: the file, and whether the lab has restored it since. */
  file?: string
  restored?: true
  restoredAtMs?: number
  event?: EventNumber
  why?: string
}

/** The end of a process. */
export interface ExitRecord {
  node: NodeId
  incarnation: string
  how: string
  /** The exit was requested. */
  asked: boolean
  /** No exit was observed; the node only stopped responding. */
  silent?: true
  /** The lab had wiped or damaged its disk, so exiting is safe behaviour. */
  afterDamage?: true
  /** It had received an injected disk error, on which it may exit deliberately. */
  afterDiskError?: true
  /** It ended with a segmentation fault or a runtime error. */
  crashed?: true
  /** It could not start, because another program had one of its ports. */
  portTaken?: true
  /** chronik killed it because it did not become ready. `hadQuorum`: enough nodes were running, with no other fault. */
  notStarted?: {hadQuorum: boolean}
  /** The lines of its output that hold the error. */
  error?: string[]
  /** The file and line of its panic, such as `raft.go:937`, unless `error` has them. */
  location?: string
  /** The innermost functions of its stack, as in `save < compact < main`. */
  callPath?: string
  /** When an exit that was not requested was observed. */
  atMs?: number
  /** FILE@BYTE of the error, or of its last lines. */
  log?: string
  event?: EventNumber
}

/** A new process of a node, after a requested restart. */
export interface StartRecord {
  node: NodeId
  incarnation: string
  /** The process before it. */
  previous: string
  orderedAtMs: number
  readyAtMs?: number
  /** When the lab began to wait for it to catch up. */
  awaitedAtMs?: number
  /** When it was first observed with every entry that was committed at its start. */
  caughtUpAtMs?: number
}

/** A client's view of the cluster's metadata through one node. */
export interface MetadataReading {
  node: NodeId
  /** When the request was sent, and when its response arrived. */
  askedAtMs?: number
  atMs: number
  /** The node's response: name → id and partitions. */
  topics: Record<string, {id: string; partitions: number}>
}

/**
 * A client's request to one node to create a topic, add partitions to it, or delete it. It is recorded twice: as `open`
 * before it is sent, and with its result.
 */
export interface TopicOrder {
  do: 'create' | 'enlarge' | 'delete'
  name: string
  /** The number of partitions afterwards. */
  partitions: number
  /** The configuration that it is created with. */
  configs?: Record<string, string>
  /** 0: no single request. A defined workload may delete the topic or its replicas at any time from `atMs`. */
  through: NodeId
  atMs: number
  endedAtMs: number
  /** `info`: it may have happened. */
  result: OperationResult
  error?: string
}

export type OperationResult = 'ok' | 'fail' | 'info' | 'open'

/**
 * One client operation: send a record, read part of a partition, fetch its start or end offset (`list`), commit a
 * group's offset, fetch that offset (`committed`), or delete the records below an offset (`delete`, Kafka's
 * DeleteRecords).
 */
export interface Operation {
  /** Number in history.jsonl, from 1. */
  number: number
  /** A producer or consumer; after an `info` it continues as a new one. */
  process: string
  do: 'send' | 'read' | 'list' | 'commit' | 'committed' | 'delete'
  topic: string
  partition: number
  /** For a send: unique in the run. */
  value?: string
  acks?: -1 | 0 | 1
  idempotent?: boolean
  invokedAtMs: number
  endedAtMs?: number
  /** `open`: still pending when the history ended; treated as `info`. */
  result: OperationResult
  /**
   * For an acknowledged send: its offset. For a commit: the offset that it writes. For a completed `committed`: the
   * offset, absent if there is none. For a delete: the first offset to keep.
   */
  offset?: Offset
  /** For a completed delete, or a `list` that requested it: the log start offset. */
  logStart?: Offset
  error?: string
  /** For a read: the records, in the order in which they came. */
  records?: Array<{offset: Offset; value: string; key?: string}>
  /** For a read: its first offset, and the high watermark in the response. */
  from?: Offset
  highWatermark?: Offset
  /**
   * For a `read_committed` read: the next offset to fetch, past markers and aborted records, and the last stable offset
   * in the response.
   */
  next?: Offset
  lastStable?: Offset
  /** For a read of a transactional topic: it includes open and aborted transactions. Only transaction checks use it. */
  uncommitted?: true
  /** It belongs to a topic that is compacted by key: only the newest value of a key has to be there. */
  table?: true
  /** For a send to such a topic; without a `value` it removes the key. */
  key?: string
  /**
   * For a send or a commit: the name of its transaction, unique in the run. It has the transaction's result: `ok` if
   * committed, `fail` if no commit was requested. For a `committed`: the transaction whose outcome the group's
   * coordinator must know by then.
   */
  transaction?: string
  /** For a `committed`: the request had RequireStable. */
  stable?: true
  /** When the commit of its transaction was requested; absent: never. */
  commitAskedAtMs?: number
  /**
   * The consumer group: for `commit` and `committed`, and for a read by a member, whose partitions are assigned and may
   * change.
   */
  group?: string
  /** For a read that was sent to one node without asking which node leads: that node. */
  node?: NodeId
  /** For a read: the partition was reassigned to the process just before it, or the process sought another offset. */
  reassigned?: boolean
  /** One of the final reads, which cover everything from the log start to the high watermark. */
  final?: boolean
  /** For a final read: no broker knows the partition, although no client deleted its topic. */
  topicMissing?: true
  /** For a final read: a healed cluster did not serve the partition. The text follows the words "was unreadable". */
  unreadable?: string
}

/**
 * One call of a defined workload's client. As in Jepsen, `fail` has had no effect, and `info` may have one at any time.
 */
export interface Call {
  /** In the order of invocation, from 1. */
  number: number
  workload: string
  process: string
  /** The method. */
  f: string
  request: unknown
  /** The only broker that its client was given. */
  node?: NodeId
  /** The node that was made the leader for it. */
  leader?: NodeId
  invokedAtMs: number
  endedAtMs: number
  result: 'ok' | 'fail' | 'info'
  value?: unknown
  error?: string
  /** It is part of the final read. */
  final?: true
  /** The client has no such method. */
  unsupported?: true
  /** It is the last of the attempts that failed for this long, in the final read of a healed cluster. */
  unavailableMs?: number
}

/** `client`: through the node's client port, where the broker may forward reads to its leader. */
export type ReplicaSource = 'node' | 'disk' | 'leader' | 'client'

/** An offset at which a replica differs from the final read. An absent value: there is no record. */
export interface ReplicaDifference {
  offset: Offset
  value?: string
  final?: string
}

/** One replica of a partition, compared with the final read from `from` up to `end`. */
export interface ReplicaReading {
  node: NodeId
  group: GroupName
  atMs: number
  from: Offset
  end: Offset
  /** Absent if it could not be read; `unread` then says what the node does, such as `is down`. */
  source?: ReplicaSource
  unread?: string
  /** It is unread because its node does not run, although the cluster was healed. */
  isDown?: true
  /** It led the partition, and responded to reads with errors. */
  failedAsLeader?: true
  /** It lacks only records at its end. */
  isBehind?: boolean
  /** The first of `differing` differences. */
  differences: ReplicaDifference[]
  differing: number
}

/** A period in which writes had to be acknowledged. */
export interface WindowRecord {
  what: string
  fromMs: number
  toMs: number
  acknowledged: number
  wanted: number
  /**
   * The partitions that acknowledged no write, although others acknowledged enough. `acknowledged` is then one too few.
   */
  idle?: GroupName[]
  /** The wait was shortened, so a shortfall proves nothing. */
  shortened?: true
}

/** All evidence that checks may use. A lab collects it, and checks only read it. */
export interface EvidenceSet {
  disks: DiskReading[]
  readings: NodeReading[]
  changes: PushedChange[]
  events: JournalEvent[]
  history: Operation[]
  faults: FaultRecord[]
  exits: ExitRecord[]
  starts: StartRecord[]
  metadata: MetadataReading[]
  topicOrders: TopicOrder[]
  windows: WindowRecord[]
  replicas: ReplicaReading[]
  calls: Call[]
  recordings: LogRecording[]
}

/** What one check is given. */
export interface Evidence extends EvidenceSet {
  /** The faults of the whole run, where `faults` has only those of the check's step. */
  runFaults?: FaultRecord[]
  /** Likewise for `starts`. */
  runStarts?: StartRecord[]
  /** They extend every limit that a check compares with recorded times. Absent: the run never waited for a CPU. */
  cpuWaits?: CpuWaits
}

/** What an acknowledgement promises. With no field set: acks=all means fsynced on a majority of the replicas. */
export interface DurabilityPromise {
  /** The copies are on every in-sync replica, and on at least this many. */
  inSyncMin?: number
  /** The copies are in page caches only, except for these topics or for votes. `setting` would fsync them first. */
  unsynced?: {setting: string; exceptTopics: string[]; exceptVotes?: true}
  /** When the log start offset becomes durable: periodically, but not right after a start. */
  logStartCheckpoint?: {everyMs: number; firstAfterMs: number}
  /** The commit index of a cluster's only member promises nothing about the entries that it has not yet applied. */
  loneLeaderCommitsEarly?: true
  /** acks=1 promises as much as acks=all. */
  coversAcks1?: true
  /** No setting permits an acks=all record to be lost with one node's data, and acks=1 promises nothing. */
  survivesOneNode?: true
}

export function emptyEvidence(): EvidenceSet {
  return {
    disks: [],
    readings: [],
    changes: [],
    events: [],
    history: [],
    faults: [],
    exits: [],
    starts: [],
    metadata: [],
    topicOrders: [],
    windows: [],
    replicas: [],
    calls: [],
    recordings: [],
  }
}

/** What checks need to know of the engine and the cluster. */
export interface About extends Layout {
  /** A deadline has taken steps or faults from the run, so its work is open, whatever the checks say. */
  isCutShort?: true
  /** Members of the cluster. */
  nodes: NodeId[]
  quorum: number
  /** How many replicas each topic has that the load writes to. */
  replicas: number
  /** Time limits, ms. */
  leaderWithinMs: number
  /** Does a crash discard unsynced bytes (power loss)? Only then can a missing fsync be detected. */
  losesUnsynced: boolean
  promise?: DurabilityPromise
  /** Faults were injected that the evidence does not list, as in the simulator. */
  faultsUnrecorded?: true
  /** Only the operations on this topic are checked. */
  topic?: string
  /** The first copies of all disks are from the same moment, when every node was dead. */
  oneMoment?: true
  /** The group with topics and brokers, how the engine's state may change, and what its nodes report. */
  engine: Pick<EngineContract, 'metadataGroup' | 'rules' | 'offers'>
  /** What this cluster does not offer. A check that needs one of these is not applicable. */
  lacks?: Lacks
  /**
   * Present for attached clusters: what would supply evidence that is missing, by kind of evidence or by `told` (what a
   * recovery found). Checks without their evidence are unknown.
   */
  lacking?: Partial<Record<string, string>>
}

/** The partitions are no Raft groups that the nodes report, so only the frames of their logs are known. */
export function hasOpaqueTopics(about: About): boolean {
  return !hasPartitionGroups(about.engine)
}

/** Are the disks read only through the items of a `disk` function, which say nothing about batches and fsyncs? */
export function readsItemsOnly({lacks}: About): boolean {
  return (lacks?.['disk-details'] ?? lacks?.['disk-entries']) !== undefined
}

export function metadataGroupOf(about: About): GroupName {
  return about.engine.metadataGroup
}

/** The evidence for a verdict. */
export type Cite =
  /** A location on a disk. `file` is relative to the run folder if a copy was taken; `bytes` is 0 if unknown. */
  | {kind: 'place'; node?: number; file: string; at: number; bytes: number; note?: string}
  /** A line of events.jsonl. */
  | {kind: 'event'; event: EventNumber; note?: string}
  /** An operation of history.jsonl. */
  | {kind: 'operation'; operation: number; note?: string}
  /** A status response of a node. */
  | {kind: 'reading'; node: number; incarnation: string; source: string; pushed: boolean; note?: string}
