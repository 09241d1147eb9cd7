// The calls of `verify restart`. Each records a statement that uses the functions of script.ts.
import {type ArgumentSchema, type Call, type CallContext, type CallResult, isOlder, type Json} from '../../api.ts'
import {
  CONSUMER_CONFIG,
  CONSUMERS,
  DELETE_MESSAGE,
  HEADERS,
  LINK,
  OWN,
  PAUSE,
  PURGE,
  RESET,
  STREAM_CONFIG,
  SUBJECT,
} from './arguments.ts'
import type {Connection, Response} from './connection.ts'
import {COPY_WAS_EDITED} from './copy.ts'

const ACK_MS = 1_000
/** So that no message is delivered again while states are compared. */
const ACK_WAIT_NS = 3_600e9
const STEP_DOWN_MS = 1_000

// biome-ignore lint/suspicious/noExplicitAny: the schema gives the type
type Arguments = Record<string, any>

/** One call on one stream. */
class StreamCall {
  readonly connection: Connection
  readonly context: CallContext
  readonly stream: string
  readonly prefix: string

  constructor(connection: Connection, context: CallContext, letter: string) {
    this.connection = connection
    this.context = context
    this.stream = context.name + letter
    this.prefix = `${context.name}.${letter}`
  }

  record(name: string, ...args: Array<Json | undefined>): void {
    this.context.record(`await ${name}(${args.flatMap(one => JSON.stringify(one) ?? []).join(', ')})`)
  }

  async api(subject: string, body?: Json): Promise<CallResult> {
    this.record('api', subject, body)
    return resultOf(await this.connection.api(subject, body))
  }

  create(config: Arguments): Promise<CallResult> {
    const subjects = config.mirror ? undefined : [`${this.prefix}.>`]
    const num_replicas = this.context.nodes > 1 ? this.context.nodes : undefined
    return this.api(`STREAM.CREATE.${this.stream}`, {name: this.stream, subjects, num_replicas, ...config})
  }

  /** A request to a consumer that does not exist may get no response. */
  async withConsumer(
    name: string,
    work: (path: string, config: Arguments) => Promise<CallResult>,
  ): Promise<CallResult> {
    const info = await this.connection.api(`CONSUMER.INFO.${this.stream}.${name}`)
    return resultOf(info) ?? work(`${this.stream}.${name}`, info.config)
  }
}

function resultOf({error}: Response): CallResult {
  return error && {refused: error.description}
}

function call(
  about: Omit<Call<Connection>, 'make' | 'arguments'>,
  {properties, required = []}: ArgumentSchema,
  make: (call: StreamCall, args: Arguments) => Promise<CallResult>,
  letter?: string,
): Call<Connection> {
  return {
    ...about,
    ...(letter && letter !== 'A' && about.name !== COPY && {needs: COPY}),
    arguments: {properties, required},
    make(connection, args, context) {
      if (letter === 'B' && about.name !== COPY) context.memory.set(COPY_WAS_EDITED, true)
      const one = new StreamCall(connection, context, letter ?? 'A')
      return make(one, JSON.parse(JSON.stringify(args).replaceAll(OWN, one.prefix)))
    },
  }
}

function withFields(schema: ArgumentSchema, fields: Record<string, ArgumentSchema>): ArgumentSchema {
  return {properties: {...fields, ...schema.properties}, required: [...Object.keys(fields), ...(schema.required ?? [])]}
}

const COPY = 'create a copy'
const CONSUMER = 'create or update a consumer'
const OF_CONSUMER = {consumer: {enum: [CONSUMERS[0], CONSUMERS[0], CONSUMERS[0], CONSUMERS[1]]}}
const ACKS: ArgumentSchema = {enum: ['', '+ACK', '+ACK', '+ACK', '-NAK', '+TERM', '+WPI']}

const MESSAGES = withFields(
  {properties: {...HEADERS.properties, atomic: {enum: [true], probability: 0.05}}},
  {subject: SUBJECT, count: {enum: [1, 1, 2, 3, 4]}, bytes: {enum: [1, 1, 1, 1, 1, 1, 0, 300, 3_000, 20_000]}},
)

async function publish(one: StreamCall, {subject, count, bytes, atomic, ...given}: Arguments): Promise<CallResult> {
  const batch = `b${one.context.memory.set('batches', Number(one.context.memory.get('batches') ?? 0) + 1).get('batches')}`
  const target = given['Nats-Schedule'] && {'Nats-Schedule-Target': `${one.prefix}.scheduled`}
  // A counter's messages have no body.
  const size = given['Nats-Incr'] ? 0 : bytes
  for (let number = 1; number <= count; number++) {
    const commit = number === count && {'Nats-Batch-Commit': 1}
    const fields = {
      ...given,
      ...target,
      ...(atomic && {'Nats-Batch-Id': batch, 'Nats-Batch-Sequence': number, ...commit}),
    }
    one.record('publish', subject, size, Object.keys(fields).length > 0 ? fields : undefined)
    const refusal = resultOf(await one.connection.request(subject, 'x'.repeat(size), fields))
    if (refusal) return refusal
  }
  return undefined
}

