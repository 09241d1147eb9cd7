import {Buffer} from 'node:buffer'
import type {Addresses, EngineNode, NodeSettings} from '../api.ts'
import {DEFAULT_SETTINGS, isOlder} from '../api.ts'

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
  // An isolated controller closes no connection, so this timeout decides how long a broker waits for it.
  'controller.socket.timeout.ms': '1500',
  'broker.heartbeat.interval.ms': '300',
  'broker.session.timeout.ms': '2000',
  'replica.fetch.wait.max.ms': '100',
  // After an election, a follower often fetches before the new leader knows its role, and by default then waits 1 s.
  'replica.fetch.backoff.ms': '200',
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

/** For the queue workload. Each share group sets its own lock duration and session timers. */
const SHARE_GROUPS: Record<string, string> = {
  'share.coordinator.state.topic.num.partitions': '1',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.min.heartbeat.interval.ms': '1000',
  'group.share.min.session.timeout.ms': '6000',
  'group.share.assignment.interval.ms': '0',
  // After a failed initialization of its state, a group gets no partition for this long.
  'group.share.initialize.retry.interval.ms': '5000',
}

/** The broker's names for the defaults of topic settings. */
const OF_BROKER: Readonly<Record<string, string>> = {
  'flush.messages': 'log.flush.interval.messages',
  'flush.ms': 'log.flush.interval.ms',
  'retention.ms': 'log.retention.ms',
  'retention.bytes': 'log.retention.bytes',
  'segment.bytes': 'log.segment.bytes',
  'segment.ms': 'log.roll.ms',
  'cleanup.policy': 'log.cleanup.policy',
  'max.message.bytes': 'message.max.bytes',
}

export function brokerName(name: string): string {
  return Object.hasOwn(OF_BROKER, name) ? OF_BROKER[name] : name
}

export function topicName(name: string): string {
  return Object.keys(OF_BROKER).find(ofTopic => OF_BROKER[ofTopic] === name) ?? name
}

/** A short session would expire between the user's heartbeats. */
function quickTiming(properties: Record<string, string>): Record<string, string> {
  const {'broker.session.timeout.ms': _, ...withoutSession} = QUICK
  return 'broker.heartbeat.interval.ms' in properties ? withoutSession : QUICK
}

/** `server.properties` of one node. */
export function serverProperties(node: EngineNode, release: string): string {
  return propertiesText(propertiesOf(node, release))
}

/** Later lines win: the node's identity and peers, then quick and small defaults, then the user's settings. */
export function propertiesOf(node: EngineNode, release: string): Record<string, string> {
  const {settings, members} = node
  const listeners = ({client, peer}: Addresses): string =>
    node.roles.map(role => (role === 'broker' ? `PLAINTEXT://${client}` : `CONTROLLER://${peer}`)).join(',')
  const replicas = String(settings['default.replication.factor'])
  const inSync = String(settings['min.insync.replicas'])
  const {properties = {}, origin} = node.options
  // With the user's file, internal topics have Kafka's default replication, limited by the number of brokers.
  const brokers = members.filter(m => m.roles.includes('broker')).length
  const internal = origin?.file
    ? {replicas: String(Math.min(3, brokers)), inSync: brokers < 3 ? '1' : '2'}
    : {replicas, inSync}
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
    // By default, a node exits after a minute without a quorum. That can happen while the others are down, or on a busy
    // machine.
    'initial.broker.registration.timeout.ms': '3600000',
    'default.replication.factor': replicas,
    'offsets.topic.replication.factor': internal.replicas,
    'transaction.state.log.replication.factor': internal.replicas,
    'share.coordinator.state.topic.replication.factor': internal.replicas,
    'min.insync.replicas': inSync,
    'transaction.state.log.min.isr': internal.inSync,
    'share.coordinator.state.topic.min.isr': internal.inSync,
    'num.partitions': String(settings['num.partitions']),
    'auto.create.topics.enable': String(settings['auto.create.topics.enable']),
    'message.max.bytes': String(settings['message.max.bytes']),
    ...logProperties(settings),
    'replica.lag.time.max.ms': String(settings['replica.lag.time.max.ms']),
    'connections.max.reauth.ms': String(settings['connections.max.reauth.ms']),
    ...(settings.timing === 'calm' ? {} : quickTiming(properties)),
    ...SMALL,
    ...(isOlder(release, '4.2') ? {} : SHARE_GROUPS),
  }
  for (const [name, value] of Object.entries(properties)) all[brokerName(name)] = value
  // Older releases refuse to advertise a controller. They find it through the voters.
  if (isOlder(release, '3.9')) {
    all['advertised.listeners'] = all['advertised.listeners'].replace(/,?CONTROLLER:[^,]*/, '')
    if (all['advertised.listeners'] === '') delete all['advertised.listeners']
  }
  return all
}

