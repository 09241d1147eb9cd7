import {stringify} from 'smol-toml'
import type {EngineNode} from '../api.ts'

type ServerNode = EngineNode<'admin' | 'metrics' | 'wal'>

/** `raft-cluster`: configured by flags (2.5.0). `start`: configured by a file. */
export type Generation = 'raft-cluster' | 'start'

const HELP_MS = 10_000

/** Identifies the generation by the commands in the help text. Any other string says why it is neither. */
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

/** The ports of one node, relative to its Kafka port. The server computes the WAL port itself. */
export const ABOVE = {peer: 100, admin: 2, metrics: 3, wal: 10} as const

/** Further ports of the newer server. They cannot be changed, so only one such cluster can run on a machine. */
export function fixedPorts(node: number): number[] {
  return [10_000 + node, 13_000 + node, 6_091 + node]
}

export function flagArgs({id, dir, listen, advertise, peers}: ServerNode): string[] {
  return [
    ['--bind-addr', listen.client.host],
    ['--kafka-port', listen.client.port],
    ['--admin-port', listen.admin.port],
    ['--metrics-port', listen.metrics.port],
    ['--advertised-addr', advertise.client.host],
    ['--node-id', id],
    ['--data-dir', dir],
    ['raft-cluster'],
    ['--raft-addr', listen.peer],
    ['--peers', peers.map(peer => `${peer.id}@${peer.advertise.peer}`).join(',')],
    ['--bootstrap'],
  ].flatMap(args => args.map(String))
}

/** The configuration file of the newer server. */
export function configFile(node: ServerNode): string {
  return stringify({
    enabled: true,
    node_id: node.id,
    data_dir: node.dir,
    replication_factor: node.settings['default.replication.factor'],
    min_insync_replicas: node.settings['min.insync.replicas'],
    bind: addressesOf(node.listen),
    advertise: addressesOf(node.advertise),
    peers: node.members.map(member => ({id: member.id, ...addressesOf(member.advertise)})),
  })
}

function addressesOf({client, wal, peer}: ServerNode['listen']): Record<string, string> {
  return {kafka: `${client}`, wal: `${wal}`, raft: `${peer}`}
}

/** Without a port after `--advertise` the server sends its clients to 9092. */
export function fileArgs({configFile: file, listen, advertise}: ServerNode): string[] {
  return ['start', '--config', file, '--bind', listen.client.host, '--advertise', `${advertise.client}`]
}
