import {inspect} from 'node:util'
import * as z from 'zod/mini'
import {NODES_MAX} from '../base/contracts/first-members.ts'
import type {NodeSettings} from '../base/contracts/node-config.ts'
import {UsageError} from '../base/errors.ts'
import {isTopicName} from '../base/ids.ts'
import type {TopicOptions} from './topics.ts'

export interface ClusterOptions {
  /** The number of nodes. Default: 3. */
  nodes?: number
  /** Separate controllers, numbered after the `nodes` brokers. The engine must support them, as `kafka` does. */
  controllers?: number
  /** Topics to create: `['orders']`, or `{orders: {partitions: 3}}`. */
  topics?: readonly string[] | Record<string, TopicOptions>
  /** The name of a built-in engine, such as `kafka@3.9.1`, or the path of an engine file. Default: `embedded`. */
  engine?: string
  /** `lossy` enables `kill(nodes, {powerLoss: true})`. */
  disk?: 'plain' | 'lossy'
  /** The IPv4 address on which the client ports listen. Default: 127.0.0.1. Clients are not authenticated. */
  host?: string
  /** The host that brokers advertise to clients. It must also work on this machine. Default: `host`. */
  advertisedHost?: string
  /** Broker settings, as for `chronik cluster up --set`. */
  settings?: Partial<NodeSettings> | Record<string, string | number | boolean>
  /** The path of a file that `chronik cluster up --config` reads. The other options override it. */
  config?: string
}

const range = (min: number, max: number) => {
  const expected = `an integer from ${min} to ${max}`
  return z.int(expected).check(z.gte(min, expected), z.lte(max, expected))
}
const options = <S extends z.core.$ZodLooseShape>(shape: S) =>
  z.partial(z.strictObject(shape, `an object with the options ${Object.keys(shape).join(', ')}`))
const VALUE = z.union([z.string(), z.number(), z.boolean()], 'a string, a number or a boolean')
const TEXT = z.string('a string')

const TOPIC = options({
  partitions: range(1, 2 ** 31 - 1),
  // -1 is Kafka's value for the broker's default.
  replicas: range(-1, NODES_MAX),
  configs: z.record(TEXT, VALUE, 'an object'),
})

const CLUSTER = options({
  nodes: range(1, NODES_MAX),
  controllers: range(0, NODES_MAX),
  topics: z.union(
    [z.array(TEXT), z.record(TEXT, z.unknown())],
    'an array of names, or an object of topic options by name',
  ),
  engine: TEXT,
  config: TEXT,
  host: TEXT,
  advertisedHost: TEXT,
  disk: z.enum(['plain', 'lossy'], "'plain' or 'lossy'"),
  settings: z.record(TEXT, z.optional(VALUE), 'an object'),
})

interface ParsedOptions extends Omit<ClusterOptions, 'topics' | 'settings'> {
  topics: Record<string, TopicOptions>
  /** NAME=VALUE. Which names are valid depends on the engine. */
  set: string[]
}

/** Validates options at run time, for callers without a type checker. */
export function parseOptions(input: unknown): ParsedOptions {
  const {topics = [], settings = {}, ...rest} = parse(CLUSTER, input, 'options')
  const named = Array.isArray(topics) ? topics.map(name => [name, {}] as const) : Object.entries(topics)
  return {
    ...rest,
    topics: Object.fromEntries(named.map(([name, topic]) => [name, parseTopic(name, topic)])),
    set: Object.entries(settings).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`)),
  }
}

export function parseTopic(name: unknown, input: unknown = {}): TopicOptions {
  if (typeof name !== 'string' || !isTopicName(name))
    throw new UsageError(`Invalid topic name ${inspect(name)}: use 1 to 249 letters, digits, ".", "_" or "-".`)
  return parse(TOPIC, input, `topics.${name}`)
}

function parse<T>(schema: z.ZodMiniType<T>, input: unknown, root: string): T {
  const result = schema.safeParse(input, {reportInput: true})
  if (result.success) return result.data
  const [issue] = result.error.issues
  const got = issue.code === 'unrecognized_keys' ? `the unknown option ${inspect(issue.keys[0])}` : inspect(issue.input)
  throw new UsageError(`Invalid ${[root, ...issue.path].join('.')}: expected ${issue.message}; got ${got}.`)
}
