import {type GroupName, groupName, type Offset} from '../base/ids.ts'
import {after} from './after.ts'
import {Appender} from './appender.ts'
import {classifyFailure} from './clients/classify.ts'
import type {LogReader, ProducerKind} from './clients/driver.ts'
import {connectWithRetry} from './connect-with-retry.ts'
import {type DrainContext, drain} from './drain.ts'
import type {Throttle} from './throttle.ts'
import type {Workload} from './workload.ts'

const FETCH_WAIT_MS = 100
const READ_EVERY_MS = {min: 40, max: 120}
const READ_RETRY_MS = 30
/** Each read of a missing topic may open a connection. */
const MISSING_RETRY_MS = 250
const SEND_RETRY_MS = 20
/** For how long a new leader may respond to the writes from before its election, until other ones are sent. */
const OVERTAKE_AFTER_MS = 50

export interface BasicSpec {
  topic: string
  partitions: number
  replicas: number
  /** Writes per second over all producers. */
  rate: number
  /** The producers of each partition. Only writes with the acks of the first count in `acknowledged`. */
  producers: ReadonlyArray<{acks: -1 | 0 | 1; idempotent: boolean}>
  /** Half of the non-idempotent producers use the second client library. */
  secondClient: boolean
  /** No reader follows the partitions while they are written. */
  readsOnlyAtEnd?: boolean
  /** Part of every value, so that values differ between runs. */
  tag: string
  throttle: Throttle
  /** Called when `tried` or `acknowledged` may have changed. */
  progressed(): void
}

/** Appends unique values to each partition at a steady rate, while one reader per partition follows the log. */
export class BasicWorkload implements Workload {
  readonly spec: BasicSpec
  /** Acknowledged writes by partition. */
  readonly acknowledged: number[]
  /** The workload's first offset in each partition. Older records are neither read nor checked. */
  readonly begins: Offset[] = []
  /** Writes sent with acks=all. */
  tried = 0
  isNewTopic = true
  readonly #context: DrainContext
  readonly #appenders: Appender[] = []
  readonly #readers: LogReader[] = []
  /** By producer: how many more writes ignore the rate. */
  #unpaced: number[] = []
  /** Resolves when the writes that were overtaken have ended. */
  #overtaken: Promise<unknown> = Promise.resolve()
  #sequence = 0

  constructor(context: DrainContext, spec: BasicSpec) {
    this.#context = context
    this.spec = spec
    this.acknowledged = Array(spec.partitions).fill(0)
    for (let partition = 0; partition < spec.partitions; partition++)
      for (const [n, {acks, idempotent}] of spec.producers.entries()) {
        const kind = idempotent ? 'idempotent' : spec.secondClient && (partition + n) % 2 === 1 ? 'other' : 'plain'
        const appender = {name: `${kind}-${partition}-${n}`, kind, topic: spec.topic, partition, acks} as const
        this.#appenders.push(new Appender(context.clients, context.history, appender))
      }
  }

  async setup(): Promise<void> {
    const {clients} = this.#context
    const {partitions, replicas, topic} = this.spec
    this.isNewTopic = await clients.createTopic(topic, partitions, replicas)
    await Promise.all([
      ...this.#appenders.map(appender => connectWithRetry(() => appender.connect())),
      ...this.acknowledged.map(async (_, partition) => {
        const reader = await connectWithRetry(() => clients.reader(`reader-${partition}`))
        this.#readers[partition] = reader
        this.begins[partition] = this.isNewTopic ? 0 : await connectWithRetry(() => reader.logEnd(topic, partition))
      }),
    ])
  }

  async run(stop: AbortSignal): Promise<void> {
    await Promise.all([
      ...this.#appenders.map((appender, place) => this.#produce(appender, place, stop)),
      ...this.#readers.map((reader, partition) => this.spec.readsOnlyAtEnd || this.#follow(reader, partition, stop)),
    ])
    await this.#overtaken
  }

