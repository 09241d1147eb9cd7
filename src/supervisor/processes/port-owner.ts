import {readdirSync} from 'node:fs'
import {execa, execaSync} from 'execa'
import {filesOfProcess} from '../../io/node/files-of-process.ts'
import {kernelText} from '../../io/node/kernel-text.ts'

export interface PortOwner {
  pid: number
  command: string
}

const LSOF = {stdin: 'ignore', timeout: 3_000} as const

/** Who listens on a TCP port of this machine, as far as this user may see that. */
export function portOwner(port: number): PortOwner | undefined {
  try {
    if (process.platform !== 'linux') return listenerByLsof(port)
    const sockets = socketsOf(({local, state}) => state === LISTEN && local === port)
    const pids = readdirSync('/proc').filter(name => /^\d+$/.test(name))
    const pid = sockets.size > 0 ? pids.find(pid => holds(Number(pid), sockets)) : undefined
    return pid === undefined ? undefined : {pid: Number(pid), command: kernelText(`/proc/${pid}/comm`).trim()}
  } catch {
    return undefined
  }
}

/**
 * Which of these processes has dialled port `to` of this machine, from port `from`; undefined: none of them, as far as
 * this user may see that.
 */
export async function whoDialled(
  {from, to}: {from: number; to: number},
  pids: readonly number[],
): Promise<number | undefined> {
  try {
    if (process.platform !== 'linux') return await diallerByLsof(from, to, pids)
    const sockets = socketsOf(({local, remote}) => local === from && remote === to)
    return pids.find(pid => holds(pid, sockets))
  } catch {
    return undefined
  }
}

const LISTEN = '0A'

interface TcpRow {
  local: number
  remote: number
  state: string
}

/** The sockets of such connections, by the names that open files have. */
function socketsOf(wanted: (row: TcpRow) => boolean): Set<string> {
  const portOf = (address: string): number => Number.parseInt(address.slice(address.lastIndexOf(':') + 1), 16)
  const found = new Set<string>()
  for (const table of ['/proc/net/tcp', '/proc/net/tcp6'])
    for (const line of kernelText(table).split('\n').slice(1)) {
      const [, local, remote, state, , , , , , inode] = line.trim().split(/\s+/)
      if (inode && wanted({local: portOf(local), remote: portOf(remote), state})) found.add(`socket:[${inode}]`)
    }
  return found
}

function holds(pid: number, sockets: ReadonlySet<string>): boolean {
  return filesOfProcess(pid).some(name => sockets.has(name))
}

function listenerByLsof(port: number): PortOwner | undefined {
  const args = ['-nP', `-iTCP:${port}`, '-sTCP:LISTEN', '-Fpc']
  const text = execaSync('lsof', args, LSOF).stdout
  const pid = /^p(\d+)$/m.exec(text)?.[1]
  return pid === undefined ? undefined : {pid: Number(pid), command: /^c(.*)$/m.exec(text)?.[1] ?? ''}
}

async function diallerByLsof(from: number, to: number, pids: readonly number[]): Promise<number | undefined> {
  const {stdout} = await execa('lsof', ['-nP', '-a', '-p', pids.join(','), `-iTCP:${from}`, '-Fpn'], LSOF)
  let pid: number | undefined
  for (const line of stdout.split('\n')) {
    if (line.startsWith('p')) pid = Number(line.slice(1))
    else if (line.includes(`:${from}->`) && line.endsWith(`:${to}`)) return pid
  }
  return undefined
}
