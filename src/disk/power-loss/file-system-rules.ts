// What each file system guarantees after a power loss. Live power losses and crash states both apply these rules.
// docs/internals/power-loss.md has the evidence for each.
import type {FileSystemModel} from '../../base/contracts/power-loss.ts'

export interface FileSystemRules {
  /**
   * Changes of names, lengths and blocks reach the disk in order, through a journal. Data in a new block becomes
   * visible only when the whole block is written and its entry is committed.
   */
  hasJournal: boolean
  /** A timer commits the journal within this time. Crash states ignore it, since a program can run at any speed. */
  commitSeconds: number
  /** The length that an append needs can reach the disk before the data, so that the file ends with zeros. */
  allowsZeroTail: boolean
  /**
   * A file's length enters the journal when the file replaces another one, or is closed after a truncation to 0
   * (auto_da_alloc). Nothing waits for its data.
   */
  flushesReplacements: boolean
  /** The sync of a directory commits the whole journal, and not only up to that directory's last change. */
  directorySyncCommitsAll: boolean
  /** fdatasync commits a rename or link of its file, as fsync does. */
  dataSyncCommitsNames: boolean
}

export const RULES: Readonly<Record<FileSystemModel, FileSystemRules>> = {
  posix: {
    hasJournal: false,
    commitSeconds: Infinity,
    allowsZeroTail: true,
    flushesReplacements: false,
    directorySyncCommitsAll: false,
    dataSyncCommitsNames: false,
  },
  ext4: {
    hasJournal: true,
    commitSeconds: 5,
    allowsZeroTail: true,
    flushesReplacements: true,
    directorySyncCommitsAll: true,
    dataSyncCommitsNames: false,
  },
  xfs: {
    hasJournal: true,
    commitSeconds: 30,
    allowsZeroTail: false,
    flushesReplacements: false,
    directorySyncCommitsAll: false,
    dataSyncCommitsNames: true,
  },
}

/** The positions in the journal that syncs depend on. A negative one stands for none. */
export interface SyncedPositions {
  /** The last change of the inode that every file system commits: for fdatasync, of its length or blocks. */
  inode: number
  /** The last rename or link of the inode. */
  name: number
  /** For a directory, the last change of any inode. */
  beforeDirectorySync: number
}

/**
 * The position up to which syncs have committed the journal. Later entries are usually in the same transaction, but a
 * timer or another process can have ended it before them.
 */
export function committedBy(synced: SyncedPositions, fileSystem: FileSystemModel): number {
  const {hasJournal, dataSyncCommitsNames, directorySyncCommitsAll} = RULES[fileSystem]
  if (!hasJournal) return -1
  return Math.max(
    synced.inode,
    dataSyncCommitsNames ? synced.name : -1,
    directorySyncCommitsAll ? synced.beforeDirectorySync : -1,
  )
}
