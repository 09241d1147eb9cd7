// Turns Kafka's request schemas into schemas of arguments.
import {BROKER, GROUP, TOPIC} from '../../../protocol/kafka/config-resources.ts'
import {type ArgumentSchema, type Json, SCOPE} from '../../api.ts'
import {CLIENT_METRICS, type ConfigValues, SESSION_MS} from './configs.ts'
import {type Field, hasVersion} from './protocol.ts'

export const TOPICS = [`${SCOPE}-t1`, `${SCOPE}-t1`, `${SCOPE}-t1`, `${SCOPE}-t1`, `${SCOPE}-t1`, `${SCOPE}-t2`]
export const GROUPS = [`${SCOPE}-g1`, `${SCOPE}-g2`]
export const TRANSACTIONAL_IDS = [`${SCOPE}-x`]
const NAMES = [`${SCOPE}-a`, `${SCOPE}-a`, `${SCOPE}-b`]
/** A subscription or an assignment of the classic protocol, in version 0 and without topics. */
const NO_TOPICS = '000000000000ffffffff'

const BY_ENTITY: Record<string, readonly Json[] | undefined> = {
  topicName: TOPICS,
  groupId: [GROUPS[0], GROUPS[0], ...GROUPS],
  transactionalId: TRANSACTIONAL_IDS,
  // Indexes into the running brokers.
  brokerId: [0, 1, 2],
}

/** Values by `Api.Field.Field`; the first match counts. The schemas have no enums, so Kafka's codes are listed here. */
const VALUES: ReadonlyArray<[RegExp, readonly Json[]]> = [
  [/^(Alter|Delete)?ShareGroup.*\.GroupId$/, [GROUPS[1]]],
  [/\.(Index|PartitionIndex|Partitions|PartitionIndexes)$/, [0, 0, 0, 0, 1]],
  [/\.NumPartitions$/, [1, 2, 2, -1]],
  [/\.Count$/, [2, 3]],
  [/\.ReplicationFactor$/, [-1]],
  // Without a response, it is unknown when a write has ended.
  [/\.Acks$/, [-1, 1]],
  [/^DeleteRecords.*\.Offset$/, [-1, 1, 2, 3]],
  [/Offset$|LeaderEpoch$/, [0, 1, 2, 5]],
  // Nothing times out during a run.
  [/\.TransactionTimeoutMs$/, [900_000, 800_000]],
  [/\.(Session|Rebalance)TimeoutMs$/, [SESSION_MS, SESSION_MS / 2]],
  [/GroupHeartbeat\.MemberId$/, ['m1', 'm1', 'm2']],
  // It joins again, leaves, or leaves for a while. Default: its current epoch.
  [/\.MemberEpoch$/, [0, -1, -2]],
  [/\.SubscribedTopicRegex$/, [`${SCOPE}-t.*`, '']],
  [/\.ServerAssignor$/, ['uniform', 'range']],
  [/\.ProtocolType$/, ['consumer', 'consumer', 'connect']],
  [/\.Protocols\.Metadata$/, [NO_TOPICS]],
  [/^CreateAcls.*\.ResourceType$|\.ResourceTypeFilter$/, [2, 2, 3, 5, 7]],
  [/\.ResourcePatternType$/, [3, 4]],
  [/\.PatternTypeFilter$/, [1, 2, 3, 4]],
  [/\.Principal(Filter)?$/, NAMES.map(name => `User:${name}`)],
  [/\.Host(Filter)?$/, ['*', '127.0.0.1']],
  [/^DeleteAcls.*\.(Operation|PermissionType)$/, [1, 1, 2, 3]],
  [/\.Operation$/, [2, 3, 4, 8]],
  [/\.PermissionType$/, [3, 2]],
  [/\.EntityType$/, ['user', 'client-id']],
  [/\.Ops\.Key$/, ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'controller_mutation_rate']],
  [/\.Ops\.Value$/, [1e9, 2e9]],
  [/\.Mechanism$/, [1, 2]],
  [/\.Iterations$/, [4096, 8192]],
  [/\.ElectionType$/, [0, 1]],
  [/\.UpgradeType$/, [2, 1, 3]],
  [/\.MaxVersionLevel$/, [0, 1, 2]],
]
/** `make` fills these in. */
const LEARNED =
  /(?<!GroupHeartbeat)\.MemberId$|\.(TopicId|GenerationId\w*|[tT]imeoutMs)$|Producer(Id|Epoch)$|(Commit|LeaveGroup.*)\.GroupInstanceId$/
/** They have a default or can be null, but without them a call is refused, or acts on all scopes. */
const REQUIRED =
  /\.(PrincipalFilter|EntityName|SubscribedTopicNames|Replicas)$|^JoinGroup\.RebalanceTimeoutMs$|^ElectLeaders\.TopicPartitions$|^DeleteTopics\.Topics\.Name$/
