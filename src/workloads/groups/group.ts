import type {Consumer} from 'kafkajs'
import type {NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {after} from '../after.ts'
import {classifyFailure} from '../clients/classify.ts'
import type {KafkaClients} from '../clients/kafkajs.ts'
import {connectWithRetry} from '../connect-with-retry.ts'
import type {Recorder} from '../recorder.ts'
import {untilAborted, type Workload} from '../workload.ts'
import {GroupOffsetReader} from './offset-reader.ts'

/** The pause after each commit. Without it, a commit for every second record would be most of the load. */
const REST_MS = 100

export interface GroupContext {
  history: Recorder
  clients: KafkaClients
  topic: string
  partitions: number
  /** It also reads the records that existed before it joined. */
  fromBeginning: boolean
}

/**
 * A consumer group with one member that reads the whole topic and commits its position, while another client polls the
 * committed offsets.
 */
export class GroupWorkload implements Workload {
  readonly name: string
  readonly #context: GroupContext
  #consumer: Consumer | undefined
  readonly #reader: GroupOffsetReader
  /** The partition and offset of each acknowledged commit, until it is recorded. */
  readonly #committed = new Set<string>()
  #stopping = false

  constructor(name: string, context: GroupContext) {
    this.name = name
    this.#context = context
    const partitions = Array.from({length: context.partitions}, (_, partition) => partition)
    this.#reader = new GroupOffsetReader(name, {...context, partitions, stable: true})
  }

  async setup(): Promise<void> {
    const consumer = await connectWithRetry(() => this.#subscribed())
    this.#consumer = consumer
    consumer.on('consumer.commit_offsets', ({payload}) => {
      for (const {partitions} of payload.topics)
        for (const {partition, offset} of partitions) this.#committed.add(`${partition} ${offset}`)
    })
    await consumer.run({
      autoCommit: false,
      eachBatchAutoResolve: false,
      eachBatch: async ({batch, resolveOffset, heartbeat}) => {
        if (this.#stopping) return
        await this.#onRecords(consumer, batch.partition, batch.messages)
        resolveOffset(batch.lastOffset())
        await heartbeat()
        await after(REST_MS)
      },
    })
  }

  coordinator(): Promise<NodeId> {
    return connectWithRetry(() => this.#context.clients.coordinatorOf('group', this.name))
  }

  /** kafkajs requests the topic's metadata once, and fails if the connection is lost. */
  async #subscribed(): Promise<Consumer> {
    const {clients, fromBeginning, topic} = this.#context
    const consumer = await clients.consumer(this.name)
    try {
      await consumer.subscribe({topic, fromBeginning})
      return consumer
    } catch (error) {
      await consumer.disconnect().catch(() => undefined)
      throw error
    }
  }

  /** A member does not know when its fetch was sent, so the high watermark is not recorded. */
  async #onRecords(
    consumer: Consumer,
    partition: number,
    messages: ReadonlyArray<{offset: string; value: Buffer | null}>,
  ): Promise<void> {
    const {history, topic} = this.#context
    const records = messages.map(m => ({offset: Number(m.offset), value: m.value?.toString('utf8') ?? ''}))
    if (records.length === 0) return
    const {name: group} = this
    const process = `member-of-${group}`
    const next = records[records.length - 1].offset + 1
    const from = records[0].offset
    history.read(history.invoke({process, do: 'read', topic, partition, from, group}), records, undefined)
    const commit = history.invoke({process, do: 'commit', topic, partition, group, offset: next})
    let error = 'the member gave up'
    try {
      await consumer.commitOffsets([{topic, partition, offset: String(next)}])
    } catch (thrown) {
      error = classifyFailure(thrown).error
      throw thrown
    } finally {
      // If the member is stopped meanwhile, kafkajs resolves without having committed.
      if (this.#committed.delete(`${partition} ${next}`)) history.done(commit)
      else history.ended(commit, 'info', error)
    }
  }

  /** The member has been reading since it joined, in `setup`. */
  async run(stop: AbortSignal): Promise<void> {
    const {topic} = this.#context
    this.#reader.start()
    await untilAborted(stop)
    this.#stopping = true
    try {
      // The paused consumer ends with its process.
      this.#consumer?.pause([{topic}])
    } catch {
      // The consumer is restarting.
    }
  }

  finalRead(withinMs: number): Promise<void> {
    return this.#reader.stop(timeoutClock.start(withinMs))
  }
}
