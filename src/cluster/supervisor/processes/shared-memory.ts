import {readdirSync, rmSync, statSync} from 'node:fs'
import {execa} from 'execa'
import {kernelText} from '../../../base/io/node/kernel-text.ts'
import {executable} from '../../../base/io/node/on-path.ts'
import {processTable} from './process-table.ts'

const POSIX_DIR = '/dev/shm'

/**
 * The shared memory that a node's killed processes have left, on Linux. It is kept across restarts, as after a real
 * kill, and removed when the cluster stops. Memory that existed before the node, or that is in use, is never removed.
 */
export class SharedMemory {
  readonly #before = new Set([...segments().map(({id}) => id), ...posixObjects()])
  /** The creators of System V segments, by segment id. */
  readonly #segments = new Map<string, number>()
  /** The inodes of POSIX objects, by path. */
  readonly #objects = new Map<string, number | undefined>()

  /** Call before these processes are killed. */
  record(pids: readonly number[]): void {
    for (const {id, creator} of segments())
      if (pids.includes(creator) && !this.#before.has(id)) this.#segments.set(id, creator)
    const created = posixObjects().filter(path => !this.#before.has(path))
    for (const path of mappedBy(pids, created)) this.#objects.set(path, inodeOf(path))
  }

  async remove(): Promise<void> {
    const unused = segments().filter(({id, creator, users}) => this.#segments.get(id) === creator && users === 0)
    if (unused.length > 0)
      await execa(
        executable('ipcrm'),
        unused.flatMap(({id}) => ['-m', id]),
        {reject: false, stdio: 'ignore'},
      )
    const left = [...this.#objects].flatMap(([path, inode]) => (inode && inodeOf(path) === inode ? path : []))
    if (left.length === 0) return
    const used = mappedBy(
      processTable().map(({pid}) => pid),
      left,
    )
    for (const path of left) if (!used.includes(path)) rmSync(path, {force: true})
  }
}

function segments(): Array<{id: string; creator: number; users: number}> {
  const [, ...rows] = kernelText('/proc/sysvipc/shm').trim().split('\n')
  return rows.map(row => {
    const {1: id, 4: creator, 6: users} = row.trim().split(/\s+/)
    return {id, creator: Number(creator), users: Number(users)}
  })
}

function posixObjects(): string[] {
  try {
    return readdirSync(POSIX_DIR, {withFileTypes: true}).flatMap(one =>
      one.isFile() ? `${POSIX_DIR}/${one.name}` : [],
    )
  } catch {
    return []
  }
}

/** Undefined for a file of another user. */
function inodeOf(path: string): number | undefined {
  const stat = statSync(path, {throwIfNoEntry: false})
  return stat?.uid === process.getuid?.() ? stat?.ino : undefined
}

/** The paths that one of the processes has mapped as shared and writable. */
function mappedBy(pids: readonly number[], paths: readonly string[]): string[] {
  if (paths.length === 0) return []
  const mappings = pids.flatMap(pid => kernelText(`/proc/${pid}/maps`).match(/ rw.s .*/g) ?? [])
  return paths.filter(path => mappings.some(mapping => mapping.endsWith(` ${path}`)))
}