const OPTIONAL = /^CreateTopics.*\.(Assignments|Configs)$|\.(MemberEpoch|Deletions|Remove)$/
const PROBABILITIES: ReadonlyArray<[RegExp, number]> = [
  [/\.[vV]alidateOnly$|^Create.*\.Assignments$|\.(Enable2Pc|KeepPreparedTxn)$/, 0.03],
  [/^InitProducerId\.TransactionalId$|\.Configs$/, 0.75],
  [/\.TransactionalId$/, 0.4],
]

const BATCH: ArgumentSchema = {
  properties: {
    count: {enum: [1, 2, 3]},
    key: {enum: ['k2', null]},
    valueBytes: {enum: [0, null, 5000, 300_000]},
    timestampMs: {enum: [-60_000, 60_000]},
    gzip: {enum: [true]},
    header: {enum: ['h']},
    idempotent: {enum: [true], probability: 0.4},
  },
  required: ['count'],
}

export interface Description {
  /** Fields of any version from the first to the second are generated. */
  versions: [number, number]
  configs: ConfigValues
  /** Values that replace those of the tables, by the name of the field. */
  values?: Readonly<Record<string, readonly Json[] | undefined>>
}

/** `path` begins with the name of the API. */
export function structSchema(path: string, all: readonly Field[], description: Description): ArgumentSchema {
  const [oldest, newest] = description.versions
  const isGenerated = (field: Field): boolean =>
    !LEARNED.test(`${path}.${field.name}`) &&
    Array.from({length: newest - oldest + 1}).some((_, n) => hasVersion(field.versions, oldest + n))
  const fields = all.filter(isGenerated)
  if (fields.some(field => field.name === 'ResourceType') && fields.some(field => field.name === 'Configs'))
    return resourceSchema(path.startsWith('Incremental'), description)
  const isRequired = (field: Field): boolean => {
    if (field.type === 'records' || REQUIRED.test(`${path}.${field.name}`)) return true
    return (
      !OPTIONAL.test(`${path}.${field.name}`) &&
      field.default === undefined &&
      !field.nullableVersions &&
      !/[vV]alidateOnly/.test(field.name)
    )
  }
  return {
    properties: Object.fromEntries(fields.map(one => [one.name, fieldSchema(`${path}.${one.name}`, one, description)])),
    required: fields.filter(isRequired).map(field => field.name),
  }
}

function fieldSchema(path: string, field: Field, description: Description): ArgumentSchema {
  const one = itemSchema(path, field, description)
  const probability = PROBABILITIES.find(([pattern]) => pattern.test(path))?.[1]
  if (!field.type.startsWith('[]')) return {...one, probability}
  // Most APIs refuse a request that names a topic or a partition twice.
  const maxItems =
    /\.(Configs|Creations|Entity|SubscribedTopicNames)$/.test(path) || field.entityType === 'brokerId' ? 3 : 1
  return {type: 'array', items: one, maxItems: path.endsWith('.Entity') ? 2 : maxItems, probability}
}

function itemSchema(path: string, field: Field, description: Description): ArgumentSchema {
  if (field.name === 'Configs') return configSchema(description.configs.get(TOPIC), false)
  if (field.fields) return structSchema(path, field.fields, description)
  const values =
    description.values?.[field.name] ??
    VALUES.find(([pattern]) => pattern.test(path))?.[1] ??
    BY_ENTITY[field.entityType ?? '']
  if (values) return {enum: values}
  const type = field.type.replace('[]', '')
  if (type === 'records') return BATCH
  if (type === 'bool') return {type: 'boolean'}
  if (type === 'string') return {enum: NAMES}
  if (type === 'bytes' || type === 'uuid') return {enum: ['01'.repeat(16), '02'.repeat(16)]}
  return {type: 'integer', minimum: 0, maximum: 127}
}

/** Each type of resource has its own settings. */
function resourceSchema(isIncremental: boolean, {configs, values}: Description): ArgumentSchema {
  const resources: Array<[number, readonly Json[]]> = values?.ResourceName
    ? [[BROKER, values.ResourceName]]
    : [
        [TOPIC, TOPICS],
        [TOPIC, TOPICS],
        [GROUP, GROUPS],
        [CLIENT_METRICS, NAMES],
      ]
  const oneOf = resources
    .filter(([type]) => configs.get(type)?.size)
    .map(
      ([type, names]): ArgumentSchema => ({
        properties: {
          ResourceType: {enum: [type]},
          ResourceName: {enum: names},
          Configs: {type: 'array', items: configSchema(configs.get(type), isIncremental)},
        },
        required: ['ResourceType', 'ResourceName', 'Configs'],
      }),
    )
  return {oneOf}
}

function configSchema(values: Map<string, string[]> | undefined, isIncremental: boolean): ArgumentSchema {
  // Delete, append and subtract. Default: set.
  const operation = isIncremental && {ConfigOperation: {enum: [1, 1, 2, 3], probability: 0.2}}
  const oneOf = [...(values ?? [])].map(([name, list]) => ({
    properties: {Name: {enum: [name]}, Value: {enum: list}, ...operation},
    required: ['Name', 'Value'],
  }))
  return {oneOf}
}
