// Finds data that a program keeps outside its directory, where a power loss cannot discard it.
import {closeSync, existsSync, lstatSync, openSync, readSync, realpathSync, statSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {basename, dirname, join, relative} from 'node:path'
import {idAt} from './file-id.ts'
import {entriesBelow, entriesOf} from './files-below.ts'
import {readHeader, readOutsideSyncs} from './journal.ts'
import {isIn} from './paths.ts'

/** A link may lead to a large tree, such as an installation. */
const ENTRIES_PER_LINK = 10_000
const RUNTIME_FILE = /\/hsperfdata_[^/]+\/\d+$|\.(pid|lock)$/
const LOG_FILE = /^\/var\/log\/|\.(log|out|err)([.-][^/]*)?$|\/std(out|err)$/
/** `000012.log` and `wal.log` hold data, even as text. */
const SEGMENT_NAME = /^\d+\.|\b(wal|journal|segment)\b/
const TEXT_SAMPLE_BYTES = 512

/** Why a power loss would miss some of the program's data. Undefined: nothing suggests that it would. */
export function whyDataIsOutside(root: string, side: string): string | undefined {
  if (!existsSync(root)) return undefined
  const realRoot = realpathSync(root)
  const linked = linkedData(realRoot, readHeader(side).firstBeganMs)
  if (linked)
    return `${linked.link} is a symbolic link out of the node's directory, and writes to ${linked.file} are not tracked`
  const synced = syncedData(side)
  return synced && `it fsyncs ${synced}, but only writes below ${realRoot} are tracked`
}

/** A data file that has changed since this time, behind a link that leaves the directory. */
function linkedData(root: string, sinceMs: number): {link: string; file: string} | undefined {
  for (const {path, entry} of entriesBelow(root)) {
    if (!entry.isSymbolicLink() || !existsSync(path)) continue
    const target = realpathSync(path)
    if (isIn(target, root)) continue
    for (const file of filesAt(target)) {
      const isChanged = (lstatSync(file, {throwIfNoEntry: false})?.mtimeMs ?? 0) > sinceMs
      if (isChanged && !isIn(file, root) && isData(file)) return {link: relative(root, path), file}
    }
  }
  return undefined
}

function* filesAt(target: string): Generator<string> {
  if (statSync(target, {throwIfNoEntry: false})?.isFile()) yield target
  let entries = 0
  for (const {path, entry} of entriesBelow(target)) {
    if (++entries > ENTRIES_PER_LINK) return
    if (entry.isFile()) yield path
  }
}

/** A data file that was fsynced and still exists in its directory, possibly renamed. */
function syncedData(side: string): string | undefined {
  const scratchDirs = ['/tmp', '/var/tmp', tmpdir()].filter(existsSync).map(dir => realpathSync(dir))
  return readOutsideSyncs(side)
    .filter(({path}) => !scratchDirs.includes(dirname(path)))
    .flatMap(({id, path}) => {
      if (idAt(path) === id) return [path]
      const siblings = entriesOf(dirname(path)).filter(entry => entry.isFile())
      return siblings.map(entry => join(dirname(path), entry.name)).filter(sibling => idAt(sibling) === id)
    })
    .find(isData)
}

function isData(path: string): boolean {
  if (RUNTIME_FILE.test(path)) return false
  return !LOG_FILE.test(path) || SEGMENT_NAME.test(basename(path)) || isBinary(path)
}

/** False also for a file that cannot be read, such as a log that has just been rotated. */
function isBinary(path: string): boolean {
  let fd: number | undefined
  try {
    fd = openSync(path, 'r')
    const start = Buffer.alloc(TEXT_SAMPLE_BYTES)
    return start.subarray(0, readSync(fd, start)).includes(0)
  } catch {
    return false
  } finally {
    if (fd !== undefined) closeSync(fd)
  }
}
