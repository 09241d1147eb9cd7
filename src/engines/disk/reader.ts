// The one interface through which chronik reads disks. decoded.ts implements it for a `disk` function. A reader
// that implements it directly can add the optional members, which give more detail or more speed.
import type {GroupName, Index, NodeId} from '../../base/ids.ts'
import type {DecodedRecord} from '../../protocol/kafka/decoded-records.ts'
import type {
  BrokerId,
  DiskEntry,
  DiskFile,
  DiskList,
  DiskProblem,
  DiskRecord,
  DiskState,
  FileChange,
  FilePosition,
  NextStart,
  NextStep,
} from '../api.ts'
import type {EvidenceReader} from './evidence-reader.ts'
import type {ReadCache} from './read-cache.ts'
import type {CheckedFile, Comparison} from './results.ts'

export interface DiskReader<Log extends DecodedLog = DecodedLog> {
  /** The name of the log with the cluster's metadata. */
  readonly metadataGroup: GroupName
  /** Whether a directory or file holds logs in this format. */
  recognises(path: string): boolean
  /** Whether it is the whole directory of one node. Default: `recognises`. */
  isNode?(path: string): boolean
  /**
   * The logs in a node's directory as chronik keeps it, or in a copy of that. Throws if the files cannot be
   * decoded. Only a caller that knows every change of the directory may pass a `cache`.
   */
  logsOfNode(nodeDir: string, only?: GroupName, cache?: ReadCache): Log[]
  /** The same for a path that a user has named: a node's directory, the broker's own, a part of that, or one file. */
  logsAt(path: string, only?: GroupName): Log[]
  /** `logsAt` also reads a folder with several nodes, and names the `owner` of each log. */
  readsFoldersOfNodes?: boolean
  /** Without `--topic`, a directory stands for its metadata log, as a node does. Default: for all of its logs. */
  prefersMetadata?: boolean
  /**
   * Replaces the check of the items and `files` of each log, for a format whose files must be checked against each
   * other. `hint` completes a command for the nodes' cluster, or withholds it if they have none.
   */
  checkFiles?(
    replicas: ReadonlyArray<Replica<Log>>,
    hint: (command: string) => string | undefined,
  ): Promise<CheckedFile[]>
  /** Replaces the comparison of items. It gets all the logs that will be compared. */
  comparer?(all: ReadonlyArray<Replica<Log>>): Promise<Comparer<Log>>
  /** Replaces the evidence that the checks derive from items. */
  evidence?: EvidenceReader
}

export interface Comparer<Log extends DecodedLog = DecodedLog> {
  /** Compares each pair of the replicas of one log. */
  compare(replicas: ReadonlyArray<Replica<Log>>): Promise<Comparison[]>
}

/** A log on one of the nodes or paths that a user has named. */
export interface Replica<Log extends DecodedLog = DecodedLog> {
  log: Log
  /** The name of its node or path in the output. */
  label: string
  /** Absent for a path. */
  node?: NodeId
  /** The directory or file that was read. */
  path: string
}

/** What a reader needs to know about the engine whose files it reads. */
export interface Naming {
  metadataGroup: GroupName
  /** The node that has this id or address. Undefined if chronik did not name that node. */
  nodeOf(id: BrokerId): NodeId | undefined
}

export type Position = Required<FilePosition>

/** `vote` is a node number, and 0 for none. `voteId` replaces it for a node that chronik did not name. */
export type DecodedHardState = Position & {term: number; vote: NodeId; voteId?: BrokerId; commit?: number}

export type DecodedItem = Position & {detail?: ItemDetail} & (
    | ({kind: 'Entry' | 'Snapshot' | 'SnapshotMarker'} & DiskEntry & EntryFields)
    | ({kind: 'Record'} & DiskRecord)
    | ({kind: 'Problem'} & DiskProblem)
    | ({kind: 'HardState'} & DecodedHardState)
    | {kind: 'Metadata'; summary: string}
  )

interface EntryFields {
  /** For a batch, which holds the indexes from `index` to this one. */
  lastIndex?: Index
  /** The snapshot came from a leader, and replaces the whole log. */
  isInstalled?: boolean
}

/** What a reader knows about an item beyond the fields that all formats share. */
export interface ItemDetail {
  /** The format's own name for this kind of item, such as `BatchMark`. */
  readonly name: string
  /** Replaces the description that chronik makes from the item's fields. */
  readonly description: string
  /** The stored checksum, as 8 hex digits. For a problem, it is the wrong one. */
  readonly checksum?: string
  /** The bytes of the file that hold its `content`. */
  readonly payload?: Range
  /** For an item that begins a write: the bytes that were written together. */
  readonly write?: Range
  /** The number of Kafka records in a batch. */
  readonly recordCount?: number
  /** A property that the last line of `wal dump` counts. */
  readonly remark?: string
  /** Further fields by name, each of which is shown on a line of its own. */
  readonly fields?: ReadonlyArray<readonly [name: string, value: string]>
  /** Its row of `wal dump --json`. */
  json(owner: {node?: NodeId; group: GroupName}): Record<string, unknown>
  /**
   * Decodes the Kafka records in it. Unless `all` is set, it may leave out those that are too many to list. The item
   * in the result says what the decoding has shown. The records are valid until the next item is read.
   */
  decode?(all: boolean): Promise<{item: DecodedItem; records: DecodedRecord[]}> | undefined
}

