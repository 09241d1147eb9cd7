import type {Producer} from 'kafkajs'
import type {Offset} from '../../base/ids.ts'
import type {Timeout} from '../../base/io/node/timeout-clock.ts'
import {within} from '../../base/io/node/within.ts'
import type {Random} from '../../base/random.ts'
import type {Operation} from '../../checks/evidence.ts'
import {valueIn} from '../../checks/transactions.ts'
import {after} from '../after.ts'
import {classifyFailure, OperationFailed} from '../clients/classify.ts'
import type {KafkaClients, PartitionReader} from '../clients/kafkajs.ts'
import type {Recorder} from '../recorder.ts'
import type {TransactionCall} from './calls.ts'

/** Its coordinator aborts a transaction that takes longer. */
export const TRANSACTION_TIMEOUT_MS = 20_000
const RETRY_MS = 20
const INPUT_WAIT_MS = 50
/** Each transaction consumes 1 to this many records, so that committed offsets differ from aborted ones. */
const TAKEN_MAX = 5
/** One in this many transactions is aborted. */
const ABORTS_EVERY = 4

export interface ProcessorContext {
  history: Recorder
  clients: KafkaClients
  random: Random
  /** Appears in every value. */
  tag: string
  /** Resolves when a transaction has been open long enough. `mustCommit`: the lab is waiting for a commit. */
  keepOpen(): Promise<{mustCommit: boolean}>
  input: {topic: string; partition: number; from: Offset}
  output: {topic: string; partitions: number}
  /** Called before each call of a transaction, and may suspend it. */
  beforeCall(call: TransactionCall, processor: Processor, partitions: readonly number[]): Promise<void>
  /** Records the group's offset, at a time when its coordinator must know the outcome of this transaction. */
  fetchOffset(transaction: string): Promise<unknown>
  /** Called when a transaction ends. `error`: why it did not end as intended. */
  over(processor: Processor, committed: boolean, error?: string): void
}

/** The client's state of a transaction in progress. */
interface Open {
  name: string
  /** Its writes, with their acknowledged offsets. */
  sends: Map<Operation, Offset | undefined>
  offsets: Operation | undefined
}

/**
 * A consume-transform-produce loop. Each transaction reads some records of a partition, writes to several partitions of
 * another topic, and commits the group's offset.
 */
export class Processor {
  /** Its transactional id. */
  readonly id: string
  /** Its consumer group. */
  readonly group: string
  readonly #context: ProcessorContext
  #reader: PartitionReader | undefined
  #producer: Producer | undefined
  #incarnations = 0
  #transactions = 0
  #next: Offset
  /** It has fetched the records before this offset. */
  #readUpTo: Offset = 0
  #stopping = false
  /** A committed offset that the group coordinator may not have applied until the next transaction begins. */
  #unsettled: Operation | undefined
  /** The last transaction whose commit got no response, until the group's offset has been fetched. */
  #inDoubt: string | undefined

  constructor(id: string, context: ProcessorContext) {
    this.id = id
    this.group = `${id}-group`
    this.#context = context
    this.#next = context.input.from
  }

