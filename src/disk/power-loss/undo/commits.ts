// How far a file system's journal can have been committed at a power loss.
import {dirname} from 'node:path'
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {committedBy, RULES} from '../file-system-rules.ts'
import type {Journal} from './journal.ts'

/** A change of a name or of a length. */
export interface MetadataChange {
  number: number
  second: number
}

/** Each metadata change that can be the last one in the file system's journal at this time, in ascending order. */
export function possibleCommits(
  journal: Journal,
  changes: readonly MetadataChange[],
  fileSystem: FileSystemModel,
  second: number,
): number[] {
  const synced = {
    inode: Math.max(journal.committed, lastChangeOfSyncedDirectory(journal)),
    name: journal.committedName,
    beforeDirectorySync: journal.syncedDirs.reduce((last, {upTo}) => Math.max(last, upTo), 0),
  }
  const committed = changes
    .filter(change => change.second < second - RULES[fileSystem].commitSeconds)
    .reduce((last, change) => Math.max(last, change.number), committedBy(synced, fileSystem))
  const later = changes.map(change => change.number).filter(number => number > committed)
  // Also a truncation that the process did not live to record.
  return [committed, ...later.sort((a, b) => a - b), journal.changes + 1]
}

/** The last change of an entry of a directory, or of its own path, before that directory was synced. 0: none. */
function lastChangeOfSyncedDirectory({names, syncedDirs}: Journal): number {
  const [synced, syncedWithin] = [new Map<string, number>(), new Map<string, number>()]
  for (const {path, upTo} of syncedDirs) {
    if (path === undefined) continue
    synced.set(path, Math.max(upTo, synced.get(path) ?? 0))
    for (let dir = path; upTo > (syncedWithin.get(dir) ?? 0); dir = dirname(dir)) syncedWithin.set(dir, upTo)
  }
  const syncedUpTo = (path: string): number => Math.max(synced.get(dirname(path)) ?? 0, syncedWithin.get(path) ?? 0)
  return (
    names.findLast(({number, path, to = path}) => number <= Math.max(syncedUpTo(path), syncedUpTo(to)))?.number ?? 0
  )
}
