import type {Removed} from '../contracts/power-loss.ts'
import {type GroupName, METADATA_GROUP, type NodeId, type Offset} from '../base/ids.ts'
import type {Lacks} from '../contracts/capabilities.ts'
import type {EngineContract} from '../contracts/engine.ts'
import type {JournalEvent} from '../contracts/journal.ts'
import type {Layout} from '../contracts/layout.ts'
import type {GroupChange} from '../contracts/node-state.ts'
import type {NodeReading} from '../contracts/supervisor-protocol.ts'
import type {GroupReading, HardStateFound, Place, RecordFound, Undecoded} from '../inspect/reading.ts'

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
  /** The ids of the topics that the node has put aside as deleted; absent: none. */
  putAside?: string[]
  /** Client records by group, in the order of the log; only when asked for. */
  records: RecordFound[]
  /** Client records that may be on this disk but could not be decoded. Their absence from `records` proves nothing. */
  undecoded?: Undecoded[]
}

/** A change of role, term, vote or commit that a node reported without being asked. */
export interface PushedChange extends GroupChange {
  node: NodeId
  incarnation: string
  /** Order of arrival, from 1. */
  number: number
  /** Monotonic clock of the observer, ms. */
  atMs: number
}

/** A fault that was ordered, and whether it was seen to work. */
export interface FaultRecord {
  what: string
  nodes: NodeId[]
  /** When it was ordered. */
  atMs: number
  landed: boolean
  /** When it was seen to work. */
  landedAtMs?: number
  /** When its order had been carried out. */
  doneAtMs?: number
  /** Processes that it ended. */
  ended?: string[]
  /** Of a power loss. Absent in runs of releases that did not record it. */
  removed?: Removed[]
  /** Nodes that it cut off from the others, which therefore cannot lead afterwards. */
  cutOff?: NodeId[]
  /** When it was seen to be over. */
  healedAtMs?: number
  /** It ends by itself after this time. */
  forMs?: number
  /** For damage: the file, and whether the lab has restored it since. */
  file?: string
  restored?: true
  event?: EventNumber
  why?: string
}

/** The end of a process. */
export interface ExitRecord {
  node: NodeId
  incarnation: string
  how: string
  /** It was ordered. */
  asked: boolean
  /** All that was seen is that it does not answer. */
  silent?: true
  /** The lab had wiped or damaged its disk, so exiting is safe behaviour. */
  afterDamage?: true
  /** It could not start, because another program had one of its ports. */
  portTaken?: true
  /** chronik killed it because it did not become ready. `hadQuorum`: enough nodes were running, with no other fault. */
  notStarted?: {hadQuorum: boolean}
  /** The lines of its output that hold the error. */
  error?: string[]
  /** FILE@BYTE of the error, or of its last lines. */
  log?: string
  event?: EventNumber
}

/** A new process of a node, after a restart that was ordered. */
export interface StartRecord {
  node: NodeId
  incarnation: string
  /** The process before it. */
  previous: string
  orderedAtMs: number
  readyAtMs?: number
  /** When it was first seen to follow with every entry that was committed when it came back. */
  caughtUpAtMs?: number
}

/** A client's view of the cluster's metadata through one node. */
export interface MetadataReading {
  node: NodeId
  /** When the question was asked, and when its answer was here. */
  askedAtMs?: number
  atMs: number
  /** The node's answer: name → id and partitions. */
  topics: Record<string, {id: string; partitions: number}>
}

/**
 * A client's order to one node to create a topic, to add partitions to it, or to delete it. It is on record twice: as
 * `open` before it is sent, and with its end.
 */
export interface TopicOrder {
  do: 'create' | 'enlarge' | 'delete'
  name: string
  /** How many the topic has afterwards. */
  partitions: number
  /** The configuration that it is created with. */
  configs?: Record<string, string>
  through: NodeId
  atMs: number
  endedAtMs: number
  /** `info`: it may have happened. */
  result: OperationResult
  error?: string
}

export type OperationResult = 'ok' | 'fail' | 'info' | 'open'

