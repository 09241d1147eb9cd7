import type {GroupName, Index} from '../../base/ids.ts'

/** A file that matches one of the engine's `damage` patterns. */
export interface DamageableFile {
  /** Relative to the node's data directory. */
  file: string
  bytes: number
  /** The first pattern that it matches. */
  pattern: string
  modifiedMs: number
}

/** A valid record in a log file. */
export interface FileRecord {
  group: GroupName
  /** Path relative to the node's data directory. */
  file: string
  /** Zero-based position of the file among the group's segments. */
  segment: number
  at: number
  bytes: number
  kind: 'BatchMark' | 'Entry' | 'HardState' | 'ConfState' | 'SnapshotMarker' | 'other'
  /** The Raft index, for an Entry. */
  index?: Index
}

/** The data directory of a node that is down. Every modification is recorded as a fault. */
export interface NodeFiles {
  /** Backs up the whole directory, or only the logs of `groups`. `restore` reverts to the backup. */
  save(groups?: readonly GroupName[]): Promise<{restore(): Promise<void>}>
  /** Lists every file that recovery reads or lists. */
  all(): Array<{file: string; bytes: number}>
  /** Lists the non-empty files that match the engine's `damage` patterns. */
  damageable(): DamageableFile[]
  /** The byte position of the first occurrence of a text in a file, or -1. */
  indexOf(file: string, text: string): number
  /** Saves one file. `restore` writes it back, and leaves all other files as they are. */
  saveFile(file: string): Promise<{restore(): Promise<void>}>
  /** Lists every valid log record, by group and in file order. */
  records(): FileRecord[]
  /** Truncates the file to `at` bytes. This can remove fsynced, acknowledged data. */
  truncate(file: string, at: number): Promise<void>
  /**
   * Simulates a torn write by appending `bytes` bytes of a batch to the group's last segment. Returns false if the log
   * does not end cleanly.
   */
  tear(group: GroupName, bytes: number): Promise<boolean>
  /** Deletes all files. The node restarts with an empty disk and an identity that its peers do not know. */
  wipe(): Promise<void>
  /** Deletes the file. */
  drop(file: string): Promise<void>
  /** Flips one bit of the byte at position `at`. */
  flip(file: string, at: number): Promise<void>
}
