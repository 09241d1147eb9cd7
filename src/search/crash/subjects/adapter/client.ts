// Uses a store through its adapter as an application would, and judges each response.
import {createHash} from 'node:crypto'
import {errorKind} from '../../../../base/error-kind.ts'
import {SeededRandom} from '../../../../base/random.ts'
import type {AnsweredCall, Conversation} from './conversation.ts'
import {KvModel} from './kv-model.ts'
import {LogModel} from './log-model.ts'
import {type Anomaly, BATCH, type Intent, type Model} from './model.ts'
import {type Call, type Request, type Response, requestText, type Store, shortLine} from './protocol.ts'
import {QueueModel} from './queue-model.ts'

const MODELS = {kv: KvModel, log: LogModel, queue: QueueModel}
/** After so many errors in a row, the store is reopened. */
const ERRORS_MAX = 3
const OPEN_ATTEMPTS = 2
/** All values of a batch together. No line may have 64 KiB, at which Go's line reader stops by default. */
const BATCH_BYTES_MAX = 60_000
/** They tell the values of one request apart. */
const SUFFIXES = ['', ...'bcdefghijklmnopqrstuvwxyz']
export const BATCH_VALUES_MAX = SUFFIXES.length

const KEPT_VALUES = {count: 2_000, bytesMax: 13_000}

/** Ends a script, because the store has broken its promise in this call. */
export class Broken extends Error {
  readonly anomaly: Anomaly
  readonly call: Call

  constructor(anomaly: Anomaly, call: Call) {
    super(anomaly.message)
    this.anomaly = anomaly
    this.call = call
  }
}

/** Ends a script, because the store cannot be used after an injected error. */
export class GivenUp extends Error {}

export class StoreClient {
  readonly store: Store
  /** True once an error has been injected. Until then, every request must succeed. */
  mayFail: () => boolean = () => false
  hasShortKeys = false
  readonly #conversation: Conversation
  readonly #model: Model
  readonly #random: SeededRandom
  #errors = 0

  /** `history`: the calls before the crash from which the store recovers. */
  constructor(conversation: Conversation, store: Store, history: readonly Call[] = []) {
    this.store = store
    this.#conversation = conversation
    this.#model = new MODELS[store.kind](store)
    this.#random = new SeededRandom(history.length)
    for (const call of history) this.#model.apply(call)
  }

  async open(): Promise<void> {
    for (let left = OPEN_ATTEMPTS; (await this.send(['open'])).is !== 'ok'; ) if (--left === 0) throw new GivenUp()
    this.#errors = 0
  }

  async close(): Promise<void> {
    await this.send(['close'])
  }

  async reopen(): Promise<void> {
    await this.close()
    await this.open()
  }

  async sync(): Promise<void> {
    if (this.store.isBuffered) await this.send(['sync'])
  }

  async maintain(): Promise<void> {
    if (this.store.supports.has('maintain')) await this.send(['maintain'])
  }

  /** Returns the number of bytes that it has sent. */
  async write(intent: Intent, bytes: number, reach?: number, keys?: readonly string[]): Promise<number> {
    const request = await this.requestFor(intent, bytes, reach, keys)
    this.#errors = (await this.send(request)).is === 'ok' ? 0 : this.#errors + 1
    if (this.#errors === ERRORS_MAX) await this.reopen()
    return request.reduce((sum, word) => sum + word.length, 0)
  }

  async requestFor(intent: Intent, bytes: number, reach?: number, keys?: readonly string[]): Promise<Request> {
    let nth = 0
    const share = intent === 'batch' ? Math.floor(BATCH_BYTES_MAX / (reach ?? BATCH)) : Infinity
    const most = Math.min(bytes, this.store.valueBytesMax, share)
    const value = (): string => valueWithId(`v${this.#conversation.nextNumber}${SUFFIXES[nth++]}.`, most)
    for (let attempt = 0; ; attempt++) {
      const request = this.#model.write(intent, {
        random: this.#random,
        value,
        reach,
        keys,
        hasShortKeys: this.hasShortKeys,
      })
      if (request) return request
      if (attempt === 2) throw new GivenUp()
      if (attempt === 1) await this.reopen()
      await this.read()
    }
  }

  /** Reads all that can be read without a change. */
  async read(): Promise<void> {
    const last = await this.#conversation.ask(this.#model.reads(), call => this.#judge(call))
    const anomaly = this.#model.afterReads?.()
    if (anomaly && last) throw new Broken(anomaly, last)
  }

  /** The same, but a queue is emptied. */
  async readAll(): Promise<void> {
    await this.read()
    if (this.store.kind !== 'queue') return
    for (let popped: Response | undefined; !popped || (popped.is === 'ok' && popped.words.some(Boolean)); )
      popped = await this.send(['pop'])
  }

  /** `isOptional`: it may be unsupported. */
  async send(request: Request, isOptional = false): Promise<Response> {
    const call = (await this.#conversation.ask([request])) as AnsweredCall
    if (!(isOptional && call.response.is === 'unsupported')) this.#judge(call)
    return call.response
  }

  #judge(call: Call): void {
    const {request, response} = call
    const anomaly = this.#model.apply(call)
    if (anomaly) throw new Broken(anomaly, call)
    if (response?.is === 'ok' || (response?.is === 'error' && this.mayFail())) return
    const why = shortLine(response?.words.join(' ') || (response?.is ?? ''))
    const anomalies = [`${request[0]}: ${errorKind(why)}`]
    if (request[0] === 'open')
      throw new Broken({harm: 'exit', message: `the store does not open: ${why}`, anomalies}, call)
    throw new Broken({harm: 'unavailable', message: `"${requestText(request)}" fails: ${why}`, anomalies}, call)
  }
}

/** Every run of a script has the same values, so the small ones are kept. */
const values = new Map<string, string>()

/** A value begins with its id, and cannot be compressed much. */
function valueWithId(id: string, bytes: number): string {
  const key = `${id}${bytes}`
  const known = values.get(key)
  if (known !== undefined) return known
  const outputLength = Math.max(3, bytes)
  const rest = createHash('shake256', {outputLength}).update(id).digest('base64url')
  const value = id + rest.slice(0, Math.max(1, bytes - id.length))
  if (values.size === KEPT_VALUES.count) values.clear()
  if (bytes <= KEPT_VALUES.bytesMax) values.set(key, value)
  return value
}
