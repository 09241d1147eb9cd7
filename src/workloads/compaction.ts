import type {Producer} from 'kafkajs'
import type {GroupName} from '../base/ids.ts'
import type {Random} from '../base/random.ts'
import {after} from './after.ts'
import {classifyFailure} from './clients/classify.ts'
import type {KafkaDriver} from './clients/kafka-driver.ts'
import {connectWithRetry} from './connect-with-retry.ts'
import {type DrainContext, drain} from './drain.ts'
import type {Workload} from './workload.ts'

const EVERY_MS = 8
/** One in this many writes is a tombstone. */
const REMOVES_EVERY = 10
/** Makes the log cleaner run as early as possible. */
const CONFIGS = {'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01'}
/** Only closed segments are cleaned. Apache Kafka rejects a segment size below 1 MiB. */
const SEGMENTS = {bySize: {'segment.bytes': '4096'}, byAge: {'segment.ms': '500'}}

interface CompactionContext extends DrainContext<KafkaDriver> {
  hasSmallSegments: boolean
  keys: number
  random: Random
  tag: string
  topic: string
  replicas: number
}

/** Repeatedly updates a few keys of a compacted topic, and deletes some. */
export class CompactionWorkload implements Workload {
  readonly #context: CompactionContext
  #producer: Producer | undefined

  constructor(context: CompactionContext) {
    this.#context = context
  }

  get group(): GroupName {
    return `${this.#context.topic}/0`
  }

  async setup(): Promise<void> {
    const {clients, hasSmallSegments, replicas, topic} = this.#context
    const configs = {...CONFIGS, ...(hasSmallSegments ? SEGMENTS.bySize : SEGMENTS.byAge)}
    await connectWithRetry(() => clients.createTopic(topic, 1, replicas, configs))
    this.#producer = await connectWithRetry(() => clients.producer('table', true))
  }

  finalRead(withinMs: number): Promise<void> {
    return drain(this.#context, {topic: this.#context.topic, partition: 0, from: 0}, {withinMs, table: true})
  }

  async run(stop: AbortSignal): Promise<void> {
    const producer = this.#producer as Producer
    const {history, keys, random, tag, topic} = this.#context
    for (let n = 1; !stop.aborted; n++) {
      const key = `key${random.below(keys)}`
      const value = random.below(REMOVES_EVERY) === 0 ? undefined : `${tag}.k.${n}`
      const what = {process: 'table', topic, partition: 0, table: true, key, value} as const
      const send = history.invoke({...what, do: 'send', acks: -1, idempotent: true})
      try {
        const [response] = await producer.send({topic, messages: [{key, value: value ?? null, partition: 0}]})
        history.acknowledged(send, Number(response.baseOffset))
      } catch (thrown) {
        history.ended(send, 'info', classifyFailure(thrown).error)
      }
      await after(EVERY_MS)
    }
  }
}
