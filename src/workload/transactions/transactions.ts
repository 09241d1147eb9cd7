import {performance} from 'node:perf_hooks'
import type {GroupName, Offset} from '../../base/ids.ts'
import {SeededRandom} from '../../base/random.ts'
import {LEFT_OPEN_MS, valueIn} from '../../judge/transactions.ts'
import {after} from '../after.ts'
import {begun} from '../begun.ts'
import {classifyFailure} from '../clients/classify.ts'
import type {KafkaDriver} from '../clients/kafka-driver.ts'
import type {PartitionReader} from '../clients/kafkajs.ts'
import {type DrainWorld, drain} from '../drain.ts'
import {GroupOffsetReader} from '../groups/offset-reader.ts'
import {rest} from '../rest.ts'
import {untilAborted, type Workload} from '../workload.ts'
import type {TransactionCall, TransactionHeld} from './calls.ts'
import {Mover, TRANSACTION_TIMEOUT_MS} from './mover.ts'

const READ_EVERY_MS = 40
/** A broker answers as soon as it has a record to show, so a long wait hides nothing. */
const READ_WAIT_MS = 500
const AGAIN_MS = 30

export interface TransactionsWorld extends DrainWorld<KafkaDriver> {
  /** Shortens time limits in a run that has already failed. */
  waits: {readonly hasFailed: boolean; forCleanup(ms: number): number; forFinalRead(ms: number): number}
  /** The number of transactional producers. */
  movers: number
  tag: string
  seed: number
  /** A new leader may take so long. */
  failoverTimeoutMs: number
  /** Each transaction stays open so long before it ends, unless the lab waits for its end. */
  openMs: number
  /** What the movers read, and where each partition of it begins. */
  input: {topic: string; begins: readonly Offset[]}
  /** What they write. */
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
  run(mover: Mover, partitions: readonly number[]): Promise<void>
}

/** Movers, each with its own part of the input, and two readers a partition of what they write. */
export class TransactionWorkload implements Workload {
  readonly #world: TransactionsWorld
  readonly #movers: Mover[] = []
  readonly #offsetReaders: GroupOffsetReader[] = []
  readonly #holds: Hold[] = []
  readonly #watching = new Set<(mover: Mover, committed: boolean, error?: string) => void>()
  #moving: Array<Promise<void>> = []
  #followers: Follower[] = []
  #stopping = false
  /** Aborted while the lab waits for the end of a transaction. */
  #hurry = new AbortController()
  #left = 0
  /** So long a transaction may stay open after the end, until its coordinator aborts it. */
  #openAfterEndMs = LEFT_OPEN_MS
  /** When the timeouts of all transactions that were left open are over. */
  #leftOpenUntilWallMs = 0
  #began = {wallMs: 0, ms: 0}

  constructor(world: TransactionsWorld) {
    this.#world = world
  }

