// One instance of a service with a given behaviour. It reports its requests to the observer, as a proxy does.
import type {Listener} from '../../../src/app/connection-decoder.ts'
import type {TopicPartition} from '../../../src/app/members.ts'
import type {ApiKey} from '../../../src/app/protocol.ts'
import type {Content} from '../../../src/app/serde/serde.ts'
import type {ServiceOptions} from '../../../src/app/service.ts'
import {partitionsOf} from '../../../src/app/spec.ts'
import {utf8, viewOf} from '../../../src/base/bytes.ts'
import {TIMESTAMPS} from '../../../src/protocol/client/consumer.ts'
import {KafkaError} from '../../../src/protocol/kafka/errors.ts'
import {encodeBatch} from '../../../src/protocol/kafka/record-batch.ts'
import {logOf, TICK_MS} from './world.ts'

/** The topics to which a record goes, by the topic that it was read from. */
export const ROUTES = {
  direct: {orders: ['invoices'], retry: ['invoices']},
  'through retry': {orders: ['retry'], retry: ['invoices']},
  'ends in retry': {orders: ['invoices', 'retry'], retry: []},
  'circles in retry': {orders: ['invoices', 'retry'], retry: ['retry']},
  'feeds itself': {orders: ['invoices', 'orders'], retry: []},
  nowhere: {orders: [], retry: []},
}

export interface Behaviour {
  route: keyof typeof ROUTES
  /** What it writes on every tick, besides its work. */
  noise?: {topic: string; value: 'constant' | 'counter' | 'last input'}
  /** 0: never. */
  commitEveryTicks: number
  onRejection: 'retry' | 'exit' | 'halt' | 'dead letter' | 'dead letter without id' | 'requeue once' | 'ignore'
  /** Written to this topic in place of a dead letter. It has the input's id and nothing else of it. */
  alertsTo?: string
  reset: keyof typeof TIMESTAMPS
  /** It then stops reading its inputs, but goes on with the rest. */
  hangsAtMs?: number
}

const RETRY_EVERY_TICKS = 5
const NOISE_KEY = utf8('noise')

class Process {
  readonly #behaviour: Behaviour
  readonly #listener: Listener['onRequest']
  readonly #exit: () => void
  readonly #positions: Array<TopicPartition & {offset: number}>
  readonly #timer = setInterval(() => this.#tick(), TICK_MS)
  #ticks = 0
  #last: Content['value']
  #isFrozen = false
  failure: {error: keyof typeof KafkaError; topic?: string} | undefined

