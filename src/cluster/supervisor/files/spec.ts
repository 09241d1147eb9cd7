import {lstatSync, readFileSync, renameSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import type {EngineName, EngineOptions} from '../../../base/contracts/engine.ts'
import type {Layout} from '../../../base/contracts/layout.ts'
import {DEFAULT_SETTINGS, type NodeSettings} from '../../../base/contracts/node-config.ts'
import type {ClusterSecurity} from '../../../base/contracts/security.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import type {GroupName, NodeId} from '../../../base/ids.ts'
import {migrateSpec} from './migration.ts'
import {invalidField} from './spec-schema.ts'

const BYTES_MAX = 1_000_000

export interface SpecNode {
  id: NodeId
  directoryId: string
  kafkaPort: number
  raftPort: number
  /** Created by `cluster add`, and not a member yet. */
  joining?: true
  /** `cluster replace` is under way: the groups that it had. */
  replacing?: GroupName[]
  /** `cluster remove` has begun to move its replicas, on an external broker. */
  leaving?: true
  /** Its disk comes from `cluster add` or `replace`, on an external broker. */
  isAdded?: true
}

/** Where the client ports listen, and the host that clients are given. */
export interface ClientHost {
  listen: string
  advertised: string
}

/** `cluster.json`: the persistent description of a cluster. */
export interface ClusterSpec extends Layout {
  formatVersion: 1
  name: string
  clusterId: string
  engine: EngineName
  engineOptions?: EngineOptions
  plant?: string
  /** The disks support simulated power loss. */
  disk?: 'lossy'
  seed: string
  /** The shared secret with which peers authenticate; hex. */
  secret: string
  /** The security of the Kafka ports, with the keys. Absent: none. */
  security?: ClusterSecurity
  /** Absent: 127.0.0.1. */
  clientHost?: ClientHost
  createdWallMs: number
  nodes: SpecNode[]
  /** The initial voters of the metadata group. Absent: all of `nodes`. */
  voters?: NodeId[]
  /** Its initial observers. Absent: every node votes, including added ones. */
  observers?: NodeId[]
  /** The highest id ever used, so that none is reused. Absent: that of the last node. */
  lastNodeId?: NodeId
  settings: NodeSettings
}

export function specPath(dir: string): string {
  return join(dir, 'cluster.json')
}

/** Replaces the file atomically. */
export function writeSpec(dir: string, spec: ClusterSpec): void {
  const path = specPath(dir)
  writeFileSync(`${path}.new`, `${JSON.stringify(spec, null, 2)}\n`, {mode: 0o600, flush: true})
  renameSync(`${path}.new`, path)
}

/** Undefined if there is none; throws if the file is not a valid specification. */
export function readSpec(dir: string): ClusterSpec | undefined {
  return readAt(specPath(dir))
}

/** Reads a draft; undefined if it cannot be read. */
export function readSpecFile(path: string): ClusterSpec | undefined {
  try {
    return readAt(path)
  } catch {
    return undefined
  }
}

function readAt(path: string): ClusterSpec | undefined {
  let text: string
  try {
    const stat = lstatSync(path)
    if (!stat.isFile() || stat.size > BYTES_MAX) throw refuse(path, 'is not a chronik file')
    text = readFileSync(path, 'utf8')
  } catch (error) {
    if (error instanceof ChronikError) throw error
    return undefined
  }
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (error) {
    throw refuse(path, `is damaged: ${(error as Error).message}`)
  }
  const spec = value as ClusterSpec
  if (spec?.formatVersion !== 1)
    throw refuse(path, `has format version ${String(spec?.formatVersion)}; this chronik reads 1`)
  const field = invalidField(spec)
  if (field !== undefined) throw refuse(path, `does not describe a cluster: ${field} is missing or invalid`)
  // Nodes on several hosts may well have the same ports.
  const ports = spec.engineOptions?.attached ? [] : spec.nodes.flatMap(n => [n.kafkaPort, n.raftPort])
  const twice = ports.find((port, i) => ports.indexOf(port) !== i)
  if (twice !== undefined) throw refuse(path, `gives port ${twice} twice`)
  const unknown = Object.keys(spec.settings ?? {}).find(key => !Object.hasOwn(DEFAULT_SETTINGS, key))
  if (unknown) throw refuse(path, `has an unknown setting "${unknown}"`)
  return migrateSpec(spec)
}

function refuse(path: string, why: string): ChronikError {
  return new ChronikError('CHRONIK_SPEC', EXIT.labState, `${path} ${why}`)
}

/** The directory of a node's undo journal and trace. */
export function unsyncedDirOf(dir: string, node: NodeId): string {
  return join(dir, `node${node}.unsynced`)
}