async function updateStream(one: StreamCall, changes: Arguments): Promise<CallResult> {
  const info = await one.connection.api(`STREAM.INFO.${one.stream}`)
  if (info.error) return resultOf(info)
  one.record('updateStream', one.stream, changes)
  return resultOf(await one.connection.api(`STREAM.UPDATE.${one.stream}`, {...info.config, ...changes}))
}

async function putConsumer(one: StreamCall, {consumer, ...changes}: Arguments): Promise<CallResult> {
  const path = `${one.stream}.${consumer}`
  const {config: known} = await one.connection.api(`CONSUMER.INFO.${path}`)
  // 0 selects the default of 30 s.
  const wait = changes.ack_wait === 0 && {ack_wait: ACK_WAIT_NS}
  const given = {
    ...(!known && {durable_name: consumer, ack_policy: 'explicit', ack_wait: ACK_WAIT_NS}),
    ...changes,
    ...wait,
  }
  one.record('putConsumer', one.stream, consumer, given)
  return resultOf(
    await one.connection.api(`CONSUMER.CREATE.${path}`, {stream_name: one.stream, config: {...known, ...given}}),
  )
}

function pull(one: StreamCall, {consumer, acks}: Arguments): Promise<CallResult> {
  return one.withConsumer(consumer, async (path, {priority_groups, ack_policy}) => {
    const body = {batch: acks.length, group: priority_groups?.[0]}
    const sent: string[] = ack_policy === 'none' ? [] : acks
    one.record('pull', path, body, sent)
    // The server confirms an acknowledgement once it is stored. It does not confirm one that it ignores.
    for (const [at, reply] of (await one.connection.pull(path, body)).entries())
      if (sent[at]) await one.connection.request(reply, sent[at], {}, ACK_MS * one.context.nodes).catch(() => undefined)
    return undefined
  })
}

async function stepDown(one: StreamCall): Promise<CallResult> {
  const result = await one.api(`STREAM.LEADER.STEPDOWN.${one.stream}`)
  one.record('sleep', STEP_DOWN_MS)
  await new Promise(resolve => setTimeout(resolve, STEP_DOWN_MS))
  return result
}

function callsOn(letter: string, suffix: string, share: number): Array<Call<Connection>> {
  const named = (name: string, weight: number): {name: string; weight: number} => ({
    name: name + suffix,
    weight: weight * share,
  })
  return [
    call(named('update the stream', 2), STREAM_CONFIG, updateStream, letter),
    call(named('purge', 1), PURGE, (one, body) => one.api(`STREAM.PURGE.${one.stream}`, body), letter),
    call(
      named('delete a message', 1.5),
      DELETE_MESSAGE,
      (one, body) => one.api(`STREAM.MSG.DELETE.${one.stream}`, body),
      letter,
    ),
  ]
}

const CALLS: ReadonlyArray<Call<Connection>> = [
  call({name: 'create the stream', isFirst: true, weight: 0}, STREAM_CONFIG, (one, config) => one.create(config)),
  call({name: 'publish', isFirst: true, weight: 5}, MESSAGES, publish),
  ...callsOn('A', '', 1),
  call({name: 'delete and create the stream', weight: 0.15}, STREAM_CONFIG, async (one, config) => {
    await one.api(`STREAM.DELETE.${one.stream}`)
    return one.create(config)
  }),
  call(
    {name: COPY, weight: 0.2},
    withFields(STREAM_CONFIG, {as: {enum: ['source', 'mirror']}, link: LINK}),
    (one, {as, link, ...config}) => {
      const origin = {...link, name: `${one.context.name}A`}
      return one.create({...config, ...(as === 'mirror' ? {mirror: origin} : {sources: [origin]})})
    },
    'B',
  ),
  ...callsOn('B', ' (copy)', 0.04),
  call({name: CONSUMER, weight: 0.8}, withFields(CONSUMER_CONFIG, OF_CONSUMER), putConsumer),
  call(
    {name: 'pull', weight: 2, needs: CONSUMER},
    withFields({}, {...OF_CONSUMER, acks: {type: 'array', items: ACKS, maxItems: 4}}),
    pull,
  ),
  ...Object.entries({pause: PAUSE, reset: RESET, delete: {}}).map(([verb, schema]) =>
    call(
      {name: `${verb} a consumer`, weight: 0.3, needs: CONSUMER},
      withFields(schema, OF_CONSUMER),
      (one, {consumer, ...body}) =>
        one.withConsumer(consumer, path =>
          one.api(`CONSUMER.${verb.toUpperCase()}.${path}`, verb === 'delete' ? undefined : body),
        ),
    ),
  ),
  call({name: 'step down', weight: 0.4, nodes: 3}, {}, stepDown),
]

/** A server does not respond to a request of a later release, so the outcome of such a call would be unknown. */
const FIRST_RELEASES: Record<string, string> = {'pause a consumer': '2.11', 'reset a consumer': '2.14'}

export function callsOf(release: string): Array<Call<Connection>> {
  return CALLS.filter(({name}) => !isOlder(release, FIRST_RELEASES[name] ?? release))
}
