// What the log stores and the snapshot stores have in common.
import type {DiskFile, DiskProblem, FileChange, FilePosition, NextStart} from '../api.ts'

/** The library's `raft.Log`. */
export interface RaftLog {
  index: number
  term: number
  type: number
  data: Uint8Array
  extensions: Uint8Array
}

export interface StoredLog extends RaftLog, Required<FilePosition> {
  /** It is still in the file, but has been removed from the end of the log. */
  isTruncated?: boolean
}

/** Both ends are included. `to` is infinite if the end of the log is not known. */
export interface IndexRange {
  from: number
  to: number
}

export interface Damage extends DiskProblem {
  /** The entries that the library cannot read, or without `isCertain`, may not be able to read. */
  unreadable?: IndexRange & {isCertain: boolean}
  /** If the node starts, this completes the sentence "It will start, but …". */
  caveat?: string
}

export type LogItem = StoredLog | Damage

/** The keys that the library keeps in its `StableStore`. */
export interface StableState {
  hardState?: FilePosition & {term: number; vote: string | null}
  damage?: Damage
}

export interface LogStore {
  /** A file, or the directory of raft-wal. */
  path: string
  hasChecksums: boolean
  /** The log in consecutive parts, each of which is in ascending order. */
  parts(isReversed: boolean): Iterable<readonly LogItem[]>
  stableState(): StableState
  /** Checks what the other two methods do not read. */
  files(): Array<DiskFile | Damage>
  /** Whether the store deletes this file when it is opened. */
  isLeftOver(file: string): boolean
  /** Whether this write or resize can change its entries, term or vote. The path is absolute. */
  isAffectedBy(change: FileChange): boolean
}

export interface Snapshot extends FilePosition {
  index: number
  term: number
  summary?: string
}

export interface CheckedSnapshots {
  items: Array<Snapshot | DiskProblem>
  /** The snapshot that the library starts from. */
  restored?: Snapshot
  /** The names of newer snapshots that it cannot use. */
  skipped: string[]
  /** The files do not show which snapshot it starts from. */
  isUnknown?: boolean
}

export interface SnapshotStore {
  /** Oldest first. It reads no data, and so includes damaged snapshots. */
  list(): Snapshot[]
  check(): CheckedSnapshots
  files(): Array<DiskFile | DiskProblem>
  isLeftOver(file: string): boolean
  /** Whether this write or resize can change the result of `list` or `check`. The path is absolute. */
  isAffectedBy(change: FileChange): boolean
}

export function raftWill(action: NextStart['action'], text: string): NextStart {
  return {action, text: `hashicorp/raft will ${text}.`}
}

export function refusal(reason: string): NextStart {
  return raftWill('refuses-to-start', `not start: ${reason}`)
}

export const CANNOT_TELL: NextStart = {action: 'unknown', text: 'The files do not show whether the node will start.'}

export function entriesText({from, to}: IndexRange): string {
  if (to === Infinity) return from > 0 ? `the entries from ${from} on` : 'the entries'
  if (from === 0) return `the entries up to ${to}`
  return from === to ? `entry ${from}` : `entries ${from} to ${to}`
}

/** `uint64` fields beyond 2^53 are rounded, which only damage can cause. */
export function isCount(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) >= 0
}

/** What Go's `Time.MarshalBinary` writes: 15 bytes in version 1, and 16 in version 2. */
export function isGoTime(bytes: Uint8Array): boolean {
  return (bytes[0] === 1 || bytes[0] === 2) && bytes.length === 14 + bytes[0]
}

/** Undefined if the text is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
