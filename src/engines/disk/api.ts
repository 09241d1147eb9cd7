// The part of `chronik/engine` that describes what a `disk` function returns.
import type {LogAddress} from '../../base/contracts/log-client.ts'

/** The id by which a broker knows one of its nodes. */
export type BrokerId = string | number

/** A range of bytes in a file. */
export interface FilePosition {
  /** The path, relative to the data directory. */
  file: string
  /** The first byte. Default: 0. */
  at?: number
  /** The length, with any header. Default: 0. */
  bytes?: number
}

/** The fields that entries and records share. */
export interface DiskItem extends FilePosition {
  /** The text that `wal dump` shows. */
  summary?: string
  /**
   * The payload. Replicas are compared by it, and `wal dump` uses it for `--grep`, `--raw` and `--decoder`. Without it,
   * or a record's `value`, replicas never count as identical.
   */
  content?: Uint8Array | string
}

/** An entry of a Raft log, or a snapshot with the index and term of its last entry. */
export interface DiskEntry extends DiskItem {
  /** The same numbers as in `RaftState`. */
  index: number
  /** The term in which a leader has created the entry. */
  term: number
  /** An index up to which the log is known to be committed, if `hardState` does not have it. */
  commit?: number
  /** It is still in the file, but a later entry or snapshot has replaced it. `wal diff` skips it. */
  overwritten?: boolean
}

/**
 * A record that a log holds beside its entries. `HardState`: a term and a vote as they were written, for
 * `hardstate --history`. `SnapshotMarker`: the log notes a snapshot up to that index. `Metadata`: anything else.
 */
export type DiskMarker = FilePosition &
  (
    | {marker: 'HardState'; term: number; vote: BrokerId | null; commit?: number}
    | {marker: 'SnapshotMarker'; index: number; term: number; summary?: string}
    | {marker: 'Metadata'; summary: string}
  )

/** What the broker will do at its next start. */
export interface NextStart {
  /** It starts with `truncates`, `repairs` and `none`. `unknown`: the files do not determine it. */
  action: 'refuses-to-start' | 'truncates' | 'repairs' | 'none' | 'unknown'
  /** A sentence for `wal verify`. */
  text: string
}

/**
 * One part of what a `NextStep` loses. `tail`, `since-backup` and `unbounded` are losses whose size the files do not
 * show. `none` names what is kept, and `state` a loss other than records, such as settings. With `unless`, the
 * statement does not hold under that condition.
 */
export type Loss = {unless?: string} & (
  | {kind: 'none' | 'state' | 'since-backup' | 'unbounded'; what: string}
  | {kind: 'bounded'; atMost: number; unit: 'record' | 'message' | 'entry'; log: string}
  | {kind: 'tail'; from: number; known?: number; unit: 'record' | 'message' | 'entry'; log: string}
)

/** What an operator can do about damage. */
export interface NextStep {
  /** The ids of the remedies that it combines. */
  remedies?: readonly string[]
  /** Sentences that say when the step applies, and what to do. */
  text: string
  /** Lines for a shell. They are printed without wrapping. */
  commands?: readonly string[]
  /** Completes the sentence "This loses …", without its full stop. */
  loses: string
  /** The same as data, from which the built-in readers make `loses`. Empty if nothing is lost. */
  losses?: readonly Loss[]
  /** The address of the documentation. */
  source?: string
  /** Names the processes that use the directory, or says that they are unknown. `wal verify` prints it first. */
  inUse?: string
}

/** A file that the broker needs beside its logs. */
export interface DiskFile extends FilePosition {
  /** What it holds, in a few words. */
  summary: string
  /** False: the reader cannot tell whether it is intact, and `wal verify` lists it as NOT CHECKED. */
  checked: boolean
  /** False: it holds nothing that clients wrote, so `wal verify --strict` accepts it unchecked. Default: true. */
  holdsData?: boolean
}

/** A client's record, where the broker stores records apart from its Raft log. */
export interface DiskRecord extends DiskItem {
  /** As `LogClient.append` has returned it. */
  offset: number
  /** The broker's own number, if that is not the offset. The `wal` commands show it, and `--index` selects by it. */
  sequence?: number
  /** As `LogClient.read` returns it. With values, replicas are compared by their disks. */
  value?: string
  /** This item marks the record at `offset` as deleted. */
  deleted?: boolean
  /** With `deleted`: all records from this offset to `offset` are deleted. */
  deletedFrom?: number
  /**
   * How replicas remove records without a marker, for `wal diff`. After this record, only the newest `perKey` records
   * of its `key` are kept. A record that `expires` may be removed at any time.
   */
  retention?: {key?: string; perKey?: number; expires?: boolean}
}

