import {ChronikError, EXIT, messageOf} from '../base/errors.ts'
import type {GroupName, NodeId} from '../base/ids.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {SeededRandom} from '../base/random.ts'
import type {Check} from '../checks/check.ts'
import type {Call, FaultRecord, Operation, WindowRecord} from '../checks/evidence.ts'
import {readHistory} from '../checks/history.ts'
import {after} from '../workloads/after.ts'
import {type BackgroundContext, BackgroundWorkload, operationTypesOf} from '../workloads/background/background.ts'
import {type BasicSpec, BasicWorkload} from '../workloads/basic.ts'
import type {CallHistory} from '../workloads/calls/call-history.ts'
import type {DefinedWorkload, WorkloadEnvironment} from '../workloads/calls/defined-workload.ts'
import {checkOf} from '../workloads/calls/workload-check.ts'
import type {LogDriver} from '../workloads/clients/driver.ts'
import {KafkaDriver} from '../workloads/clients/kafka-driver.ts'
import {OneNodeReader} from '../workloads/clients/node-reader.ts'
import {CompactionWorkload} from '../workloads/compaction.ts'
import {ElectionPace} from '../workloads/election-pace.ts'
import {useKeysOnEveryNode} from '../workloads/every-node/keys.ts'
import {EveryNodeLog} from '../workloads/every-node/log.ts'
import type {EveryNode} from '../workloads/every-node/pace.ts'
import {GroupWorkload} from '../workloads/groups/group.ts'
import type {Context as KvContext} from '../workloads/kv/bucket.ts'
import type {Recorder} from '../workloads/recorder.ts'
import type {Unsupported, WorkloadFeature} from '../workloads/support.ts'
import type {Throttle} from '../workloads/throttle.ts'
import {TransactionWorkload} from '../workloads/transactions/transactions.ts'
import {Workloads} from '../workloads/workload.ts'
import type {History, Load, LoadSpec, NodeHandle, OperationType, TransactionCall, TransactionHeld} from './api.ts'
import type {LabClients} from './clients.ts'
import {lacks} from './evidence/lacking.ts'
import {labHistory} from './history-verdict.ts'
import type {LoadReport} from './results.ts'
import {ClusterUnusable, whyNoWrites} from './unusable.ts'
import type {Limit, WaitLimits} from './wait-limits.ts'
import {definedWorkloads} from './workloads.ts'
import {writesBlockedMs} from './writes-blocked.ts'

/** No client of the load was served, or its topic could not be created. */
export class LoadNotStarted extends ChronikError {
  constructor(cause: unknown) {
    super('CHRONIK_LOAD_NOT_BEGUN', EXIT.unknown, `the load could not begin: ${messageOf(cause)}`, {cause})
  }
}

const DEFAULT_RATE = 600
/** Without a log, the final read needs a request for each value. */
const SET_RATE_MAX = 60
const DRAIN_WITHIN_MS = 8_000
const CLOSE_WITHIN_MS = 2_000
const STOP_WITHIN_MS = 5_000
const POLL_MS = 250
/** A cluster is unusable if it acknowledges no write to a partition for this long, before any fault. */
const UNUSABLE_AFTER_MS = 5_000

export interface LoadContext {
  history: Recorder
  clients: LabClients
  /** Appears in every value, so that the values of two runs are distinct. */
  tag: string
  rate: number | undefined
  /** The cluster's replication factor for new topics. */
  defaultReplicas: number
  seed: number
  /** A new leader may take so long, ms. */
  failoverTimeoutMs: number
  now(): number
  replicas(): number
  /** Called before a topic is created. */
  creates(topic: string): void
  signal: AbortSignal
  background: Pick<BackgroundContext, 'topics' | 'addresses' | 'askTopics'>
  window(w: WindowRecord, mayTimeOut: boolean): void
  waits: WaitLimits
  throttle: Throttle
  /** A group has no leader. Absent: the load keeps its rate during elections. */
  isLeaderless?(): boolean
  onLeader(listener: (group: GroupName) => void): void
  /** Has the lab injected a fault yet? */
  wasDisturbed(): boolean
  faults(): FaultRecord[]
  /** Where the defined workloads record their calls. */
  calls: CallHistory
  eachLeader: WorkloadEnvironment['eachLeader']
  mayDelete: WorkloadEnvironment['mayDelete']
  /** Copies the disks of the nodes as evidence. */
  search(): void
}

