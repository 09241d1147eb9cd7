import {ChronikError, EXIT, messageOf} from '../../base/errors.ts'
import type {GroupName, NodeId, Offset} from '../../base/ids.ts'
import {SeededRandom} from '../../base/random.ts'
import type {Access} from '../../io/node/client-ports.ts'
import type {Address} from '../../io/ports.ts'
import type {Operation, WindowRecord} from '../../judge/evidence.ts'
import {readHistory} from '../../judge/history.ts'
import {Crowd, type CrowdWorld} from '../../workload/background/background.ts'
import type {Deed, History, Load, LoadSpec, NodeHandle, TransactionCall, TransactionHeld} from './api.ts'
import {labHistory} from './history-verdict.ts'
import {ClusterUnusable, whyNoWrites} from './unusable.ts'
import type {WaitLimits} from './wait-limits.ts'
import type {LoadReport} from '../run/host-protocol.ts'
import {after} from '../../workload/after.ts'
import {begun} from '../../workload/begun.ts'
import {classifyFailure} from '../../workload/clients/classify.ts'
import {drain} from '../../workload/drain.ts'
import {LoadGroup} from '../../workload/groups/group.ts'
import type {HistoryFile} from '../../workload/history-file.ts'
import {KafkaClients, type PartitionReader} from '../../workload/clients/kafkajs.ts'
import type {LoadProducer} from '../../workload/clients/driver.ts'
import {OneNodeReader} from '../../workload/clients/node-reader.ts'
import {kafkajsProducer, secondClient} from '../../workload/clients/producers.ts'
import {rest} from '../../workload/rest.ts'
import {TableLoad} from '../../workload/compaction.ts'
import {TransactionalLoad} from '../../workload/transactions/transactions.ts'

/** No client of the load was served, or its topic could not be created. */
export class LoadNotBegun extends ChronikError {
  constructor(cause: unknown) {
    super('CHRONIK_LOAD_NOT_BEGUN', EXIT.unknown, `the load could not begin: ${messageOf(cause)}`, {cause})
  }
}

const DEFAULT_RATE = 600
const DRAIN_WITHIN_MS = 8_000
const CLOSE_WITHIN_MS = 2_000
const STOP_WITHIN_MS = 5_000
/** A cluster is unusable if it acknowledges no write to a partition for this long, before any fault. */
const UNUSABLE_AFTER_MS = 5_000

const CROWD_CHECKS: History['crowdChecks'] = ['group-offsets-kept', 'topics-as-ordered']

export interface LoadWorld {
  history: HistoryFile
  /** Appears in every value, so that values of two runs never meet. */
  tag: string
  rate: number | undefined
  seed: number
  /** A new leader may take so long, ms. */
  patienceMs: number
  now(): number
  bootstrap(): readonly string[]
  access: Access
  /** Where a node takes clients. */
  addressOf(node: NodeId): Address
  replicas(): number
  /** Told before a topic is created. */
  creates(topic: string): void
  /** Half of the plain producers are of the second client library. */
  secondClient: boolean
  signal: AbortSignal
  /** Where a load may have a crowd: what that needs. Else why it may not. */
  crowd: Pick<CrowdWorld, 'topics' | 'addresses' | 'askTopics'> | {whyNot: string}
  window(w: WindowRecord): void
  waits: WaitLimits
  /** Has the lab injected a fault yet? */
  wasDisturbed(): boolean
  isTopicMissing(topic: string): Promise<boolean>
  /** Copies the disks of the nodes as evidence. */
  search(): void
}

/** Which producers a partition has; the first says what counts as acknowledged. */
const PRODUCERS: Record<NonNullable<LoadSpec['acks']>, ReadonlyArray<{acks: -1 | 0 | 1; idempotent: boolean}>> = {
  all: [
    {acks: -1, idempotent: true},
    {acks: -1, idempotent: false},
  ],
  '1': [{acks: 1, idempotent: false}],
  '0': [{acks: 0, idempotent: false}],
  mixed: [
    {acks: -1, idempotent: true},
    {acks: -1, idempotent: false},
    {acks: 1, idempotent: false},
    {acks: 0, idempotent: false},
  ],
}

/** One producer and the partition that it writes to. */
interface Lane {
  name: string
  partition: number
  acks: -1 | 0 | 1
  idempotent: boolean
  /** What it gets acknowledged counts for windows. */
  counts: boolean
  /** Makes one, also in the place of one that is lost. */
  make(): Promise<LoadProducer>
  producer: LoadProducer
}

