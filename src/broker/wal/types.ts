import type {RecoveryReport} from '../../base/contracts/node-state.ts'
import type {GroupName, Index} from '../../base/ids.ts'
import type {Clock, Disk} from '../../base/io/ports.ts'
import type {ConfState, Entry, HardState, Snapshot, SnapshotMetadata} from '../../protocol/wal/eraftpb.ts'
import type {SegmentState} from '../../protocol/wal/sidecar.ts'
import type {EntriesWanted, RaftStorage, Ready} from '../raft/types.ts'
import type {CommitTurns} from './commit-turns.ts'
import type {WalParts} from './parts.ts'
import type {Reserve} from './reserve.ts'
import type {SegmentChecks} from './segment-checks.ts'
import type {TailBudget} from './tail-cache.ts'

/** Corruption that prevents a node from starting. */
export interface WalDamage {
  file: string
  /** The end of the file's valid part, or the mark of the batch that contradicts the others. */
  at: number
  why: string
}

export type WriteUnit = NonNullable<Ready['append']>

/**
 * The log of one group on a Disk. It serves the Raft core from memory, and writes everything queued as one batch with
 * one sync.
 */
export interface GroupLog extends RaftStorage {
  /**
   * Resolves when the unit is synced, in call order. A snapshot in it replaces the whole log. After a failed sync it
   * never settles, because the node exits with code 74. On a full disk it waits, and `voted` is called once at least
   * the term and vote are synced.
   */
  append(unit: WriteUnit, voted?: () => void): Promise<void>
  /**
   * Stores this node's own snapshot, starts the log after it, and removes obsolete segments. Resolves when the head
   * that names the snapshot is synced; to false if the disk is full, or the log already starts after it.
   */
  compact(snapshot: Snapshot): Promise<boolean>
  /** The snapshot after which the log began when it was opened. */
  readonly recovered: Snapshot | undefined
  /**
   * Entries low … high - 1, up to `bytesMax` but at least one, from memory if they are there. None when the log begins
   * after `low` by now.
   */
  read(low: Index, high: Index, bytesMax: number): Promise<Entry[]>
  /** The entries up to `index` are synced and unlikely to be read again, so they may be evicted from memory. */
  release(index: Index): void
  /**
   * The segments, oldest first: their size, and the index of the first entry in or after each. `shortened`: it was
   * started to shorten the log, not because its predecessor was full or old.
   */
  segments(): Array<{bytes: number; first: Index; shortened: boolean}>
  /** How many bytes the records of the entries `low` … `high` - 1 take. */
  bytesOf(low: Index, high: Index): number
  /** Is this entry the first of its segment? */
  beginsSegment(index: Index): boolean
  /** What was applied at the ends of the oldest segments, in order, by their sidecars. All of it is committed. */
  readonly states: readonly SegmentState[]
  /** The state machine resumes from the newest of `states`. Call it before creating the Raft core on this log. */
  resume(): void
  /** The state that `resume` used: applying continues after it. */
  readonly resumed: SnapshotMetadata | undefined
  /**
   * Keeps in the sidecar of a segment what was applied at its end, which is index `state.metadata.index`. `batches` is
   * called at once, for the batches from index `low` to that one.
   */
  keepState(state: Snapshot, batches: (low: Index) => SegmentState['batches']): void
  /** Index of the last entry whose bytes are synced. */
  readonly syncedIndex: Index
  /** The HardState that is synced. */
  readonly syncedHardState: HardState
  readonly report: RecoveryReport
  /** The write queue is full, so clients have to wait. */
  readonly backpressured: boolean
  figures(): LogFigures
  /** Waits for what is queued, writes the idle mark, syncs, closes the files. */
  close(): Promise<void>
}

export interface LogFigures {
  /**
   * Totals since startup: batches written, each with one sync; the units, entries and bytes in them; and the time spent
   * in writes and syncs.
   */
  batches: number
  units: number
  writes: number
  bytes: number
  syncMs: number
  /** Entries that wait for the next batch. */
  waiting: number
  segments: number
}

/** How to open a log. Paths are relative to the Disk. */
export interface GroupLogOptions {
  group: GroupName
  topic: string
  partition: number
  /** Where the segments are. */
  dir: string
  snapshotDir: string
  /** The log's id in groups.log; undefined when the group is not listed. */
  logId?: Uint8Array
  /** 8 random bytes, the id of a log that is created. */
  newLogId: Uint8Array
  /** The configuration in the first head of a new log. */
  birthConfState: ConfState
  /** The HardState there; all 0 when absent. */
  birthHardState?: HardState
  /**
   * A larger or older segment is rolled; without `ms`, segments do not age. Called before each batch, because a topic's
   * configs may change at any time.
   */
  segmentLimits(): {bytes: number; ms?: number}
  /**
   * Limits the memory for the newest entries, which followers and fetches then read without the disk; shared by all
   * logs of a node.
   */
  tails: TailBudget
  parts: WalParts
  disk: Disk
  clock: Clock
  /**
   * Do sealed segments get sidecars? They help only if the state machine stores its state in them; other logs are
   * reread to be applied.
   */
  sidecars: boolean
  /** Checks sealed segments after startup; shared by all logs of a node. */
  checks: SegmentChecks
  /** Decides which log writes next; shared by all logs of a node. */
  turns: CommitTurns
  /** Do other groups of the node wait for a turn to elect their leader? Absent: never. */
  electionsWait?(): boolean
  /** Space for terms and votes on a full disk; shared by all logs of a node. */
  reserve: Reserve
  /**
   * Called when the first head is synced, before the log is used. The group must be durably listed when it resolves.
   */
  listed(logId: Uint8Array): Promise<void>
  /** Called after a failed write or sync. The node must exit. */
  fail(error: unknown, file: string): void
  /** Called when the disk becomes full (true), and when it has free space again (false). */
  full(full: boolean): void
  /** Called when entries that were `pending` are in memory. */
  fetched(want: EntriesWanted): void
}
