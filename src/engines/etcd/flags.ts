import {UsageError} from '../../base/errors.ts'
import {DEFAULT_SETTINGS, type EngineNode, type EngineOptions, isOlder} from '../api.ts'
import {releaseOfProgram} from '../go-program.ts'
import {ETCD, SEGMENT_BYTES_VARIABLE} from './program.ts'

/** The one setting that is for chronik's client, named after etcdctl's flag. */
const CONSISTENCY = 'consistency'
/** Half of etcd's default. */
const ELECTION_MS = 500
/** Goroutines then interleave as on a server, even on a machine with two cores. */
const THREADS = 8

const REFUSED: ReadonlyArray<[names: RegExp, why: string]> = [
  [/^(listen-|(initial-)?advertise-|discovery|proxy)|distributed-tracing/, 'chronik assigns the addresses'],
  [/^(name|(data|wal)-dir|initial-cluster.*|force-new-cluster)$/, 'chronik assigns the members and directories'],
  [/^config-file$/, 'etcd would ignore all other flags'],
  [/^enable-grpc-gateway$/, "chronik's client uses the gateway"],
]

export function checkSettings({properties = {}}: EngineOptions): void {
  for (const [name, value] of Object.entries(properties)) {
    const why = whyRefused(name, value)
    if (why !== undefined) throw new UsageError(`Cannot set ${name} for etcd: ${why}.`)
  }
}

function whyRefused(name: string, value: string): string | undefined {
  if (!/^[a-z][a-z\d-]*$/.test(name)) return 'expected the name of a flag, such as election-timeout'
  if (name === CONSISTENCY && value !== 'linearizable' && value !== 'serializable')
    return 'expected linearizable or serializable'
  return REFUSED.find(([names]) => names.test(name))?.[1]
}

export function hasSerializableReads({properties}: EngineOptions): boolean {
  return properties?.[CONSISTENCY] === 'serializable'
}

export function flagsOf(node: EngineNode): string[] {
  const {[CONSISTENCY]: _, ...given} = node.options.properties ?? {}
  const flags = {
    name: node.id,
    'data-dir': node.dir,
    'listen-client-urls': `http://${node.listen.client}`,
    'advertise-client-urls': `http://${node.advertise.client}`,
    'listen-peer-urls': `http://${node.listen.peer}`,
    'initial-advertise-peer-urls': `http://${node.advertise.peer}`,
    'initial-cluster': node.members.map(member => `${member.id}=http://${member.advertise.peer}`).join(','),
    'initial-cluster-state': node.isAdded ? 'existing' : 'new',
    'initial-cluster-token': node.clusterId,
    // etcd checks the ratio of the two timers, so both keep its defaults if the user sets one.
    ...('election-timeout' in given || 'heartbeat-interval' in given ? {} : timersOf(node)),
    ...('auto-compaction-mode' in given ? {} : compactionOf(node)),
    // The default takes 60 ms of CPU for each password, during which the node applies no other entry.
    ...(node.isTemporary && {'bcrypt-cost': 4}),
    ...given,
  }
  return Object.entries(flags).map(([name, value]) => `--${name}=${value}`)
}

function timersOf({settings}: EngineNode): Record<string, number> {
  const electionMs = ELECTION_MS * (settings.timing === 'calm' ? 5 : 1)
  return {'election-timeout': electionMs, 'heartbeat-interval': electionMs / 10}
}

function compactionOf({settings}: EngineNode): Record<string, string> {
  const ms = settings['log.retention.check.interval.ms']
  return ms === DEFAULT_SETTINGS['log.retention.check.interval.ms'] ? {} : {'auto-compaction-retention': `${ms}ms`}
}

/** Applies chronik's `segment.bytes` and `snapshot.interval.entries`, if they are set. */
export function variablesOf(node: EngineNode): Record<string, number> {
  const bytes = node.settings['segment.bytes']
  return {
    GOMAXPROCS: THREADS,
    ...(bytes !== DEFAULT_SETTINGS['segment.bytes'] && {[SEGMENT_BYTES_VARIABLE]: bytes}),
    ...snapshotVariables(node),
  }
}

/** A release that lacks one of these flags only warns about its variable. */
function snapshotVariables({settings, options}: EngineNode): Record<string, number> {
  const entries = settings['snapshot.interval.entries']
  if (entries === DEFAULT_SETTINGS['snapshot.interval.entries']) return {}
  const given = Object.keys(options.properties ?? {})
  const variable = (flag: string, prefix = ''): Record<string, number> =>
    given.some(name => name.endsWith(flag))
      ? {}
      : {[`ETCD_${prefix}${flag.toUpperCase().replaceAll('-', '_')}`]: entries}
  // 3.5 knows the second flag only with the prefix, and 3.6 refuses to start with both names.
  const prefix = isOlder(options.release ?? releaseOfProgram(ETCD, options), '3.6') ? 'EXPERIMENTAL_' : ''
  return {...variable('snapshot-count'), ...variable('snapshot-catchup-entries', prefix)}
}
