import {randomBytes} from 'node:crypto'
import {existsSync, lstatSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {firstMembers} from '../../../base/contracts/first-members.ts'
import {
  DEFAULT_SETTINGS,
  LOOPBACK,
  type NodeConfig,
  type NodeIdentity,
  type NodeSettings,
} from '../../../base/contracts/node-config.ts'
import {type ClusterSecurity, PLAIN_USER, type SecurityLevel, SUPER_USER} from '../../../base/contracts/security.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {contractOf, DEFAULT_ENGINE, enginePorts} from '../../../engines/index.ts'
import {type LayoutRequest, plannedSize} from '../../../engines/layout.ts'
import {attachedSpec} from '../attached/attached.ts'
import {makeCertificates} from './certificates.ts'
import {clientHostOf, type HostRequest, requestedHost} from './client-host.ts'
import {newPorts} from './ports.ts'
import {clusterOf} from './remove.ts'
import {type ClusterSpec, readSpecFile, type SpecNode, specPath, unsyncedDirOf} from './spec.ts'

/** The options of `cluster up`: plain data, passed to the supervisor program. */
export interface SpecRequest extends HostRequest, LayoutRequest {
  name: string
  plant?: string
  disk?: 'plain' | 'lossy'
  security?: SecurityLevel
  noTls?: boolean
  seed?: string
  basePort?: number
  newPorts?: boolean
  settings?: Partial<NodeSettings>
}

/** A new cluster's specification. Generates ids and finds ports, but writes nothing. */
export async function newSpec(request: SpecRequest): Promise<{spec: ClusterSpec; notes: string[]}> {
  const foreign = request.engineOptions?.attached
  if (foreign) return {spec: attachedSpec(request.name, foreign, request.disk === 'lossy'), notes: []}
  const {brokers, controllers} = plannedSize(request)
  const count = brokers + controllers
  const notes: string[] = []
  const engine = request.engine ?? DEFAULT_ENGINE
  const ids = Array.from({length: count}, (_, i) => i + 1)
  const first = firstMembers(ids)
  const separate = {controllers: ids.slice(brokers), voters: ids.slice(brokers), observers: ids.slice(0, brokers)}
  const clientHost = requestedHost(request)
  const {kafka, raft} = await newPorts(count, request, enginePorts(request), notes)
  const hex = (bytes: number): string => randomBytes(bytes).toString('hex')
  const clusterId = hex(16)
  const {security: level} = request
  return {
    notes,
    spec: {
      formatVersion: 1,
      name: request.name,
      clusterId,
      engine,
      ...(request.engineOptions ? {engineOptions: request.engineOptions} : {}),
      ...(request.plant ? {plant: request.plant} : {}),
      ...(request.disk === 'lossy' ? {disk: 'lossy'} : {}),
      seed: request.seed ?? hex(3),
      secret: hex(32),
      ...(level
        ? {
            security: {
              ...(await newSecurity(level, clusterId, clientHost?.advertised)),
              ...(request.noTls && {tls: false}),
            },
          }
        : {}),
      clientHost,
      createdWallMs: Date.now(),
      nodes: Array.from({length: count}, (_, i) => ({
        id: i + 1,
        directoryId: hex(16),
        kafkaPort: kafka[i],
        raftPort: raft[i],
      })),
      ...(first.observers && first),
      ...(controllers > 0 && separate),
      settings: {
        ...DEFAULT_SETTINGS,
        // The timers and heartbeats of so many processes would saturate a laptop.
        ...(first.observers && {timing: 'calm'}),
        'min.insync.replicas': brokers < 3 ? 1 : DEFAULT_SETTINGS['min.insync.replicas'],
        'default.replication.factor': Math.min(3, brokers),
        ...request.settings,
      },
    },
  }
}

const FIRST_USERS = [SUPER_USER, PLAIN_USER]
const PASSWORD_BYTES = 18

async function newSecurity(level: SecurityLevel, clusterId: string, host?: string): Promise<ClusterSecurity> {
  const keys = {level, ...(await makeCertificates(clusterId, host))}
  if (level === 'tls') return keys
  const password = (): string => randomBytes(PASSWORD_BYTES).toString('base64url')
  return {...keys, users: FIRST_USERS.map(username => ({username, password: password()}))}
}

/**
 * Creates a cluster's directories and node identities. The specification is a draft until the final rename, so after a
 * crash the next start can remove the incomplete cluster.
 */
export function create(dir: string, spec: ClusterSpec): void {
  const path = specPath(dir)
  removeDraft(dir)
  const folders = spec.engineOptions?.attached ? [] : spec.nodes
  for (const {id} of folders) {
    const dataDir = join(dir, `node${id}`)
    const there = lstatSync(dataDir, {throwIfNoEntry: false})
    if (there && (!there.isDirectory() || readdirSync(dataDir).length > 0))
      throw new ChronikError(
        'CHRONIK_NOT_OURS',
        EXIT.labState,
        `${dataDir} ${there.isDirectory() ? 'is not empty' : 'is not a directory'} and does not belong to this cluster${theirs(dataDir, spec)}.`,
      )
  }
  writeFileSync(`${path}.tmp`, `${JSON.stringify(spec, null, 2)}\n`, {mode: 0o600})
  for (const node of folders) createNodeFolder(dir, spec.clusterId, node)
  renameSync(`${path}.tmp`, path)
}

/** Creates a node's data directory with its identity, before its first start. */
export function createNodeFolder(dir: string, clusterId: string, node: Pick<SpecNode, 'id' | 'directoryId'>): void {
  const dataDir = join(dir, `node${node.id}`)
  mkdirSync(dataDir, {recursive: true, mode: 0o700})
  const identity: NodeIdentity = {formatVersion: 1, clusterId, node: node.id, directoryId: node.directoryId}
  writeFileSync(join(dataDir, 'node.json'), `${JSON.stringify(identity)}\n`, {mode: 0o600, flush: true})
}

/** Refuses a data directory that has been replaced by a symbolic link. */
export function checkFolders(dir: string, spec: ClusterSpec): void {
  for (const {id} of spec.nodes) {
    const dataDir = join(dir, `node${id}`)
    const there = lstatSync(dataDir, {throwIfNoEntry: false})
    if (there && !there.isDirectory())
      throw new ChronikError(
        'CHRONIK_NOT_OURS',
        EXIT.labState,
        `${dataDir} is ${there.isSymbolicLink() ? 'a link' : 'not a directory'}; the data of n${id} must be stored directly in the cluster directory.`,
      )
  }
}

function theirs(dataDir: string, spec: ClusterSpec): string {
  const owner = clusterOf(dataDir)
  return owner === undefined ? '' : ` (its cluster id is ${owner}, expected ${spec.clusterId})`
}

/** Removes what an interrupted creation left: directories that hold only the identity from its draft. */
function removeDraft(dir: string): void {
  const path = `${specPath(dir)}.tmp`
  if (!existsSync(path)) return
  const draft = readSpecFile(path)
  for (const {id} of draft?.nodes ?? []) {
    const dataDir = join(dir, `node${id}`)
    const names = lstatSync(dataDir, {throwIfNoEntry: false})?.isDirectory() ? readdirSync(dataDir) : undefined
    const begun =
      names?.length === 0 || (names?.length === 1 && names[0] === 'node.json' && isBegun(dataDir, draft?.clusterId))
    if (begun) rmSync(dataDir, {recursive: true, force: true})
  }
  rmSync(path, {force: true})
}

/** Its identity is the draft's, or was only partly written. */
function isBegun(dataDir: string, clusterId: string | undefined): boolean {
  const size = lstatSync(join(dataDir, 'node.json')).size
  return size === 0 || clusterOf(dataDir) === clusterId
}

/** The socket on which a node serves Kafka clients behind its relay, and the one at which `from` connects to `to`. */
const kafkaPath = (socketDir: string, node: NodeId): string => join(socketDir, `k${node}.sock`)
const relayPath = (socketDir: string, from: NodeId, to: NodeId): string => join(socketDir, `r${from}-${to}.sock`)

/** The node configurations, derived from the specification at every start. */
export function nodeConfigs(dir: string, spec: ClusterSpec, socketDir: string): NodeConfig[] {
  const at = (port: number): {host: string; port: number} => ({host: LOOPBACK, port})
  const host = clientHostOf(spec).advertised
  const contract = contractOf(spec)
  const ports = enginePorts(spec)
  const relayed = spec.settings.links === 'relay' && contract.cannot.links === undefined
  const proxies = relayed ? ports.doors : undefined
  const byAddresses = relayed && !proxies
  return spec.nodes.map(({id, directoryId, isAdded, kafkaPort, raftPort}) => ({
    formatVersion: 1,
    clusterId: spec.clusterId,
    node: id,
    dataDir: join(dir, `node${id}`),
    directoryId,
    isAdded,
    ...(spec.disk === 'lossy' ? {unsyncedDir: unsyncedDirOf(dir, id)} : {}),
    kafka: {host, port: kafkaPort},
    listenHost: spec.clientHost?.listen,
    ...(byAddresses ? {kafkaListen: {path: kafkaPath(socketDir, id)}} : {}),
    raft: at(raftPort),
    ...(proxies ? {doors: proxies} : {}),
    secret: spec.secret,
    ...(spec.security ? {security: spec.security} : {}),
    controlPath: join(socketDir, `n${id}.sock`),
    peers: spec.nodes
      .filter(n => n.id !== id)
      .map(n => ({
        node: n.id,
        raft: byAddresses ? {path: relayPath(socketDir, id, n.id)} : at(n.raftPort),
        kafka: {host, port: n.kafkaPort},
        directoryId: n.directoryId,
      })),
    voters: spec.voters ?? spec.nodes.map(n => n.id),
    observers: spec.observers,
    controllers: spec.controllers,
    addedBrokers: spec.addedBrokers,
    readyFd: 3,
    exitOnStdinEnd: true,
    settings: spec.settings,
  }))
}
