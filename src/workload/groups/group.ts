import type {Consumer} from 'kafkajs'
import type {NodeId} from '../../base/ids.ts'
import {begun} from '../begun.ts'
import {classifyFailure} from '../clients/classify.ts'
import type {KafkaClients} from '../clients/kafkajs.ts'
import type {Recorder} from '../recorder.ts'
import {rest} from '../rest.ts'
import {untilAborted, type Workload} from '../workload.ts'
import {GroupOffsetReader} from './offset-reader.ts'

/** The member rests after each commit. Without that, a commit for every second record would be most of the load. */
const REST_MS = 100

export interface GroupWorld {
  history: Recorder
  clients: KafkaClients
  now(): number
  topic: string
  partitions: number
  /** It reads what was there before it, too. */
  fromBeginning: boolean
}

/**
 * One consumer group with one member: it reads the whole topic, commits what it has read, and somebody else asks all
 * the time what it has committed.
 */
export class GroupWorkload implements Workload {
  readonly name: string
  readonly #world: GroupWorld
  #consumer: Consumer | undefined
  readonly #reader: GroupOffsetReader
  /** Partition and offset of each commit that a coordinator has confirmed, until it is written down. */
  readonly #committed = new Set<string>()
  #stopping = false

  constructor(name: string, world: GroupWorld) {
    this.name = name
    this.#world = world
    const partitions = Array.from({length: world.partitions}, (_, partition) => partition)
    this.#reader = new GroupOffsetReader(name, {...world, partitions, stable: true})
  }

  async setup(): Promise<void> {
    const consumer = await begun(() => this.#subscribed())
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
        await this.#took(consumer, batch.partition, batch.messages)
        resolveOffset(batch.lastOffset())
        await heartbeat()
        await rest(REST_MS)
      },
    })
  }

  coordinator(): Promise<NodeId> {
    return begun(() => this.#world.clients.coordinatorOf('group', this.name))
  }

  /** kafkajs asks for the topic once, and gives up when the connection is gone by then. */
  async #subscribed(): Promise<Consumer> {
    const {clients, fromBeginning, topic} = this.#world
    const consumer = await clients.consumer(this.name)
    try {
      await consumer.subscribe({topic, fromBeginning})
      return consumer
    } catch (error) {
      await consumer.disconnect().catch(() => undefined)
      throw error
    }
  }

  /** A member does not know when its fetch was sent: what it was told of the end of the log is not kept. */
  async #took(
    consumer: Consumer,
    partition: number,
    messages: ReadonlyArray<{offset: string; value: Buffer | null}>,
  ): Promise<void> {
    const {history, topic} = this.#world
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
      // A member that is ended meanwhile settles as if all were well.
      if (this.#committed.delete(`${partition} ${next}`)) history.done(commit)
      else history.ended(commit, 'info', error)
    }
  }

  /** The member has been reading since it joined, in `setup`. */
  async run(stop: AbortSignal): Promise<void> {
    const {topic} = this.#world
    this.#reader.start()
    await untilAborted(stop)
    this.#stopping = true
    try {
      // Paused, it only waits; it ends with its process.
      this.#consumer?.pause([{topic}])
    } catch {
      // It is just being started again.
    }
  }

  finalRead(withinMs: number): Promise<void> {
    return this.#reader.stop(this.#world.now() + withinMs)
  }
}
