import type {GroupName, Index, NodeId, Offset, Term} from '../ids.ts'

/** A range of bytes on a disk. File names are relative to the directory that was read. */
export interface Place {
  file: string
  at: number
  bytes: number
}

/** In place of a node number: a vote for an id that chronik cannot map to a node. */
export const UNNAMED_VOTE: NodeId = -1

interface Vote {
  vote?: NodeId
  voteId?: string
}

/** Are these known to be different votes? An id that is not mapped may be that of any node. */
export function votesDiffer(a: Vote, b: Vote): boolean {
  if (a.vote === undefined || b.vote === undefined) return false
  if (a.vote === 0 || b.vote === 0) return a.vote !== b.vote
  if (a.voteId !== undefined && b.voteId !== undefined) return a.voteId !== b.voteId
  return a.vote !== b.vote && a.vote !== UNNAMED_VOTE && b.vote !== UNNAMED_VOTE
}

/** A HardState record, and where it is. */
export interface HardStateFound extends Place {
  term: Term
  vote: NodeId
  /** With `UNNAMED_VOTE`: the id on the disk. */
  voteId?: string
  /** Absent when the disk does not have it (Kafka's `quorum-state`). */
  commit?: Index
}

/**
 * The inspector's result for one group in one data directory. It is plain data, which can be stored and judged again.
 */
export interface GroupReading {
  group: GroupName
  /** For partitions: the topic's id, 32 hex digits, if there is a valid `topic.json`. */
  topicId?: string
  /** See `DiskLog.id`. */
  logId?: string
  /** The reader gives no `entries` of this log, so it is not known to be empty. */
  hasNoEntryList?: true
  /** The highest commit index that its entries state. */
  committed?: Index
  /** If records are stored apart from the entries: the offset after the last one. */
  recordsEnd?: Offset
  /** The replica is being rebuilt from the others, so a start empties it if it is damaged. */
  rebuilding?: true
  /** The group's folder, relative to the copy. */
  dir: string
  /** Records whose frame, CRC and batch are valid. */
  records: number
  /** The last HardState in a valid batch; undefined when there is none. */
  hardState?: HardStateFound
  /** The leader of the HardState's term, if the disk stores it (Kafka's `quorum-state`). */
  termLeader?: NodeId
  /** Every vote in the order of the file, once for each change of (term, vote), without torn batches. */
  votes: HardStateFound[]
  /** The snapshot after which the log begins; with the hash of its state (SHA-256, hex) if its file is valid. */
  snapshot: {index: Index; term: Term; stateHash?: string}
  /** The file of the newest snapshot that an engine's `disk` function lists. */
  snapshotFile?: string
  firstIndex: Index
  lastIndex: Index
  entries: number
  /** Terms of the entries: from this index on, this term. */
  terms: Array<{from: Index; term: Term}>
  /** Ranges of indexes that the log should have and does not. */
  holes: Array<{from: Index; to: Index}>
  /** Bytes that recovery may truncate: a torn last batch. */
  torn: Array<Place & {why: string}>
  /**
   * Damage that recovery must not truncate. `chain`: a segment is missing, or the head or seal between two. `fold`:
   * every record is valid, but they contradict each other. `unflushed`: where a power loss may leave it, which is above
   * the recovery point of a Kafka log, or after a log's last valid item. `undecided`: the reader cannot tell.
   */
  damage: Array<Place & {why: string; chain?: true; fold?: true; unflushed?: true; undecided?: true}>
  /**
   * Records whose payload cannot be decoded as their kind, or would be encoded differently. `unsupported`: chronik does
   * not know their kind or version, so they may be valid.
   */
  undecodable: Array<Place & {why: string; unsupported?: true}>
  /** For a topic partition of Kafka: its checkpointed high watermark, and the base offset of its last segment. */
  highWatermark?: Offset
  lastSegmentOffset?: Offset
  /** For a topic partition of Kafka: the records below it are deleted, although a segment may still hold them. */
  logStart?: Offset
  files: Array<{file: string; bytes: number}>
  /** Only on request, and not for files of other programs. */
  sums?: LogSums
  /** How a reader that tries Entry first would misread the last HardState; undefined if it would not. */
  alsoReadsAs?: string
  /** Only for files without kinds: what a reader finds that tries Entry before HardState. */
  guessed?: GuessedReading
}

/** The part of a `GroupReading` that describes a log without entries. */
export function emptyLog(): Omit<GroupReading, 'group' | 'dir' | 'records' | 'votes' | 'files'> {
  return {
    snapshot: {index: 0, term: 0},
    firstIndex: 1,
    lastIndex: 0,
    entries: 0,
    terms: [],
    holes: [],
    torn: [],
    damage: [],
    undecodable: [],
  }
}

/** Checksums of the entries in a log, to compare two logs. */
export interface LogSums {
  /** CRC-32 of each entry's record, for the newest entries, beginning with index `from`. */
  from: Index
  crc32: number[]
  /**
   * One checksum per block (`blockSum`) for the entries before those. The first is for the block that begins at `from`;
   * null: entries of that block are missing.
   */
  blocks?: {from: Index; crc32: Array<number | null>}
  /** The reader gives no `content` for some entries, so equal checksums do not show that they are equal. */
  lacksContent?: true
}

/** The records of a `GroupReading` when each is read as an Entry wherever its payload allows that. */
export interface GuessedReading {
  /** How many records are read as entries, rightly or wrongly. */
  entries: number
  phantomCount: number
  /** The first HardState records that can also be read as an Entry, in the order of the file. */
  phantoms: Array<HardStateFound & {reads: string}>
  /** The last HardState that cannot be read as anything else. */
  hardState?: HardStateFound
}

/** A client's record on a disk. */
export interface RecordFound extends Place {
  value: string
  group: GroupName
  offset: Offset
  index: Index
}

/** Client records that a reader could not decode. */
export interface Undecoded {
  why: string
  /** Their offsets, ends included. Absent: any record on the disk. */
  batch?: {group: GroupName; from: Offset; to: Offset}
}