/**
 * A steady load: one idempotent and one plain producer a partition, each writing one record after another; and a reader
 * a partition. Half of the plain producers are of another client library than everything else.
 */
export class SteadyLoad implements Load {
  readonly #world: LoadWorld
  #clients: KafkaClients | undefined
  #topic = ''
  /** The topic was there before: it stays, and what it held then is neither read nor judged. */
  #found = false
  /** Where the load begins in each partition. */
  readonly #begins: Offset[] = []
  #partitions = 3
  #replicas = 3
  #rate = DEFAULT_RATE
  #tried = 0
  #awaitsAcks = false
  #stopping = false
  #workers: Array<Promise<void>> = []
  #sequence = 0
  readonly #acknowledgedOn: number[] = []
  readonly #groups: LoadGroup[] = []
  #transactions: TransactionalLoad | undefined
  #table: TableLoad | undefined
  #crowd: Crowd | undefined
  readonly #nodeReaders: OneNodeReader[] = []
  /** Producers of the second library that are open. */
  readonly #seconds = new Set<LoadProducer>()
  readonly #waiting = new Set<() => void>()

  constructor(world: LoadWorld) {
    this.#world = world
  }

  get started(): boolean {
    return this.#clients !== undefined
  }

  get whyNoCrowd(): string | undefined {
    const {crowd} = this.#world
    return 'whyNot' in crowd ? crowd.whyNot : undefined
  }

  group(partition = 0): GroupName {
    return `${this.#topic}/${partition}`
  }