/** The producers of each partition. The first determines what counts as acknowledged. */
const PRODUCERS: Record<NonNullable<LoadSpec['acks']>, BasicSpec['producers']> = {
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

/** A lab's `load`: starts the workloads that the lab asks for and the broker supports, and waits for their progress. */
export class LabLoad implements Load {
  readonly #unsupported: Unsupported
  readonly operationTypes: readonly OperationType[]
  readonly whyNoBackground: string | undefined
  /** What `start` was called with. */
  spec: LoadSpec | undefined
  /** `stop` has been called. */
  isReadBack = false
  readonly #context: LoadContext
  readonly #driver: LogDriver
  readonly #workloads = new Workloads()
  #topic = ''
  #replicas: number | undefined
  #stopping = false
  #basic: BasicWorkload | undefined
  #groups: GroupWorkload[] = []
  #transactions: TransactionWorkload | undefined
  #compaction: CompactionWorkload | undefined
  #background: BackgroundWorkload | undefined
  #onEveryNode: EveryNodeLog | undefined
  readonly #defined: DefinedWorkload[] = []
  /** The defined workloads whose latest final read has not been checked. */
  #unchecked: DefinedWorkload[] = []
  readonly #nodeReaders: OneNodeReader[] = []
  readonly #waiting = new Set<() => void>()

  constructor(context: LoadContext) {
    this.#context = context
    this.#driver = context.clients.driver()
    this.#unsupported = context.clients.unsupported
    this.operationTypes = operationTypesOf(this.#unsupported)
    this.whyNoBackground = this.#unsupported.background
  }

  group(partition = 0): GroupName {
    return `${this.#topic}/${partition}`
  }

  get replicas(): number {
    return Math.min(this.#replicas ?? this.#context.defaultReplicas, this.#context.replicas())
  }

  /** 0 unless the load runs and `throttle` controls all of it, which it does not with Kafka's protocol. */
  get pausablePartitions(): number {
    return this.#stopping || this.#driver instanceof KafkaDriver ? 0 : this.#acknowledgedOn.length
  }

  get #acknowledgedOn(): readonly number[] {
    return this.#basic?.acknowledged ?? []
  }

  async start(spec: LoadSpec = {}): Promise<void> {
    if (this.#basic) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'load.start was called twice')
    const {clients, isLeaderless, rate, tag} = this.#context
    const hasOwnClient = !(this.#driver instanceof KafkaDriver)
    const hasLog = this.#unsupported.offsets === undefined
    this.spec = spec
    this.#topic = spec.topic ?? `verify-${tag}`
    this.#replicas = spec.replicas
    this.#basic = new BasicWorkload(this.#contextWith(this.#driver), {
      topic: this.#topic,
      // A topic that is created automatically may have only one.
      partitions: this.#unsupported['create-topics'] ? 1 : (spec.partitions ?? 3),
      replicas: this.replicas,
      rate: Math.min(rate ?? spec.rate ?? DEFAULT_RATE, hasLog ? Infinity : SET_RATE_MAX),
      readsOnlyAtEnd: !hasLog,
      producers: producersOf(spec, this.#unsupported),
      secondClient: clients.platformatic,
      tag,
      throttle: this.#context.throttle,
      progressed: () => this.#wake(),
    })
    if (hasOwnClient && isLeaderless && (rate ?? spec.rate) === undefined)
      this.#context.throttle.electionPace = new ElectionPace(isLeaderless, this.#context.failoverTimeoutMs)
    // Kafka's clients learn of a new leader from the old one's error, or from its closed connection.
    if (hasOwnClient) this.#context.onLeader(group => this.#basic?.leaderElected(group))
    try {
      await Promise.all([
        this.#begin(this.#basic, spec),
        this.addWorkloads(spec.workloads ?? []),
        // A store or a queue runs its own workload in every lab.
        !hasLog && this.addWorkloads(['kv', 'queue']),
        spec.background && this.#beginBackground(),
      ])
    } catch (error) {
      throw error instanceof ChronikError && error.code !== 'CHRONIK_NO_LEADER' ? error : new LoadNotStarted(error)
    }
  }

  async #begin(basic: BasicWorkload, spec: LoadSpec): Promise<void> {
    const {creates, seed, tag} = this.#context
    const {partitions, replicas, topic} = basic.spec
    creates(topic)
    await basic.setup()
    if (!(this.#driver instanceof KafkaDriver)) return this.#workloads.run(basic)
    const context = this.#contextWith(this.#driver)
    // A group of an earlier load may have committed offsets of the same topic.
    const prefix = basic.isNewTopic ? topic : `${topic}-${tag}`
    this.#groups = Array.from(
      {length: this.#unsupported.groups ? 0 : (spec.groups ?? 0)},
      (_, n) =>
        new GroupWorkload(`${prefix}-group-${n}`, {...context, topic, partitions, fromBeginning: basic.isNewTopic}),
    )
    if (spec.transactions && !this.#unsupported.transactions) {
      const output = {topic: `${topic}-moved-${tag}`, partitions, replicas}
      creates(output.topic)
      this.#transactions = new TransactionWorkload({
        ...context,
        processors: spec.transactions,
        openMs: spec.transactionOpenMs ?? 0,
        input: {topic, begins: basic.begins},
        output,
      })
    }
    // The consumers of the topic are ready before its first record is written.
    await Promise.all([...this.#groups, this.#transactions].map(w => w && this.#workloads.start(w)))
    this.#workloads.run(basic)
    if (spec.keys && !this.#unsupported.compaction) {
      const table = {topic: `${topic}-table-${tag}`, keys: spec.keys, replicas}
      creates(table.topic)
      this.#compaction = new CompactionWorkload({...context, ...table, random: new SeededRandom(`${seed} keys`)})
      await this.#workloads.start(this.#compaction)
    }
  }

  async addWorkloads(workloads: NonNullable<LoadSpec['workloads']>): Promise<void> {
    if (!this.#basic) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'this call needs load.start()')
    const {calls, clients} = this.#context
    const asked = definedWorkloads(workloads, clients, {
      ...this.#context,
      history: calls,
      rate: this.#unsupported.offsets ? (this.#context.rate ?? this.spec?.rate) : undefined,
      mix: this.spec?.mix,
      replicas: this.replicas,
      brokers: () => clients.brokers().map(broker => broker.id),
      isUp: clients.isUp,
      isHealed: () => clients.availability?.isHealed() ?? false,
    })
    const added = asked.filter(({definition}) => !this.workloads().includes(definition.name))
    this.#defined.push(...added)
    await Promise.all(added.map(workload => this.#workloads.start(workload)))
  }

  workloads(): string[] {
    return this.#defined.map(({definition}) => definition.name)
  }

  leaders(): NodeId[] {
    return this.#defined.flatMap(workload => workload.leaders())
  }

  /** The checks of the defined workloads that have made a final read since the last call. */
  workloadChecks(): Check[] {
    return this.#unchecked.splice(0).map(({definition}) => checkOf(definition))
  }

  async readWorkloads(): Promise<void> {
    const {failoverTimeoutMs, waits} = this.#context
    const withinMs = waits.forFinalRead(Math.max(DRAIN_WITHIN_MS, failoverTimeoutMs))
    const resumable = this.#defined.filter(({definition}) => definition.isResumable)
    await Promise.all(resumable.map(workload => this.#workloads.stop(workload, waits.forCleanup(withinMs))))
    await Promise.all(resumable.map(workload => workload.finalRead(withinMs)))
    this.#unchecked = resumable
    for (const workload of resumable) this.#workloads.run(workload)
  }

  async afterCall(
    name: string,
    run: (call: Call) => Promise<unknown>,
    o: Parameters<Load['afterCall']>[2],
  ): Promise<boolean> {
    const [workload, f] = name.split('.')
    if (!this.workloads().includes(workload)) return false
    let running: Promise<unknown> | undefined
    const cancel = this.#context.calls.onNext(
      call =>
        call.result === 'ok' && call.workload === workload && call.f === (f ?? call.f) && (o.when?.(call) ?? true),
      call => {
        running = Promise.resolve(call).then(run)
        this.#wake()
        return running.catch(() => undefined)
      },
    )
    await this.#waitFor(() => running !== undefined, {ms: o.withinMs, whyImpossible: () => undefined})
    cancel()
    await running
    return running !== undefined
  }

  async #beginBackground(): Promise<void> {
    if (this.#unsupported.background || !(this.#driver instanceof KafkaDriver)) return
    const context = {...this.#contextWith(this.#driver), ...this.#context.background, replicas: this.replicas}
    this.#background = new BackgroundWorkload(context)
    await this.#workloads.start(this.#background)
  }

  #contextWith<Driver extends LogDriver>(
    clients: Driver,
  ): Omit<LoadContext, 'clients'> & LabClients & {clients: Driver} {
    return {...this.#context, ...this.#context.clients, clients}
  }

  /** The workload that a method needs. `option` of `load.start` starts it. */
  #needs<T>(workload: T | undefined, feature: WorkloadFeature, option: string): T {
    if (workload) return workload
    const why = this.#unsupported[feature]
    if (why !== undefined) throw lacks(why)
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, `this call needs load.start({${option}})`)
  }

  async after(type: OperationType, run: (by: NodeId) => Promise<unknown>, o: {withinMs: number}): Promise<boolean> {
    const background = this.#needs(this.#background, 'background', 'background: true')
    return this.operationTypes.includes(type) && background.after(type, run, o.withinMs)
  }

  compactedGroup(): GroupName {
    return this.#needs(this.#compaction, 'compaction', 'keys: 8').group
  }

  async coordinator(): Promise<NodeId> {
    return this.#needs(this.#groups[0], 'groups', 'groups: 1').coordinator()
  }

  #transactional(): TransactionWorkload {
    return this.#needs(this.#transactions, 'transactions', 'transactions: 1')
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
    return this.#context.waits.wait(
      o.withinMs,
      ({ms}) => transactions.committed(n, {withinMs: ms}),
      seen => seen >= n,
    )
  }

  async acknowledged(n: number, o: Parameters<Load['acknowledged']>[1]): Promise<number> {
    const fromMs = this.#context.now()
    const before = [...this.#acknowledgedOn]
    let counts = this.#acknowledgedOn
    const seen = (): number => counts.reduce((sum, have, p) => sum + have - before[p], 0)
    const enough = (): boolean => seen() >= n && counts.every((have, p) => have > before[p])
    const {history, signal, throttle, waits} = this.#context
    const wait = async (limit: Limit): Promise<{limitMs: number; toMs: number}> => {
      const waiting = this.#waitFor(enough, limit)
      await (throttle.electionPace?.awaitingWrites(waiting) ?? waiting)
      // A timeout may be followed by writes without load, which do not count.
      counts = [...counts]
      if (seen() > 0 && !enough()) limit.wasSlow?.()
      return {limitMs: limit.ms, toMs: this.#context.now()}
    }
    const {limitMs, toMs} = await waits.wait(o.withinMs, wait, enough)
    // The total is not enough if one partition acknowledged nothing.
    const acknowledged = enough() ? seen() : Math.min(seen(), n - 1)
    const idle = counts.flatMap((have, p) => (have > before[p] ? [] : `${this.#topic}/${p}`))
    const unserved = counts.flatMap((have, p) => (have > 0 ? [] : this.group(p)))
    const awaitsAcks = this.#basic?.spec.producers[0]?.acks !== 0
    const isUnserved = awaitsAcks && unserved.length > 0 && toMs - fromMs >= UNUSABLE_AFTER_MS
    if (isUnserved && !this.#context.wasDisturbed() && !signal.aborted)
      throw new ClusterUnusable(whyNoWrites(history.operations, unserved))
    const window: WindowRecord = {
      what: o.what ?? 'in the window',
      fromMs,
      toMs,
      acknowledged,
      wanted: n,
    }
    if (limitMs < o.withinMs) window.shortened = true
    this.#context.window(acknowledged < seen() ? {...window, idle} : window, o.mayTimeOut === true)
    return acknowledged
  }

  progress(): number[] {
    return [...this.#acknowledgedOn]
  }

  burst(writes: number): void {
    if (!this.#basic) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'this call needs load.start()')
    this.#basic.burst(writes)
  }

  /**
   * Sends writes and reads through every node until `stop` is aborted, without waiting for earlier ones. Resolves once
   * those in flight have ended.
   */
  async sendToEveryNode(target: EveryNode, stop: AbortSignal): Promise<void> {
    const store = this.#defined.find(({definition}) => definition.name === 'kv')
    const hasLog = this.#unsupported.offsets === undefined
    await Promise.all([
      store?.runPaced(context => useKeysOnEveryNode(context as KvContext, target), stop),
      (hasLog || !store) && this.#everyNodeLog().run(target, stop),
    ])
  }

  /** Adds each node's own copy of the first partition to the history. The nodes must serve reads from their copies. */
  async readCopies(nodes: readonly NodeId[]): Promise<void> {
    await Promise.all(nodes.map(node => this.#everyNodeLog().readCopy(node)))
  }

  #everyNodeLog(): EveryNodeLog {
    const basic = this.#basic
    if (!basic) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'this call needs load.start()')
    const {clients, history} = this.#context
    this.#onEveryNode ??= new EveryNodeLog({
      history,
      log: {topic: this.#topic, partition: 0},
      from: basic.begins[0],
      nextValue: () => basic.nextValue(0, 'plain'),
      driverOf: clients.driverOf,
      fetcherOf: this.#unsupported.offsets === undefined ? clients.nodeFetcher : undefined,
    })
    return this.#onEveryNode
  }

  /** Connects and reads once, so that later reads reach the node without delay. */
  async readerOf(node: NodeHandle, partition = 0): Promise<OneNodeReader> {
    const {clients, history} = this.#context
    const name = `reader-${partition}-of-n${node.id}-${this.#nodeReaders.length}`
    const log = {topic: this.#topic, partition}
    const from = this.#basic?.begins[partition] ?? 0
    const reader = new OneNodeReader(clients.nodeFetcher(node.id, name), history, {process: name, ...log}, from)
    this.#nodeReaders.push(reader)
    await reader.read({withinMs: 5_000})
    return reader
  }

  async attempted(n: number, o: {withinMs: number}): Promise<number> {
    const tried = (): number => this.#basic?.tried ?? 0
    const before = tried()
    await this.#waitFor(() => tried() - before >= n, {ms: o.withinMs, whyImpossible: () => undefined})
    return tried() - before
  }

  unavailableMs(sinceMs: number): number | undefined {
    const {faults, history} = this.#context
    const partitions = this.#acknowledgedOn.length
    return writesBlockedMs({history: history.operations, faults: faults()}, {topic: this.#topic, partitions}, sinceMs)
  }

  async stopTopicClients(): Promise<void> {
    this.#stopping = true
    this.#wake()
    await this.#workloads.stop(this.#basic, this.#context.waits.forCleanup(STOP_WITHIN_MS))
  }

  async stop(o?: {withinMs: number}): Promise<History> {
    const {history, failoverTimeoutMs, waits} = this.#context
    const withinMs = waits.forFinalRead(o?.withinMs ?? Math.max(DRAIN_WITHIN_MS, failoverTimeoutMs))
    const endMs = waits.forCleanup(withinMs)
    this.isReadBack = true
    const workloads = this.#workloads
    await Promise.all([
      workloads.stop(this.#basic, 0),
      workloads.stop(this.#transactions),
      workloads.stop(this.#compaction, endMs),
      workloads.stop(this.#background, endMs),
      ...this.#defined.map(workload => workloads.stop(workload, endMs)),
    ])
    await this.stopTopicClients()
    await Promise.all(this.#groups.map(group => workloads.stop(group)))
    history.giveUp()
    if (this.#basic) {
      const read = workloads.finalRead(withinMs)
      // A request to a stalled cluster may take longer than the whole final read is given.
      await (waits.isStalled ? Promise.race([read, after(withinMs + endMs)]) : read)
      this.#unchecked = [...this.#defined]
      const lost = readHistory(history.operations).anomalies.filter(a => a.lost?.acknowledged)
      if (lost.some(a => history.operations[a.operations[0] - 1].acks !== 1)) this.#context.search()
      await this.#closeAll()
    }
    return labHistory(this.#topic, history.operations, this.#unsupported, this.#background?.checks)
  }

  /** Closes the clients without a final read, because the run is over. */
  async abandon(): Promise<void> {
    this.#stopping = true
    await this.#closeAll()
  }

  report(): LoadReport | undefined {
    if (!this.#basic) return undefined
    const {operations} = this.#context.history
    const reading = readHistory(operations)
    const sends = operations.filter(o => o.do === 'send')
    return {
      topic: this.#topic,
      rate: this.#basic.spec.rate,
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
    this.#workloads.close()
    // A client whose node does not respond may take long to close.
    const closed = Promise.all([this.#driver.closeAll(), this.#onEveryNode?.close()])
    await Promise.race([closed, after(this.#context.waits.forCleanup(CLOSE_WITHIN_MS))])
  }

  async #waitFor(done: () => boolean, limit: Limit): Promise<void> {
    if (done() || this.#stopping) return
    await new Promise<void>(resolve => {
      const end = (): void => {
        clearTimeout(timer)
        this.#waiting.delete(look)
        this.#context.signal.removeEventListener('abort', end)
        resolve()
      }
      const look = (): void => {
        if (done() || this.#stopping) end()
      }
      // Waits for a CPU may extend the limit.
      const timeout = timeoutClock.start(limit.ms)
      const late = (): void => {
        const leftMs = timeout.leftMs
        if (leftMs <= 0 || limit.whyImpossible()) end()
        else timer = setTimeout(late, Math.min(leftMs, POLL_MS))
      }
      let timer = setTimeout(late, Math.min(limit.ms, POLL_MS))
      this.#waiting.add(look)
      this.#context.signal.addEventListener('abort', end, {once: true})
    })
  }

  #wake(): void {
    for (const look of [...this.#waiting]) look()
  }
}

/** Without a choice of acks, every write gets the broker's strongest acknowledgement. */
function producersOf(spec: LoadSpec, unsupported: Unsupported): BasicSpec['producers'] {
  const kinds = PRODUCERS[unsupported.acks ? 'all' : (spec.acks ?? 'all')]
    .filter(kind => kind.idempotent || !spec.idempotent)
    .map(kind => ({...kind, idempotent: kind.idempotent && !unsupported.idempotence}))
  return Array.from({length: spec.producers ?? 1}, () => kinds).flat()
}

function measuredRate(sends: readonly Operation[]): {sentPerSecond?: number} {
  const ms = sends.length < 2 ? 0 : sends[sends.length - 1].invokedAtMs - sends[0].invokedAtMs
  return ms > 0 ? {sentPerSecond: Math.round(((sends.length - 1) * 1_000) / ms)} : {}
}
