import type {GroupName, Offset} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {SeededRandom} from '../../base/random.ts'
import {LEFT_OPEN_MS, valueIn} from '../../checks/transactions.ts'
import {after} from '../after.ts'
import {classifyFailure} from '../clients/classify.ts'
import type {KafkaDriver} from '../clients/kafka-driver.ts'
import type {PartitionReader} from '../clients/kafkajs.ts'
import {connectWithRetry} from '../connect-with-retry.ts'
import {type DrainContext, drain} from '../drain.ts'
import {GroupOffsetReader} from '../groups/offset-reader.ts'
import {untilAborted, type Workload} from '../workload.ts'
import type {TransactionCall, TransactionHeld} from './calls.ts'
import {Processor, TRANSACTION_TIMEOUT_MS} from './processor.ts'

const READ_EVERY_MS = 40
/** A broker responds as soon as a record is visible, so a long wait hides nothing. */
const READ_WAIT_MS = 500
const RETRY_MS = 30

export interface TransactionsContext extends DrainContext<KafkaDriver> {
  /** Shortens time limits in a run that has already failed. */
  waits: {readonly hasFailed: boolean; forCleanup(ms: number): number; forFinalRead(ms: number): number}
  /** The number of transactional producers. */
  processors: number
  tag: string
  seed: number
  /** The time limit for a failover. */
  failoverTimeoutMs: number
  /** How long each transaction stays open, unless the lab is waiting for it to end. */
  openMs: number
  /** The input topic, and the start offset of each partition. */
  input: {topic: string; begins: readonly Offset[]}
  /** The output topic. */
  output: {topic: string; partitions: number; replicas: number}
}

interface Follower {
  name: string
  partition: number
  committed: boolean
  reader: PartitionReader
}

interface Hold {
  call: TransactionCall
  run(processor: Processor, partitions: readonly number[]): Promise<void>
}

/** Transactional processors, each with its own part of the input, and two readers per output partition. */
export class TransactionWorkload implements Workload {
  readonly #context: TransactionsContext
  readonly #processors: Processor[] = []
  readonly #offsetReaders: GroupOffsetReader[] = []
  readonly #holds: Hold[] = []
  readonly #watching = new Set<(processor: Processor, committed: boolean, error?: string) => void>()
  #processing: Array<Promise<void>> = []
  #followers: Follower[] = []
  #stopping = false
  /** Aborted while the lab waits for the end of a transaction. */
  #hurry = new AbortController()
  #left = 0
  /** How long a transaction may stay open after the workload ends, until its coordinator aborts it. */
  #openAfterEndMs = LEFT_OPEN_MS
  /** When all abandoned transactions will have timed out. */
  #leftOpenUntilWallMs = 0
  #beganMs = 0

  constructor(context: TransactionsContext) {
    this.#context = context
  }

