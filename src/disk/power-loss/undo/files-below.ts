import {type Dirent, lstatSync, readdirSync} from 'node:fs'
import {join} from 'node:path'
import {type FileId, idOf} from './file-id.ts'

export interface FileBelow {
  /** Relative to the directory. */
  path: string
  id: FileId
  size: number
  mtimeMs: number
}

/** The regular files below a directory, sorted by path. Those that are deleted meanwhile are omitted. */
export function filesBelow(root: string): FileBelow[] {
  return [...entriesBelow(root)]
    .flatMap(({path, entry}) => {
      const stats = entry.isFile() ? lstatSync(path, {throwIfNoEntry: false, bigint: true}) : undefined
      if (!stats) return []
      const [size, mtimeMs] = [Number(stats.size), Number(stats.mtimeNs) / 1e6]
      return [{path: path.slice(root.length + 1), id: idOf(stats), size, mtimeMs}]
    })
    .sort((a, b) => (a.path < b.path ? -1 : 1))
}

/** Unlike a recursive `readdirSync`, it follows no symbolic link and tolerates directories that disappear. */
export function* entriesBelow(dir: string): Generator<{path: string; entry: Dirent}> {
  for (const entry of entriesOf(dir)) {
    const path = join(dir, entry.name)
    yield {path, entry}
    if (entry.isDirectory()) yield* entriesBelow(path)
  }
}

/** Empty if the directory does not exist, or may not be read, as `lost+found`. */
export function entriesOf(dir: string): Dirent[] {
  try {
    return readdirSync(dir, {withFileTypes: true})
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return []
    throw error
  }
}