/**
 * One operation of a client: sending one record, reading part of a partition, asking where its log ends or begins
 * (`list`), committing a group's offset, asking for that (`committed`), or deleting the records below an offset
 * (`delete`, Kafka's DeleteRecords).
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
  /** `open`: neither answered nor given up when the history ended; treated as `info`. */
  result: OperationResult
  /**
   * For an acknowledged send, its offset. For a commit: the offset that it writes. For an answered `committed`: the
   * offset, absent when there is none. For a delete: the first offset that may stay.
   */
  offset?: Offset
  /** For an answered delete, or a `list` that asked for it: where the log begins. */
  logStart?: Offset
  error?: string
  /** For a read: the records, in the order in which they came. */
  records?: Array<{offset: Offset; value: string; key?: string}>
  /** For a read: its first offset, and the high watermark in the answer. */
  from?: Offset
  highWatermark?: Offset
  /**
   * For a read of committed records: where it stands afterwards, behind markers and aborted records that it was not
   * shown, and the last stable offset in the answer.
   */
  next?: Offset
  lastStable?: Offset
  /**
   * For a read of a topic that is written in transactions: it shows those that are open or aborted, too. Only checks of
   * transactions look at it.
   */
  uncommitted?: true
  /** It belongs to a topic that is compacted by key: only the newest value of a key has to be there. */
  table?: true
  /** For a send to such a topic; without a `value` it removes the key. */
  key?: string
  /**
   * For a send or a commit: the transaction that it is a part of, by a name that is unique in the run. It ends as that
   * does: `ok` when it was committed, `fail` when nobody asked for that. For a `committed`: the transaction whose
   * outcome the group's coordinator must know by then.
   */
  transaction?: string
  /** For a `committed`: the request had RequireStable. */
  stable?: true
  /** When the commit of its transaction was asked for; absent: never. */
  commitAskedAtMs?: number
  /**
   * The consumer group: for `commit` and `committed`, and for a read by a member, whose partitions are assigned and may
   * change.
   */
  group?: string
  /**
   * For a read: just before it, the partition was assigned to the process anew, or the process itself moved to another
   * offset.
   */
  reassigned?: boolean
  /** One of the final reads, which cover everything from the log start to the high watermark. */
  final?: boolean
  /** For a final read: no broker knows the partition any more, and nobody asked to delete its topic. */
  topicMissing?: true
  /** For a final read: a healed cluster did not serve the partition. The text follows the words "was unreadable". */
  unreadable?: string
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
  /** It led the partition, and responded to reads with errors. */
  failedAsLeader?: true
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
  /** Present when others took enough: the partitions that took no write. `acknowledged` is then one too few. */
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
}

/** What one check is given. */
export interface Evidence extends EvidenceSet {
  /** The faults of the whole run, where `faults` has only those of the check's step. */
  runFaults?: FaultRecord[]
}

/** What an acknowledgement promises. With no field set: acks=all means fsynced on a majority of the replicas. */
export interface DurabilityPromise {
  /** The copies are on every in-sync replica, and on at least this many. */
  inSyncMin?: number
  /** The copies are in page caches only, except in these topics. `setting` would fsync them first. */
  unsynced?: {setting: string; exceptTopics: string[]}
  /** When the log start offset becomes durable: periodically, but not right after a start. */
  logStartCheckpoint?: {everyMs: number; firstAfterMs: number}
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
  }
}

/** What checks need to know of the engine and the cluster. */
export interface About extends Layout {
  /** Members of the cluster. */
  nodes: NodeId[]
  quorum: number
  /** How many replicas each topic has that the load writes to. */
  replicas: number
  /** Time limits, ms. */
  leaderWithinMs: number
  /**
   * Do unsynced bytes really disappear at a crash (power loss)? Only then can it be judged whether something was
   * synced.
   */
  losesUnsynced: boolean
  promise?: DurabilityPromise
  /** Faults were injected that the evidence does not list, as in the simulator. */
  faultsUnrecorded?: true
  /** Only the operations on this topic are checked. */
  topic?: string
  /** The first copies of all disks are from the same moment, when every node was dead. */
  oneMoment?: true
  /** The group with topics and brokers, and how the engine's state may change; undefined: the embedded broker. */
  engine?: Pick<EngineContract, 'metadataGroup' | 'rules'>
  /** What this cluster does not offer. A check that needs one of these is not applicable. */
  lacks?: Lacks
  /**
   * Present for attached clusters: what would supply evidence that is missing, by kind of evidence or by `told` (what a
   * recovery found). Checks without their evidence are unknown. Older runs also list the ids of undecidable checks.
   */
  lacking?: Partial<Record<string, string>>
}

export function metadataGroupOf(about: About): GroupName {
  return about.engine?.metadataGroup ?? METADATA_GROUP
}
