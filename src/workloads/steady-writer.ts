import type {NodeId, Offset} from '../base/ids.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {GroupOffsets} from '../protocol/client/group-offsets.ts'
import type {KafkaCluster} from '../protocol/client/metadata.ts'
import {Producer} from '../protocol/client/producer.ts'
import {after} from './after.ts'
import {Appender} from './appender.ts'
import {OperationFailed} from './clients/classify.ts'
import type {LoadProducer} from './clients/driver.ts'
import type {DrainContext} from './drain.ts'

const REQUEST_MS = 1_000
const POLL_MS = 20

interface WriterSpec {
  topic: string
  acks: -1 | 1
  /** Writes per second. */
  rate: number
  /** Absent: the broker does not speak Kafka's protocol. The writer closes it. */
  kafka?: KafkaCluster
  nextValue(): string
  onAcknowledged(offset: Offset): void
}

/**
 * One producer on one partition. It has a short request timeout and no backoff, so that the gaps between its
 * acknowledgements measure the broker rather than the client.
 */
export class SteadyWriter {
  /** Lets a lab's calls to it be validated. */
  readonly isWriter = true
  readonly #context: DrainContext
  readonly #spec: WriterSpec
  readonly #running: Promise<void>
  readonly #group: GroupOffsets | undefined
  #stopped = false
  #count = 0
  #end: Offset = 0
  #committed: Offset | undefined
  #longestGapMs = 0

  constructor(context: DrainContext, spec: WriterSpec) {
    this.#context = context
    this.#spec = spec
    this.#group = spec.kafka && new GroupOffsets(spec.kafka, spec.topic, 5 * REQUEST_MS)
    this.#running = this.#run()
  }

  async acknowledged(n: number, {withinMs}: {withinMs: number}): Promise<boolean> {
    const wanted = this.#count + n
    return (await this.#poll(withinMs, async () => this.#count >= wanted || undefined)) ?? false
  }

  commit({withinMs}: {withinMs: number}): Promise<{offset: Offset; coordinator: NodeId} | undefined> {
    const offset = this.#end
    this.#committed = offset
    return this.#poll(withinMs, async () => {
      await this.#group?.commit(this.#spec.topic, 0, offset)
      const coordinator = this.#group?.coordinator
      return coordinator === undefined ? undefined : {offset, coordinator}
    })
  }

  async committed({withinMs}: {withinMs: number}): Promise<Offset | undefined> {
    let last: Offset | undefined
    await this.#poll(withinMs, async () => {
      const response = await this.#group?.read(this.#spec.topic, 0)
      last = response && 'offset' in response ? response.offset : undefined
      return last === (this.#committed ?? last) ? last : undefined
    })
    return last
  }

  async stop(): Promise<{longestGapMs: number}> {
    this.#stopped = true
    await this.#running
    return {longestGapMs: Math.round(this.#longestGapMs)}
  }

  async #run(): Promise<void> {
    const {clients, history, signal} = this.#context
    const {acks, kafka, nextValue, onAcknowledged, rate, topic} = this.#spec
    const driver = kafka ? {appender: async () => kafkaProducer(kafka, acks)} : clients
    const appender = new Appender(driver, history, {name: `steady-${topic}`, kind: 'plain', topic, partition: 0, acks})
    let lastMs: number | undefined
    while (!this.#stopped && !signal.aborted) {
      const [sent] = await Promise.all([appender.append(nextValue()), after(1_000 / rate, signal)])
      if (sent?.offset === undefined) continue
      this.#count++
      this.#end = sent.offset + 1
      onAcknowledged(sent.offset)
      const atMs = performance.now()
      this.#longestGapMs = Math.max(this.#longestGapMs, atMs - (lastMs ?? atMs))
      lastMs = atMs
    }
    await appender.close()
    kafka?.close()
  }

  async #poll<T>(withinMs: number, attempt: () => Promise<T | undefined>): Promise<T | undefined> {
    const {signal} = this.#context
    for (const timeout = timeoutClock.start(withinMs); ; await after(POLL_MS, signal)) {
      const found = await attempt()
      if (found !== undefined || timeout.isOver || signal.aborted) return found
    }
  }
}

function kafkaProducer(cluster: KafkaCluster, acks: -1 | 1): LoadProducer {
  const producer = new Producer(cluster, {acks, idempotent: false, requestMs: REQUEST_MS, deliveryMs: REQUEST_MS})
  return {
    retries: false,
    async send({topic, partition, value}) {
      const sent = await producer.send(topic, partition, value)
      if (sent.result === 'ok') return sent.offset
      throw new OperationFailed(sent.result, sent.error)
    },
    findsLeaderAfter: () => true,
    close: async () => undefined,
  }
}
