import {basename, dirname, join} from 'node:path'
import {messageOf} from '../../../base/errors.ts'
import type {ReadOnlyFiles} from '../../../base/io/ports.ts'
import {FileWindow} from '../../disk/file-window.ts'
import {
  type FileRole,
  type KafkaFileKind,
  METADATA_LOG,
  offsetInName,
  parseFileName,
  parsePartitionName,
} from './names.ts'
import {startsLikeSegment, startsWithBatch, walkKafka} from './segment.ts'

/** One directory entry on a Kafka volume. */
export interface Entry {
  path: string
  name: string
  kind: KafkaFileKind | 'directory' | 'other'
  role: FileRole
  bytes: number
  /** Why the entry cannot be read. */
  error?: string
}

export interface Folder {
  path: string
  name: string
  /** `log directory`: one of a broker's `log.dirs`. `files`: files that are read one by one, without a context. */
  kind: 'log directory' | 'partition' | 'files'
  /** Sorted by name, so segments are in offset order. */
  entries: Entry[]
  /** Why the directory cannot be listed. */
  error?: string
}

const DEPTH_MAX = 8
const PROBE_BYTES = 1 << 20
/** Tiered storage caches the indexes of remote segments in this subdirectory of a log directory. */
export const REMOTE_INDEX_CACHE = 'remote-log-index-cache'

/** The directories with Kafka files at or below a path, parents first. I/O errors are recorded, not thrown. */
export function findFolders(files: ReadOnlyFiles, path: string): Folder[] {
  if (files.stat(path)?.kind !== 'file') return [...foldersBelow(files, path, DEPTH_MAX, false)]
  return [{path: dirname(path), name: basename(dirname(path)), kind: 'files', entries: [namedFile(files, path)]}]
}

function* foldersBelow(files: ReadOnlyFiles, path: string, depth: number, inLogDir: boolean): Generator<Folder> {
  const folder = listFolder(files, path)
  if (folder.kind !== 'files') yield folder
  else if (inLogDir && parsePartitionName(folder.name)) yield {...folder, kind: 'partition'}
  else {
    const entries = folder.entries.flatMap(entry => looseFile(files, entry))
    // Only root can list lost+found, and it never holds a broker's files.
    if (entries.length > 0 || (folder.error && folder.name !== 'lost+found')) yield {...folder, entries}
  }
  if (depth === 0) return
  for (const entry of folder.entries)
    if (entry.kind === 'directory' && entry.name !== REMOTE_INDEX_CACHE)
      yield* foldersBelow(files, entry.path, depth - 1, folder.kind === 'log directory')
}

/** Outside Kafka's own directories, only segments and unreadable partitions are of interest. */
function looseFile(files: ReadOnlyFiles, entry: Entry): Entry[] {
  if (entry.error) return parsePartitionName(entry.name) ? [entry] : []
  if (entry.role === 'temporary') return [entry]
  try {
    if (entry.kind === 'directory' || !startsWithBatch(files, entry.path, entry.bytes)) return []
    return [{...entry, kind: entry.kind === 'snapshot' ? 'snapshot' : 'segment', role: 'copy'}]
  } catch (error) {
    return entry.role === 'copy' ? [{...entry, error: messageOf(error)}] : []
  }
}

export function listFolder(files: ReadOnlyFiles, path: string): Folder {
  const folder: Folder = {path, name: basename(path), kind: 'files', entries: []}
  try {
    const names = files.list(path).sort()
    folder.entries = names.flatMap(name => entryAt(files, join(path, name)) ?? [])
  } catch (error) {
    folder.error = messageOf(error)
  }
  const current = folder.entries.filter(entry => entry.role === 'current')
  const hasPartitions = folder.entries.some(entry => entry.kind === 'directory' && parsePartitionName(entry.name))
  if (current.some(belongsToLogDir) && (hasPartitions || current.every(belongsToLogDir))) folder.kind = 'log directory'
  else if (current.length > 0) folder.kind = 'partition'
  // From Kafka 4.4, a controller has no other file there than meta.properties.
  else if (['.lock', METADATA_LOG].every(name => folder.entries.some(entry => entry.name === name)))
    folder.kind = 'log directory'
  return folder
}

/** The folder as it is now: a running broker creates and deletes segments. */
export function relist(files: ReadOnlyFiles, folder: Folder): Folder {
  return folder.kind === 'files' ? folder : {...listFolder(files, folder.path), kind: folder.kind}
}

function belongsToLogDir({kind, name}: Entry): boolean {
  return kind === 'meta.properties' || kind === 'offset checkpoint' || name === 'bootstrap.checkpoint'
}

