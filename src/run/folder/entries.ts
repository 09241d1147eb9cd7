// Reads and removes the entries of a folder, one by one. No symbolic link is followed.
import {createHash} from 'node:crypto'
import {
  closeSync,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  rmdirSync,
  type Stats,
  unlinkSync,
} from 'node:fs'
import {systemCode} from '../../base/errors.ts'
import {decodeName, pathBytes} from '../../base/io/node/file-names.ts'

/** Of a larger file, only so many bytes at each end are read. A node's preallocated logs can have gigabytes. */
const END_BYTES = 1 << 20

export interface Entry {
  /** Relative to the folder that was read, with `/` between its parts. */
  path: string
  fullPath: string | Buffer
  stats: Stats
}

/** The entries of `dir`, and those within the folders that `enters` selects. A folder precedes its contents. */
export function entriesOf(dir: string, enters: (folder: Entry) => boolean, below = ''): Entry[] {
  const names = readdirSync(pathBytes(`${dir}/${below}`), {encoding: 'buffer'}).map(decodeName)
  return names.sort().flatMap(name => {
    const path = below + name
    const fullPath = pathBytes(`${dir}/${path}`)
    const stats = lstatSync(fullPath, {throwIfNoEntry: false})
    if (!stats) return []
    const entry = {path, fullPath, stats}
    return stats.isDirectory() && enters(entry) ? [entry, ...entriesOf(dir, enters, `${path}/`)] : entry
  })
}

/** A text that changes with the entry's type and contents, but not if the entry is copied. */
export function fingerprintOf(entry: Entry): string {
  const {fullPath, stats} = entry
  if (stats.isDirectory()) return 'folder'
  if (stats.isSymbolicLink()) return `link ${digestOf([readlinkSync(fullPath, {encoding: 'buffer'})])}`
  if (!stats.isFile()) return 'special'
  const ends = [bytesOf(entry, 0, END_BYTES), bytesOf(entry, Math.max(END_BYTES, stats.size - END_BYTES), END_BYTES)]
  return `file ${stats.size} ${digestOf(ends)}`
}

/** At most `length` bytes of a regular file. None if its mode forbids reading, as that of a program's file may. */
export function bytesOf({fullPath, stats}: Entry, at: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, stats.size - at)))
  if (bytes.length === 0 || (stats.mode & 0o400) === 0) return Buffer.alloc(0)
  const fd = openSync(fullPath, 'r')
  try {
    return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, at))
  } finally {
    closeSync(fd)
  }
}

/** Removes them from last to first. A folder that holds anything else stays. */
export function removeEntries(entries: readonly Entry[]): void {
  for (const {fullPath, stats} of entries.toReversed())
    try {
      if (stats.isDirectory()) rmdirSync(fullPath)
      else unlinkSync(fullPath)
    } catch (error) {
      if (systemCode(error) !== 'ENOENT' && systemCode(error) !== 'ENOTEMPTY') throw error
    }
}

function digestOf(pieces: readonly Buffer[]): string {
  const hash = createHash('sha256')
  for (const piece of pieces) hash.update(piece)
  return hash.digest('hex').slice(0, 32)
}
