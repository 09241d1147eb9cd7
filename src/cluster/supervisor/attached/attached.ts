import {randomBytes} from 'node:crypto'
import {join} from 'node:path'
import {type AttachedOptions, EXEC_VERBS} from '../../../base/contracts/attached.ts'
import type {EngineOptions} from '../../../base/contracts/engine.ts'
import {DEFAULT_SETTINGS, type NodeConfig} from '../../../base/contracts/node-config.ts'
import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../../../base/ids.ts'
import {ATTACHED} from '../../../engines/index.ts'
import type {ClusterSpec} from '../files/spec.ts'
import {unsyncedDirOf} from '../files/spec.ts'

/** The directory for the files that the `fetch` command copies. */
export const FETCHED = 'fetched'

/** The specification of an attached cluster, with random ids like any other. */
export function attachedSpec(name: string, attached: AttachedOptions, isLossy = false): ClusterSpec {
  const hex = (bytes: number): string => randomBytes(bytes).toString('hex')
  return {
    formatVersion: 1,
    name,
    clusterId: hex(16),
    engine: ATTACHED,
    engineOptions: {attached},
    ...(isLossy ? {disk: 'lossy'} : {}),
    seed: hex(3),
    secret: hex(32),
    createdWallMs: Date.now(),
    nodes: attached.nodes.map(({node, port}) => ({id: node, directoryId: hex(16), kafkaPort: port, raftPort: port})),
    settings: DEFAULT_SETTINGS,
  }
}

/** The node configurations of an attached cluster. Raft ports are unknown, and given as 0. */
export function attachedConfigs(dir: string, spec: ClusterSpec, {nodes}: AttachedOptions): NodeConfig[] {
  // The configurations share each address, so that all see one that is learned later.
  const members = nodes.map(({node, host, port}) => ({node, raft: {host, port: 0}, kafka: {host, port}}))
  return members.map(({node, kafka, raft}) => ({
    formatVersion: 1,
    clusterId: spec.clusterId,
    node,
    dataDir: dataDirOf(dir, spec, node),
    ...(spec.disk ? {unsyncedDir: unsyncedDirOf(dir, node)} : {}),
    kafka,
    raft,
    secret: spec.secret,
    controlPath: '',
    peers: members.filter(m => m.node !== node),
    voters: nodes.map(n => n.node),
    exitOnStdinEnd: false,
    settings: spec.settings,
  }))
}

/** A node's data directory: chronik's own, the one that the user named, or the fetched copy. It may not exist. */
export function dataDirOf(clusterDir: string, spec: ClusterSpec | undefined, node: NodeId): string {
  const attached = spec?.engineOptions?.attached
  if (!attached) return join(clusterDir, `node${node}`)
  return attached.nodes.find(n => n.node === node)?.dataDir ?? join(clusterDir, FETCHED, `n${node}`)
}

/** A node's log: in the cluster's directory, or the file that the user named. */
export function logFileOf(clusterDir: string, options: EngineOptions | undefined, node: NodeId): string {
  const reported = options?.attached?.nodes.find(n => n.node === node)?.logFile
  return reported ?? join(clusterDir, `node${node}.log`)
}

/** For the snapshot: the broker, the available commands, and the nodes whose files can be read. */
export function attachedView({
  exec,
  nodes,
  quorumDenied,
  runs,
  separateControllers,
  shift,
}: AttachedOptions): ClusterSnapshot['attached'] {
  return {
    ...(runs ? {runs} : {}),
    ...(shift ? {shift} : {}),
    ...(separateControllers ? {separateControllers} : {}),
    ...(quorumDenied ? {quorumDenied} : {}),
    verbs: EXEC_VERBS.filter(verb => exec[verb] !== undefined),
    files: nodes.filter(n => n.dataDir !== undefined || exec.fetch !== undefined).map(n => n.node),
    logs: nodes.filter(n => n.logFile !== undefined).map(n => n.node),
  }
}
