import {inspect} from 'node:util'
import {messageOf} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import type {Fetched} from '../../client/consumer.ts'
import type {Sent} from '../../client/producer.ts'
import type {LogAddress, LogClient, LogClientFactory, ReadResult} from '../../contracts/log-client.ts'
import {within} from '../../engines/within.ts'
import {given} from '../../io/node/given-time.ts'

const DEADLINES_MS = {create: 6_000, append: 2_000, read: 3_000, close: 1_000}
const RETRY_MS = 50
const ERROR_CHARS_MAX = 200

/** The error of a read for which the client returned `{missing: true}`. Histories use Kafka's name for it. */
export const TOPIC_MISSING = 'UNKNOWN_TOPIC_OR_PARTITION'

type Method = keyof typeof DEADLINES_MS
/** These get the deadline of `create`. */
type OptionalMethod = Exclude<keyof LogClient, Method>
type Broker = Parameters<LogClientFactory>[0][number]

/** Where log clients come from, and whether any of them has broken the `LogClient` contract. */
export class LogClientSource {
  readonly #factory: LogClientFactory
  readonly #brokers: () => readonly Broker[]
  readonly deadlinesMs: Readonly<Record<Method, number>>
  /** The first contract violation. After one, a history proves nothing. */
  violation: string | undefined
  #opened = 0

  constructor(factory: LogClientFactory, brokers: () => readonly Broker[], deadlinesMs = DEADLINES_MS) {
    this.#factory = factory
    this.#brokers = brokers
    this.deadlinesMs = deadlinesMs
  }

  /** The broker list is rotated for each client and each replacement. `only` restricts it to one broker. */
  open(only?: number): CheckedClient {
    let turn = this.#opened++
    return new CheckedClient(this, async () => {
      const brokers = this.#brokers().filter(({id}) => only === undefined || id === only)
      const first = turn++ % brokers.length
      return this.#factory([...brokers.slice(first), ...brokers.slice(0, first)])
    })
  }
}

/**
 * Calls a user's `LogClient`, one call at a time. It enforces deadlines, validates results, replaces the client after
 * an error, and never throws.
 */
export class CheckedClient {
  readonly #source: LogClientSource
  readonly #connect: () => Promise<LogClient>
  #client: Promise<LogClient> | undefined
  #isClosed = false

  constructor(source: LogClientSource, connect: () => Promise<LogClient>) {
    this.#source = source
    this.#connect = connect
  }

  /** Retries until `withinMs` is over. Returns the last error, or undefined on success. */
  async create(
    topic: string,
    o: {partitions: number; replicas: number},
    withinMs: number,
  ): Promise<string | undefined> {
    let error: string | undefined
    const attempt = async (): Promise<boolean> => {
      const called = await this.#call('create', (client, signal) => client.create(topic, {...o, signal}))
      error = 'error' in called ? called.error : undefined
      return error === undefined || this.#isClosed || this.#source.violation !== undefined
    }
    await given.until(attempt, {withinMs, everyMs: RETRY_MS})
    return error
  }

