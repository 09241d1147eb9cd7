import type {Broker, LogAddress, LogClient, LogClientFactory, ReadResult} from '../../base/contracts/log-client.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {Fetched} from '../../protocol/client/consumer.ts'
import type {Sent} from '../../protocol/client/producer.ts'
import {brief, ClientSource, fieldsOf, type GuardedClient, type GuardOptions, InvalidResult} from './guarded-client.ts'

const DEADLINES_MS = {create: 6_000, append: 2_000, read: 3_000, close: 1_000}
const RETRY_MS = 50

/** The error of a read for which the client returned `{missing: true}`. Histories use Kafka's name for it. */
export const TOPIC_MISSING = 'UNKNOWN_TOPIC_OR_PARTITION'

type Method = keyof typeof DEADLINES_MS
/** These get the deadline of `create`. */
type OptionalMethod = Exclude<keyof LogClient, Method>

export class LogClientSource extends ClientSource<LogClient> {
  readonly deadlinesMs: Readonly<Record<Method, number>>

  constructor(factory: LogClientFactory, brokers: () => readonly Broker[], deadlinesMs = DEADLINES_MS) {
    super(factory, brokers, Object.keys(DEADLINES_MS))
    this.deadlinesMs = deadlinesMs
  }

  /** `only` restricts it to these brokers. */
  open(only?: number | readonly number[], {isPaced}: Pick<GuardOptions, 'isPaced'> = {}): CheckedClient {
    return new CheckedClient(this, this.guarded(only, {closeMs: this.deadlinesMs.close, isPaced}), {isPaced})
  }
}

/** Calls a user's `LogClient`, one call at a time. It validates the results, and never throws. */
export class CheckedClient {
  readonly #source: LogClientSource
  readonly #client: GuardedClient<LogClient>
  readonly #isPaced: boolean

  constructor(source: LogClientSource, client: GuardedClient<LogClient>, {isPaced = false} = {}) {
    this.#isPaced = isPaced
    this.#source = source
    this.#client = client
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
      return error === undefined || this.#client.isClosed || this.#source.violation !== undefined
    }
    await timeoutClock.until(attempt, {withinMs, everyMs: RETRY_MS})
    return error
  }

  async append({partition, topic}: LogAddress, value: string, withinMs?: number): Promise<Sent> {
    const append = async (client: LogClient, signal: AbortSignal): Promise<Sent> => {
      const result = await client.append({topic, partition}, value, {signal})
      const {offset, rejected} = fieldsOf(result)
      if (isOffset(offset) && rejected === undefined) return {result: 'ok', offset}
      if (typeof rejected === 'string' && offset === undefined) return {result: 'fail', error: brief(rejected)}
      throw new InvalidResult('append()', result, '{offset: integer from 0} or {rejected: string}')
    }
    const called = await this.#call('append', append, withinMs)
    // Another broker may accept the next record. A paced client stays with its node.
    if ('value' in called && called.value.result === 'fail' && !this.#isPaced) void this.#client.discard()
    return 'error' in called ? {result: 'info', error: called.error} : called.value
  }

  async read({partition, topic}: LogAddress, from: number, withinMs?: number): Promise<Fetched | {error: string}> {
    const read = async (client: LogClient, signal: AbortSignal): Promise<Fetched | {error: string}> =>
      this.#fetched(await client.read({topic, partition}, from, {signal}), from)
    const called = await this.#call('read', read, withinMs)
    // Another broker may know the topic.
    if ('value' in called && 'error' in called.value) void this.#client.discard()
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

  close(): Promise<void> {
    return this.#client.close()
  }

  /** Copies the records, because the client may reuse them. Their order and content are left to the history checks. */
  #fetched(result: ReadResult, from: number): Fetched | {error: string} {
    const {end, missing, next, records: listed} = fieldsOf(result)
    if (missing === true) return {error: TOPIC_MISSING}
    if (!isOffset(end) || !Array.isArray(listed))
      throw new InvalidResult('read()', result, '{records: array, end: integer from 0} or {missing: true}')
    const records = Array.from(listed, (record: unknown) => {
      const {offset, value} = fieldsOf(record)
      if (!isOffset(offset) || typeof value !== 'string')
        throw new InvalidResult('read()', record, 'records of the form {offset: integer from 0, value: string}')
      if (offset < from || offset >= end)
        throw new InvalidResult('read()', record, `an offset of at least from (${from}) and below end (${end})`)
      return {offset, value}
    })
    const last = records.at(-1)
    const afterGap = isOffset(next) ? Math.min(next, end) : end
    return {records, highWatermark: end, next: last ? last.offset + 1 : Math.max(from, afterGap)}
  }

  async #call<T>(
    method: keyof LogClient,
    run: (client: LogClient, signal: AbortSignal) => Promise<T>,
    limitMs = this.#source.deadlinesMs[method === 'delete' || method === 'stepDown' ? 'create' : method],
  ): Promise<{value: T} | {error: string}> {
    const called = await this.#client.call(method, limitMs, run)
    return 'error' in called ? {error: called.error} : called
  }
}

function isOffset(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0
}
