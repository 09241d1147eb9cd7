import type {Producer} from 'kafkajs'
import type {Offset} from '../../base/ids.ts'
import type {Random} from '../../base/random.ts'
import type {Operation} from '../../judge/evidence.ts'
import {valueIn} from '../../judge/transactions.ts'
import {classifyFailure} from '../clients/classify.ts'
import type {KafkaClients, PartitionReader} from '../clients/kafkajs.ts'
import type {Recorder} from '../recorder.ts'
import {rest} from '../rest.ts'
import type {TransactionCall} from './calls.ts'

/** Its coordinator aborts a transaction that takes longer. */
export const TRANSACTION_TIMEOUT_MS = 20_000
const AGAIN_MS = 20
const INPUT_WAIT_MS = 50
/** It takes 1 to so many records at a time: so offsets that it commits differ from those that it has given up. */
const TAKEN_MAX = 5
/** One of so many transactions is aborted. */
const ABORTS_EVERY = 4

export interface MoverWorld {
  history: Recorder
  clients: KafkaClients
  now(): number
  random: Random
  /** Appears in every value. */
  tag: string
  /** Settles when a transaction has been open long enough. `mustCommit`: the lab waits for a commit. */
  keepOpen(): Promise<{mustCommit: boolean}>
  input: {topic: string; partition: number; from: Offset}
  output: {topic: string; partitions: number}
  /** It comes to this call of a transaction, and may be held there. */
  comesTo(call: TransactionCall, mover: Mover, partitions: readonly number[]): Promise<void>
  /** Records the group's offset, at a time when its coordinator must know the outcome of this transaction. */
  fetchOffset(transaction: string): Promise<unknown>
  /** One of its transactions is over. `error`: why it was not ended as it wanted. */
  over(mover: Mover, committed: boolean, error?: string): void
}

/** A transaction whose outcome is open, as far as its client has come. */
interface Open {
  name: string
  /** Its writes, with the offsets that they were acknowledged at. */
  sends: Map<Operation, Offset | undefined>
  offsets: Operation | undefined
}

/**
 * A transactional producer. It reads some records of a partition, writes to several partitions of another topic,
 * and moves the offset of its group: all of that in one transaction, one after the other.
 */
export class Mover {
  /** Its transactional id. */
  readonly id: string
  /** Its consumer group. */
  readonly group: string
  readonly #world: MoverWorld
  #reader: PartitionReader | undefined
  #producer: Producer | undefined
  #incarnations = 0
  #transactions = 0
  #next: Offset
  /** It has fetched the records before this offset. */
  #readUpTo: Offset = 0
  #stopping = false
  /** Offsets that were committed, but perhaps not by everybody who has to know: until the next transaction begins. */
  #unsettled: Operation | undefined
  /** The last transaction whose commit got no response, until the group's offset has been fetched. */
  #inDoubt: string | undefined

  constructor(id: string, world: MoverWorld) {
    this.id = id
    this.group = `${id}-group`
    this.#world = world
    this.#next = world.input.from
  }