/** Bytes that are no valid item. */
export interface DiskProblem extends FilePosition {
  /**
   * `corrupt`: damage. `torn`: an incomplete last write. `undecoded`: the reader cannot tell. `warning`: suspicious,
   * but the files do not prove a fault.
   */
  problem: 'corrupt' | 'torn' | 'undecoded' | 'warning'
  /**
   * With `torn` or `warning`: acknowledged data is missing, or will be after the next start. `wal verify` reports a
   * `known` loss as CORRUPT, and one that the files leave `possible` as UNKNOWN.
   */
  loss?: 'known' | 'possible'
  /** What is wrong, in a few words. */
  why: string
  /** What the broker will do about it. */
  nextStart?: NextStart
}

/** The items of a log, in file order. An array or a generator is enough. */
export interface DiskList<Item> extends Iterable<Item> {
  /**
   * The same items in consecutive parts, such as segments: the newest part first, and each part in file order. With it,
   * `wal dump --tail`, `--follow` and the dashboard read only the end of a long log.
   */
  fromEnd?(): Iterable<Iterable<Item>>
}

/** What a file operation has done to one file or folder. A rename removes one name, and creates another. */
export interface FileChange {
  /** `create` may replace a file. `resize` is a truncation or an allocation. */
  kind: 'create' | 'remove' | 'write' | 'resize'
  /** The path, relative to the data directory. */
  file: string
  /** The first byte of a `write`, and otherwise 0. */
  at: number
  /** The length of a `write`, and otherwise 0. */
  bytes: number
}

/** The lists are in file order. Each is iterated at most once, so they can be generators. */
export interface DiskLog {
  /** The current term, vote (`null`: none) and commit index. Absent: none has been written yet. */
  hardState?: FilePosition & {term: number; vote: BrokerId | null; commit?: number}
  /** Damage because of which `hardState` may not be the last one written. */
  hardStateProblem?: DiskProblem
  /** Each snapshot that the broker could load, with the index and term of its last entry. */
  snapshots?: Iterable<DiskEntry | DiskMarker | DiskProblem>
  /** The Raft log. */
  entries?: DiskList<DiskEntry | DiskMarker | DiskProblem>
  /**
   * Lets the dashboard follow a long log without reading it again. Like `entries`, but from the position of an earlier
   * entry on, if one is given. It need not set `overwritten`, and gives snapshots as `SnapshotMarker`s.
   */
  entriesFrom?(position?: {file: string; at: number}): Iterable<DiskEntry | DiskMarker | DiskProblem>
  /**
   * Whether this change can alter `hardState`, `entries` or `snapshots`, if it is made after this reading. For Raft's
   * rules, chronik then reads the log only after such a change, and once before it to check the earlier answers. If one
   * was wrong, the rules are not applied to that round of faults. It must not read the files.
   */
  isAffectedBy?(change: FileChange): boolean
  /** The records of clients, if they are stored apart from the Raft log. */
  records?: DiskList<DiskRecord | DiskProblem>
  /** The reader verifies a checksum of each entry and record, and reports a wrong one as a problem. */
  hasChecksums?: boolean
  /** All other files that the broker needs, and their problems. Only `wal verify` and `wal ls` read them. */
  files?: Iterable<DiskFile | DiskProblem>
  /** Equal on all replicas, and different after the log has been deleted and created again. For `wal diff`. */
  id?: string
  /** Without `id`: a replica that was created after another's last write may be of a recreated log. Epoch times. */
  lifetime?: {createdMs?: number; lastWriteMs?: number}
}

/** What a data directory holds: the log of the cluster's metadata, and those of partitions. */
export interface DiskState extends DiskLog {
  /** The further logs, each with its `topic` and `partition`. */
  partitions?: ReadonlyArray<LogAddress & DiskLog>
  /** With all problems taken together. */
  nextStart?: NextStart
  /** Without `nextStart`, this completes "The files do not show whether the node will start: …". */
  whyUndecided?: string
  /** The alternatives, of which the first that applies loses the least. Empty or absent if there is nothing to do. */
  nextSteps?: readonly NextStep[]
  /**
   * Whether a file holds nothing that the broker needs. With this function, `wal verify` lists every other file that
   * the reader has not reported as NOT CHECKED.
   */
  isUnused?(file: string): boolean
}
