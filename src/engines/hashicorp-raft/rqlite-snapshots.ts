// rqlite's snapshots, of which it uses only the newest. In rqlite 8 and 9, `rsnapshots/ID.db` is the SQLite database of
// `rsnapshots/ID`. From 10, a folder in `wsnapshots` has a database, or only the SQLite WALs since the previous
// snapshot, and each of these files has its CRC-32C in `NAME.crc32`.
import {basename, join} from 'node:path'
import {crc32c} from '../../base/crc32c.ts'
import {withFile} from '../../base/io/node/file-reader.ts'
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import {filesIn} from '../../base/io/node/live-files.ts'
import type {DiskFile, DiskProblem} from '../api.ts'
import {isAtOrBelow, type ReadCache} from '../disk/read-cache.ts'
import {fieldOf} from './msgpack.ts'
import {
  chunksOf,
  foldersIn,
  isFile,
  isUnfinished,
  jsonObjectIn,
  META,
  metasOf,
  type SnapshotFolder,
  snapshotOf,
} from './snapshot-folders.ts'
import {CANNOT_TELL, type SnapshotStore} from './store.ts'

/** The newer format is first. */
export const RQLITE_FOLDERS = ['wsnapshots', 'rsnapshots']
const SQLITE_MAGIC = 'SQLite format 3\0'

export function rqliteSnapshots(dir: string, cache: ReadCache): SnapshotStore {
  const listed = (): SnapshotFolder[] => cache.ofPath(dir, 'folders', () => foldersIn(dir))
  return {
    list: () => metasOf(listed()),
    check() {
      const folders = listed()
      // rqlite resumes an interrupted merge of its snapshots, which changes and removes their files.
      const isMerging = isFile(join(dir, 'REAP_PLAN'))
      const items = folders.flatMap(({path, meta, why}) => [
        ...(meta ? [snapshotOf(meta)] : []),
        ...(why ? [{...corrupt(path, why), ...(isMerging ? {problem: 'undecoded' as const} : {})}] : []),
      ])
      return {items, restored: metasOf(folders).at(-1), skipped: [], isUnknown: folders.some(({meta}) => !meta)}
    },
    files() {
      const folders = foldersIn(dir).map(({path}) => path)
      if (folders.length === 0) return []
      if (basename(dir) === 'rsnapshots') return [databaseOf(folders)]
      if (!isFile(join(dir, 'REAP_PLAN'))) return dataFilesOf(folders)
      const why = 'rqlite has not finished merging its snapshots, so their files cannot be checked'
      return [{file: join(dir, 'REAP_PLAN'), problem: 'undecoded', why, nextStart: CANNOT_TELL}]
    },
    isLeftOver: file => isUnfinished(dir, file) || file.endsWith('.crc32'),
    isAffectedBy: ({file}) => isAtOrBelow(file, dir) && basename(file) === META && !isUnfinished(dir, file),
  }
}

/** A crash can leave the database under the name of the previous snapshot. rqlite renames it when it starts. */
function databaseOf(folders: readonly string[]): DiskFile | DiskProblem {
  const candidates = folders.slice(-2).map(folder => `${folder}.db`)
  const file = candidates.findLast(isFile)
  if (!file) return corrupt(`${folders.at(-1)}.db`, 'the database of the newest snapshot is missing')
  if (withFile(file, one => `${one.read(0, SQLITE_MAGIC.length)}`) !== SQLITE_MAGIC)
    return corrupt(file, 'it is not a SQLite database')
  return {
    file,
    bytes: linkedFiles.stat(file)?.size,
    summary: 'a SQLite database, which has no checksum',
    checked: false,
  }
}

function dataFilesOf(folders: readonly string[]): Array<DiskFile | DiskProblem> {
  const items = folders.flatMap(folder => {
    // The CRC of a file that has gone shows that it is missing.
    const names = new Set(filesIn(folder).map(name => name.replace(/\.crc32$/, '')))
    const data = [...names].filter(name => name === 'data.db' || name.endsWith('.wal'))
    return data.length > 0 ? data.map(name => checkData(join(folder, name))) : [corrupt(folder, 'it has no data')]
  })
  const hasBase = items.some(({file}) => basename(file) === 'data.db')
  return hasBase ? items : [...items, corrupt(folders[0], 'no snapshot has the database that these WALs continue')]
}

function checkData(file: string): DiskFile | DiskProblem {
  if (!isFile(file)) return corrupt(file, 'it is missing')
  const sidecar = jsonObjectIn(`${file}.crc32`)
  const bytes = linkedFiles.stat(file)?.size
  const summary = file.endsWith('.db') ? 'a SQLite database' : 'a SQLite WAL'
  if (fieldOf(sidecar, 'disabled') === true) return {file, bytes, summary: `${summary} without a CRC`, checked: false}
  const stored = fieldOf(sidecar, 'crc')
  if (typeof stored !== 'string') return corrupt(file, 'its .crc32 file is missing or malformed')
  let crc = 0
  for (const chunk of chunksOf(file)) crc = crc32c(chunk, 0, chunk.length, crc)
  if (crc !== Number.parseInt(stored, 16)) return corrupt(file, 'its CRC-32C does not match')
  return {file, bytes, summary, checked: true}
}

function corrupt(file: string, why: string): DiskProblem {
  return {file, problem: 'corrupt', why, nextStart: CANNOT_TELL}
}
