import type {Producer} from 'kafkajs'
import type {GroupName} from '../base/ids.ts'
import type {Random} from '../base/random.ts'
import {after} from './after.ts'
import {begun} from './begun.ts'
import {classifyFailure} from './clients/classify.ts'
import {type DrainWorld, drain} from './drain.ts'
import {rest} from './rest.ts'

const EVERY_MS = 8
/** One of so many writes removes its key. */
const REMOVES_EVERY = 10
/** Whatever can be cleaned is cleaned at once. */
const CONFIGS = {'cleanup.policy': 'compact', 'segment.bytes': '4096', 'min.cleanable.dirty.ratio': '0.01'}

interface TableWorld extends DrainWorld {
  random: Random
  tag: string
  topic: string
  replicas: number
}

/** Gives a few keys of a compacted topic new values, one after the other, and removes some. */
export class TableLoad {
  readonly #world: TableWorld
  #writing: Promise<void> | undefined
  #stopping = false

  constructor(world: TableWorld) {
    this.#world = world
  }

  get group(): GroupName {
    return `${this.#world.topic}/0`
  }

  async start(keys: number): Promise<void> {
    const {clients, replicas, topic} = this.#world
    await begun(() => clients.createTopic(topic, 1, replicas, CONFIGS))
    const producer = await begun(() => clients.producer('table', true))
    this.#writing = this.#write(producer, keys)
  }

  async end(withinMs: number): Promise<void> {
    this.#stopping = true
    await Promise.race([this.#writing, after(withinMs)])
  }

  drain(withinMs: number): Promise<void> {
    return drain(this.#world, {topic: this.#world.topic, partition: 0, from: 0}, {withinMs, table: true})
  }

  async #write(producer: Producer, keys: number): Promise<void> {
    const {history, random, tag, topic} = this.#world
    for (let n = 1; !this.#stopping; n++) {
      const key = `key${random.below(keys)}`
      const value = random.below(REMOVES_EVERY) === 0 ? undefined : `${tag}.k.${n}`
      const what = {process: 'table', topic, partition: 0, table: true, key, value} as const
      const send = history.invoke({...what, do: 'send', acks: -1, idempotent: true})
      try {
        const [answer] = await producer.send({topic, messages: [{key, value: value ?? null, partition: 0}]})
        history.acknowledged(send, Number(answer.baseOffset))
      } catch (thrown) {
        history.ended(send, 'info', classifyFailure(thrown).error)
      }
      await rest(EVERY_MS)
    }
  }
}