  /** A write that went to the previous leader may never get a response, so its producer goes on beside it. */
  leaderElected(group: GroupName): void {
    const electedAtMs = performance.now()
    const {throttle, topic} = this.spec
    const partition = [...this.acknowledged.keys()].find(partition => group === groupName(topic, partition))
    throttle.electionPace?.leaderElected(partition)
    if (!throttle.everyMsMin) throttle.beginTurn()
    const overtaken = this.#appenders.map(async appender => {
      await after(OVERTAKE_AFTER_MS)
      if (await appender.overtake(electedAtMs)) this.#count(appender)
    })
    this.#overtaken = Promise.all([this.#overtaken, ...overtaken])
  }

  nextValue(partition: number, kind: ProducerKind): string {
    return `${this.spec.tag}.${kind === 'idempotent' ? 'i' : 'p'}${partition}.${++this.#sequence}`
  }

  burst(writes: number): void {
    this.#unpaced = this.#appenders.map(() => writes)
    this.spec.throttle.beginTurn()
  }

  async finalRead(withinMs: number): Promise<void> {
    const {topic} = this.spec
    await Promise.all(this.begins.map((from, partition) => drain(this.#context, {topic, partition, from}, {withinMs})))
  }

  async #produce(appender: Appender, place: number, stop: AbortSignal): Promise<void> {
    const now = (): number => performance.now()
    const {progressed, rate, throttle} = this.spec
    const {acks, kind, partition} = appender.spec
    const everyMs = (1_000 * this.#appenders.length) / rate
    const invoked = (): void => {
      if (acks === -1) this.tried++
      progressed()
    }
    for (let next = now() + (1_000 * place) / rate; ; ) {
      // A client may respond without any I/O, and timers must still get their turn.
      await (next > now() ? after(next - now()) : new Promise(setImmediate))
      if (stop.aborted) return
      next = Math.max(now(), next + everyMs / throttle.share)
      if (this.#unpaced[place] > 0) {
        this.#unpaced[place]--
        next = now()
      }
      const value = this.nextValue(partition, kind)
      const sent = await throttle.write(partition, () => appender.append(value, invoked), stop)
      if (!sent) next = Math.max(now() + SEND_RETRY_MS, throttle.isLowered ? next : 0)
      if (sent) this.#count(appender)
      else progressed()
      // A producer without a leader goes on trying, because it measures for how long writes are blocked.
      if ((sent || throttle.everyMsMin) && !(this.#unpaced[place] > 0)) await throttle.nextTurn()
    }
  }

  #count({spec: {acks, partition}}: Appender): void {
    const {producers, progressed, throttle} = this.spec
    if (acks !== 0 && acks === producers[0].acks) this.acknowledged[partition]++
    throttle.electionPace?.acknowledged(partition)
    progressed()
  }

  /** What a reader has seen before a crash must still be there afterwards. */
  async #follow(reader: LogReader, partition: number, stop: AbortSignal): Promise<void> {
    const {history} = this.#context
    const {partitions, rate, throttle, topic} = this.spec
    // Reads that are more frequent than writes find nothing new.
    const everyMs = Math.min(Math.max(READ_EVERY_MS.min, (1_000 * partitions) / rate), READ_EVERY_MS.max)
    for (let from = this.begins[partition]; !stop.aborted; ) {
      await throttle.beforeCall(stop)
      if (stop.aborted) return
      const read = history.invoke({process: `reader-${partition}`, do: 'read', topic, partition, from})
      try {
        const {records, highWatermark} = await reader.fetch(topic, partition, from, FETCH_WAIT_MS)
        history.read(read, records, highWatermark)
        if (records.length > 0) from = records[records.length - 1].offset + 1
        await after(everyMs)
      } catch (thrown) {
        const {error} = classifyFailure(thrown)
        history.ended(read, 'info', error)
        await after(error === 'UNKNOWN_TOPIC_OR_PARTITION' ? MISSING_RETRY_MS : READ_RETRY_MS)
      }
    }
  }
}
