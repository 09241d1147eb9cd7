// Turns the schemas of the JetStream API into arguments. They give types; the values follow from formats and names.
import {type ArgumentSchema, SCOPE} from '../../api.ts'
import schemas from './schemas.json' with {type: 'json'}

interface ApiSchema {
  type?: string
  enum?: string[]
  format?: string
  minimum?: number
  items?: ApiSchema
  properties?: Record<string, ApiSchema>
  required?: string[]
}

/** A scope has two streams. `B` may copy `A`. */
export const STREAMS = ['A', 'B'] as const
export const CONSUMERS = ['x', 'y'] as const
/** In a string, it stands for the subject prefix of the call's stream. */
export const OWN = '{stream}'
export const SUBJECT: ArgumentSchema = {enum: ['a', 'a', 'b', 'c', 'd.e'].map(leaf => `${OWN}.${leaf}`)}
const SEQUENCE: ArgumentSchema = {enum: [1, 2, 2, 3, 3, 4, 5, 6, 8, 12, 1_000]}

const SECOND = 1e9
const FILTERS = ['a', 'b', 'c', '*', '>', '*.e']

/** Options that are not generated, by the reason. */
const LEFT_OUT = Object.values({
  'set by the call': ['name', 'durable_name', 'subjects', 'num_replicas', 'pedantic'],
  'documented not to last': ['storage', 'mem_storage', 'persist_mode', 'inactive_threshold'],
  'a publish would get no response': ['no_ack'],
  'for the server itself': ['direct', 'sourcing'],
  'needs another account or cluster': ['external', 'placement'],
  'needs a subscriber': [
    'consumer',
    'deliver_subject',
    'deliver_group',
    'flow_control',
    'idle_heartbeat',
    'rate_limit_bps',
  ],
}).flat()

const ALL = schemas as Record<keyof typeof schemas, ApiSchema>
const {mirror, sources, ...OWN_OPTIONS} = ALL.stream_create.properties ?? {}

export const STREAM_CONFIG = argumentsOf({...ALL.stream_create, properties: OWN_OPTIONS})
export const CONSUMER_CONFIG = argumentsOf(ALL.consumer_create.properties?.config ?? {})
export const PURGE = argumentsOf(ALL.stream_purge)
export const DELETE_MESSAGE = argumentsOf(ALL.stream_msg_delete)
export const PAUSE = argumentsOf(ALL.consumer_pause)
export const RESET = argumentsOf(ALL.consumer_reset)
/** The options of a mirror or a source, without its name. */
export const LINK = argumentsOf(mirror ?? sources.items, '', `${SCOPE}.A`)

/** Headers have no schema. They are those of docs.nats.io/nats-concepts/jetstream/headers. */
export const HEADERS: ArgumentSchema = {
  properties: {
    'Nats-Msg-Id': {enum: ['m1', 'm2', 'm3'], probability: 0.15},
    'Nats-Expected-Last-Msg-Id': {enum: ['m1', 'm2'], probability: 0.02},
    'Nats-Expected-Last-Sequence': {...SEQUENCE, probability: 0.02},
    'Nats-Expected-Last-Subject-Sequence': {enum: [0, 1, 2, 3], probability: 0.03},
    'Nats-Rollup': {enum: ['sub', 'sub', 'all'], probability: 0.1},
    'Nats-TTL': {enum: ['1h', 'never'], expiring: ['1s'], probability: 0.1},
    'Nats-Incr': {enum: ['+1', '-2'], probability: 0.08},
    'Nats-Schedule': {enum: ['@every 1h', '@at 2100-01-01T00:00:00Z'], probability: 0.05},
  },
}

/** `prefix`: of the subjects that filters select. */
function argumentsOf(schema: ApiSchema, name = '', prefix = OWN): ArgumentSchema {
  const {type, format, items, properties, required = []} = schema
  if (schema.enum) return {enum: schema.enum}
  if (type === 'boolean') return {type}
  if (items) return {type: 'array', items: argumentsOf(items, name, prefix)}
  if (properties) {
    const kept = Object.entries(properties).filter(([key]) => !LEFT_OUT.includes(key))
    return {required, properties: Object.fromEntries(kept.map(([key, one]) => [key, argumentsOf(one, key, prefix)]))}
  }
  if (type === 'object') return {enum: [{k: '1'}, {k: '2'}]}
  if (format === 'date-time') return {enum: ['2100-01-01T00:00:00Z', '2000-01-01T00:00:00Z']}
  if (format === 'nanoseconds') return {enum: [3_600 * SECOND, 3_600 * SECOND, 1_800 * SECOND, 0], expiring: [SECOND]}
  if (type === 'integer') return integersOf(name, schema)
  if (/filter|src/.test(name)) return {enum: FILTERS.map(leaf => `${prefix}.${leaf}`)}
  return name === 'dest' ? {enum: [`${OWN}.c`, `${SCOPE}.B.a`, `${SCOPE}.other`]} : {enum: ['50', '100']}
}

function integersOf(name: string, {minimum = 0}: ApiSchema): ArgumentSchema {
  if (/seq$/.test(name)) return SEQUENCE
  return {enum: /bytes|size/.test(name) ? [100_000, 20_000, 500, 1_000_000, minimum] : [1, 1, 2, 3, 5, 20, minimum]}
}
