// Calls a client that a user may have written: with deadlines, and without trusting its results.
import {setTimeout as sleep} from 'node:timers/promises'
import {inspect} from 'node:util'
import type {Broker, ClientFactory} from '../../base/contracts/log-client.ts'
import {messageOf} from '../../base/errors.ts'
import {within} from '../../base/io/node/within.ts'
import {oneLine} from '../../base/one-line.ts'
import {ReconnectBackoff} from './reconnect-backoff.ts'

const CLOSE_MS = 1_000
const ERROR_CHARS_MAX = 200

export interface Closeable extends Adapter {
  close(): void | Promise<void>
}

/** A client has broken the contract of its interface. Its source records that. */
export class InvalidResult extends Error {
  constructor(call: string, result: unknown, expected: string) {
    const shown = inspect(result, {depth: 1, maxArrayLength: 2, maxStringLength: 40, breakLength: Infinity})
    super(`${call} returned ${brief(shown)}; expected ${expected}`)
  }
}

/** An adapter fails a call so that it is repeated. The user's client has not thrown. */
export class IncompleteResult extends Error {}

/** The methods of the user's client that an adapter calls for each of its own. Errors name those. */
export const ADAPTED_METHODS = Symbol('adapted methods')

export interface Adapter {
  [ADAPTED_METHODS]?: Readonly<Record<string, readonly string[]>>
}

export function requireMethods(client: unknown, names: readonly string[]): void {
  const lacking = names.find(name => typeof fieldsOf(client)[name] !== 'function')
  if (lacking) throw new InvalidResult('client()', client, `an object with a method ${lacking}()`)
}

export interface GuardOptions {
  closeMs?: number
  /** The caller spaces its calls, so a client that keeps failing is replaced without a backoff. */
  isPaced?: boolean
}

/** Where clients come from, and whether any of them has broken the contract of its interface. */
export class ClientSource<Client extends Closeable> {
  /** The first contract violation. After one, a history proves nothing. */
  violation: string | undefined
  readonly #factory: ClientFactory<Client>
  readonly #brokers: () => readonly Broker[]
  readonly #required: readonly string[]
  #opened = 0

  /** `required`: the methods that each client must have. */
  constructor(factory: ClientFactory<Client>, brokers: () => readonly Broker[], required: readonly string[]) {
    this.#factory = factory
    this.#brokers = brokers
    this.#required = required
  }

  /** The broker list is rotated for each client and each replacement. `only` restricts it to these brokers. */
  guarded(only?: number | readonly number[], options: GuardOptions = {}): GuardedClient<Client> {
    let turn = this.#opened++
    const connect = async (): Promise<Client> => {
      const brokers = this.#brokers().filter(({id}) => only === undefined || [only].flat().includes(id))
      const first = turn++ % brokers.length
      const client = await this.#factory([...brokers.slice(first), ...brokers.slice(0, first)])
      requireMethods(client, this.#required)
      return client
    }
    return new GuardedClient(this, connect, options)
  }
}

/** Connects when it is first used, replaces the client after an error or a timeout, and never throws. */
export class GuardedClient<Client extends Closeable> {
  isClosed = false
  readonly #source: ClientSource<Client>
  readonly #connect: () => Promise<Client>
  readonly #closeMs: number
  readonly #backoff: ReconnectBackoff | undefined
  #client: Promise<Client> | undefined

  constructor(source: ClientSource<Client>, connect: () => Promise<Client>, options: GuardOptions) {
    this.#source = source
    this.#connect = connect
    this.#closeMs = options.closeMs ?? CLOSE_MS
    this.#backoff = options.isPaced ? undefined : new ReconnectBackoff()
  }

  /** `wasSent` is false if the error came before `run`, so that the call has had no effect. */
  async call<T>(
    method: string,
    limitMs: number,
    run: (client: Client, signal: AbortSignal) => Promise<T>,
  ): Promise<{value: T} | {error: string; wasSent: boolean}> {
    // A client is kept only after a call that succeeded.
    if (this.#client) this.#backoff?.reset()
    const delayMs = this.#client ? 0 : (this.#backoff?.delayMs(performance.now()) ?? 0)
    if (delayMs > 0) await sleep(delayMs)
    if (this.isClosed) return {error: 'the client is closed', wasSent: false}
    const deadline = new AbortController()
    let wasSent = false
    let methods: readonly string[] = ['client']
    const running = (): string => methods.map(name => `${name}()`).join(' or ')
    const call = async (): Promise<{value: T}> => {
      this.#client ??= this.#connect()
      const client = await this.#client
      deadline.signal.throwIfAborted()
      wasSent = true
      methods = client[ADAPTED_METHODS]?.[method] ?? [method]
      return {value: await run(client, deadline.signal)}
    }
    const called = await within(call(), limitMs).catch((error: unknown) => {
      if (error instanceof IncompleteResult) return {error: error.message}
      if (!(error instanceof InvalidResult)) return {error: `${running()} threw: ${brief(messageOf(error))}`}
      this.#source.violation ??= error.message
      return {error: error.message}
    })
    if (called && 'value' in called) return called
    deadline.abort()
    void this.discard()
    return {error: called?.error ?? `${running()} did not return within ${limitMs} ms`, wasSent}
  }

  /** The next call gets a new client, which begins with another broker. */
  async discard(): Promise<void> {
    const closed = this.#client?.then(client => client.close()).catch(() => undefined)
    this.#client = undefined
    if (closed) await within(closed, this.#closeMs)
  }

  async close(): Promise<void> {
    this.isClosed = true
    await this.discard()
  }
}

/** Does this error of a call say only that no response came in time? */
export function isTimeout(error: string): boolean {
  return /did not return within|time(d.?)?out/i.test(error)
}

export function fieldsOf(value: unknown): Record<string, unknown> {
  return Object(value) as Record<string, unknown>
}

export function brief(text: string): string {
  return oneLine(text.slice(0, ERROR_CHARS_MAX))
}
