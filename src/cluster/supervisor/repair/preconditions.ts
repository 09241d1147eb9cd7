// What a repair requires of the machine before it changes a file.
import {existsSync, statfsSync} from 'node:fs'
import {execa} from 'execa'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {some} from '../../../base/lists.ts'
import {formatBytes} from '../../../base/units.ts'
import {usersIn, usersScript} from '../../../engines/remedies/users.ts'
import type {NodeHandle} from '../processes/node-handle.ts'

const POLL_MS = 200

/** For a node that is stopped. A reader, such as `wal verify`, has `withinMs` to end. */
export async function requireUnused({config: {node, dataDir}}: NodeHandle, withinMs: number): Promise<void> {
  if (!existsSync(dataDir)) return
  let users: string[] = []
  await timeoutClock.until(
    async () => {
      users = await otherUsersOf(node, dataDir)
      return users.length === 0
    },
    {withinMs, everyMs: POLL_MS},
  )
  if (users.length === 0) return
  const message = `n${node} cannot be repaired: another process (PID ${some(users)}) uses ${dataDir}. Stop it first`
  throw new ChronikError('CHRONIK_NO_REPAIR', EXIT.labState, message)
}

async function otherUsersOf(node: number, dataDir: string): Promise<string[]> {
  const {stdout} = await execa({input: usersScript(dataDir), reject: false})`sh`
  const {certain, isComplete} = usersIn(stdout ?? '')
  if (isComplete) return certain.filter(pid => pid !== `${process.pid}`)
  const needs = process.platform === 'linux' ? '/proc' : 'lsof'
  const message = `n${node} cannot be repaired: the processes that use ${dataDir} cannot be listed. That needs ${needs}`
  throw new ChronikError('CHRONIK_NO_REPAIR', EXIT.environment, message)
}

/** The damaged logs are kept, so the rebuilt ones need as much room again. */
export function requireRoom({config: {node, dataDir}}: NodeHandle, needed: number): void {
  const {bavail, bsize} = statfsSync(dataDir)
  if (bavail * bsize >= needed) return
  const [more, free] = [needed, bavail * bsize].map(bytes => formatBytes(bytes))
  const message = `n${node} cannot be repaired: its logs need ${more} more, and ${free} are free`
  throw new ChronikError('CHRONIK_NO_REPAIR', EXIT.environment, message)
}