  constructor(behaviour: Behaviour, listener: Listener['onRequest'], exit: () => void) {
    this.#behaviour = behaviour
    this.#listener = listener
    this.#exit = exit
    this.#positions = partitionsOf(['orders', 'retry', 'heartbeats', 'clock-repartition']).map(at => ({
      ...at,
      offset: logOf(at).committed ?? this.#reset(at),
    }))
  }

  freeze(): void {
    this.#isFrozen = true
    clearInterval(this.#timer)
  }

  #reset(at: TopicPartition): number {
    const {reset} = this.#behaviour
    const partitions = [{partitionIndex: at.partition, timestamp: TIMESTAMPS[reset]}]
    this.#request(2, {topics: [{name: at.topic, partitions}]}, () => ({}))
    return reset === 'latest' && at.topic === 'orders' ? logOf(at).records.length : logOf(at).start
  }

  #tick(): void {
    const {commitEveryTicks, hangsAtMs = Number.POSITIVE_INFINITY, noise} = this.#behaviour
    this.#ticks++
    for (const at of this.#positions) {
      if (at.topic === 'orders' && performance.now() >= hangsAtMs) continue
      if (at.topic === 'retry' && this.#ticks % RETRY_EVERY_TICKS !== 0) continue
      const records = this.#fetch(at)
      if (
        this.#process(
          at,
          records.filter(r => r.key !== NOISE_KEY),
        )
      )
        at.offset += records.length
      if (this.#ticks % commitEveryTicks === 0 && at.offset > (logOf(at).committed ?? logOf(at).start)) this.#commit(at)
    }
    if (!noise) return
    const values = {constant: utf8('alive'), counter: utf8(`tick ${performance.now()}`), 'last input': this.#last}
    this.#write({topic: noise.topic, partition: 0}, [{key: NOISE_KEY, value: values[noise.value], headers: []}])
  }

  /** False: the records are to be read again. */
  #process(from: TopicPartition, records: Content[]): boolean {
    if (records.length === 0) return true
    const {route, onRejection, alertsTo} = this.#behaviour
    const write = (topic: string, what = records): boolean => this.#write({...from, topic}, what)
    this.#last = records[0].value
    if (ROUTES[route][from.topic as 'orders' | 'retry'].every(topic => write(topic))) return true
    if (this.failure?.error === 'NOT_ENOUGH_REPLICAS') return false
    const alertOf = ({value}: Content): Uint8Array =>
      utf8(`failed: ${/[\da-f]{6}-\d{6}/.exec(Buffer.from(value ?? []).toString())}`)
    if (alertsTo)
      return write(
        alertsTo,
        records.map(r => ({...r, value: alertOf(r)})),
      )
    if (onRejection === 'dead letter') return write('dead')
    if (onRejection === 'dead letter without id')
      return write(
        'dead',
        records.map(r => ({...r, value: utf8('?')})),
      )
    if (onRejection === 'requeue once') return from.topic === 'retry' || write('retry')
    if (onRejection === 'exit' && !this.#isFrozen) this.#exit()
    if (onRejection === 'halt') this.freeze()
    return onRejection === 'ignore'
  }

  #fetch({topic, partition, offset}: TopicPartition & {offset: number}): Content[] {
    const found = logOf({topic, partition}).records.slice(offset)
    if (found.length === 0 && this.#ticks > 1) return found
    const records = found.length > 0 ? batchOf(found, offset) : null
    this.#request(1, {topics: [{topic, partitions: [{partition, fetchOffset: offset}]}]}, () => ({
      responses: [{topic, partitions: [{partitionIndex: partition, records}]}],
    }))
    return found
  }

  #write(at: TopicPartition, records: Content[]): boolean {
    const {topic: name, partition: index} = at
    const errorCode = this.failure && (this.failure.topic ?? name) === name ? KafkaError[this.failure.error] : 0
    this.#request(0, {acks: -1, topicData: [{name, partitionData: [{index, records: batchOf(records, 0)}]}]}, () => {
      const baseOffset = errorCode === 0 ? logOf(at).records.push(...records) - records.length : -1
      return {responses: [{name, partitionResponses: [{index, errorCode, baseOffset}]}]}
    })
    return errorCode === 0
  }

  #commit(at: TopicPartition & {offset: number}): void {
    const topics = [
      {name: at.topic, partitions: [{partitionIndex: at.partition, committedOffset: at.offset, errorCode: 0}]},
    ]
    this.#request(8, {groupId: 'billing', topics}, () => {
      logOf(at).committed = at.offset
      return {topics}
    })
  }

  /** The observer may freeze the process when it sees the request, which the broker then never gets. */
  #request(key: ApiKey, request: object, handle: () => object): void {
    if (this.#isFrozen) return
    const onResponse = this.#listener(key, request as never, 'rdkafka')
    if (!this.#isFrozen) onResponse?.(handle() as never)
  }
}

function batchOf(records: readonly Content[], baseOffset: number): Uint8Array {
  const batch = encodeBatch({records: records.map(r => ({...r, timestamp: 0})), producerId: 1})
  viewOf(batch).setBigInt64(0, BigInt(baseOffset))
  return batch
}

/** Replaces the real `Service`. The command is the behaviour, as JSON. */
export class Service {
  readonly #o: ServiceOptions
  #running: {process: Process; proxy: object} | undefined
  readonly values = new Map()

  constructor(options: ServiceOptions) {
    this.#o = options
  }

  get instances(): number[] {
    return this.#running ? [1] : []
  }

  get proxies(): object[] {
    return this.#running ? [this.#running.proxy] : []
  }

  of(): object | undefined {
    return this.#running
  }

  async start(instance: number): Promise<void> {
    const {lives, observer, spec} = this.#o
    const process = new Process(JSON.parse(spec.command[0]), observer.of(instance), () => {
      lives[lives.length - 1].alone = {how: 'exit 1', lastLines: []}
      void this.kill()
    })
    const fail = (failure?: Process['failure']): void => {
      process.failure = failure
    }
    this.#running = {process, proxy: {fail, heal: fail, cut: () => undefined}}
    lives.push({instance, beganAtMs: performance.now()})
  }

  async kill(): Promise<void> {
    this.#running?.process.freeze()
    this.#running = undefined
    for (const incarnation of this.#o.lives) incarnation.endedAtMs ??= performance.now()
  }

  end(): Promise<void> {
    return this.kill()
  }

  watchErrors(): () => never[] {
    return () => []
  }

  lastLines(): string[] {
    return []
  }
}
