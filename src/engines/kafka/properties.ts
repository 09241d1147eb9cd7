import {Buffer} from 'node:buffer'
import type {Addresses, EngineNode, NodeSettings} from '../api.ts'
import {isOlder} from '../releases.ts'

/** An id as Kafka writes it: 16 bytes in base64url. `hex` has 32 digits. */
export function kafkaUuid(hex: string): string {
  return Buffer.from(hex, 'hex').toString('base64url')
}

/**
 * The quickest timing with which Kafka is stable. An idle leader holds a fetch for 500 ms, which no setting changes, so
 * with a fetch timeout near that there are elections all the time. The session timeout determines how long a restart of
 * all nodes takes.
 */
const QUICK: Record<string, string> = {
  'controller.quorum.election.timeout.ms': '500',
  'controller.quorum.fetch.timeout.ms': '1200',
  'controller.quorum.election.backoff.max.ms': '200',
  'controller.quorum.request.timeout.ms': '1000',
  // A controller that is cut off ends no connection: so long is it waited for.
  'controller.socket.timeout.ms': '1500',
  'broker.heartbeat.interval.ms': '300',
  'broker.session.timeout.ms': '2000',
  'replica.fetch.wait.max.ms': '100',
}

const SMALL: Record<string, string> = {
  'num.network.threads': '1',
  'num.io.threads': '2',
  'background.threads': '2',
  'log.cleaner.dedupe.buffer.size': '2097152',
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '1',
}

/** What topics call by another name than the broker, whose default it is. */
const OF_BROKER: Readonly<Record<string, string>> = {
  'flush.messages': 'log.flush.interval.messages',
  'flush.ms': 'log.flush.interval.ms',
}

/**
 * `server.properties` of one node. Later lines win: its identity and peers, then quick and small defaults, then the
 * user's settings.
 */
export function serverProperties(node: EngineNode, release: string): string {
  const {settings, members} = node
  const listeners = ({client, peer}: Addresses): string =>
    node.roles.map(role => (role === 'broker' ? `PLAINTEXT://${client}` : `CONTROLLER://${peer}`)).join(',')
  const replicas = String(settings['default.replication.factor'])
  const inSync = String(settings['min.insync.replicas'])
  const all: Record<string, string> = {
    'process.roles': node.roles.join(','),
    'node.id': String(node.id),
    listeners: listeners(node.listen),
    'advertised.listeners': listeners(node.advertise),
    'controller.listener.names': 'CONTROLLER',
    'inter.broker.listener.name': 'PLAINTEXT',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'controller.quorum.voters': members
      .filter(m => m.roles.includes('controller'))
      .map(m => `${m.id}@${m.advertise.peer}`)
      .join(','),
    'log.dirs': node.dir,
    // By default a node ends itself that has found no quorum for a minute: while the others are down, or on a machine
    // that gives them no time.
    'initial.broker.registration.timeout.ms': '3600000',
    'default.replication.factor': replicas,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'share.coordinator.state.topic.replication.factor': replicas,
    'min.insync.replicas': inSync,
    'transaction.state.log.min.isr': inSync,
    'share.coordinator.state.topic.min.isr': inSync,
    'num.partitions': String(settings['num.partitions']),
    'auto.create.topics.enable': String(settings['auto.create.topics.enable']),
    'message.max.bytes': String(settings['message.max.bytes']),
    ...logProperties(settings),
    'replica.lag.time.max.ms': String(settings['replica.lag.time.max.ms']),
    'connections.max.reauth.ms': String(settings['connections.max.reauth.ms'] ?? 0),
    ...(settings.timing === 'calm' ? {} : QUICK),
    ...SMALL,
    ...node.options.properties,
  }
  // Older releases refuse to advertise a controller. They find it through the voters.
  if (isOlder(release, '3.9')) {
    all['advertised.listeners'] = (all['advertised.listeners'] ?? '').replace(/,?CONTROLLER:[^,]*/, '')
    if (all['advertised.listeners'] === '') delete all['advertised.listeners']
  }
  return Object.entries(all)
    .map(([key, value]) => `${OF_BROKER[key] ?? key}=${escaped(value)}\n`)
    .join('')
}

/** From these values up, Kafka keeps its own defaults. */
const ORDINARY = {
  'segment.ms': 1_800_000,
  'snapshot.interval.entries': 1_000,
  'log.retention.check.interval.ms': 30_000,
}
const SEGMENT_BYTES_MIN = 1 << 20
/** Roughly what a lab's workload appends to one partition. */
const BYTES_PER_MS = 8
/** Roughly the size of one batch in the metadata log. */
const METADATA_ENTRY_BYTES = 128

/** Kafka's equivalents of the settings with which labs get many segments, snapshots and cleaner runs in little time. */
function logProperties(settings: NodeSettings): Record<string, string> {
  const isLow = (name: keyof typeof ORDINARY): boolean => settings[name] < ORDINARY[name]
  const bytes = settings['segment.bytes']
  const properties: Record<string, number> = {'log.segment.bytes': Math.max(bytes, SEGMENT_BYTES_MIN)}
  if (isLow('segment.ms')) {
    properties['log.roll.ms'] = settings['segment.ms']
    properties['metadata.log.segment.ms'] = settings['segment.ms']
  }
  // Kafka rejects smaller segments, so they roll by time instead.
  if (bytes < SEGMENT_BYTES_MIN)
    properties['log.roll.ms'] = Math.min(settings['segment.ms'], Math.ceil(bytes / BYTES_PER_MS))
  if (isLow('snapshot.interval.entries')) {
    properties['metadata.log.max.record.bytes.between.snapshots'] =
      settings['snapshot.interval.entries'] * METADATA_ENTRY_BYTES
    // Deletes the closed segments that the newest snapshot covers. KafkaRaftClient does so once a minute.
    if (isLow('segment.ms')) properties['metadata.max.retention.bytes'] = 0
  }
  if (isLow('log.retention.check.interval.ms')) {
    properties['log.retention.check.interval.ms'] = settings['log.retention.check.interval.ms']
    properties['log.cleaner.backoff.ms'] = settings['log.retention.check.interval.ms']
  }
  return Object.fromEntries(Object.entries(properties).map(([name, value]) => [name, String(value)]))
}

/** As a Java properties file wants it, which is read as Latin-1. */
function escaped(value: string): string {
  return value
    .replaceAll('\\', '\\\\')
    .replace(/[\r\n]/g, ' ')
    .replace(/[^\u0020-\u007e]/g, c => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`)
}

/** `meta.properties` makes a folder a node's log directory; Kafka's `format` writes the same. */
export function metaProperties(o: EngineNode): string {
  return `version=1\ncluster.id=${kafkaUuid(o.clusterId)}\nnode.id=${o.id}\ndirectory.id=${kafkaUuid(o.directoryId)}\n`
}