  async setup(): Promise<void> {
    const {clients, history, input, movers, now, output, seed, tag} = this.#world
    await begun(() => clients.createTopic(output.topic, output.partitions, output.replicas))
    this.#began = {wallMs: performance.now(), ms: now()}
    for (let n = 0; n < movers; n++) {
      const partition = n % input.begins.length
      const mover = new Mover(`${output.topic}-${n}`, {
        history,
        clients,
        now,
        keepOpen: () => this.#keepOpen(),
        tag: `${tag}.t${n}`,
        random: new SeededRandom(`${seed} ${n}`),
        input: {topic: input.topic, partition, from: input.begins[partition]},
        output,
        comesTo: (call, mover, partitions) => this.#comesTo(call, mover, partitions),
        fetchOffset: transaction => this.#offsetReaders[n].askAfter(transaction),
        over: (...what) => {
          for (const watch of [...this.#watching]) watch(...what)
        },
      })
      this.#movers.push(mover)
      const world = {history, clients, now, topic: input.topic, partitions: [partition]}
      this.#offsetReaders.push(new GroupOffsetReader(mover.group, world))
    }
    const partitions = Array.from({length: output.partitions}, (_, partition) => partition)
    this.#followers = await Promise.all(
      partitions.flatMap(partition =>
        [true, false].map(async committed => {
          const name = `${committed ? 'committed' : 'uncommitted'}-${partition}`
          return {name, partition, committed, reader: await begun(() => clients.reader(name))}
        }),
      ),
    )
  }

  async run(stop: AbortSignal): Promise<void> {
    for (const follower of this.#followers) void this.#read(follower)
    this.#moving = this.#movers.map(mover => mover.run())
    for (const asker of this.#offsetReaders) asker.start()
    await untilAborted(stop)
    if (!this.#stopping) await this.#end()
  }

  close(): void {
    this.#stopping = true
    for (const mover of this.#movers) mover.stop()
  }

  /** Holds the next transaction that comes to this call until `run` is over. */
  before(
    call: TransactionCall,
    run: (at: TransactionHeld) => Promise<unknown>,
    o: {withinMs: number},
  ): Promise<boolean> {
    return this.#hold(call, o, async (mover, partitions) => {
      const [coordinator, groupCoordinator] = await Promise.all([
        this.#world.clients.coordinatorOf('transactions', mover.id),
        this.#world.clients.coordinatorOf('group', mover.group),
      ])
      await run({coordinator, groupCoordinator, writesTo: partitions.map(p => this.group(p))})
    })
  }

  /**
   * Another producer begins with the transactional id of one that is about to commit. Gives what the older one is told
   * then: `committed`, or an error; undefined: it did not come to that in time.
   */
  async fence(o: {withinMs: number}): Promise<string | undefined> {
    let told: Promise<string> | undefined
    const done = await this.#hold('commit', o, async mover => {
      const newer = await mover.successor()
      told = new Promise(settle => {
        const watch = (of: Mover, committed: boolean, error = 'aborted'): void => {
          if (of !== mover) return
          this.#watching.delete(watch)
          void this.#world.clients.drop(newer)
          settle(committed ? 'committed' : error)
        }
        this.#watching.add(watch)
      })
    })
    return done ? told : undefined
  }

  /** A producer writes to every partition in a transaction, and is heard of no more. False: it could not. */
  async leaveOpen(): Promise<boolean> {
    const {clients, history, output} = this.#world
    const n = ++this.#left
    const name = `${this.#world.tag}.left.${n}`
    const id = `${output.topic}-left-${n}`
    // Its coordinator counts by the clock on the wall, the run by the time that the machine gives.
    const slower = (performance.now() - this.#began.wallMs) / (this.#world.now() - this.#began.ms)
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
      // Said by what it gives.
    } finally {
      this.#leftOpenUntilWallMs = Math.max(this.#leftOpenUntilWallMs, performance.now() + timeoutMs)
      await clients.drop(producer)
    }
    return written === output.partitions
  }

  /** Waits until so many more transactions are committed. Gives the number seen in time. */
  async committed(n: number, {withinMs}: {withinMs: number}): Promise<number> {
    let seen = 0
    const {now, signal} = this.#world
    const untilMs = now() + withinMs
    const enough = new AbortController()
    const watch = (_: Mover, committed: boolean): void => {
      if (committed && ++seen >= n) enough.abort()
    }
    this.#watching.add(watch)
    this.#hurry.abort()
    while (seen < n && now() < untilMs && !signal.aborted) await after(AGAIN_MS, enough.signal)
    this.#hurry = new AbortController()
    this.#watching.delete(watch)
    return seen
  }

  group(partition: number): GroupName {
    return `${this.#world.output.topic}/${partition}`
  }

  /** Ends what is under way. */
  async #end(): Promise<void> {
    const {now, waits} = this.#world
    const failoverTimeoutMs = waits.forCleanup(this.#world.failoverTimeoutMs)
    for (const mover of this.#movers) mover.stop()
    this.#hurry.abort()
    this.#holds.length = 0
    await Promise.race([Promise.all(this.#moving), after(failoverTimeoutMs)])
    const untilMs = now() + failoverTimeoutMs
    const ending = Promise.all(this.#movers.map(mover => mover.end(untilMs)))
    // One attempt of kafkajs may go on for minutes.
    const ended = await (waits.hasFailed ? Promise.race([ending, after(failoverTimeoutMs)]) : ending)
    if (!ended || ended.includes(false)) this.#openAfterEndMs = TRANSACTION_TIMEOUT_MS
    this.#stopping = true
  }

  /** Reads everything that is committed, and asks for the offsets of the groups. */
  async finalRead(failoverTimeoutMs: number): Promise<void> {
    const world = this.#world
    const {now, output, signal, waits} = world
    // A machine that was busier then than now has made such a timeout longer than the final reads wait.
    await after(this.#leftOpenUntilWallMs - performance.now(), signal)
    const limits = {withinMs: waits.forFinalRead(this.#openAfterEndMs + failoverTimeoutMs), committed: true} as const
    const untilMs = now() + waits.forFinalRead(failoverTimeoutMs)
    await Promise.all([
      ...Array.from({length: output.partitions}, (_, partition) =>
        drain(world, {topic: output.topic, partition, from: 0}, limits),
      ),
      ...this.#offsetReaders.map(asker => asker.stop(untilMs)),
    ])
  }

  async #keepOpen(): Promise<{mustCommit: boolean}> {
    if (this.#world.openMs === 0) return {mustCommit: false}
    const {signal} = this.#hurry
    await after(this.#world.openMs, signal)
    return {mustCommit: signal.aborted}
  }

  async #comesTo(call: TransactionCall, mover: Mover, partitions: readonly number[]): Promise<void> {
    const at = this.#holds.findIndex(hold => hold.call === call)
    if (at >= 0) await this.#holds.splice(at, 1)[0].run(mover, partitions)
  }

  /** False: no transaction came to this call in time. Rejects with what `run` throws. */
  #hold(call: TransactionCall, {withinMs}: {withinMs: number}, run: Hold['run']): Promise<boolean> {
    return new Promise((settle, refuse) => {
      let began = false
      const hold: Hold = {
        call,
        run: (mover, partitions) => {
          began = true
          return run(mover, partitions).then(() => settle(true), refuse)
        },
      }
      this.#holds.push(hold)
      void this.#late(withinMs, () => began).then(() => {
        const at = this.#holds.indexOf(hold)
        if (at >= 0) this.#holds.splice(at, 1)
        if (!began) settle(false)
      })
    })
  }

  async #late(withinMs: number, over: () => boolean): Promise<void> {
    const {now, signal} = this.#world
    const untilMs = now() + withinMs
    while (!over() && now() < untilMs && !signal.aborted) await after(AGAIN_MS)
  }

  async #read(r: Follower): Promise<void> {
    const {history, output} = this.#world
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
        await rest(READ_EVERY_MS)
      } catch (thrown) {
        history.ended(operation, 'info', classifyFailure(thrown).error)
        await rest(AGAIN_MS)
      }
    }
  }
}
