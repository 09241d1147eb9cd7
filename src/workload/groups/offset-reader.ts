import type {Admin} from 'kafkajs'
import type {GroupOffsets} from '../../client/group-offsets.ts'
import {after} from '../after.ts'
import {classifyFailure} from '../clients/classify.ts'
import type {KafkaClients} from '../clients/kafkajs.ts'
import type {Recorder} from '../recorder.ts'
import {rest} from '../rest.ts'

const ASK_EVERY_MS = 200
/** After a question that was not answered: the first answer of a new coordinator tells the most. */
const AGAIN_MS = 60
const RESPONSE_WITHIN_MS = 2_000

/** -1: no offset is committed. */
type Fetched = {offsets: number[]} | {error: string}

interface OffsetReaderContext {
  history: Recorder
  clients: KafkaClients
  now(): number
  topic: string
  partitions: readonly number[]
  /** Sets RequireStable. Not for offsets that transactions commit: the broker would refuse while one is open. */
  stable?: true
}

/** Asks all the time which offsets a consumer group has committed. */
export class GroupOffsetReader {
  readonly #group: string
  readonly #world: OffsetReaderContext
  #admin: Admin | undefined
  #offsets: GroupOffsets | undefined
  readonly #stop = new AbortController()
  #asking: Promise<void> | undefined

  constructor(group: string, world: OffsetReaderContext) {
    this.#group = group
    this.#world = world
  }

  start(): void {
    this.#asking = this.#ask()
  }

  async #ask(): Promise<void> {
    const {signal} = this.#stop
    while (!signal.aborted) await rest((await this.#question()) ? ASK_EVERY_MS : AGAIN_MS, signal)
  }

  /** Asks now, for the outcome of this transaction. The first request may go to a coordinator that is gone. */
  async askAfter(transaction: string): Promise<void> {
    if (!(await this.#question(transaction))) await this.#question(transaction)
  }

  /** Asks for the offset of each partition. False: there was no answer. */
  async #question(transaction?: string): Promise<boolean> {
    const {history, topic, partitions, stable} = this.#world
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
    const {clients, topic, partitions} = this.#world
    this.#offsets ??= clients.groupOffsets(this.#group, RESPONSE_WITHIN_MS)
    return this.#offsets.readAll(topic, partitions)
  }

  async #fetch(): Promise<Fetched> {
    const {clients, topic, partitions} = this.#world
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

  /** Asks once more, until it is answered. */
  async stop(untilMs: number): Promise<void> {
    const {now} = this.#world
    this.#stop.abort()
    await Promise.race([this.#asking, after(untilMs - now())])
    while (now() < untilMs && !(await this.#question())) await after(AGAIN_MS)
  }
}

/** kafkajs may ask on and on for a coordinator that is not there. */
function inTime<T>(response: Promise<T>): Promise<T> {
  return Promise.race([
    response,
    after(RESPONSE_WITHIN_MS).then((): never => {
      throw Object.assign(new Error(`no answer within ${RESPONSE_WITHIN_MS} ms`), {name: 'NoAnswer'})
    }),
  ])
}
