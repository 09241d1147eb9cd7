// A snapshot is a folder `TERM-INDEX-TIME` with a `meta.json`. It has the suffix `.tmp` until it is complete.
import {basename, join, relative} from 'node:path'
import {FileReader, withFile} from '../../base/io/node/file-reader.ts'
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import {directoriesIn} from '../../base/io/node/live-files.ts'
import {sameJson} from '../../base/same-json.ts'
import {fieldOf} from './msgpack.ts'
import {isCount, parseJson, type Snapshot} from './store.ts'
import {serversText} from './summaries.ts'

export const META = 'meta.json'
const NAME = /^(\d+)-(\d+)-\d+$/
const META_BYTES_MAX = 1 << 22
const CHUNK_BYTES = 1 << 20
const ATTEMPTS_MAX = 20
const NONE = {term: 0, index: 0}

/** `file` is the folder. `meta.json` has no checksum. */
export interface SnapshotMeta extends Snapshot {
  id: unknown
  size: unknown
  crc: unknown
}

export interface SnapshotFolder {
  path: string
  /** Absent if the library skips the folder. */
  meta?: SnapshotMeta
  /** What is wrong with `meta.json`. */
  why?: string
}

export function isSnapshotFolder(path: string): boolean {
  return NAME.test(basename(path)) && ['state.bin', META].some(name => isFile(join(path, name)))
}

export function hasSnapshots(dir: string): boolean {
  return directoriesIn(dir).some(name => isSnapshotFolder(join(dir, name)))
}

/** In the library's order, the oldest first. `only` is the name of one folder. */
export function foldersIn(dir: string, only?: string): SnapshotFolder[] {
  const isWanted = (name: string): boolean => only === undefined || name === only
  const folders = settled(dir, names => names.filter(isWanted).flatMap(name => readFolder(join(dir, name)) ?? []))
  const keyOf = ({meta, path}: SnapshotFolder): Pick<Snapshot, 'term' | 'index'> => meta ?? namedBy(path) ?? NONE
  return folders.sort((a, b) => keyOf(a).term - keyOf(b).term || keyOf(a).index - keyOf(b).index)
}

/** Reads again if a running node has added or deleted a snapshot meanwhile. */
export function settled<T>(dir: string, read: (names: string[]) => T): T {
  const list = (): string[] => directoriesIn(dir).filter(name => !name.endsWith('.tmp'))
  for (let attempt = 1; ; attempt++) {
    const names = list()
    const result = read(names)
    if (attempt === ATTEMPTS_MAX || sameJson(names, list())) return result
  }
}

export function metasOf(folders: readonly SnapshotFolder[]): SnapshotMeta[] {
  return folders.flatMap(({meta}) => meta ?? [])
}

export function snapshotOf({file, index, term, summary, size}: SnapshotMeta): Snapshot {
  return {file, bytes: isCount(size) ? size : 0, index, term, summary}
}

export function isUnfinished(dir: string, file: string): boolean {
  return /^[^/]+\.tmp(\/|$)/.test(relative(dir, file))
}

export function isFile(path: string): boolean {
  return linkedFiles.stat(path)?.kind === 'file'
}

export function* chunksOf(path: string): Generator<Buffer> {
  const file = FileReader.open(path)
  if (!file) return
  try {
    for (let at = 0; at < file.size; at += CHUNK_BYTES) yield file.read(at, CHUNK_BYTES)
  } finally {
    file.close()
  }
}

/** Like Go's decoder, it ignores what follows the object. Undefined: the file is missing, or is not JSON. */
export function jsonObjectIn(path: string): unknown {
  const text = isFile(path) ? withFile(path, file => `${file.read(0, META_BYTES_MAX)}`) : undefined
  return text && parseJson(text.slice(0, text.lastIndexOf('}') + 1))
}

function namedBy(path: string): {term: number; index: number} | undefined {
  const match = NAME.exec(basename(path))
  return match ? {term: Number(match[1]), index: Number(match[2])} : undefined
}

/** Undefined for a folder that is no snapshot, such as `lost+found`. */
function readFolder(path: string): SnapshotFolder | undefined {
  const named = namedBy(path)
  if (!isFile(join(path, META))) return named && {path, why: `${META} is missing`}
  const json = jsonObjectIn(join(path, META))
  const [version = 0, index = 0, term = 0] = ['Version', 'Index', 'Term'].map(name => fieldOf(json, name))
  if (!json || !isCount(index) || !isCount(term)) return {path, why: `${META} is malformed`}
  if (version !== 0 && version !== 1) return {path, why: `${META} has an unknown version`}
  const [id, size, crc] = ['ID', 'Size', 'CRC'].map(name => fieldOf(json, name))
  const summary = serversText(fieldOf(json, 'Configuration'))
  const meta = {file: path, index, term, summary, id, size, crc}
  if (named && (named.index !== index || named.term !== term))
    return {path, meta, why: `${META} has index ${index} and term ${term}, unlike the name of its folder`}
  return {path, meta, why: version === 1 && summary === undefined ? `${META} has no valid configuration` : undefined}
}
