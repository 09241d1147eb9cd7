import {readdirSync} from 'node:fs'
import {setImmediate as nextTurn} from 'node:timers/promises'
import {execa, execaSync} from 'execa'
import {filesOfProcess} from '../../../base/io/node/files-of-process.ts'
import {kernelPages, kernelText} from '../../../base/io/node/kernel-text.ts'
import {executable} from '../../../base/io/node/on-path.ts'

export interface PortOwner {
  pid: number
  command: string
}

const LSOF = {stdin: 'ignore', timeout: 3_000} as const
const DIALLERS_MS = 30_000
/** How long a lookup may block the event loop at a time. */
const TURN_MS = 2

/** The process that listens on a local TCP port, if this user may see it. */
export function portOwner(port: number): PortOwner | undefined {
  try {
    if (process.platform !== 'linux') return listenerByLsof(port)
    const sockets = listenersOn(port)
    const pids = readdirSync('/proc').filter(name => /^\d+$/.test(name))
    const pid = sockets.length > 0 ? pids.find(pid => holds(Number(pid), sockets)) : undefined
    return pid === undefined ? undefined : {pid: Number(pid), command: kernelText(`/proc/${pid}/comm`).trim()}
  } catch {
    return undefined
  }
}

/** On Linux only. */
export function hasListener(port: number): boolean {
  return listenersOn(port).length > 0
}

function listenersOn(port: number): SocketRow[] {
  return tcpSockets().filter(({local, state}) => state === LISTEN && local === port)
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
  const owners = ownersAmong(pids)
  const names = await socketNamesOf(connections)
  return names.map(name => (name === undefined ? undefined : owners.get(name)))
}

/**
 * The socket at the opening end of each connection, unless that is closed. A table with thousands of closed
 * connections takes longer to read than a short election timeout, so the proxies get a turn between its pages.
 */
async function socketNamesOf(connections: readonly Connection[]): Promise<Array<string | undefined>> {
  const names: Array<string | undefined> = connections.map(() => undefined)
  let turnEndsMs = performance.now() + TURN_MS
  for (const table of ['tcp', 'tcp6'] as const) {
    for (const page of kernelPages(`/proc/net/${table}`)) {
      const sockets = socketsOn(page, table)
      for (const [at, {from, to}] of connections.entries())
        names[at] ??= sockets.find(({local, remote}) => local === from && remote === to)?.name
      if (!names.includes(undefined)) return names
      if (performance.now() < turnEndsMs) continue
      await nextTurn()
      turnEndsMs = performance.now() + TURN_MS
    }
  }
  return names
}

/** An established TCP connection, a listening TCP socket or an unconnected UDP socket, with its ports. */
export interface OpenSocket {
  kind: 'connection' | 'listener' | 'udp'
  local: number
  remote: number
  pid: number | undefined
  /** Known only on Linux. */
  isIpv6?: boolean
}

/** The sockets of these processes. Linux adds the connections of all others to the `watched` ports, without a pid. */
export async function openSockets(pids: readonly number[], watched: readonly number[]): Promise<OpenSocket[]> {
  if (process.platform !== 'linux') return socketsByLsof(pids)
  const tcp = tcpSockets().filter(({state}) => state === ESTABLISHED || state === LISTEN)
  const udp = [...socketsIn('udp'), ...socketsIn('udp6')].filter(({remote}) => remote === 0)
  const owners = ownersAmong(pids)
  const others = new Set(tcp.filter(s => !owners.has(s.name) && watched.includes(s.remote)).map(({name}) => name))
  // A connection that has closed meanwhile has no owner either.
  const stillOpen = others.size > 0 ? tcpSockets().filter(s => others.has(s.name) && s.state === ESTABLISHED) : []
  return [...[...tcp, ...udp].filter(({name}) => owners.has(name)), ...stillOpen].map(({name, state, ...address}) => ({
    kind: KINDS[state] ?? 'udp',
    ...address,
    pid: owners.get(name),
  }))
}

/** Processes by the names of their open files. */
function ownersAmong(pids: readonly number[]): Map<string, number> {
  return new Map(pids.flatMap(pid => filesOfProcess(pid).map(name => [name, pid] as const)))
}

const ESTABLISHED = '01'
const LISTEN = '0A'
const KINDS: Record<string, OpenSocket['kind']> = {[ESTABLISHED]: 'connection', [LISTEN]: 'listener'}
/** A row of /proc/net/tcp or udp: both ports, the state and the inode. Closed connections have inode 0. */
const ROW = /^ *\d+: \w+:(\w+) \w+:(\w+) (\w+)(?: +\S+){5} +([1-9]\d*)/gm

type Table = 'tcp' | 'tcp6' | 'udp' | 'udp6'

interface SocketRow {
  /** Its name among the open files of a process. */
  name: string
  local: number
  remote: number
  state: string
  isIpv6: boolean
}

function tcpSockets(): SocketRow[] {
  return [...socketsIn('tcp'), ...socketsIn('tcp6')]
}

function socketsIn(table: Table): SocketRow[] {
  return socketsOn(kernelText(`/proc/net/${table}`), table)
}

function socketsOn(page: string, table: Table): SocketRow[] {
  return Array.from(page.matchAll(ROW), ([, local, remote, state, inode]) => ({
    name: `socket:[${inode}]`,
    local: Number.parseInt(local, 16),
    remote: Number.parseInt(remote, 16),
    state,
    isIpv6: table.endsWith('6'),
  }))
}

function holds(pid: number, sockets: readonly SocketRow[]): boolean {
  return filesOfProcess(pid).some(name => sockets.some(socket => socket.name === name))
}

function listenerByLsof(port: number): PortOwner | undefined {
  const args = ['-nP', `-iTCP:${port}`, '-sTCP:LISTEN', '-Fpc']
  const text = execaSync(executable('lsof'), args, LSOF).stdout
  const pid = /^p(\d+)$/m.exec(text)?.[1]
  return pid === undefined ? undefined : {pid: Number(pid), command: /^c(.*)$/m.exec(text)?.[1] ?? ''}
}

async function diallersByLsof(
  connections: readonly Connection[],
  pids: readonly number[],
): Promise<Array<number | undefined>> {
  const sockets = (await socketsByLsof(pids)).filter(({kind}) => kind === 'connection')
  return connections.map(({from, to}) => sockets.find(({local, remote}) => local === from && remote === to)?.pid)
}

async function socketsByLsof(pids: readonly number[]): Promise<OpenSocket[]> {
  const args = ['-nPw', '-a', '-p', pids.join(','), '-i', '-FpPn']
  const result = await execa(executable('lsof'), args, {...LSOF, timeout: DIALLERS_MS, reject: false})
  // A silent exit 1 means that one of the processes has ended or has no connection.
  if (result.failed && (result.exitCode !== 1 || result.stderr !== '')) throw result
  const sockets: OpenSocket[] = []
  let pid = 0
  let isTcp = false
  for (const line of result.stdout.split('\n')) {
    if (line.startsWith('p')) pid = Number(line.slice(1))
    if (line.startsWith('P')) isTcp = line === 'PTCP'
    const [, local, remote] = /^n[^>]*:(\d+)(?:->.*:(\d+))?$/.exec(line) ?? []
    if (!local || (remote && !isTcp)) continue
    const kind = remote ? 'connection' : isTcp ? 'listener' : 'udp'
    sockets.push({kind, local: Number(local), remote: Number(remote ?? 0), pid})
  }
  return sockets
}
