// A backup, a database or a snapshot file without the rest of its member.
import {createHash} from 'node:crypto'
import {basename, dirname, join} from 'node:path'
import {type FileReader, withFile} from '../../../base/io/node/file-reader.ts'
import {once} from '../../../base/once.ts'
import type {DiskEntry, DiskFile, DiskMarker, DiskProblem, DiskState} from '../../api.ts'
import {type Database, isDatabase, readDatabase} from './database.ts'
import {isFile, isNumbered, numberedFiles} from './layout.ts'
import {USE_ANOTHER_COPY} from './next-steps.ts'
import {databaseFile, databaseMarker} from './snap-problems.ts'
import {readSnapshotFiles} from './snapshot-files.ts'

const SHA_BYTES = 32
/** etcd too takes a file to end in a hash if its length modulo this is that of a hash. */
const SECTOR = 512
const CHUNK_BYTES = 1 << 20

/** `path`: one such file, or a `snap` directory. Undefined: it is neither. */
export function readSingleFiles(path: string): DiskState | undefined {
  const isSnapDir = basename(path) === 'snap' && isFile(join(path, 'db'))
  const snapshots = isSnapDir ? numberedFiles(path, 'snap') : isFile(path) && isNumbered(path, 'snap') ? [path] : []
  const file = isSnapDir ? join(path, 'db') : isDatabaseFile(path) ? path : undefined
  if (!file && snapshots.length === 0) return undefined
  const checked = once(() => (file ? checkDatabase(file) : {items: [], files: []}))
  return {
    entries: [],
    snapshots: {[Symbol.iterator]: () => [...snapshotItems(snapshots), ...checked().items].values()},
    files: {[Symbol.iterator]: () => checked().files.values()},
    get nextSteps() {
      return checked().items.some(item => 'problem' in item && item.problem === 'corrupt') ? [USE_ANOTHER_COPY] : []
    },
  }
}

function isDatabaseFile(path: string): boolean {
  if (!isFile(path)) return false
  const isNamed = (basename(path) === 'db' && basename(dirname(path)) === 'snap') || path.endsWith('.snap.db')
  return isNamed || withFile(path, isDatabase) === true
}

function snapshotItems(paths: readonly string[]): Array<DiskEntry | DiskProblem> {
  return readSnapshotFiles(paths).map(({file, bytes, index, term, damage}) =>
    damage ? {file, bytes, problem: 'corrupt', why: damage} : {file, bytes, index, term},
  )
}

function checkDatabase(file: string): {items: Array<DiskMarker | DiskProblem>; files: DiskFile[]} {
  const database = readDatabase(file, 'all')
  const {bytes, revisions} = database
  const isBackup = bytes % SECTOR === SHA_BYTES
  const problem = problemOf(database, isBackup)
  if (problem) return {items: [{file, bytes, ...problem}], files: []}
  const summary = `a backup at revision ${revisions.newest}; its SHA-256 and its pages are valid`
  const described = isBackup ? {file, bytes, summary, checked: true} : databaseFile(database, revisions.digests.length)
  return {items: [databaseMarker(database)], files: [described]}
}

function problemOf(database: Database, isBackup: boolean): Omit<DiskProblem, 'file'> | undefined {
  const {file, bytes, damage} = database
  if (bytes === 0) return {problem: 'corrupt', why: 'the file is empty'}
  if (isBackup && !withFile(file, hasValidHash))
    return {problem: 'corrupt', why: `the SHA-256 at its end does not match${damage ? `; ${damage.why}` : ''}`}
  if (damage?.isChanging) return {problem: 'undecoded', why: 'it changed while it was read'}
  if (damage) return {at: damage.at, bytes: damage.bytes ?? bytes, problem: 'corrupt', why: damage.why}
  if (!isBackup && bytes % SECTOR > 0)
    return {problem: 'corrupt', why: 'it ends neither with a page nor with a SHA-256'}
  return database.hasInvalidMetaPage
    ? {problem: 'warning', loss: 'possible', why: 'one meta page is invalid'}
    : undefined
}

function hasValidHash(file: FileReader): boolean {
  const hash = createHash('sha256')
  const end = file.size - SHA_BYTES
  for (let at = 0; at < end; at += CHUNK_BYTES) hash.update(file.read(at, Math.min(CHUNK_BYTES, end - at)))
  return hash.digest().equals(file.read(end, SHA_BYTES))
}
