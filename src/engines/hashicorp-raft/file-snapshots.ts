// The library's `FileSnapshotStore`, which Consul and Nomad use. `meta.json` has the CRC-64 of `state.bin`.
import {basename, join} from 'node:path'
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import type {DiskProblem} from '../api.ts'
import {isAtOrBelow, type ReadCache} from '../disk/read-cache.ts'
import {crc64} from './crc64.ts'
import {
  chunksOf,
  foldersIn,
  isFile,
  isUnfinished,
  META,
  metasOf,
  type SnapshotFolder,
  type SnapshotMeta,
  settled,
  snapshotOf,
} from './snapshot-folders.ts'
import {CANNOT_TELL, type CheckedSnapshots, raftWill, refusal, type SnapshotStore} from './store.ts'

const STATE = 'state.bin'

interface Checked extends SnapshotFolder {
  isUsable: boolean
}

/** With `only`, it has just the snapshot of that name, and does not say what the library will do. */
export function fileSnapshots(dir: string, cache: ReadCache, only?: string): SnapshotStore {
  return {
    list: () => cache.ofPath(dir, `list ${only}`, () => metasOf(foldersIn(dir, only))),
    check() {
      const result = cache.ofPath(dir, `check ${only}`, () => checkFolders(dir, only, cache))
      const items = result.items.map(item => ('problem' in item ? {...item, nextStart: undefined} : item))
      return only === undefined ? result : {...result, items}
    },
    files: () => [],
    isLeftOver: file => isUnfinished(dir, file),
    isAffectedBy: ({file}) => isAtOrBelow(file, dir) && !isUnfinished(dir, file),
  }
}

/** `restoreSnapshot` tries the newest first, and fails if it has listed some and can open none. */
function checkFolders(dir: string, only: string | undefined, cache: ReadCache): CheckedSnapshots {
  const check = (folder: SnapshotFolder): Checked => cache.ofPath(folder.path, 'checked', () => checked(folder))
  const all = settled(dir, () => foldersIn(dir, only).map(check))
  const newest = all.findLastIndex(({isUsable}) => isUsable)
  const restored = all[newest]?.meta
  const instead = restored ? `the older snapshot at index ${restored.index}` : 'no snapshot'
  const skips =
    restored || all.every(({meta}) => !meta)
      ? raftWill('repairs', `skip this snapshot, and use ${instead}`)
      : refusal('it fails with "failed to load any existing snapshots"')
  const items = all.flatMap(({path, meta, why, isUsable}, i): CheckedSnapshots['items'] => {
    const found = meta && isUsable ? [snapshotOf(meta)] : []
    if (why === undefined) return found
    const nextStart = i < newest ? raftWill('none', 'not use this snapshot') : i === newest ? CANNOT_TELL : skips
    // A crash can interrupt the deletion of an old snapshot.
    const isHalfDeleted = i < newest && ![META, STATE].every(name => isFile(join(path, name)))
    const bytes = linkedFiles.stat(join(path, STATE))?.size
    const problem: DiskProblem = {file: path, bytes, problem: isHalfDeleted ? 'torn' : 'corrupt', why, nextStart}
    return [...found, problem]
  })
  return {items, restored, skipped: all.slice(newest + 1).map(({path}) => basename(path))}
}

function checked(folder: SnapshotFolder): Checked {
  if (!folder.meta) return {...folder, isUsable: false}
  const why = whyUnusable(folder.meta)
  if (why) return {...folder, why, isUsable: false}
  const {size} = folder.meta
  const actual = linkedFiles.stat(join(folder.path, STATE))?.size
  const wrongSize = actual === size ? undefined : `${STATE} has ${actual} bytes, unlike the size in ${META}`
  return {...folder, why: folder.why ?? wrongSize, isUsable: true}
}

function whyUnusable({file: folder, id, crc}: SnapshotMeta): string | undefined {
  if (id !== basename(folder)) return `the ID in ${META} is not the name of its folder`
  if (!isFile(join(folder, STATE))) return `${STATE} is missing`
  const isIntact = typeof crc === 'string' && crc64(chunksOf(join(folder, STATE))).equals(Buffer.from(crc, 'base64'))
  return isIntact ? undefined : `the CRC-64 of ${STATE} does not match`
}
