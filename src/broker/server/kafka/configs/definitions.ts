import type {NodeSettings} from '../../../../base/contracts/node-config.ts'

/** The types of configurations by their numbers in Kafka's protocol (KIP-226). */
export const ConfigType = {UNKNOWN: 0, BOOLEAN: 1, STRING: 2, INT: 3, LONG: 5, DOUBLE: 6, LIST: 7} as const

export interface Definition {
  type: number
  /** The value when neither the topic nor a broker setting overrides it. */
  byDefault: string
  /** The setting of the broker that is the default of its topics. */
  setting?: keyof NodeSettings
  /** Kafka's name for the broker's default; absent: there is none. */
  brokerName?: string
  accepts(value: string): boolean
  documentation: string
}

export type Definitions = Readonly<Record<string, Definition>>

/** Why this value is invalid, or undefined. A config without a definition accepts any text. */
export function valueError(definitions: Definitions, name: string, value: string | null): string | undefined {
  if (
    value !== null &&
    (!Object.hasOwn(definitions, name) || definitions[name].accepts(canonical(definitions, name, value)))
  )
    return undefined
  return `${name.slice(0, 100)} cannot be ${value === null ? 'null' : `"${value.slice(0, 100)}"`}`
}

/** The value as Kafka's ConfigDef parses it: trimmed, booleans in any case, numbers with an optional plus sign. */
export function canonical(definitions: Definitions, name: string, value: string): string {
  if (!Object.hasOwn(definitions, name)) return value
  const {type} = definitions[name]
  const text = value.trim()
  if (type === ConfigType.BOOLEAN) return text.toLowerCase()
  return type === ConfigType.STRING || type === ConfigType.LIST ? text : text.replace(/^\+(?=\d)/, '')
}

export const LONGEST = '9223372036854775807'
const INT_MAX = 2_147_483_647

function whole(min: number, max: number = Number.POSITIVE_INFINITY): (value: string) => boolean {
  return value => /^-?\d{1,19}$/.test(value) && Number(value) >= min && Number(value) <= max
}
const oneOf =
  (...choices: string[]) =>
  (value: string): boolean =>
    choices.includes(value)
const boolean = oneOf('true', 'false')
/** Stored and described as in Kafka, but without effect. */
export const noEffect = (what: string): string => `${what} It is kept and shown, and has no effect here.`

export const int = (min: number, max = INT_MAX) => ({type: ConfigType.INT, accepts: whole(min, max)})
export const long = (min: number) => ({type: ConfigType.LONG, accepts: whole(min)})
const flag = {type: ConfigType.BOOLEAN, accepts: boolean, byDefault: 'false'}

