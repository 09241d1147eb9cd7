import {randomInt} from 'node:crypto'
import {createSocket, type Socket} from 'node:dgram'
import net from 'node:net'
import type {EnginePorts} from '../../../base/contracts/engine.ts'
import {LOOPBACK} from '../../../base/contracts/node-config.ts'
import {ChronikError, EXIT, systemCode} from '../../../base/errors.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {oneLine} from '../../../base/one-line.ts'
import {enginePorts} from '../../../engines/index.ts'
import {portOwner} from '../processes/port-owner.ts'
import type {ClusterSpec} from './spec.ts'

const KAFKA_PORT = 9_092
/** How far above the first choice the search for a free block of ports goes. */
const BLOCKS_BELOW = 21_000
const BLOCK_STEP = 1_000
const FREE_FROM = 20_000
const FREE_TO = 32_768
/** After this many random ports, the operating system chooses. */
const FREE_TRIES = 1_000

/** The Kafka and Raft ports of a new cluster, by node. */
export async function newPorts(
  count: number,
  request: {basePort?: number; newPorts?: boolean},
  of: EnginePorts,
  notes: string[],
): Promise<{kafka: number[]; raft: number[]}> {
  const block = (base: number): {kafka: number[]; raft: number[]} => {
    const kafka = Array.from({length: count}, (_, i) => base + i * of.step)
    return {kafka, raft: kafka.map(port => port + of.raftOffset)}
  }
  const all = ({kafka, raft}: ReturnType<typeof block>): number[] => [...kafka, ...raft, ...besides(kafka, of)]
  // Ports at fixed offsets from each other need a whole free block.
  if (request.newPorts && of.step === 1) {
    const free = await takeAny(count * 2)
    return {kafka: free.slice(0, count), raft: free.slice(count)}
  }
  if (request.basePort !== undefined) {
    const wanted = block(request.basePort)
    if (Math.max(...all(wanted)) > 65_535)
      throw new ChronikError(
        'CHRONIK_PORT',
        EXIT.usage,
        `The port range starting at ${request.basePort} exceeds 65535.`,
      )
    for (const [i, port] of [...wanted.kafka, ...wanted.raft].entries())
      await needPort(port, `n${(i % count) + 1}, ${i < count ? 'kafka' : 'raft'}`)
    return wanted
  }
  for (const base of request.newPorts ? drawnBases(Math.max(...all(block(0)))) : usualBases(of.kafka)) {
    const wanted = block(base)
    if (!(await take(all(wanted)))) continue
    if (base !== of.kafka && !request.newPorts)
      notes.push(
        `Port ${of.kafka} and its neighbours are in use: Kafka ports from ${base}, Raft ports from ${wanted.raft[0]}.`,
      )
    return wanted
  }
  if (of.step > 1) throw new ChronikError('CHRONIK_PORT', EXIT.environment, 'No block of ports is free.')
  const free = await takeAny(count * 2)
  notes.push('No block of ports is free: any free ports were taken.')
  return {kafka: free.slice(0, count), raft: free.slice(count)}
}

/** Ports that people can remember: 9092, 19092, 20092, … */
function* usualBases(first: number): Generator<number> {
  for (let base = first; base < first + BLOCKS_BELOW; base += base === KAFKA_PORT ? 10_000 : BLOCK_STEP) yield base
}

function* drawnBases(width: number): Generator<number> {
  for (let tries = 0; tries < FREE_TRIES; tries++) yield randomInt(FREE_FROM, FREE_TO - width)
}

export async function withNewPorts(spec: ClusterSpec): Promise<ClusterSpec> {
  const {kafka, raft} = await newPorts(spec.nodes.length, {newPorts: true}, enginePorts(spec), [])
  return {...spec, nodes: spec.nodes.map((n, i) => ({...n, kafkaPort: kafka[i], raftPort: raft[i]}))}
}

/** The further ports of the nodes with these Kafka ports. */
function besides(kafka: readonly number[], of: EnginePorts): number[] {
  return kafka.flatMap(port => of.more.map(above => port + above))
}

