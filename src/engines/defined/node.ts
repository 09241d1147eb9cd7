// Translates the supervisor's configuration of a node into what an engine definition sees.
import {randomBytes} from 'node:crypto'
import {readFileSync} from 'node:fs'
import {dirname, join, resolve} from 'node:path'
import type {EnginePorts} from '../../base/contracts/engine.ts'
import {ALL_VOTE_MAX, NODE_NUMBER_MAX} from '../../base/contracts/first-members.ts'
import {rolesOf} from '../../base/contracts/layout.ts'
import {LOOPBACK, type NodeConfig, type NodeIdentity} from '../../base/contracts/node-config.ts'
import {ownLogin} from '../../base/contracts/security.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Address, Addresses, BrokerId, EngineNode, Member, PortLayout} from '../api.ts'
import type {EngineCluster} from '../engine.ts'
import {type Definition, hasOwnClient} from './definition.ts'

/** The broker's own directory, inside the one that chronik keeps for the node. */
export const DATA = 'data'
const FIRST_PORT = 24_092

export function dataFolderOf({dataFolder = DATA}: Definition): string {
  return dataFolder
}

function layoutOf({portLayout, ports = []}: Definition): PortLayout<string> {
  const names = ['peer', ...ports]
  const count = names.length + 1
  const offsets = Object.fromEntries(names.map((name, i) => [name, i + 1]))
  return portLayout ?? {first: FIRST_PORT, step: 2 * count, offsets, listenOffset: count}
}

export function portsOf(definition: Definition): EnginePorts {
  const {first, step, offsets, listenOffset, direct = [], peerProtocol} = layoutOf(definition)
  const {peer, ...further} = offsets
  if (peerProtocol === 'chronik') return {kafka: first, raftOffset: peer, step, more: Object.values(further)}
  const proxied = Object.entries(further).flatMap(([name, offset]) => (direct.includes(name) ? [] : [offset]))
  return {
    kafka: first,
    raftOffset: peer,
    step,
    more: [...Object.values(further), ...[0, peer, ...proxied].map(offset => offset + listenOffset)],
    doors: {
      listensAbove: listenOffset,
      peerProtocol,
      opaqueClients: hasOwnClient(definition),
      exclusiveClientPort: definition.exclusiveClientPort,
      more: proxied,
    },
  }
}

/** A node's advertised ports by name, from its client port. */
export function portsFrom(definition: Definition, client: number): Record<string, number> {
  return Object.fromEntries(
    Object.entries(layoutOf(definition).offsets).map(([name, offset]) => [name, client + offset]),
  )
}

function idOf({nodeId}: Definition, number: NodeId): BrokerId {
  return nodeId?.(number) ?? number
}

/** The number of the node with this id; undefined if no node can have it. */
export function numberOf(definition: Definition, id: BrokerId): NodeId | undefined {
  // Numbers are not reused, and `reconfiguration` has no limit for them.
  if (definition.reconfiguration && !definition.nodeId) return /^[1-9]\d*$/.test(String(id)) ? Number(id) : undefined
  const last = definition.membership ? NODE_NUMBER_MAX : (definition.maxNodes ?? ALL_VOTE_MAX)
  for (let number = 1; number <= last; number++) if (String(idOf(definition, number)) === String(id)) return number
  return undefined
}

type Configured = Pick<NodeConfig, 'node' | 'kafka' | 'peers' | 'dataDir' | 'clusterId' | 'settings'> &
  Partial<NodeConfig>

type Placed = Pick<NodeConfig, 'node' | 'kafka'> & Partial<NodeConfig['peers'][number]>

/** `peers` and `members` follow the configuration, which changes while a node runs if others are added or removed. */
export function nodeOf(definition: Definition, config: Configured, cluster: EngineCluster): EngineNode<string> {
  const {dir, options, plant} = cluster
  const {secret = '', security, voters = [config.node], observers} = config
  const {offsets, direct = []} = layoutOf(definition)
  const addresses = ({kafka: {host, port}, raft}: Placed, above: number): Addresses<string> => {
    // With a `step` of 1, the peer port is chosen independently of the client port.
    const peer = raft && 'port' in raft ? raft.port - port : offsets.peer
    return Object.fromEntries(
      Object.entries({client: 0, ...offsets, peer}).map(([name, offset]) => [
        name,
        address(name === 'client' ? host : LOOPBACK, port + offset + (direct.includes(name) ? 0 : above)),
      ]),
    )
  }
  const member = ({node, kafka, raft, directoryId = ''}: Placed): Member<string> => ({
    number: node,
    id: idOf(definition, node),
    roles: rolesOf(config, node),
    listen: addresses({node, kafka: {...kafka, host: LOOPBACK}, raft}, config.doors?.listensAbove ?? 0),
    advertise: addresses({node, kafka, raft}, 0),
    directoryId,
  })
  const configFile = join(dir, `node${config.node}.conf`)
  let known: {of: Configured['peers']; members: Array<Member<string>>} | undefined
  return {
    ...member(config),
    dir: join(config.dataDir, dataFolderOf(definition)),
    configFile,
    configDir: `${configFile}.d`,
    get peers() {
      return config.peers.map(member)
    },
    get members() {
      if (known?.of !== config.peers)
        known = {of: config.peers, members: [config, ...config.peers].map(member).sort((a, b) => a.number - b.number)}
      return known.members
    },
    isAdded: config.isAdded === true,
    isTemporary: cluster.temporary !== undefined,
    clusterId: config.clusterId,
    directoryId: directoryIdIn(config.dataDir),
    settings: config.settings,
    options,
    secret,
    firstMembers: {voters, observers},
    get sockets() {
      const peers = config.peers.flatMap(({node, raft}) => ('path' in raft ? [[node, raft.path]] : []))
      return {control: config.controlPath ?? '', client: config.kafkaListen?.path, peers: Object.fromEntries(peers)}
    },
    security: security && {...security, ownUser: ownLogin(secret)},
    crashAt: config.dieAt,
    plant,
    unsyncedDir: tracksOwnWrites(definition, cluster) ? config.unsyncedDir : undefined,
  }
}

/** The crash search traces every program from outside, even one with a simulated disk. */
export function tracksOwnWrites({simulatedDisk}: Definition, {temporary}: EngineCluster): boolean {
  return simulatedDisk !== undefined && !temporary?.traced
}

/** `file`: the engine file. Undefined: the definition leaves the directory to chronik. */
export function workingDirectoryOf({cwd}: Definition, node: EngineNode<string>, file = ''): string | undefined {
  return cwd && resolve(dirname(file), cwd(node))
}

function address(host: string, port: number): Address {
  return {host, port, toString: () => `${host}:${port}`}
}

function directoryIdIn(dataDir: string): string {
  try {
    return (JSON.parse(readFileSync(join(dataDir, 'node.json'), 'utf8')) as NodeIdentity).directoryId
  } catch {
    // A wiped disk is a new disk.
    return randomBytes(16).toString('hex')
  }
}
