import {join} from 'node:path'
import {stringify} from 'smol-toml'
import {listensAt, type NodeConfig} from '../../contracts/node-config.ts'

/** `raft-cluster`: everything is in flags (2.5.0) · `start`: there is a configuration file. */
export type Generation = 'raft-cluster' | 'start'

const HELP_MS = 10_000

/** Which generation a program is, by the commands in its help; a text when it is neither. */
export function generationIn(help: string): Generation | string {
  const commands = new Set([...help.matchAll(/^\s{2,}([a-z][a-z-]*)(?:\s{2,}|\s*$)/gm)].map(m => m[1]))
  if (commands.has('raft-cluster')) return 'raft-cluster'
  if (commands.has('start')) return 'start'
  return 'its --help lists neither the command raft-cluster nor start'
}

/** Runs the program's help. */
export async function generationOf(binary: string): Promise<Generation | string> {
  const {execa} = await import('execa')
  const asked = await execa(binary, ['--help'], {stdin: 'ignore', all: true, timeout: HELP_MS, reject: false})
  if (asked.timedOut) return `its --help did not end within ${HELP_MS / 1_000} s`
  if (asked.failed && asked.exitCode === undefined && !asked.signal) return asked.originalMessage ?? 'it did not start'
  return generationIn(asked.all)
}

/**
 * The ports of one node, relative to its Kafka port. The server itself chooses the one for its WAL, ten above. Where a
 * door of the lab stands at one of them, the node listens `door` above it.
 */
export const ABOVE = {raft: 100, admin: 2, metrics: 3, wal: 10, door: 1} as const

/** Further ports of the newer server, which cannot be changed: so only one such cluster can run on a machine. */
export function fixedPorts(node: number): number[] {
  return [10_000 + node, 13_000 + node, 6_091 + node]
}

const HOST = '127.0.0.1'

export function flagArgs(node: NodeConfig): string[] {
  const {port} = node.kafka
  const own = listensAt(node)
  const peers = node.peers.map(p => `${p.node}@${addressOf(p.raft)}`).join(',')
  return [
    '--bind-addr',
    HOST,
    '--kafka-port',
    String(own.kafka.port),
    '--admin-port',
    String(port + ABOVE.admin),
    '--metrics-port',
    String(port + ABOVE.metrics),
    '--advertised-addr',
    HOST,
    '--node-id',
    String(node.node),
    '--data-dir',
    dataOf(node),
    'raft-cluster',
    '--raft-addr',
    addressOf(own.raft),
    '--peers',
    peers,
    '--bootstrap',
  ]
}

/** The configuration file of the newer server. */
export function configFile(node: NodeConfig): string {
  const members = [node, ...node.peers].sort((a, b) => a.node - b.node)
  return stringify({
    enabled: true,
    node_id: node.node,
    data_dir: dataOf(node),
    replication_factor: node.settings['default.replication.factor'],
    min_insync_replicas: node.settings['min.insync.replicas'],
    bind: addressesOf(listensAt(node)),
    advertise: addressesOf(node),
    peers: members.map(member => ({id: member.node, ...addressesOf(member)})),
  })
}

function addressesOf({kafka, raft}: Pick<NodeConfig['peers'][number], 'kafka' | 'raft'>) {
  return {kafka: `${HOST}:${kafka.port}`, wal: `${HOST}:${kafka.port + ABOVE.wal}`, raft: addressOf(raft)}
}

/** Without a port behind `--advertise` the server sends its clients to 9092. */
export function fileArgs(node: NodeConfig, config: string): string[] {
  return ['start', '--config', config, '--bind', HOST, '--advertise', addressesOf(node).kafka]
}

export function dataOf(node: NodeConfig): string {
  return join(node.dataDir, 'data')
}

function addressOf(at: NodeConfig['raft'] | NodeConfig['peers'][number]['raft']): string {
  return 'path' in at ? at.path : `${at.host}:${at.port}`
}