/** The configurations that Apache Kafka 4.4 has for topics. */
export const TOPIC_CONFIGS: Definitions = {
  'cleanup.policy': {
    type: ConfigType.LIST,
    byDefault: 'delete',
    brokerName: 'log.cleanup.policy',
    accepts: value => value === '' || value.split(',').every(word => oneOf('delete', 'compact')(word.trim())),
    documentation:
      'What happens to old records: delete removes them by age and size, compact those that have a newer one of the same key.',
  },
  'compression.gzip.level': {
    type: ConfigType.INT,
    byDefault: '-1',
    brokerName: 'compression.gzip.level',
    accepts: value => value === '-1' || whole(1, 9)(value),
    documentation: 'The level at which the broker packs when compression.type is gzip.',
  },
  'compression.lz4.level': {
    ...int(1, 17),
    byDefault: '9',
    brokerName: 'compression.lz4.level',
    documentation: noEffect('The level at which the broker packs when compression.type is lz4.'),
  },
  'compression.type': {
    type: ConfigType.STRING,
    byDefault: 'producer',
    brokerName: 'compression.type',
    accepts: oneOf('uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'),
    documentation: 'How record batches are compressed in the log: producer keeps what the producer chose.',
  },
  'compression.zstd.level': {
    ...int(-131_072, 22),
    byDefault: '3',
    brokerName: 'compression.zstd.level',
    documentation: 'The level at which the broker packs when compression.type is zstd.',
  },
  'delete.retention.ms': {
    ...long(0),
    byDefault: '86400000',
    brokerName: 'log.cleaner.delete.retention.ms',
    documentation: 'How long a record without a value stays in a compacted topic after its first compaction.',
  },
  'errors.deadletterqueue.group.enable': {
    ...flag,
    documentation: noEffect('May share groups write undeliverable records to this topic?'),
  },
  'file.delete.delay.ms': {
    ...long(0),
    byDefault: '60000',
    brokerName: 'log.segment.delete.delay.ms',
    documentation: noEffect('How long a deleted segment stays on the disk.'),
  },
  'flush.messages': {
    ...long(1),
    byDefault: LONGEST,
    brokerName: 'log.flush.interval.messages',
    documentation: noEffect(
      'After how many records the log is synced. Every write is synced before it is acknowledged.',
    ),
  },
  'flush.ms': {
    ...long(0),
    byDefault: LONGEST,
    documentation: noEffect('After how much time the log is synced. Every write is synced before it is acknowledged.'),
  },
  'follower.replication.throttled.replicas': {
    type: ConfigType.LIST,
    byDefault: '',
    accepts: throttled,
    documentation: noEffect('Replicas whose replication is throttled on the follower.'),
  },
  'index.interval.bytes': {
    ...int(0),
    byDefault: '4096',
    brokerName: 'log.index.interval.bytes',
    documentation: noEffect('How often a record is entered into the index. Every batch is.'),
  },
  'leader.replication.throttled.replicas': {
    type: ConfigType.LIST,
    byDefault: '',
    accepts: throttled,
    documentation: noEffect('Replicas whose replication is throttled on the leader.'),
  },
  'local.retention.bytes': {
    ...long(-2),
    byDefault: '-2',
    brokerName: 'log.local.retention.bytes',
    documentation: noEffect('How much of a tiered log stays on local disks.'),
  },
  'local.retention.ms': {
    ...long(-2),
    byDefault: '-2',
    brokerName: 'log.local.retention.ms',
    documentation: noEffect('How long a segment of a tiered log stays on local disks.'),
  },
  'max.compaction.lag.ms': {
    ...long(1),
    byDefault: LONGEST,
    brokerName: 'log.cleaner.max.compaction.lag.ms',
    documentation: 'How old records become at most before they are compacted.',
  },
  'max.decompressed.message.bytes': {
    ...int(1),
    byDefault: '2147483639',
    brokerName: 'max.decompressed.message.bytes',
    documentation: noEffect('The largest decompressed record.'),
  },
  'max.message.bytes': {
    ...int(0),
    byDefault: '1048588',
    setting: 'message.max.bytes',
    brokerName: 'message.max.bytes',
    documentation: 'The largest record batch that is accepted, after compression.',
  },
  'message.timestamp.after.max.ms': {
    ...long(0),
    byDefault: LONGEST,
    brokerName: 'log.message.timestamp.after.max.ms',
    documentation: "How far a record's timestamp may be ahead of the broker's clock, with CreateTime.",
  },
  'message.timestamp.before.max.ms': {
    ...long(0),
    byDefault: LONGEST,
    brokerName: 'log.message.timestamp.before.max.ms',
    documentation: "How far a record's timestamp may be behind the broker's clock, with CreateTime.",
  },
  'message.timestamp.type': {
    type: ConfigType.STRING,
    byDefault: 'CreateTime',
    brokerName: 'log.message.timestamp.type',
    accepts: oneOf('CreateTime', 'LogAppendTime'),
    documentation: 'Whether records keep the time of their producer, or get that of the leader that appends them.',
  },
  'min.cleanable.dirty.ratio': {
    type: ConfigType.DOUBLE,
    byDefault: '0.5',
    brokerName: 'log.cleaner.min.cleanable.ratio',
    accepts: value => /^(\d+\.?\d*|\.\d+)([eE]-?\d+)?$/.test(value) && Number(value) <= 1,
    documentation: 'How much of a log has to be new before it is compacted: more than this part.',
  },
  'min.compaction.lag.ms': {
    ...long(0),
    byDefault: '0',
    brokerName: 'log.cleaner.min.compaction.lag.ms',
    documentation: 'How old records become at least before they are compacted.',
  },
  'min.insync.replicas': {
    ...int(1),
    byDefault: '1',
    setting: 'min.insync.replicas',
    brokerName: 'min.insync.replicas',
    documentation:
      'How many replicas have to be in sync for a write with acks=all, and have it before it is acknowledged.',
  },
  preallocate: {...flag, brokerName: 'log.preallocate', documentation: noEffect('Are new segments allocated at once?')},
  'remote.copy.lag.bytes': {
    ...long(-1),
    byDefault: '-1',
    brokerName: 'log.remote.copy.lag.bytes',
    documentation: noEffect('After how many newer bytes a segment is copied to remote storage.'),
  },
  'remote.copy.lag.ms': {
    ...long(-1),
    byDefault: '0',
    brokerName: 'log.remote.copy.lag.ms',
    documentation: noEffect('After how long a segment is copied to remote storage.'),
  },
  'remote.log.copy.disable': {...flag, documentation: noEffect('Is nothing more copied to remote storage?')},
  'remote.log.delete.on.disable': {...flag, documentation: noEffect('Is remote data deleted with tiered storage?')},
  'remote.storage.enable': {
    ...flag,
    accepts: oneOf('false'),
    documentation: 'Tiered storage, which this broker does not have.',
  },
  'retention.bytes': {
    ...long(-1),
    byDefault: '-1',
    setting: 'retention.bytes',
    brokerName: 'log.retention.bytes',
    documentation: 'How large a partition may become before its oldest segments are deleted; -1: no limit.',
  },
  'retention.ms': {
    ...long(-1),
    byDefault: '604800000',
    setting: 'retention.ms',
    brokerName: 'log.retention.ms',
    documentation: 'How old records become before their segments are deleted; -1: no limit.',
  },
  'segment.bytes': {
    ...int(1_024),
    byDefault: '1073741824',
    setting: 'segment.bytes',
    brokerName: 'log.segment.bytes',
    documentation: 'The size at which a new segment of the log begins.',
  },
  'segment.index.bytes': {
    ...int(4),
    byDefault: '10485760',
    brokerName: 'log.index.size.max.bytes',
    documentation: noEffect('The size of the index of a segment.'),
  },
  'segment.jitter.ms': {...long(0), byDefault: '0', documentation: noEffect('How much segment.ms varies.')},
  'segment.ms': {
    ...long(1),
    byDefault: '604800000',
    setting: 'segment.ms',
    brokerName: 'log.roll.ms',
    documentation: 'The age at which a new segment of the log begins.',
  },
  'unclean.leader.election.enable': {
    ...flag,
    brokerName: 'unclean.leader.election.enable',
    documentation: noEffect('May a replica lead that lacks acknowledged records? It never does.'),
  },
}

function throttled(value: string): boolean {
  return value === '' || value === '*' || value.split(',').every(one => /^\d+:\d+$/.test(one.trim()))
}