export interface Range {
  at: number
  bytes: number
}

export type DecodedFile = (Position & {kind: 'File'} & DiskFile) | (DecodedItem & {kind: 'Problem'})

/** Files are relative to the path that was read. A reader may decode them only when a field is used. */
export interface DecodedLog extends LogDetails {
  group: GroupName
  hardState?: DecodedHardState
  hardStateProblem?: Position & DiskProblem & {isUnreadable?: boolean}
  /** See `DiskLog.id`. */
  id?: string
  lifetime?: DiskState['lifetime']
  /** These four are about the whole node, and only its first log has them. */
  nextStart?: NextStart
  whyUndecided?: string
  nextSteps?: readonly NextStep[]
  /** See `DiskState.isUnused`. It takes an absolute path. */
  isUnused?(file: string): boolean
  /** See `DiskLog.files`. It can be iterated once. */
  files?: Iterable<DecodedFile>
  /** Snapshots, entries and records, in this order. It can be iterated once. */
  items: Iterable<DecodedItem>
  /** `items` without their summaries, contents and values, which is faster. Iterate only one of the two. */
  itemsWithoutContents?: Iterable<DecodedItem>
  /** The same items as separate lists. Each is absent if the reader does not give it. Iterate these or `items`. */
  snapshots?: DiskList<DecodedItem>
  entries?: DiskList<DecodedItem>
  records?: DiskList<DecodedItem>
  /** See `DiskLog.hasChecksums`. */
  hasChecksums?: boolean
  /** See `DiskLog.entriesFrom`. */
  entriesFrom?(position?: {file: string; at: number}): Iterable<DecodedItem>
  /** See `DiskLog.isAffectedBy`. */
  isAffectedBy?(change: FileChange): boolean
  /** `isAffectedBy` is known to be right, so its answers are not checked by further readings. */
  isTrusted?: boolean
}

/** What a reader may know about a log beyond the fields of a `disk` function. */
export interface LogDetails {
  /** The name of its folder, if nothing else names the log. A copy of the folder may have another name. */
  folderName?: string
  /** For a path that may hold several nodes: the directory of this log's node, and the broker's own id. */
  owner?: {dir: string; id?: number}
  /** Its entries are Kafka's batches, numbered by offset. */
  hasOffsets?: boolean
  /** It is a folder of other files. It is checked and dumped, but has no replicas. */
  isAuxiliary?: boolean
  /** Why a log of this kind never has a HardState. */
  whyNoHardState?: string
  /** The files of `entries`, oldest first. `entriesFrom` then gives the same items as `entries`, from any file on. */
  segments?: ReadonlyArray<{file: string; bytes: number}>
  /** What the files beside the log say: the last index of its snapshot, and the commit index. */
  checkpoint?: {snapshot?: Index; commit?: Index}
  /** `wal dump --at` shows the items before and after the one that is asked for. */
  showsNeighbours?: boolean
  /** Lists the files again. Without it, chronik asks the reader for the log again. */
  reopen?(): DecodedLog
  /** A value that changes whenever its files do. */
  version?(): string
  /** The fields of `hardstate --json` in place of the usual `disk` and `damage`, and a note for the table. */
  describeHardState?(): {json: object; note?: string}
  /** The damage as a recovery would judge it, which single items cannot show. */
  judgeDamage?(): Array<Position & DiskProblem>
  /** `wal dump` shows these files one by one, in place of the log. */
  dumpedFiles?(): DumpedFile[]
  /** With the reason why the list may be wrong. Undefined for a log that cannot have transactions. */
  openTransactions?(): Promise<{open: OpenTransaction[]; incomplete?: string; json: object} | undefined>
}

export interface DumpedFile {
  file: string
  /** The format's name for this kind of file. */
  kind: string
  /** Returns a log, or else the decoded content of the file, or why it is invalid. Throws if it cannot be read. */
  open(): {log: DecodedLog} | {content: object | string}
}

export interface OpenTransaction {
  producerId: number
  producerEpoch: number
  /** Unknown if retention has deleted the first batch. */
  startTimestamp?: number
  /** For a data partition. The lowest `firstOffset` is its last stable offset. */
  firstOffset?: number
  lastOffset?: number
  /** For a partition of `__transaction_state`. */
  transactionalId?: string
  state?: string
  partitions?: string[]
}
