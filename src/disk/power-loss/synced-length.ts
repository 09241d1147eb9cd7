import {relative} from 'node:path'
import {nodeFiles} from '../../base/io/node/read-only-files.ts'
import {realWallMs} from '../../base/io/node/real-time.ts'
import {readSideLog} from './lossy/unsynced.ts'
import {PAGE} from './undo/contents.ts'
import {FileHistory} from './undo/file-history.ts'
import {hasJournal, type Image, readChangedFile, readHeader, readRecords} from './undo/journal.ts'

/** The length up to which a power loss would leave a file intact. Infinity: all of it. */
export type SyncedLength = (file: string) => number

/** For a lossy disk, whose unsynced writes are tracked in `side`. Undefined if that record is incomplete. */
export function syncedLengths(dataDir: string, side: string): SyncedLength | undefined {
  if (hasJournal(side)) return readHeader(side).trouble ? undefined : file => fromJournal(side, file)
  const unsynced = readSideLog(side)
  return file => {
    const events = unsynced.at(relative(dataDir, file))?.events ?? []
    return events.reduce((length, event) => ('append' in event ? Math.min(length, event.at) : length), Infinity)
  }
}

function fromJournal(side: string, path: string): number {
  const file = readChangedFile(side, path)
  if (!file) return Infinity
  const now = Math.floor(realWallMs() / 1_000)
  const options = {size: Infinity, now, replacements: [], lastChange: 0}
  const {syncedLength, images} = new FileHistory(file, readRecords(side, file.id), options)
  // A preallocated file is overwritten, not extended.
  const [first] = images.filter(image => !image.isSync).sort((a, b) => a.at - b.at)
  return first ? Math.min(syncedLength, firstChange(path, first)) : syncedLength
}

/** An image covers whole pages, and the start of the first one may not have changed. */
function firstChange(path: string, {at, length, bytes}: Image): number {
  const current = new Uint8Array(Math.min(length, PAGE))
  nodeFiles.readAt(path, at, current)
  const changed = current.findIndex((byte, i) => byte !== (bytes?.[i] ?? 0))
  return at + (changed < 0 ? current.length : changed)
}
