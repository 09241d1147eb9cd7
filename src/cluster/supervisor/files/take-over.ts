import {rmSync} from 'node:fs'
import {join} from 'node:path'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {endLeftOvers, type ListedProcess} from '../processes/process-list.ts'
import {readSupervisor} from '../registry.ts'
import {removeSockets} from './folder.ts'
import {freeLock, takeLock} from './lock.ts'

/**
 * Locks a cluster that has no supervisor; exit 5 if the lock is held. The caller must remove the directory or free the
 * lock.
 */
export function takeLockOf(dir: string): void {
  const owner = takeLock(dir)
  if (owner)
    throw new ChronikError('CHRONIK_BUSY', EXIT.labState, `${dir} is in use by pid ${owner.pid}.`, {
      next: 'chronik cluster down',
    })
}

/**
 * Cleans up after a supervisor that was killed. The caller holds the lock. Returns the processes that had to be killed.
 */
export async function takeOver(dir: string): Promise<ListedProcess[]> {
  const ended = await endLeftOvers(dir)
  const last = readSupervisor(dir)
  if (last) removeSockets(last.socket, dir)
  // Sockets in a copied directory have no owner.
  removeSockets(join(dir, 'supervisor.sock'), dir)
  rmSync(join(dir, 'supervisor.json'), {force: true})
  return ended
}

/**
 * Brings a cluster whose supervisor died into the stopped state: no processes, and no lock. Returns the processes that
 * had to be killed.
 */
export async function settle(dir: string): Promise<ListedProcess[]> {
  takeLockOf(dir)
  const ended = await takeOver(dir)
  freeLock(dir)
  return ended
}