function entryAt(files: ReadOnlyFiles, path: string): Entry | undefined {
  const name = basename(path)
  const entry: Entry = {path, name, ...parseFileName(name), bytes: 0}
  try {
    const stat = files.stat(path)
    if (!stat) return undefined
    if (stat.kind === 'file') return {...entry, bytes: stat.size}
    if (stat.kind === 'other')
      return {...entry, error: 'not a regular file, or a symbolic link that cannot be followed'}
    if (entry.role === 'current') return {...entry, error: 'a directory where Kafka expects a file'}
    return {...entry, kind: 'directory', role: 'foreign'}
  } catch (error) {
    return {...entry, error: messageOf(error)}
  }
}

/** A file that the user named. Under an unknown name, it is a segment if its first megabyte has valid batches. */
export function namedFile(files: ReadOnlyFiles, path: string): Entry {
  const name = basename(path)
  const entry: Entry = {path, name, ...parseFileName(name), bytes: files.stat(path)?.size ?? 0}
  if (entry.kind !== 'other') return entry
  const kind = parseFileName(name.replace(/^.*(?=\.(index|timeindex|txnindex|snapshot)$)/, '0'.repeat(20))).kind
  if (kind !== 'other' && startsLikeSideFile(files, path, kind)) return {...entry, kind, role: 'copy'}
  const isLog = startsLikeSegment(files, path) || startsWithBatch(files, path, entry.bytes)
  if (!isLog && !hasAdjacentBatches(files, entry)) return entry
  return {...entry, kind: name.endsWith('.checkpoint') ? 'snapshot' : 'segment', role: 'copy'}
}

/** Many programs use these extensions. Kafka's files start with the high bytes of an offset, a time or a version. */
function startsLikeSideFile(files: ReadOnlyFiles, path: string, kind: KafkaFileKind): boolean {
  const head = new Uint8Array(2)
  files.readAt(path, 0, head)
  return head[0] === 0 && (kind === 'offset index' || head[1] <= 1)
}

/** Other formats embed record batches too, but with their own framing between them. */
function hasAdjacentBatches(files: ReadOnlyFiles, {path, bytes}: Entry): boolean {
  let run = 0
  for (const {seen} of walkKafka(new FileWindow(files, path, Math.min(bytes, PROBE_BYTES)))) {
    run = seen === 'batch' ? run + 1 : 0
    if (run === 2) return true
  }
  return false
}

export function currentFiles(folder: Folder, kind: KafkaFileKind): Entry[] {
  return folder.entries.filter(entry => entry.kind === kind && (entry.role === 'current' || folder.kind === 'files'))
}

export function isMetadataLog(folder: Folder): boolean {
  return (
    /^__cluster_metadata-\d/.test(folder.name) ||
    currentFiles(folder, 'quorum-state').length > 0 ||
    currentFiles(folder, 'snapshot').length > 0
  )
}

/** The newest metadata snapshot, which is the one that Kafka loads. */
export function latestSnapshot(folder: Folder): Entry | undefined {
  return currentFiles(folder, 'snapshot').findLast(entry => /^\d/.test(entry.name))
}

/**
 * The segments that Kafka would load, in order. If the log cleaner was interrupted, its complete `.swap` files replace
 * the segments that they cover (`LogLoader.load`).
 */
export function segmentsOf(files: ReadOnlyFiles, folder: Folder): Entry[] {
  const segments = currentFiles(folder, 'segment')
  const temporary = folder.entries.filter(entry => entry.role === 'temporary' && folder.kind !== 'files')
  const cleaned = temporary.find(entry => entry.name.endsWith('.cleaned'))
  const swaps = temporary.filter(
    ({name}) => name.endsWith('.log.swap') && (!cleaned || offsetInName(name) < offsetInName(cleaned.name)),
  )
  if (swaps.length === 0) return segments
  const [from, to] = [offsetInName(swaps[0].name), lastOffsetIn(files, swaps[swaps.length - 1])]
  const kept = segments.filter(({name}) => offsetInName(name) < from || offsetInName(name) > to)
  return [...kept, ...swaps].sort((a, b) => offsetInName(a.name) - offsetInName(b.name))
}

function lastOffsetIn(files: ReadOnlyFiles, {path, bytes}: Entry): number {
  let last = offsetInName(path)
  try {
    for (const seen of walkKafka(new FileWindow(files, path, bytes)))
      if (seen.seen === 'batch') last = seen.header.baseOffset + seen.header.lastOffsetDelta
  } catch {
    // The caller reads the file next, and reports the error.
  }
  return last
}
