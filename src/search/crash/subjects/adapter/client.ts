// Uses a store through its adapter as an application would, and judges each response.
import {createHash} from 'node:crypto'
import {errorKind} from '../../../../base/error-kind.ts'
import {SeededRandom} from '../../../../base/random.ts'
import type {AnsweredCall, Conversation} from './conversation.ts'
import {KvModel} from './kv-model.ts'
import {LogModel} from './log-model.ts'
import {type Anomaly, BATCH, type Intent, isOk, type Model} from './model.ts'
import {type Call, type Request, type Response, requestText, shortLine} from './protocol.ts'
import {QueueModel} from './queue-model.ts'
import type {Store} from './store.ts'
import type {Write} from './workload.ts'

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

/** The error that is injected into a run. */
export interface InjectedError {
  hasOccurred(): boolean
  /** Further operations may meet it too, until `end` is called. */
  isLasting: boolean
  end(): void
}

export type ConcurrentAction = 'sync' | 'maintain' | Write

export class StoreClient {
  readonly store: Store
  error: InjectedError | undefined
  hasShortKeys = false
  readonly #conversation: Conversation
  readonly #model: Model
  readonly #random: SeededRandom
  #errors = 0
  #hasReopenedAfterError = false
  /** The store has been closed and opened since the injected error ended. */
  #hasOvercomeError = false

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

  /** A lasting error gets one reopening, and ends at the next. After that, the store has to work again. */
  async reopen(): Promise<void> {
    const {error} = this
    const followsError = error?.hasOccurred() === true
    const isErrorOver = followsError && (!error.isLasting || this.#hasReopenedAfterError)
    if (isErrorOver) error.end()
    this.#hasReopenedAfterError = followsError
    // A close that fails may leave threads and locks behind, which only the end of the process removes.
    const hasClosed = (await this.send(['close'])).is === 'ok'
    await this.open()
    this.#hasOvercomeError ||= isErrorOver && hasClosed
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

  /**
   * Sends the other actions while the first one is in progress, as far as the store allows that. `onCall` gets the
   * position of each action, and the number of its call.
   */
  async concurrently(
    actions: readonly ConcurrentAction[],
    onCall?: (nth: number, number: number) => void,
  ): Promise<void> {
    const {supports, isBuffered} = this.store
    let group: Request[] = []
    for (const [nth, action] of actions.entries()) {
      if (action === 'sync' ? !isBuffered : action === 'maintain' && !supports.has(action)) continue
      // A sync promises nothing about the writes that are still in progress.
      const mayJoin = group.length > 0 && action !== 'sync' && supports.has('concurrent writers')
      let request = mayJoin ? this.#choose(action, group) : undefined
      if (!request) {
        await this.#sendGroup(group)
        group = []
        request = await this.#chooseOrRead(action, group)
      }
      onCall?.(nth, this.#conversation.nextNumber + group.length)
      group.push(request)
    }
    await this.#sendGroup(group)
  }

  async #sendGroup(requests: readonly Request[]): Promise<void> {
    let hasSyncFailed = false
    const onResponse = (call: Call): void => {
      this.#judge(call)
      this.#errors = isOk(call) ? 0 : this.#errors + 1
      hasSyncFailed ||= call.request[0] === 'sync' && !isOk(call)
    }
    if (requests.length > 1) await this.#conversation.askConcurrently(requests, onResponse)
    else if (requests.length > 0) await this.#conversation.ask(requests, onResponse)
    // A failed sync may have taken the concurrent writes with it, so no later one may count for them.
    if (hasSyncFailed || this.#errors >= ERRORS_MAX) await this.reopen()
  }

  requestFor(intent: Intent, bytes: number, reach?: number, keys?: readonly string[]): Promise<Request> {
    return this.#chooseOrRead({intent, bytes, reach, keys})
  }

  async #chooseOrRead(action: ConcurrentAction, concurrent?: readonly Request[]): Promise<Request> {
    for (let attempt = 0; ; attempt++) {
      const request = this.#choose(action, concurrent)
      if (request) return request
      if (attempt === 2) throw new GivenUp()
      if (attempt === 1) await this.reopen()
      await this.read()
    }
  }

  #choose(action: ConcurrentAction, concurrent?: readonly Request[]): Request | undefined {
    if (typeof action === 'string') return [action]
    const {intent, bytes, reach, keys} = action
    const share = intent === 'batch' ? Math.floor(BATCH_BYTES_MAX / (reach ?? BATCH)) : Infinity
    const most = Math.min(bytes, this.store.valueBytesMax, share)
    const number = this.#conversation.nextNumber + (concurrent?.length ?? 0)
    let nth = 0
    const value = (): string => valueWithId(`v${number}${SUFFIXES[nth++]}.`, most)
    const {hasShortKeys} = this
    return this.#model.write(intent, {random: this.#random, value, reach, keys, hasShortKeys, concurrent})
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
    if (this.error?.hasOccurred()) call.followsError = true
    const anomaly = this.#model.apply(call)
    if (anomaly) throw new Broken(anomaly, call)
    const mayFail = call.followsError && !this.#hasOvercomeError
    if (response?.is === 'ok' || (response?.is === 'error' && mayFail)) return
    const why = shortLine(response?.words.join(' ') || (response?.is ?? ''))
    const anomalies = [`${request[0]}: ${errorKind(why)}`]
    if (request[0] === 'open')
      throw new Broken({harm: 'exit', message: `the store does not open: ${why}`, anomalies}, call)
    const when = this.#hasOvercomeError ? ', although the disk works again and the store was reopened' : ''
    throw new Broken({harm: 'unavailable', message: `"${requestText(request)}" fails${when}: ${why}`, anomalies}, call)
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