  async run(): Promise<void> {
    while (!this.#stopping) if (!(await this.#move())) await rest(AGAIN_MS)
  }

  stop(): void {
    this.#stopping = true
  }

  /** A producer with its transactional id: whoever had that before is fenced, and its open transaction aborted. */
  async successor(): Promise<Producer> {
    const producer = await this.#world.clients.transactional(this.id, TRANSACTION_TIMEOUT_MS)
    try {
      // The first transaction of a producer begins by asking for an epoch.
      await (await producer.transaction()).abort()
      return producer
    } catch (error) {
      void this.#world.clients.drop(producer)
      throw error
    }
  }

  /** From now on this one writes in its name. */
  async replaceBy(producer: Producer): Promise<void> {
    const before = this.#producer
    this.#producer = producer
    this.#incarnations++
    this.#settled()
    if (before) await this.#world.clients.drop(before)
  }

  /** Everything that it has done is decided, and known to everybody. False: not within this time. */
  async end(untilMs: number): Promise<boolean> {
    while (this.#world.now() < untilMs) {
      try {
        await this.replaceBy(await this.successor())
        await this.#fetchOffsetInDoubt()
        return true
      } catch {
        await rest(AGAIN_MS)
      }
    }
    return false
  }

  /** False: nothing came of it, for want of input or for an error. */
  async #move(): Promise<boolean> {
    const {clients, history, input, output, random} = this.#world
    const taken = await this.#taken()
    if (taken === 0) return false
    const aborts = random.below(ABORTS_EVERY) === 0
    const first = random.below(output.partitions)
    const written = Math.max(Math.min(2, output.partitions), random.below(output.partitions + 1))
    const partitions = Array.from({length: written}, (_, n) => (first + n) % output.partitions)
    const name = `${this.#world.tag}.${++this.#transactions}`
    const open: Open = {name, sends: new Map(), offsets: undefined}
    const comesTo = (call: TransactionCall): Promise<void> => this.#world.comesTo(call, this, partitions)
    let asked = false
    try {
      await comesTo('begin')
      if (!this.#producer) await this.replaceBy(await this.successor())
      // Its new epoch may have come so late that everything has been read back meanwhile.
      if (this.#stopping) return false
      const producer = this.#producer as Producer
      const transaction = await producer.transaction()
      const records = partitions.map(partition => ({partition, value: valueIn(partition, {value: name})}))
      // Two requests to one partition, so that a tear or a reordering within a partition can show.
      records.splice(1, 0, {partition: first, value: `${records[0].value}.2`})
      for (const {partition, value} of records) {
        if (open.sends.size > 0) await comesTo('send')
        const what = {process: this.#process, topic: output.topic, partition, value, transaction: name} as const
        const send = history.invoke({...what, do: 'send', acks: -1, idempotent: true})
        open.sends.set(send, undefined)
        const [response] = await transaction.send({topic: output.topic, messages: [{value, partition}]})
        open.sends.set(send, Number(response.baseOffset))
        this.#settled()
      }
      await comesTo('sendOffsets')
      const {partition, topic} = input
      const offset = this.#next + taken
      const {group} = this
      const what = {process: this.#process, topic, partition, group, offset, transaction: name} as const
      open.offsets = history.invoke({...what, do: 'commit'})
      const topics = [{topic, partitions: [{partition, offset: String(offset)}]}]
      await transaction.sendOffsets({consumerGroupId: group, topics})
      // The coordinator has just replicated a later write, and this transaction has not replaced the offset yet.
      await this.#fetchOffsetInDoubt()
      const commits = (await this.#world.keepOpen()).mustCommit || !aborts
      await comesTo(commits ? 'commit' : 'abort')
      if (commits) {
        asked = true
        for (const o of [...open.sends.keys(), open.offsets]) history.commitAsked(o)
        await transaction.commit()
        this.#committed(open)
        this.#next = offset
      } else {
        await transaction.abort()
        this.#over(open, 'fail', 'aborted')
        this.#world.over(this, false)
      }
      return true
    } catch (thrown) {
      // Only before a commit is asked for it is sure that none comes.
      const {error} = classifyFailure(thrown)
      if (asked) this.#inDoubt = name
      this.#over(open, asked ? 'info' : 'fail', error)
      this.#world.over(this, false, error)
      // The number of its next batch may be one that the broker has seen: a new epoch begins anew.
      if (this.#producer) void clients.drop(this.#producer)
      this.#producer = undefined
      return false
    }
  }

  async #fetchOffsetInDoubt(): Promise<void> {
    const transaction = this.#inDoubt
    this.#inDoubt = undefined
    if (transaction !== undefined) await this.#world.fetchOffset(transaction)
  }

  get #process(): string {
    return `${this.id}.${this.#incarnations}`
  }

  /** How many of the records that come next it takes; 0 when there are none yet. */
  async #taken(): Promise<number> {
    const {clients, input, random} = this.#world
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
    const {history} = this.#world
    for (const [send, offset] of sends) history.acknowledged(send, offset)
    this.#unsettled = offsets
    this.#world.over(this, true)
  }

  #over({sends, offsets}: Open, result: 'fail' | 'info', error: string): void {
    const {history} = this.#world
    for (const o of [...sends.keys(), ...(offsets ? [offsets] : [])]) history.ended(o, result, error)
  }

  /**
   * A commit is answered when it is decided: a group may learn of its offsets a little later, but before the next
   * transaction of this producer begins.
   */
  #settled(): void {
    if (this.#unsettled) this.#world.history.done(this.#unsettled)
    this.#unsettled = undefined
  }
}