/** Throws if a port cannot be bound, naming its owner where that is visible. Called for every port before any start. */
async function needPort(port: number, what: string, flag = '--base-port 19092'): Promise<void> {
  const why = await whyNotFree(port)
  if (why === undefined) return
  const next = {next: `chronik cluster up ${flag}`}
  if (why !== 'EADDRINUSE')
    throw new ChronikError(
      'CHRONIK_PORT',
      EXIT.environment,
      `Port ${port} (${what}) cannot be listened on: ${why}.`,
      next,
    )
  const owner = portOwner(port)
  const by = owner ? ` by pid ${owner.pid}${owner.command ? ` (${oneLine(owner.command)})` : ''}` : ''
  throw new ChronikError('CHRONIK_PORT_IN_USE', EXIT.environment, `Port ${port} (${what}) is in use${by}.`, next)
}

/** Checks every port of a cluster. A process that is exiting may take `timeoutMs` to release them. */
export async function needPorts(spec: ClusterSpec, timeoutMs: number): Promise<void> {
  if (await takePorts(spec, timeoutMs)) return
  for (const {port, what} of portsOf(spec)) await needPort(port, what, '--new-ports')
}

/** Claims the ports of a stored cluster; false if one of them is taken. */
export async function takePorts(spec: ClusterSpec, timeoutMs: number): Promise<boolean> {
  const ports = portsOf(spec).map(({port}) => port)
  if (timeoutMs === 0) return take(ports)
  return (await timeoutClock.until(() => take(ports), {withinMs: timeoutMs, everyMs: 20})) ?? false
}

function portsOf(spec: ClusterSpec): Array<{port: number; what: string}> {
  const {more} = enginePorts(spec)
  return spec.nodes.flatMap(n => [
    {port: n.kafkaPort, what: `n${n.id}, kafka`},
    {port: n.raftPort, what: `n${n.id}, raft`},
    ...more.map(above => ({port: n.kafkaPort + above, what: `n${n.id}, ${above} above its Kafka port`})),
  ])
}

export async function isFree(port: number): Promise<boolean> {
  return (await whyNotFree(port)) === undefined
}

/** No process listens on it, and no other cluster has claimed it. */
async function isAvailable(port: number): Promise<boolean> {
  return (await isFree(port)) && !(await isClaimed(port))
}

/** Undefined if this loopback port is free; otherwise the system's error code. */
function whyNotFree(port: number): Promise<string | undefined> {
  return new Promise(resolve => {
    const server = refusing()
    server.once('error', error => resolve(systemCode(error) ?? error.message))
    server.listen(port, LOOPBACK, () => server.close(() => resolve(undefined)))
  })
}

/**
 * Free loopback ports below the ephemeral range (Linux from 32768, macOS from 49152). An outgoing connection could take
 * an ephemeral port while its node is down.
 */
export async function freePorts(count: number): Promise<number[]> {
  const held: net.Server[] = []
  try {
    for (let tries = 0; held.length < count; tries++) {
      const server = await listening(tries < FREE_TRIES ? randomInt(FREE_FROM, FREE_TO) : 0)
      if (!server) continue
      if (await isClaimed((server.address() as net.AddressInfo).port)) server.close()
      else held.push(server)
    }
    return held.map(server => (server.address() as net.AddressInfo).port)
  } finally {
    await Promise.all(held.map(server => new Promise(resolve => server.close(resolve))))
  }
}

/** A server that only holds a port. It closes connections at once, because an open one would keep it from closing. */
function refusing(): net.Server {
  return net.createServer(socket => socket.destroy())
}

/** Listens on a port, 0 for any; undefined when that port is taken. */
function listening(port: number): Promise<net.Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = refusing()
    server.once('error', error => (port === 0 ? reject(error) : resolve(undefined)))
    server.listen(port, LOOPBACK, () => resolve(server))
  })
}

