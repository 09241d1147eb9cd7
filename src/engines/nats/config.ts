import {UsageError} from '../../base/errors.ts'
import {type EngineNode, NODE_NUMBER_MAX} from '../api.ts'
import {COMPACTION_INTERVAL, withCompaction} from './compaction.ts'
import {clusterName, serverName, systemUser, tagExcluding} from './names.ts'

/** Options of the `jetstream` block that may be set without its prefix. */
const JETSTREAM_OPTION =
  /^(sync(_interval)?|max_(mem|mem_store|memory_store|file|file_store|outstanding_catchup|buffered_\w+)|meta_compact\w*|request_queue_limit)$/

/** With one of these settings, the user decides who may connect, and chronik adds no system user. */
const AUTHENTICATION = /^(accounts|authorization|no_auth_user|operator|system_account)\b/

const REFUSED: ReadonlyArray<[names: RegExp, why: string]> = [
  [/^(jetstream|cluster)$/, 'set the options of this block one by one, as BLOCK.OPTION=VALUE'],
  [/^jetstream\.sync$/, 'use its other name, sync_interval'],
  [
    /^(cluster\.)?(listen|host|net|port|routes|(client_|cluster_)?advertise)$|^(https?(_port|_base_path)?|(monitor|prof)_port)$/,
    'chronik assigns the addresses',
  ],
  [/^(server_name|cluster\.name|(jetstream\.)?store(_?dir)?)$/, 'chronik assigns the names and directories'],
  [/^(websocket|ws|mqtt|leaf|leafnodes|gateway|include)(\.|$)/, 'it could open a port that has no proxy'],
]

/** Numbers, sizes, booleans, lists and blocks. A duration must be quoted: a bare `2m` is two million. */
const LITERAL = /^(-?\d+(\.\d+)?|\d+([KMGT]|[kmgtKMGT]i?[bB])|true|false|\[.*\]|\{.*\})$/

export function fullName(name: string): string {
  return JETSTREAM_OPTION.test(name) ? `jetstream.${name}` : name
}

/** The user's settings by their full names, with values in the syntax of NATS. Throws for one that cannot be used. */
export function settingsOf(properties: Readonly<Record<string, string>> = {}): Map<string, string> {
  const settings = new Map<string, string>()
  for (const [given, value] of Object.entries(properties)) {
    const name = fullName(given)
    const why = whyRefused(name, value, [...settings.keys()])
    if (why !== undefined) throw new UsageError(`Cannot set ${given} for NATS: ${why}.`)
    settings.set(name, LITERAL.test(value) ? value : JSON.stringify(value))
  }
  return settings
}

function whyRefused(name: string, value: string, earlier: readonly string[]): string | undefined {
  if (!/^[a-z]\w*(\.\w+)*$/.test(name) || name !== name.toLowerCase()) return 'expected a lower-case option name'
  if (earlier.some(other => `${other}.`.startsWith(`${name}.`) || name.startsWith(`${other}.`)))
    return 'it is given twice'
  // The promise that a run checks depends on this exact spelling.
  if (name === 'jetstream.sync_interval' && !/^(always$|\d)/.test(value))
    return 'expected always, or a duration such as 10s'
  if (name === COMPACTION_INTERVAL && !/^\d+(ms|s|m|h)$/.test(value)) return 'expected a duration such as 10s'
  return REFUSED.find(([names]) => names.test(name))?.[1]
}

export function serverConfig({
  advertise,
  clusterId,
  dir,
  listen,
  members,
  number,
  options,
  settings,
}: EngineNode<'http'>): string {
  const given = withCompaction(settingsOf(options.properties), settings)
  const hasOwnUsers = [...given.keys()].some(name => AUTHENTICATION.test(name))
  const assigned = {
    server_name: serverName(number),
    // These cover the nodes that may be added while the server runs.
    server_tags: Array.from({length: NODE_NUMBER_MAX}, (_, n) => n + 1).flatMap(n =>
      n === number ? [] : tagExcluding(n),
    ),
    listen: `${listen.client}`,
    client_advertise: `${advertise.client}`,
    http: `${listen.http}`,
    'jetstream.store_dir': dir,
    'cluster.name': clusterName(clusterId),
    'cluster.listen': `${listen.peer}`,
    // Servers gossip this address, and open further routes to it.
    'cluster.advertise': `${advertise.peer}`,
    // The first election takes the size of the cluster from this list, so it includes the node itself.
    'cluster.routes': members.map(member => `nats://${member.advertise.peer}`),
    // Servers are removed through the system account. Clients without a user still get the default account.
    ...(!hasOwnUsers && {accounts: {$SYS: {users: [systemUser(clusterId)]}}}),
  }
  const own = Object.entries(assigned)
    // A single server runs JetStream without Raft.
    .filter(([name]) => !given.has(name) && (members.length > 1 || !name.startsWith('cluster.')))
    .map(([name, value]): Setting => [name, JSON.stringify(value)])
  return block([...own, ...given], '')
}

type Setting = [name: string, value: string]

function block(settings: readonly Setting[], indent: string): string {
  let text = ''
  const nested = new Map<string, Setting[]>()
  for (const [name, value] of settings) {
    const [first, ...rest] = name.split('.')
    if (rest.length === 0) text += `${indent}${name}: ${value}\n`
    else nested.set(first, [...(nested.get(first) ?? []), [rest.join('.'), value]])
  }
  for (const [name, inner] of nested) text += `${indent}${name} {\n${block(inner, `${indent}  `)}${indent}}\n`
  return text
}
