import {readdirSync} from 'node:fs'
import {execa, execaSync} from 'execa'
import {filesOfProcess} from '../../io/node/files-of-process.ts'
import {kernelText} from '../../io/node/kernel-text.ts'

export interface PortOwner {
  pid: number
  command: string
}

const LSOF = {stdin: 'ignore', timeout: 3_000} as const
const DIALLERS_MS = 30_000

/** The process that listens on a local TCP port, if this user may see it. */
export function portOwner(port: number): PortOwner | undefined {
  try {
    if (process.platform !== 'linux') return listenerByLsof(port)
    const sockets = tcpSockets().filter(({local, state}) => state === LISTEN && local === port)
    const pids = readdirSync('/proc').filter(name => /^\d+$/.test(name))
    const pid = sockets.length > 0 ? pids.find(pid => holds(Number(pid), sockets)) : undefined
    return pid === undefined ? undefined : {pid: Number(pid), command: kernelText(`/proc/${pid}/comm`).trim()}
  } catch {
    return undefined
  }
}

/** A TCP connection within this machine, by its two ports. */
export interface Connection {
  from: number
  to: number
}

/**
 * For each connection, which of these processes opened it; undefined: none of them, as far as this user may see.
 * Rejects if the lookup fails.
 */
export async function whoDialled(
  connections: readonly Connection[],
  pids: readonly number[],
): Promise<Array<number | undefined>> {
  if (process.platform !== 'linux') return diallersByLsof(connections, pids)
  const owners = new Map(pids.flatMap(pid => filesOfProcess(pid).map(name => [name, pid] as const)))
  const isOf = ({from, to}: Connection, {local, remote}: TcpSocket): boolean => local === from && remote === to
  // The kernel takes milliseconds for a table, even an empty one.
  const ipv4 = socketsIn('tcp')
  const isComplete = connections.every(connection => ipv4.some(socket => isOf(connection, socket)))
  const owned = (isComplete ? ipv4 : [...ipv4, ...socketsIn('tcp6')]).filter(({name}) => owners.has(name))
  return connections.map(connection => {
    const socket = owned.find(one => isOf(connection, one))
    return socket && owners.get(socket.name)
  })
}

/** The established connections to these ports. Only Linux lists them. */
export function connectionsTo(isWanted: (port: number) => boolean): Connection[] {
  if (process.platform !== 'linux') return []
  const sockets = tcpSockets().filter(({remote, state}) => state === ESTABLISHED && isWanted(remote))
  return sockets.map(({local, remote}) => ({from: local, to: remote}))
}

const ESTABLISHED = '01'
const LISTEN = '0A'
/** A row of /proc/net/tcp: both ports, the state and the inode. Closed connections, most of the rows, have inode 0. */
const TCP_ROW = /^ *\d+: \w+:(\w+) \w+:(\w+) (\w+)(?: +\S+){5} +([1-9]\d*)/gm

interface TcpSocket {
  /** Its name among the open files of a process. */
  name: string
  local: number
  remote: number
  state: string
}

function tcpSockets(): TcpSocket[] {
  return [...socketsIn('tcp'), ...socketsIn('tcp6')]
}

function socketsIn(table: 'tcp' | 'tcp6'): TcpSocket[] {
  return Array.from(kernelText(`/proc/net/${table}`).matchAll(TCP_ROW), ([, local, remote, state, inode]) => ({
    name: `socket:[${inode}]`,
    local: Number.parseInt(local, 16),
    remote: Number.parseInt(remote, 16),
    state,
  }))
}

function holds(pid: number, sockets: readonly TcpSocket[]): boolean {
  return filesOfProcess(pid).some(name => sockets.some(socket => socket.name === name))
}

function listenerByLsof(port: number): PortOwner | undefined {
  const args = ['-nP', `-iTCP:${port}`, '-sTCP:LISTEN', '-Fpc']
  const text = execaSync('lsof', args, LSOF).stdout
  const pid = /^p(\d+)$/m.exec(text)?.[1]
  return pid === undefined ? undefined : {pid: Number(pid), command: /^c(.*)$/m.exec(text)?.[1] ?? ''}
}

async function diallersByLsof(
  connections: readonly Connection[],
  pids: readonly number[],
): Promise<Array<number | undefined>> {
  const args = ['-nPw', '-a', '-p', pids.join(','), '-iTCP', '-Fpn']
  const result = await execa('lsof', args, {...LSOF, timeout: DIALLERS_MS, reject: false})
  // A silent exit 1 means that one of the processes has ended or has no connection.
  if (result.failed && (result.exitCode !== 1 || result.stderr !== '')) throw result
  const owners = new Map<string, number>()
  let pid = 0
  for (const line of result.stdout.split('\n')) {
    if (line.startsWith('p')) pid = Number(line.slice(1))
    const ports = /^n.*:(\d+)->.*:(\d+)$/.exec(line)
    if (ports) owners.set(`${ports[1]} ${ports[2]}`, pid)
  }
  return connections.map(({from, to}) => owners.get(`${from} ${to}`))
}
