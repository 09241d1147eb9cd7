import type {Admin} from 'kafkajs'
import type {Timeout} from '../../base/io/node/timeout-clock.ts'
import type {GroupOffsets} from '../../protocol/client/group-offsets.ts'
import {after} from '../after.ts'
import {classifyFailure} from '../clients/classify.ts'
import type {KafkaClients} from '../clients/kafkajs.ts'
import type {Recorder} from '../recorder.ts'

const POLL_EVERY_MS = 200
/** The retry delay. It is short, because a new coordinator's first response is the most revealing. */
const RETRY_MS = 60
const RESPONSE_WITHIN_MS = 2_000

/** -1: no offset is committed. */
type Fetched = {offsets: number[]} | {error: string}

interface OffsetReaderContext {
  history: Recorder
  clients: KafkaClients
  topic: string
  partitions: readonly number[]
  /** Sets RequireStable. Not for offsets that transactions commit: the broker would refuse while one is open. */
  stable?: true
}

/** Polls the committed offsets of a consumer group. */
export class GroupOffsetReader {
  readonly #group: string
  readonly #context: OffsetReaderContext
  #admin: Admin | undefined
  #offsets: GroupOffsets | undefined
  readonly #stop = new AbortController()
  #polling: Promise<void> | undefined

  constructor(group: string, context: OffsetReaderContext) {
    this.#group = group
    this.#context = context
  }

  start(): void {
    this.#polling = this.#poll()
  }

  async #poll(): Promise<void> {
    const {signal} = this.#stop
    while (!signal.aborted) await after((await this.#fetchAndRecord()) ? POLL_EVERY_MS : RETRY_MS, signal)
  }

  /** Fetches the offsets now, for the outcome of this transaction. The first request may go to a dead coordinator. */
  async askAfter(transaction: string): Promise<void> {
    if (!(await this.#fetchAndRecord(transaction))) await this.#fetchAndRecord(transaction)
  }

  /** Fetches the offset of each partition. Returns false if there was no response. */
  async #fetchAndRecord(transaction?: string): Promise<boolean> {
    const {history, topic, partitions, stable} = this.#context
    const group = this.#group
    const what = {process: `asker-of-${group}`, do: 'committed', topic, group, transaction, stable} as const
    const asked = partitions.map(partition => history.invoke({...what, partition}))
    const result = await (stable ? this.#fetchStable() : this.#fetch())
    for (const [i, o] of asked.entries())
      if ('error' in result) history.ended(o, 'info', result.error)
      else history.acknowledged(o, result.offsets[i] < 0 ? undefined : result.offsets[i])
    return !('error' in result)
  }

  #fetchStable(): Promise<Fetched> {
    const {clients, topic, partitions} = this.#context
    this.#offsets ??= clients.groupOffsets(this.#group, RESPONSE_WITHIN_MS)
    return this.#offsets.readAll(topic, partitions)
  }

  async #fetch(): Promise<Fetched> {
    const {clients, topic, partitions} = this.#context
    try {
      this.#admin ??= await inTime(clients.admin(`asker-of-${this.#group}`))
      const [response] = await inTime(this.#admin.fetchOffsets({groupId: this.#group, topics: [topic]}))
      return {
        offsets: partitions.map(index => Number(response.partitions.find(p => p.partition === index)?.offset ?? -1)),
      }
    } catch (thrown) {
      const {error} = classifyFailure(thrown)
      // A group that does not exist has no committed offsets.
      if (error === 'GROUP_ID_NOT_FOUND') return {offsets: partitions.map(() => -1)}
      // A client keeps the coordinator that it knows; a new one looks it up again.
      if (this.#admin) void clients.drop(this.#admin)
      this.#admin = undefined
      return {error}
    }
  }

  /** Makes a final fetch, retrying until it gets a response. */
  async stop(timeout: Timeout): Promise<void> {
    this.#stop.abort()
    await Promise.race([this.#polling, after(timeout.leftMs)])
    while (!timeout.isOver && !(await this.#fetchAndRecord())) await after(RETRY_MS)
  }
}

/** kafkajs may retry indefinitely while there is no coordinator. */
function inTime<T>(response: Promise<T>): Promise<T> {
  return Promise.race([
    response,
    after(RESPONSE_WITHIN_MS).then((): never => {
      throw Object.assign(new Error(`no answer within ${RESPONSE_WITHIN_MS} ms`), {name: 'NoAnswer'})
    }),
  ])
}