export function propertiesText(properties: Record<string, string>): string {
  return Object.entries(properties)
    .map(([key, value]) => `${key}=${escaped(value)}\n`)
    .join('')
}

export const SEGMENT_BYTES_MIN = 1 << 20
/** Roughly what a lab's workload appends to one partition. */
const BYTES_PER_MS = 8
/** Roughly the size of one batch in the metadata log. */
const METADATA_ENTRY_BYTES = 128

/** Kafka's equivalents of the settings with which labs get many segments, snapshots and cleaner runs in little time. */
function logProperties(settings: NodeSettings): Record<string, string> {
  // At chronik's defaults, Kafka keeps its own.
  const isSet = (name: keyof NodeSettings): boolean => settings[name] !== DEFAULT_SETTINGS[name]
  const rollsEarly = settings['segment.ms'] < DEFAULT_SETTINGS['segment.ms']
  const bytes = settings['segment.bytes']
  const properties: Record<string, number> = {'log.segment.bytes': Math.max(bytes, SEGMENT_BYTES_MIN)}
  for (const name of ['segment.ms', 'retention.ms', 'retention.bytes'] as const)
    if (isSet(name)) properties[brokerName(name)] = settings[name]
  if (rollsEarly) properties['metadata.log.segment.ms'] = settings['segment.ms']
  // Kafka rejects smaller segments, so they roll by time instead.
  if (bytes < SEGMENT_BYTES_MIN)
    properties['log.roll.ms'] = Math.min(settings['segment.ms'], Math.ceil(bytes / BYTES_PER_MS))
  if (isSet('snapshot.interval.entries')) {
    properties['metadata.log.max.record.bytes.between.snapshots'] =
      settings['snapshot.interval.entries'] * METADATA_ENTRY_BYTES
    // Deletes the closed segments that the newest snapshot covers. KafkaRaftClient does so once a minute.
    if (rollsEarly) properties['metadata.max.retention.bytes'] = 0
  }
  if (isSet('log.retention.check.interval.ms')) {
    properties['log.retention.check.interval.ms'] = settings['log.retention.check.interval.ms']
    properties['log.cleaner.backoff.ms'] = settings['log.retention.check.interval.ms']
  }
  return Object.fromEntries(Object.entries(properties).map(([name, value]) => [name, String(value)]))
}

/** Escapes a value for a Java properties file, which is read as Latin-1. */
function escaped(value: string): string {
  return value
    .replaceAll('\\', '\\\\')
    .replace(/[\r\n]/g, ' ')
    .replace(/[^\u0020-\u007e]/g, c => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`)
}

/** `meta.properties` identifies a node's log directory; `kafka-storage format` writes the same. */
export function metaProperties(o: EngineNode): string {
  return `version=1\ncluster.id=${kafkaUuid(o.clusterId)}\nnode.id=${o.id}\ndirectory.id=${kafkaUuid(o.directoryId)}\n`
}
