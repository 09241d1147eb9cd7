import {fromUtf8} from '../../../base/bytes.ts'
import {REBUILD_FILE, type Rebuild, type RebuildFile} from '../../../base/contracts/rebuild.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import type {GroupName} from '../../../base/ids.ts'
import type {Disk} from '../../../base/io/ports.ts'
import {readFile} from '../../wal/segment-reader.ts'

const BYTES_MAX = 4_096

interface Where {
  name: GroupName
  dir: string
}

/** The request to rebuild this group; undefined if there is none. Rejects if it is for another group. */
export async function readRebuild(disk: Disk, {name, dir}: Where): Promise<Rebuild | undefined> {
  if (!(await disk.list(dir)).includes(REBUILD_FILE)) return undefined
  const path = `${dir}/${REBUILD_FILE}`
  const request = parsed(fromUtf8(await readFile(disk, path, BYTES_MAX)))
  const isValid =
    request?.formatVersion === 1 &&
    request.group === name &&
    [request.term, request.vote].every(n => Number.isSafeInteger(n) && (n as number) > 0) &&
    // A new partition has a leader before it has an entry.
    Number.isSafeInteger(request.until) &&
    (request.until as number) >= 0
  if (!isValid)
    throw new ChronikError('CHRONIK_REBUILD', EXIT.environment, `${path} is not a request to rebuild ${name}`)
  return request as Rebuild
}

function parsed(text: string): Partial<RebuildFile> | undefined {
  try {
    return JSON.parse(text) as Partial<RebuildFile>
  } catch {
    return undefined
  }
}

/** Removes the remains of an interrupted rebuild. The other replicas have all of it. */
export async function emptyForRebuild(disk: Disk, {dir}: Where): Promise<void> {
  for (const name of await disk.list(dir))
    if (/^wal_\d+_\d+\.(log|idx)$/.test(name)) await disk.remove(`${dir}/${name}`)
  await disk.syncDir(dir)
}

export async function endRebuild(disk: Disk, {dir}: Where): Promise<void> {
  await disk.remove(`${dir}/${REBUILD_FILE}`)
  await disk.syncDir(dir)
}