  async setup(): Promise<void> {
    const {clients, history, input, processors, output, seed, tag} = this.#context
    await connectWithRetry(() => clients.createTopic(output.topic, output.partitions, output.replicas))
    this.#beganMs = performance.now()
    for (let n = 0; n < processors; n++) {
      const partition = n % input.begins.length
      const processor = new Processor(`${output.topic}-${n}`, {
        history,
        clients,
        keepOpen: () => this.#keepOpen(),
        tag: `${tag}.t${n}`,
        random: new SeededRandom(`${seed} ${n}`),
        input: {topic: input.topic, partition, from: input.begins[partition]},
        output,
        beforeCall: (call, processor, partitions) => this.#beforeCall(call, processor, partitions),
        fetchOffset: transaction => this.#offsetReaders[n].askAfter(transaction),
        over: (...what) => {
          for (const watch of [...this.#watching]) watch(...what)
        },
      })
      this.#processors.push(processor)
      const context = {history, clients, topic: input.topic, partitions: [partition]}
      this.#offsetReaders.push(new GroupOffsetReader(processor.group, context))
    }
    const partitions = Array.from({length: output.partitions}, (_, partition) => partition)
    this.#followers = await Promise.all(
      partitions.flatMap(partition =>
        [true, false].map(async committed => {
          const name = `${committed ? 'committed' : 'uncommitted'}-${partition}`
          return {name, partition, committed, reader: await connectWithRetry(() => clients.reader(name))}
        }),
      ),
    )
  }

  async run(stop: AbortSignal): Promise<void> {
    for (const follower of this.#followers) void this.#read(follower)
    this.#processing = this.#processors.map(processor => processor.run())
    for (const offsetReader of this.#offsetReaders) offsetReader.start()
    await untilAborted(stop)
    if (!this.#stopping) await this.#end()
  }

  close(): void {
    this.#stopping = true
    for (const processor of this.#processors) processor.stop()
  }

  /** Suspends the next transaction at this call until `run` has finished. */
  before(
    call: TransactionCall,
    run: (at: TransactionHeld) => Promise<unknown>,
    o: {withinMs: number},
  ): Promise<boolean> {
    return this.#hold(call, o, async (processor, partitions) => {
      const [coordinator, groupCoordinator] = await Promise.all([
        this.#context.clients.coordinatorOf('transactions', processor.id),
        this.#context.clients.coordinatorOf('group', processor.group),
      ])
      await run({coordinator, groupCoordinator, writesTo: partitions.map(p => this.group(p))})
    })
  }

  /**
   * Starts a new producer with the transactional id of one that is about to commit. Returns the old producer's result:
   * `committed` or an error. Undefined if no transaction reached its commit in time.
   */
  async fence(o: {withinMs: number}): Promise<string | undefined> {
    let outcome: Promise<string> | undefined
    const done = await this.#hold('commit', o, async processor => {
      const newer = await processor.successor()
      outcome = new Promise(resolve => {
        const watch = (of: Processor, committed: boolean, error = 'aborted'): void => {
          if (of !== processor) return
          this.#watching.delete(watch)
          void this.#context.clients.drop(newer)
          resolve(committed ? 'committed' : error)
        }
        this.#watching.add(watch)
      })
    })
    return done ? outcome : undefined
  }

  /** Writes to every partition in a transaction, then abandons it. Returns false on failure. */
  async leaveOpen(): Promise<boolean> {
    const {clients, history, output} = this.#context
    const n = ++this.#left
    const name = `${this.#context.tag}.left.${n}`
    const id = `${output.topic}-left-${n}`
    // Waits for a CPU extend the lab's limits, but not the coordinator's.
    const slower = (performance.now() - this.#beganMs) / timeoutClock.countedSince(this.#beganMs)
    const timeoutMs = Math.round(LEFT_OPEN_MS * Math.max(1, slower))
    const producer = await clients.transactional(id, timeoutMs)
    let written = 0
    try {
      const transaction = await producer.transaction()
      for (let partition = 0; partition < output.partitions; partition++) {
        const value = valueIn(partition, {value: name})
        const what = {topic: output.topic, partition, value, transaction: name} as const
        const send = history.invoke({...what, process: id, do: 'send', acks: -1, idempotent: true})
        try {
          await transaction.send({topic: output.topic, messages: [{value, partition}]})
          written++
        } finally {
          history.ended(send, 'fail', 'never committed')
        }
      }
    } catch {
      // The return value reports the failure.
    } finally {
      this.#leftOpenUntilWallMs = Math.max(this.#leftOpenUntilWallMs, performance.now() + timeoutMs)
      await clients.drop(producer)
    }
    return written === output.partitions
  }

  /** Waits until `n` more transactions are committed. Returns the number seen in time. */
  async committed(n: number, {withinMs}: {withinMs: number}): Promise<number> {
    let seen = 0
    const {signal} = this.#context
    const timeout = timeoutClock.start(withinMs)
    const enough = new AbortController()
    const watch = (_: Processor, committed: boolean): void => {
      if (committed && ++seen >= n) enough.abort()
    }
    this.#watching.add(watch)
    this.#hurry.abort()
    while (seen < n && !timeout.isOver && !signal.aborted) await after(RETRY_MS, enough.signal)
    this.#hurry = new AbortController()
    this.#watching.delete(watch)
    return seen
  }

  group(partition: number): GroupName {
    return `${this.#context.output.topic}/${partition}`
  }

  /** Ends the transactions in progress. */
  async #end(): Promise<void> {
    const {waits} = this.#context
    const failoverTimeoutMs = waits.forCleanup(this.#context.failoverTimeoutMs)
    for (const processor of this.#processors) processor.stop()
    this.#hurry.abort()
    this.#holds.length = 0
    await Promise.race([Promise.all(this.#processing), after(failoverTimeoutMs)])
    const timeout = timeoutClock.start(failoverTimeoutMs)
    const ending = Promise.all(this.#processors.map(processor => processor.end(timeout)))
    // One kafkajs attempt can take minutes.
    const ended = await (waits.hasFailed ? Promise.race([ending, after(failoverTimeoutMs)]) : ending)
    if (!ended || ended.includes(false)) this.#openAfterEndMs = TRANSACTION_TIMEOUT_MS
    this.#stopping = true
  }

  /** Reads all committed records, and fetches the groups' offsets. */
  async finalRead(failoverTimeoutMs: number): Promise<void> {
    const context = this.#context
    const {output, signal, waits} = context
    // If the machine was busier then than now, such a timeout is longer than the final reads would wait.
    await after(this.#leftOpenUntilWallMs - performance.now(), signal)
    const limits = {withinMs: waits.forFinalRead(this.#openAfterEndMs + failoverTimeoutMs), committed: true} as const
    const timeout = timeoutClock.start(waits.forFinalRead(failoverTimeoutMs))
    await Promise.all([
      ...Array.from({length: output.partitions}, (_, partition) =>
        drain(context, {topic: output.topic, partition, from: 0}, limits),
      ),
      ...this.#offsetReaders.map(offsetReader => offsetReader.stop(timeout)),
    ])
  }

  async #keepOpen(): Promise<{mustCommit: boolean}> {
    if (this.#context.openMs === 0) return {mustCommit: false}
    const {signal} = this.#hurry
    await after(this.#context.openMs, signal)
    return {mustCommit: signal.aborted}
  }

  async #beforeCall(call: TransactionCall, processor: Processor, partitions: readonly number[]): Promise<void> {
    const at = this.#holds.findIndex(hold => hold.call === call)
    if (at >= 0) await this.#holds.splice(at, 1)[0].run(processor, partitions)
  }

  /** Returns false if no transaction reached this call in time. Rejects if `run` throws. */
  #hold(call: TransactionCall, {withinMs}: {withinMs: number}, run: Hold['run']): Promise<boolean> {
    return new Promise((resolve, reject) => {
      let began = false
      const hold: Hold = {
        call,
        run: (processor, partitions) => {
          began = true
          return run(processor, partitions).then(() => resolve(true), reject)
        },
      }
      this.#holds.push(hold)
      void this.#late(withinMs, () => began).then(() => {
        const at = this.#holds.indexOf(hold)
        if (at >= 0) this.#holds.splice(at, 1)
        if (!began) resolve(false)
      })
    })
  }

  async #late(withinMs: number, over: () => boolean): Promise<void> {
    const {signal} = this.#context
    const timeout = timeoutClock.start(withinMs)
    while (!over() && !timeout.isOver && !signal.aborted) await after(RETRY_MS)
  }

  async #read(r: Follower): Promise<void> {
    const {history, output} = this.#context
    const {committed, name, partition, reader} = r
    const {topic} = output
    let from = 0
    while (!this.#stopping) {
      const shows = committed ? {} : ({uncommitted: true} as const)
      const operation = history.invoke({process: name, do: 'read', topic, partition, from, ...shows})
      try {
        const response = await reader.fetch(topic, partition, from, READ_WAIT_MS, committed)
        const {highWatermark, lastStable, next, records} = response
        history.read(operation, records, highWatermark, {next, lastStable})
        from = next
        await after(READ_EVERY_MS)
      } catch (thrown) {
        history.ended(operation, 'info', classifyFailure(thrown).error)
        await after(RETRY_MS)
      }
    }
  }
}
