// Finds the stores of one node. Consul and Vault keep them in `raft`, Nomad in `server/raft`, and rqlite in the data
// directory itself. The library leaves the names to the program, so other bolt files are recognised by their buckets.
import {basename, dirname, join, relative, resolve} from 'node:path'
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import {directoriesIn, filesIn, subdirectoriesOf} from '../../base/io/node/live-files.ts'
import type {FileChange} from '../api.ts'
import type {ReadCache} from '../disk/read-cache.ts'
import {bucketNames} from './bolt-file.ts'
import {BOLT_BUCKETS, boltStore} from './bolt-store.ts'
import type {Program} from './commands.ts'
import {fileSnapshots} from './file-snapshots.ts'
import {RQLITE_FOLDERS, rqliteSnapshots} from './rqlite-snapshots.ts'
import {hasSnapshots, isFile, isSnapshotFolder} from './snapshot-folders.ts'
import type {LogStore, SnapshotStore} from './store.ts'
import {VAULT_DB, vaultSnapshots} from './vault-snapshots.ts'
import {isSegment, isWalDirectory, metaStore, segmentStore, WAL_BUCKETS, WAL_META, walStore} from './wal-store.ts'

const RAFT_DB = 'raft.db'
const STORE_FOLDERS = ['raft', 'server/raft', '.']
const WAL_FOLDERS = ['wal', 'raft-wal', '.']
/** A bolt file has at least four pages. */
const PAGE_BYTES = 4_096
/** The files of Consul and Nomad that have nothing to do with the state of Raft. */
const UNRELATED = /(^|\/)(node-id|checkpoint-signature|peers\.info|raft\/version|serf\/[^/]+)$/

export interface Layout {
  /** The folder that has, or should have, the log. */
  dir: string
  /** `raft.db` is first, because Consul and Vault ignore raft-wal if it exists. */
  stores: LogStore[]
  /** Absent if no folder for snapshots has been found. */
  snapshots?: SnapshotStore
  /** What the path includes. With `log`, the snapshots are only those that lie beside it. */
  scope: 'node' | 'log' | 'snapshots'
  /** If the names of the files show it. */
  program?: Program
}

/** Undefined: the path is no part of a node's stores. */
export function layoutOf(given: string, cache: ReadCache): Layout | undefined {
  const path = resolve(given)
  if (isFile(path)) return layoutOfFile(path, cache)
  if (isSnapshotFolder(path)) return oneSnapshot(path, cache)
  if (hasSnapshots(path))
    return {dir: dirname(path), stores: [], scope: 'snapshots', snapshots: snapshotsIn(path, cache)}
  const isWalOnly = WAL_FOLDERS.includes(basename(path)) && !directoriesIn(path).includes('snapshots')
  if (isWalOnly && isWalDirectory(path)) return logOnly(dirname(path), walStore(path, cache), cache)
  const dirs = STORE_FOLDERS.map(name => join(path, name))
  for (const dir of dirs) {
    const stores = storesIn(dir, cache)
    if (stores.length > 0) return {dir, stores, scope: 'node', ...snapshotsFor(dir, path, cache)}
  }
  const folders = ['snapshots', ...RQLITE_FOLDERS]
  const dir = dirs.find(one => folders.some(name => hasSnapshots(join(one, name))) || vaultFileOf(one))
  return dir === undefined ? undefined : {dir, stores: [], scope: 'node', ...snapshotsFor(dir, path, cache)}
}

export function isUnused({dir, stores, snapshots}: Layout, file: string): boolean {
  const isLeftOver = [...stores, snapshots].some(store => store?.isLeftOver(file))
  return isLeftOver || UNRELATED.test(relative(dirname(dir), file))
}

/** The path is absolute. Any name outside an unfinished snapshot may be that of a new store or snapshot. */
export function isAffectedBy({stores, snapshots}: Layout, change: FileChange): boolean {
  if (change.kind === 'create' || change.kind === 'remove') return !snapshots?.isLeftOver(change.file)
  return [...stores, snapshots].some(store => store?.isAffectedBy(change))
}

function layoutOfFile(path: string, cache: ReadCache): Layout | undefined {
  const [dir, name] = [dirname(path), basename(path)]
  if (isSnapshotFolder(dir)) return oneSnapshot(dir, cache)
  if (name === VAULT_DB) return {dir, stores: [], scope: 'snapshots', snapshots: vaultSnapshots(path, cache)}
  if (name === RAFT_DB || hasBuckets(path, BOLT_BUCKETS)) return logOnly(dir, boltStore(path, cache), cache)
  if (name === WAL_META || hasBuckets(path, WAL_BUCKETS)) return {dir, stores: [metaStore(path)], scope: 'log'}
  return isSegment(path) ? logOnly(dirname(dir), segmentStore(path), cache) : undefined
}

function logOnly(dir: string, store: LogStore, cache: ReadCache): Layout {
  return {dir, stores: [store], scope: 'log', ...snapshotsFor(dir, dir, cache)}
}

function oneSnapshot(folder: string, cache: ReadCache): Layout {
  const dir = dirname(folder)
  // One of rqlite's snapshots needs the others.
  const snapshots = RQLITE_FOLDERS.includes(basename(dir))
    ? rqliteSnapshots(dir, cache)
    : fileSnapshots(dir, cache, basename(folder))
  return {dir, stores: [], scope: 'snapshots', snapshots}
}

function storesIn(dir: string, cache: ReadCache): LogStore[] {
  const names = filesIn(dir)
  // A file of the same format beside raft.db is taken for a copy.
  const found = names.includes(RAFT_DB) ? [RAFT_DB] : names.filter(name => hasBuckets(join(dir, name), BOLT_BUCKETS))
  const bolt = found.map(name => boltStore(join(dir, name), cache))
  const wal = WAL_FOLDERS.map(name => join(dir, name)).find(isWalDirectory)
  return wal === undefined ? bolt : [...bolt, walStore(wal, cache)]
}

function hasBuckets(file: string, wanted: readonly string[]): boolean {
  const size = linkedFiles.stat(file)?.size ?? 0
  const names = size >= 4 * PAGE_BYTES && size % PAGE_BYTES === 0 ? bucketNames(file) : []
  return wanted.every(name => names.includes(name))
}

function vaultFileOf(dir: string): string | undefined {
  const file = join(dirname(dir), VAULT_DB)
  return basename(dir) === 'raft' && isFile(file) ? file : undefined
}

/** A program gives the library any directory, in which that creates `snapshots`. */
function snapshotsFor(dir: string, root: string, cache: ReadCache): Pick<Layout, 'snapshots' | 'program'> {
  const vault = vaultFileOf(dir)
  if (vault) return {snapshots: vaultSnapshots(vault, cache), program: 'vault'}
  const bases = [...new Set([dir, root])].flatMap(base => [base, ...subdirectoriesOf(base)])
  const candidates = [...RQLITE_FOLDERS.map(name => join(dir, name)), ...bases.map(base => join(base, 'snapshots'))]
  const existing = candidates.filter(one => linkedFiles.stat(one)?.kind === 'directory')
  const found = existing.find(hasSnapshots) ?? existing.at(0)
  if (found === undefined) return {}
  return {
    snapshots: snapshotsIn(found, cache),
    program: RQLITE_FOLDERS.includes(basename(found)) ? 'rqlite' : undefined,
  }
}

function snapshotsIn(dir: string, cache: ReadCache): SnapshotStore {
  return RQLITE_FOLDERS.includes(basename(dir)) ? rqliteSnapshots(dir, cache) : fileSnapshots(dir, cache)
}