  async append({partition, topic}: LogAddress, value: string): Promise<Sent> {
    const called = await this.#call('append', async (client, signal): Promise<Sent> => {
      const result = await client.append({topic, partition}, value, {signal})
      const {offset, rejected} = fieldsOf(result)
      if (isOffset(offset) && rejected === undefined) return {result: 'ok', offset}
      if (typeof rejected === 'string' && offset === undefined) return {result: 'fail', error: brief(rejected)}
      throw this.#violated('append()', result, '{offset: integer from 0} or {rejected: string}')
    })
    // Another broker may accept the next record.
    if ('value' in called && called.value.result === 'fail') void this.#discard()
    return 'error' in called ? {result: 'info', error: called.error} : called.value
  }

  async read({partition, topic}: LogAddress, from: number, withinMs?: number): Promise<Fetched | {error: string}> {
    const read = async (client: LogClient, signal: AbortSignal): Promise<Fetched | {error: string}> =>
      this.#fetched(await client.read({topic, partition}, from, {signal}), from)
    const called = await this.#call('read', read, withinMs)
    // Another broker may know the topic.
    if ('value' in called && 'error' in called.value) void this.#discard()
    return 'error' in called ? called : called.value
  }

  /** False: the client has no such method. */
  delete(topic: string, partitions: number): Promise<boolean | {error: string}> {
    return this.#callOptional('delete', (client, signal) => client.delete?.(topic, {partitions, signal}))
  }

  /** False: the client has no such method. */
  stepDown(log: LogAddress): Promise<boolean | {error: string}> {
    return this.#callOptional('stepDown', (client, signal) => client.stepDown?.(log, {signal}))
  }

  async #callOptional(
    method: OptionalMethod,
    run: (client: LogClient, signal: AbortSignal) => Promise<void> | undefined,
  ): Promise<boolean | {error: string}> {
    const call = async (client: LogClient, signal: AbortSignal): Promise<boolean> => {
      await run(client, signal)
      return client[method] !== undefined
    }
    const called = await this.#call(method, call)
    return 'error' in called ? called : called.value
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#discard()
  }

  /** Copies the records, because the client may reuse them. Their order and content are left to the history checks. */
  #fetched(result: ReadResult, from: number): Fetched | {error: string} {
    const {end, missing, records: listed} = fieldsOf(result)
    if (missing === true) return {error: TOPIC_MISSING}
    if (!isOffset(end) || !Array.isArray(listed))
      throw this.#violated('read()', result, '{records: array, end: integer from 0} or {missing: true}')
    const records = Array.from(listed, (record: unknown) => {
      const {offset, value} = fieldsOf(record)
      if (!isOffset(offset) || typeof value !== 'string')
        throw this.#violated('read()', record, 'records of the form {offset: integer from 0, value: string}')
      if (offset < from || offset >= end)
        throw this.#violated('read()', record, `an offset of at least from (${from}) and below end (${end})`)
      return {offset, value}
    })
    const last = records.at(-1)
    return {records, highWatermark: end, next: last ? last.offset + 1 : Math.max(from, end)}
  }

  async #call<T>(
    method: keyof LogClient,
    run: (client: LogClient, signal: AbortSignal) => Promise<T>,
    limitMs = this.#source.deadlinesMs[method === 'delete' || method === 'stepDown' ? 'create' : method],
  ): Promise<{value: T} | {error: string}> {
    if (this.#isClosed) return {error: 'the client is closed'}
    const deadline = new AbortController()
    let running = 'client()'
    const call = async (): Promise<{value: T}> => {
      this.#client ??= this.#connect()
      const client = await this.#client
      deadline.signal.throwIfAborted()
      const lacking = Object.keys(DEADLINES_MS).find(name => typeof fieldsOf(client)[name] !== 'function')
      if (lacking) throw this.#violated('client()', client, `an object with a method ${lacking}()`)
      running = `${method}()`
      return {value: await run(client, deadline.signal)}
    }
    const called = await within(call(), limitMs).catch((error: unknown) => ({
      error: error instanceof Violation ? error.message : `${running} threw: ${brief(messageOf(error))}`,
    }))
    if (called && 'value' in called) return called
    deadline.abort()
    void this.#discard()
    return called ?? {error: `${running} did not return within ${limitMs} ms`}
  }

  async #discard(): Promise<void> {
    const closed = this.#client?.then(client => client.close()).catch(() => undefined)
    this.#client = undefined
    if (closed) await within(closed, this.#source.deadlinesMs.close)
  }

  #violated(call: string, result: unknown, expected: string): Violation {
    const shown = inspect(result, {depth: 1, maxArrayLength: 2, maxStringLength: 40, breakLength: Infinity})
    const violation = new Violation(`${call} returned ${brief(shown)}; expected ${expected}`)
    this.#source.violation ??= violation.message
    return violation
  }
}

class Violation extends Error {}

function fieldsOf(value: unknown): Record<string, unknown> {
  return Object(value) as Record<string, unknown>
}

function isOffset(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0
}

function brief(text: string): string {
  return oneLine(text.slice(0, ERROR_CHARS_MAX))
}
