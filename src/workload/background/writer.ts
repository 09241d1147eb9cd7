import {utf8} from '../../base/bytes.ts'
import {Producer} from '../../client/producer.ts'
import {ANSWER_MS, type User, type UserWorld} from './world.ts'

const BATCH_RECORDS = 16
/** The key of a record makes its batch large: a history keeps every value that is sent, and no key. */
const BALLAST = utf8('.'.repeat(2_048))

/** An idempotent producer that writes a single small record and a batch of 32 KiB in turns. */
export class Writer implements User {
  readonly #world: UserWorld
  readonly #deliveryMs: number
  #producer: Producer | undefined
  #life = 0
  #values = 0

  /** A batch is sent again and again for `deliveryMs`. */
  constructor(world: UserWorld, deliveryMs: number) {
    this.#world = world
    this.#deliveryMs = deliveryMs
  }

  async work(): Promise<void> {
    const {client, topic} = this.#world
    for (let isLarge = true; await this.#world.rest(1); isLarge = !isLarge)
      if (await this.#write(isLarge))
        await this.#world.acknowledged(isLarge ? 'batch' : 'record', client.knownLeader(topic, 0))
  }

  /** True when it was acknowledged. */
  async #write(isLarge: boolean): Promise<boolean> {
    const {client, history, topic} = this.#world
    // One that does not know what became of a batch can number no other.
    if (!this.#producer || this.#producer.spent) {
      const times = {requestMs: ANSWER_MS, deliveryMs: this.#deliveryMs}
      this.#producer = new Producer(client, {acks: -1, idempotent: true, ...times})
      this.#life++
    }
    const values = Array.from({length: isLarge ? BATCH_RECORDS : 1}, () => `${topic}.${++this.#values}`)
    const what = {process: `crowd-writer.${this.#life}`, topic, partition: 0, acks: -1, idempotent: true} as const
    const sends = values.map(value => history.invoke({...what, do: 'send', value}))
    const records = values.map(value => ({value: utf8(value), key: isLarge ? BALLAST : undefined}))
    const sent = await this.#producer.sendAll(topic, 0, records)
    for (const [i, send] of sends.entries())
      if (sent.result === 'ok') history.acknowledged(send, sent.offset + i)
      else history.ended(send, sent.result, sent.error)
    return sent.result === 'ok'
  }
}