  async run(): Promise<void> {
    while (!this.#stopping) if (!(await this.#transact())) await after(RETRY_MS)
  }

  stop(): void {
    this.#stopping = true
  }

  /** A new producer with the same transactional id. It fences its predecessor and aborts the open transaction. */
  async successor(): Promise<Producer> {
    const producer = await this.#context.clients.transactional(this.id, TRANSACTION_TIMEOUT_MS)
    try {
      // A producer's first transaction requests an epoch.
      await inTime(producer.transaction().then(first => first.abort()))
      return producer
    } catch (error) {
      void this.#context.clients.drop(producer)
      throw error
    }
  }

  /** Continues with this producer. */
  async replaceBy(producer: Producer): Promise<void> {
    const before = this.#producer
    this.#producer = producer
    this.#incarnations++
    this.#settled()
    if (before) await this.#context.clients.drop(before)
  }

  /** Waits until all its transactions are complete on every broker. Returns false on timeout. */
  async end(timeout: Timeout): Promise<boolean> {
    while (!timeout.isOver) {
      try {
        await this.replaceBy(await this.successor())
        await this.#fetchOffsetInDoubt()
        return true
      } catch {
        await after(RETRY_MS)
      }
    }
    return false
  }

  /** Runs one transaction. Returns false if there was no input, or after an error. */
  async #transact(): Promise<boolean> {
    const {clients, history, input, output, random} = this.#context
    const taken = await this.#taken()
    if (taken === 0) return false
    const aborts = random.below(ABORTS_EVERY) === 0
    const first = random.below(output.partitions)
    const written = Math.max(Math.min(2, output.partitions), random.below(output.partitions + 1))
    const partitions = Array.from({length: written}, (_, n) => (first + n) % output.partitions)
    const name = `${this.#context.tag}.${++this.#transactions}`
    const open: Open = {name, sends: new Map(), offsets: undefined}
    const beforeCall = (call: TransactionCall): Promise<void> => this.#context.beforeCall(call, this, partitions)
    let asked = false
    try {
      await beforeCall('begin')
      if (!this.#producer) await this.replaceBy(await this.successor())
      // The new epoch may have arrived after the final read.
      if (this.#stopping) return false
      const producer = this.#producer as Producer
      const transaction = await inTime(producer.transaction())
      const records = partitions.map(partition => ({partition, value: valueIn(partition, {value: name})}))
      // Two requests to one partition, to expose a partial commit or reordering within a partition.
      records.splice(1, 0, {partition: first, value: `${records[0].value}.2`})
      for (const {partition, value} of records) {
        if (open.sends.size > 0) await beforeCall('send')
        const what = {process: this.#process, topic: output.topic, partition, value, transaction: name} as const
        const send = history.invoke({...what, do: 'send', acks: -1, idempotent: true})
        open.sends.set(send, undefined)
        const [response] = await inTime(transaction.send({topic: output.topic, messages: [{value, partition}]}))
        open.sends.set(send, Number(response.baseOffset))
        this.#settled()
      }
      await beforeCall('sendOffsets')
      const {partition, topic} = input
      const offset = this.#next + taken
      const {group} = this
      const what = {process: this.#process, topic, partition, group, offset, transaction: name} as const
      open.offsets = history.invoke({...what, do: 'commit'})
      const topics = [{topic, partitions: [{partition, offset: String(offset)}]}]
      await inTime(transaction.sendOffsets({consumerGroupId: group, topics}))
      // The coordinator has just replicated a later write, and this transaction has not replaced the offset yet.
      await this.#fetchOffsetInDoubt()
      const commits = (await this.#context.keepOpen()).mustCommit || !aborts
      await beforeCall(commits ? 'commit' : 'abort')
      if (commits) {
        asked = true
        for (const o of [...open.sends.keys(), open.offsets]) history.commitAsked(o)
        await inTime(transaction.commit())
        this.#committed(open)
        this.#next = offset
      } else {
        await inTime(transaction.abort())
        this.#over(open, 'fail', 'aborted')
        this.#context.over(this, false)
      }
      return true
    } catch (thrown) {
      // An abort is certain only if no commit was requested.
      const {error} = classifyFailure(thrown)
      if (asked) this.#inDoubt = name
      this.#over(open, asked ? 'info' : 'fail', error)
      this.#context.over(this, false, error)
      // The broker may already have seen the next sequence number. A new epoch resets it.
      if (this.#producer) void clients.drop(this.#producer)
      this.#producer = undefined
      return false
    }
  }

  async #fetchOffsetInDoubt(): Promise<void> {
    const transaction = this.#inDoubt
    this.#inDoubt = undefined
    if (transaction !== undefined) await this.#context.fetchOffset(transaction)
  }

  get #process(): string {
    return `${this.id}.${this.#incarnations}`
  }

  /** How many of the next records to consume; 0 if there are none yet. */
  async #taken(): Promise<number> {
    const {clients, input, random} = this.#context
    try {
      this.#reader ??= await clients.reader(`input-of-${this.id}`)
      if (this.#readUpTo <= this.#next) {
        const {records} = await this.#reader.fetch(input.topic, input.partition, this.#next, INPUT_WAIT_MS)
        this.#readUpTo = this.#next + records.length
      }
      return Math.min(this.#readUpTo - this.#next, 1 + random.below(TAKEN_MAX))
    } catch {
      if (this.#reader) void clients.drop(this.#reader)
      this.#reader = undefined
      return 0
    }
  }

  #committed({sends, offsets}: Open): void {
    const {history} = this.#context
    for (const [send, offset] of sends) history.acknowledged(send, offset)
    this.#unsettled = offsets
    this.#context.over(this, true)
  }

  #over({sends, offsets}: Open, result: 'fail' | 'info', error: string): void {
    const {history} = this.#context
    for (const o of [...sends.keys(), ...(offsets ? [offsets] : [])]) history.ended(o, result, error)
  }

  /**
   * EndTxn is acknowledged once the decision is stored. The group may get the offsets later, but before this producer's
   * next transaction begins.
   */
  #settled(): void {
    if (this.#unsettled) this.#context.history.done(this.#unsettled)
    this.#unsettled = undefined
  }
}

/**
 * Gives up a call once its transaction has timed out. Kafka serves no further request of a connection until it has
 * responded to the last one, and kafkajs retries on the same connection. So a response that a broker never sends would
 * block the producer for many minutes.
 */
async function inTime<T>(call: Promise<T>): Promise<T> {
  const response = await within(
    call.then(value => ({value})),
    TRANSACTION_TIMEOUT_MS,
  )
  if (!response) throw new OperationFailed('info', 'no response within the transaction timeout')
  return response.value
}
