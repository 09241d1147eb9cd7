// The one interface through which chronik reads disks. decoded-disk.ts implements it for a `disk` function.
import type {GroupName, NodeId} from '../base/ids.ts'
import type {
  BrokerId,
  DiskEntry,
  DiskFile,
  DiskList,
  DiskProblem,
  DiskRecord,
  DiskState,
  FilePosition,
  NextStart,
  NextStep,
} from './api.ts'

export interface DiskReader {
  /** Whether a directory or file holds logs in this format. */
  recognises(path: string): boolean
  /**
   * The logs in a node's directory as chronik keeps it, or in a copy of that. The first is that of the metadata, unless
   * `only` names another. Throws if the files cannot be decoded.
   */
  logsOfNode(nodeDir: string, only?: GroupName): DecodedLog[]
  /** The same for a path that a user has named: a node's directory, the broker's own, a part of that, or one file. */
  logsAt(path: string, only?: GroupName): DecodedLog[]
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

export type DecodedItem = Position &
  (
    | ({kind: 'Entry' | 'Snapshot' | 'SnapshotMarker'} & DiskEntry)
    | ({kind: 'Record'} & DiskRecord)
    | ({kind: 'Problem'} & DiskProblem)
    | ({kind: 'HardState'} & DecodedHardState)
    | {kind: 'Metadata'; summary: string}
  )

export type DecodedFile = (Position & {kind: 'File'} & DiskFile) | (DecodedItem & {kind: 'Problem'})

/** Files are relative to the path that was read. A reader may decode them only when a field is used. */
export interface DecodedLog {
  group: GroupName
  hardState?: DecodedHardState
  hardStateProblem?: Position & DiskProblem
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
}