/** Ports for an added node: those after the last node's, or any free ones. */
export async function portsOfNewNode(spec: ClusterSpec): Promise<{kafkaPort: number; raftPort: number}> {
  if (enginePorts(spec).step > 1) return blockOfNewNode(spec)
  const kafkaPort = Math.max(...spec.nodes.map(n => n.kafkaPort)) + 1
  const raftPort = Math.max(...spec.nodes.map(n => n.raftPort)) + 1
  const taken = spec.nodes.some(n => [n.kafkaPort, n.raftPort].some(port => port === kafkaPort || port === raftPort))
  if (!taken && kafkaPort !== raftPort && (await isAvailable(kafkaPort)) && (await isAvailable(raftPort)))
    return {kafkaPort, raftPort}
  const [kafka, raft] = await freePorts(2)
  return {kafkaPort: kafka, raftPort: raft}
}

/** For ports at fixed offsets from each other. */
async function blockOfNewNode(spec: ClusterSpec): Promise<{kafkaPort: number; raftPort: number}> {
  const {more, raftOffset, step} = enginePorts(spec)
  const offsets = [0, raftOffset, ...more]
  const own = new Set(portsOf(spec).map(({port}) => port))
  // Clients may still know the address of a removed node, so its block is skipped.
  const last = spec.nodes[spec.nodes.length - 1]
  const next = last.kafkaPort + step * ((spec.lastNodeId ?? last.id) - last.id + 1)
  for (const base of [next, ...drawnBases(Math.max(...offsets))]) {
    const ports = offsets.map(offset => base + offset)
    if (ports.every(port => port <= 65_535 && !own.has(port)) && (await take(ports)))
      return {kafkaPort: base, raftPort: base + raftOffset}
  }
  throw new ChronikError('CHRONIK_PORT', EXIT.environment, 'No block of ports is free.')
}

/**
 * The ports of a node that is down are free, and a new cluster could pick them. So a running supervisor binds the UDP
 * port with the same number as each TCP port of its nodes. Nothing is ever sent there.
 */
export function claimPorts(spec: ClusterSpec): void {
  const left = leftToBroker(spec)
  for (const {port} of portsOf(spec))
    if (left.includes(port)) {
      claims.get(port)?.close()
      claims.delete(port)
    } else if (!claims.has(port))
      claims.set(
        port,
        claim(port, () => claims.delete(port)),
      )
}

/** A user's broker may bind UDP as well on the ports that it listens on, as gossip protocols do. */
function leftToBroker({engineOptions, nodes, settings}: ClusterSpec): number[] {
  const ports = engineOptions?.file?.ports
  if (!ports?.doors) return []
  const above = settings.links === 'relay' ? ports.doors.listensAbove : 0
  return [0, ports.raftOffset, ...ports.doors.more].flatMap(offset => nodes.map(n => n.kafkaPort + offset + above))
}

const claims = new Map<number, Socket>()

/**
 * Claims all of these ports, or none. The claim precedes the check that they are free, so only one of two concurrent
 * clusters gets them.
 */
async function take(ports: readonly number[]): Promise<boolean> {
  const taken = new Map<number, Socket>()
  for (const port of ports) {
    const socket = claims.has(port) ? undefined : await tryClaim(port)
    if (socket) taken.set(port, socket)
    if ((socket || claims.has(port)) && (await isFree(port))) continue
    await Promise.all([...taken.values()].map(release))
    return false
  }
  for (const [port, socket] of taken) claims.set(port, socket)
  return true
}

/** Free ports that no other cluster picks for as long as this process runs. */
export async function takeAny(count: number): Promise<number[]> {
  for (;;) {
    const ports = await freePorts(count)
    if (await take(ports)) return ports
  }
}

function claim(port: number, failed: () => void): Socket {
  const socket = createSocket('udp4').unref()
  // It is bound by another program, or by a cluster that was given the same ports explicitly.
  socket.on('error', failed)
  socket.bind({port, address: LOOPBACK, exclusive: true})
  return socket
}

/** Has the supervisor of another cluster claimed this port? */
async function isClaimed(port: number): Promise<boolean> {
  const socket = await tryClaim(port)
  if (socket) await release(socket)
  return !socket
}

/** Undefined: it is already claimed. */
function tryClaim(port: number): Promise<Socket | undefined> {
  return new Promise(resolve => {
    const socket: Socket = claim(port, () => socket.close(() => resolve(undefined)))
    socket.once('listening', () => resolve(socket))
  })
}

function release(socket: Socket): Promise<void> {
  return new Promise(resolve => socket.close(resolve))
}