  get replicas(): number {
    return Math.min(this.#replicas, this.#world.replicas())
  }

  async start(spec: LoadSpec = {}): Promise<void> {
    if (this.#clients) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'load.start was called twice')
    this.#topic = spec.topic ?? `verify-${this.#world.tag}`
    this.#partitions = spec.partitions ?? 3
    this.#awaitsAcks = spec.acks !== '0'
    this.#replicas = spec.replicas ?? 3
    this.#rate = this.#world.rate ?? spec.rate ?? DEFAULT_RATE
    const clients = new KafkaClients(() => this.#world.bootstrap(), this.#world.access)
    this.#clients = clients
    try {
      await Promise.all([this.#begin(clients, spec), spec.crowd && this.#gather(clients)])
    } catch (error) {
      throw error instanceof ChronikError && error.code !== 'CHRONIK_NO_LEADER' ? error : new LoadNotBegun(error)
    }
  }

  async #begin(clients: KafkaClients, spec: LoadSpec): Promise<void> {
    for (let p = 0; p < this.#partitions; p++) this.#acknowledgedOn[p] = 0
    this.#world.creates(this.#topic)
    this.#found = !(await clients.createTopic(this.#topic, this.#partitions, this.replicas))
    const producers: Lane[] = []
    const readers: Array<{name: string; partition: number; reader: PartitionReader}> = []
    const kinds = Array.from({length: spec.producers ?? 1}, () => PRODUCERS[spec.acks ?? 'all'])
      .flat()
      .filter(kind => kind.idempotent || !spec.idempotent)
    await Promise.all(
      Array.from({length: this.#partitions}, (_, partition) => [
        ...kinds.map(async ({acks, idempotent}, i) => {
          const second = !idempotent && this.#world.secondClient && (partition + i) % 2 === 1
          const name = `${idempotent ? 'idempotent' : second ? 'other' : 'plain'}-${partition}-${i}`
          const make = (): Promise<LoadProducer> =>
            second ? this.#second(clients, name) : kafkajsProducer(clients, name, idempotent)
          const counts = acks !== 0 && acks === kinds[0].acks
          producers.push({name, partition, acks, idempotent, counts, make, producer: await begun(make)})
        }),
        (async () => {
          const name = `reader-${partition}`
          const reader = await begun(() => clients.reader(name))
          this.#begins[partition] = this.#found ? await reader.logEnd(this.#topic, partition) : 0
          readers.push({name, partition, reader})
        })(),
      ]).flat(),
    )
    const world = {history: this.#world.history, clients, now: () => this.#world.now(), topic: this.#topic}
    // A group of an earlier load may have committed offsets of the same topic.
    const own = this.#found ? `${this.#topic}-${this.#world.tag}` : this.#topic
    for (let n = 0; n < (spec.groups ?? 0); n++)
      this.#groups.push(
        new LoadGroup(`${own}-group-${n}`, {...world, partitions: this.#partitions, fromBeginning: !this.#found}),
      )
    await Promise.all([
      ...this.#groups.map(group => group.start()),
      spec.transactions && this.#transact(clients, spec.transactions, spec.transactionOpenMs ?? 0),
    ])
    for (const [i, p] of producers.entries()) this.#workers.push(this.#produce(p, producers.length, i))
    for (const r of readers) this.#workers.push(this.#read(r))
    if (spec.keys) await this.#compact(clients, spec.keys)
  }

  /** What is written in transactions has a topic of its own: it always begins with this load. */
  async #transact(clients: KafkaClients, movers: number, openMs: number): Promise<void> {
    const {creates, history, isTopicMissing, now, patienceMs, seed, signal, tag, waits} = this.#world
    const topic = `${this.#topic}-moved-${tag}`
    creates(topic)
    await begun(() => clients.createTopic(topic, this.#partitions, this.replicas))
    this.#transactions = new TransactionalLoad({
      history,
      clients,
      now: () => now(),
      signal,
      tag,
      seed,
      patienceMs,
      openMs,
      isTopicMissing,
      waits,
      input: {topic: this.#topic, begins: this.#begins},
      output: {topic, partitions: this.#partitions},
    })
    await this.#transactions.start(movers)
  }

  async #compact(clients: KafkaClients, keys: number): Promise<void> {
    const {creates, history, isTopicMissing, now, seed, signal, tag} = this.#world
    const topic = `${this.#topic}-table-${tag}`
    creates(topic)
    const random = new SeededRandom(`${seed} keys`)
    const world = {
      history,
      clients,
      now: () => now(),
      signal,
      isTopicMissing,
      random,
      tag,
      topic,
      replicas: this.replicas,
    }
    this.#table = new TableLoad(world)
    await this.#table.start(keys)
  }

  async #gather(clients: KafkaClients): Promise<void> {
    const {crowd: place, ...world} = this.#world
    if ('whyNot' in place) return
    this.#crowd = new Crowd({...world, ...place, clients, replicas: this.replicas})
    await this.#crowd.start()
  }

  async after(deed: Deed, run: (by: NodeId) => Promise<unknown>, o: {withinMs: number}): Promise<boolean> {
    if (this.#crowd) return this.#crowd.after(deed, run, o.withinMs)
    const why = this.whyNoCrowd ?? 'load.start({crowd: true})'
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, `the load has no crowd: ${why}`)
  }

  table(): GroupName {
    if (this.#table) return this.#table.group
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'the load has no compacted topic: load.start({keys: 8})')
  }

  async coordinator(): Promise<NodeId> {
    const [group] = this.#groups
    const clients = this.#clients
    if (group && clients) return begun(() => clients.coordinatorOf('group', group.name))
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'the load has no consumer group: load.start({groups: 1})')
  }

  #transactional(): TransactionalLoad {
    if (this.#transactions) return this.#transactions
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'the load has no transactions: load.start({transactions: 1})')
  }

  async before(
    call: TransactionCall,
    run: (at: TransactionHeld) => Promise<unknown>,
    o: {withinMs: number},
  ): Promise<boolean> {
    return this.#transactional().before(call, run, o)
  }

  async fence(o: {withinMs: number}): Promise<string | undefined> {
    return this.#transactional().fence(o)
  }

  async leaveOpen(): Promise<boolean> {
    return this.#transactional().leaveOpen()
  }

  async committed(n: number, o: {withinMs: number}): Promise<number> {
    const transactions = this.#transactional()
    return this.#world.waits.wait(
      o.withinMs,
      withinMs => transactions.committed(n, {withinMs}),
      seen => seen >= n,
    )
  }

  async #second(clients: KafkaClients, name: string): Promise<LoadProducer> {
    const {secondProducer} = await secondClient()
    const producer = secondProducer(name, clients.bootstrap(), this.#world.access)
    this.#seconds.add(producer)
    return producer
  }

  async acknowledged(n: number, o: {withinMs: number; what?: string}): Promise<number> {
    const fromMs = this.#world.now()
    const before = [...this.#acknowledgedOn]
    const seen = (): number => this.#acknowledgedOn.reduce((sum, have, p) => sum + have - before[p], 0)
    const enough = (): boolean => seen() >= n && this.#acknowledgedOn.every((have, p) => have > before[p])
    const {history, signal, waits} = this.#world
    const limitMs = await waits.wait(o.withinMs, ms => this.#waitFor(enough, ms).then(() => ms), enough)
    // Enough in number, and one partition without any: that is not enough.
    const acknowledged = enough() ? seen() : Math.min(seen(), n - 1)
    const idle = this.#acknowledgedOn.flatMap((have, p) => (have > before[p] ? [] : `${this.#topic}/${p}`))
    const unserved = this.#acknowledgedOn.flatMap((have, p) => (have > 0 ? [] : this.group(p)))
    const isUnserved = this.#awaitsAcks && unserved.length > 0 && this.#world.now() - fromMs >= UNUSABLE_AFTER_MS
    if (isUnserved && !this.#world.wasDisturbed() && !signal.aborted)
      throw new ClusterUnusable(whyNoWrites(history.operations, unserved))
    const window: WindowRecord = {
      what: o.what ?? 'in the window',
      fromMs,
      toMs: this.#world.now(),
      acknowledged,
      wanted: n,
    }
    if (limitMs < o.withinMs) window.shortened = true
    this.#world.window(acknowledged < seen() ? {...window, idle} : window)
    return acknowledged
  }

  /** Opened and asked once: what it is asked later is at the node as soon as it is sent. */
  async readerOf(node: NodeHandle, partition = 0): Promise<OneNodeReader> {
    const {access, history} = this.#world
    const name = `reader-${partition}-of-n${node.id}-${this.#nodeReaders.length}`
    const what = {history, topic: this.#topic, partition, from: this.#begins[partition] ?? 0, access}
    const reader = new OneNodeReader(name, this.#world.addressOf(node.id), what)
    this.#nodeReaders.push(reader)
    await reader.read({withinMs: 5_000})
    return reader
  }

  async tried(n: number, o: {withinMs: number}): Promise<number> {
    const before = this.#tried
    await this.#waitFor(() => this.#tried - before >= n, o.withinMs)
    return this.#tried - before
  }

  stoodMs(sinceMs: number): number | undefined {
    const first: Array<number | undefined> = this.#acknowledgedOn.map(() => undefined)
    for (const o of this.#world.history.operations)
      if (
        o.do === 'send' &&
        o.result === 'ok' &&
        o.endedAtMs !== undefined &&
        o.endedAtMs > sinceMs &&
        o.topic === this.#topic
      )
        first[o.partition] = Math.min(first[o.partition] ?? Number.POSITIVE_INFINITY, o.endedAtMs)
    let longest = 0
    for (const at of first) {
      if (at === undefined) return undefined
      longest = Math.max(longest, at - sinceMs)
    }
    return longest
  }

  async stopSteady(): Promise<void> {
    this.#stopping = true
    this.#wake()
    await Promise.race([Promise.all(this.#workers), after(this.#world.waits.forCleanup(STOP_WITHIN_MS))])
  }

  async stop(o?: {withinMs: number}): Promise<History> {
    const {history, patienceMs, waits} = this.#world
    const withinMs = waits.forFinalRead(o?.withinMs ?? Math.max(DRAIN_WITHIN_MS, patienceMs))
    const endMs = waits.forCleanup(withinMs)
    this.#stopping = true
    await Promise.all([this.#transactions?.end(), this.#table?.end(endMs), this.#crowd?.end(endMs)])
    await this.stopSteady()
    history.giveUp()
    if (this.#clients) {
      const read = Promise.all([
        ...this.#acknowledgedOn.map((_, partition) => this.#drain(partition, withinMs)),
        ...this.#groups.map(group => group.stop(withinMs)),
        this.#transactions?.drain(o?.withinMs),
        this.#crowd?.drain(withinMs),
        this.#table?.drain(withinMs),
      ])
      // A request to a stalled cluster may take longer than the whole final read is given.
      await (waits.isStalled ? Promise.race([read, after(withinMs + endMs)]) : read)
      const lost = readHistory(history.operations).anomalies.filter(a => a.lost?.acknowledged)
      if (lost.some(a => history.operations[a.operations[0] - 1].acks !== 1)) this.#world.search()
      await this.#closeAll()
    }
    return {...labHistory(this.#topic, history.operations), crowdChecks: this.#crowd ? CROWD_CHECKS : []}
  }

  /** Ends the clients without reading back: the run is over. */
  async abandon(): Promise<void> {
    this.#stopping = true
    await this.#closeAll()
  }

  report(): LoadReport | undefined {
    if (!this.#clients) return undefined
    const {operations} = this.#world.history
    const reading = readHistory(operations)
    const sends = operations.filter(o => o.do === 'send')
    return {
      topic: this.#topic,
      rate: this.#rate,
      ...measuredRate(sends),
      sent: sends.length,
      acknowledged: reading.acknowledged,
      failed: reading.failed,
      undecided: reading.undecided,
      readBack: reading.readBack,
    }
  }

  async #closeAll(): Promise<void> {
    for (const reader of this.#nodeReaders) reader.close()
    this.#crowd?.close()
    // A client whose node does not answer may take long to close.
    const closed = Promise.all([this.#clients?.closeAll(), ...[...this.#seconds].map(producer => producer.close())])
    await Promise.race([closed, after(this.#world.waits.forCleanup(CLOSE_WITHIN_MS))])
    this.#seconds.clear()
  }

  async #produce(p: Lane, producers: number, place: number): Promise<void> {
    const {history, now} = this.#world
    const everyMs = (1_000 * producers) / this.#rate
    let producer: LoadProducer | undefined = p.producer
    let life = 1
    let next = now() + (everyMs * place) / producers
    while (!this.#stopping) {
      const wait = next - now()
      if (wait > 0) await after(wait)
      if (this.#stopping) break
      next = Math.max(now(), next + everyMs)
      if (!producer) {
        producer = await p.make().catch(() => undefined)
        if (!producer) await rest(20)
        continue
      }
      const value = `${this.#world.tag}.${p.idempotent ? 'i' : 'p'}${p.partition}.${++this.#sequence}`
      const operation = history.invoke({
        process: `${p.name}.${life}`,
        do: 'send',
        topic: this.#topic,
        partition: p.partition,
        value,
        acks: p.acks,
        idempotent: p.idempotent,
      })
      if (p.acks === -1) this.#tried++
      this.#wake()
      try {
        const offset = await producer.send({topic: this.#topic, partition: p.partition, value, acks: p.acks})
        history.acknowledged(operation, offset)
        if (p.counts) this.#acknowledgedOn[p.partition]++
        this.#wake()
      } catch (thrown) {
        const {result, error} = classifyFailure(thrown, producer.triesAgain)
        history.ended(operation, result, error)
        // A process that does not know what became of its write is over: its successor makes a new history.
        if (result === 'info') life++
        if (result === 'info' && !producer.asksAgain(error)) {
          this.#seconds.delete(producer)
          await producer.close()
          producer = undefined
        }
        next = now() + 20
      }
    }
  }

  /** Follows one partition from where the load began: what it was shown before a crash has to be there after it. */
  async #read(r: {name: string; partition: number; reader: PartitionReader}): Promise<void> {
    let from = this.#begins[r.partition]
    while (!this.#stopping) {
      const operation = this.#world.history.invoke({
        process: r.name,
        do: 'read',
        topic: this.#topic,
        partition: r.partition,
        from,
      })
      try {
        const {records, highWatermark} = await r.reader.fetch(this.#topic, r.partition, from, 100)
        this.#world.history.read(operation, records, highWatermark)
        if (records.length > 0) from = records[records.length - 1].offset + 1
        // Many small answers cost more than they show.
        await rest(40)
      } catch (thrown) {
        this.#world.history.ended(operation, 'info', classifyFailure(thrown).error)
        await rest(30)
      }
    }
  }

  /** Everything that the load may have written to one partition, up to the high watermark. */
  #drain(partition: number, withinMs: number): Promise<void> {
    const world = {...this.#world, clients: this.#clients as KafkaClients}
    const place = {topic: this.#topic, partition, from: this.#begins[partition] ?? 0}
    return drain(world, place, {withinMs})
  }

  async #waitFor(done: () => boolean, withinMs: number): Promise<void> {
    if (done()) return
    await new Promise<void>(resolve => {
      const end = (): void => {
        clearTimeout(timer)
        this.#waiting.delete(look)
        this.#world.signal.removeEventListener('abort', end)
        resolve()
      }
      const look = (): void => {
        if (done() || this.#stopping) end()
      }
      // The clock of the run may go slower than that of timers.
      const untilMs = this.#world.now() + withinMs
      const late = (): void => {
        const leftMs = untilMs - this.#world.now()
        if (leftMs <= 0) end()
        else timer = setTimeout(late, leftMs)
      }
      let timer = setTimeout(late, withinMs)
      this.#waiting.add(look)
      this.#world.signal.addEventListener('abort', end, {once: true})
    })
  }

  #wake(): void {
    for (const look of [...this.#waiting]) look()
  }
}

function measuredRate(sends: readonly Operation[]): {sentPerSecond?: number} {
  const ms = sends.length < 2 ? 0 : sends[sends.length - 1].invokedAtMs - sends[0].invokedAtMs
  return ms > 0 ? {sentPerSecond: Math.round(((sends.length - 1) * 1_000) / ms)} : {}
}
