// Drives a traced cluster from one disk state on, and records what its client sees.
import {setTimeout} from 'node:timers/promises'
import {ChronikError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {formatCount, formatDuration} from '../../base/units.ts'
import type {NodeView} from '../../contracts/supervisor-protocol.ts'
import {monotonicMs} from '../../io/node/file-trace/records.ts'
import {given} from '../../io/node/given-time.ts'
import type {Operation} from '../../judge/evidence.ts'
import {type CheckedClient, TOPIC_MISSING} from '../../workload/clients/checked-client.ts'
import type {CrashState, Timeline} from './timeline.ts'
import type {TracedCluster} from './traced-cluster.ts'

export const LOG = {topic: 'crash-states', partition: 0}
/** Finds the numbers of the workload's values in written bytes. */
export const VALUE_MARK = /crash(\d+)mark/g

const RETRY_MS = 20
const VALUE_BYTES = 60
/** Some values span several pages, so that a write can be torn. */
const LARGE_VALUE_BYTES = 9_000
const LARGE_EVERY = 25
/** A single node holds no election, so it gets at most this long to serve once it is ready. */
const SINGLE_NODE_MS = 15_000
const SINGLE_NODE_MISSING_MS = 1_000

/** What a crash did to the cluster. `timeout`: a slow machine can cause it too. */
export class Harm extends Error {
  readonly kind: 'loss' | 'wrong data' | 'forgotten vote' | 'exit' | 'timeout'
  readonly details: {nodes?: NodeId[]; lost?: Operation[]; output?: string[]}

  constructor(kind: Harm['kind'], message: string, details: Harm['details'] = {}) {
    super(message)
    this.kind = kind
    this.details = details
  }

  /** The same, apart from numbers. */
  isLike(other: Harm): boolean {
    const [mine, theirs] = [this, other].map(({message}) => message.replace(/\d[\d,.]*/g, '0'))
    return mine === theirs
  }
}

/** Ends a script early, because the fault that it was run for has been injected. */
export class FaultReached extends Error {}

export interface SessionOptions {
  replicas: number
  signal: AbortSignal
}

export class Session {
  readonly cluster: TracedCluster
  readonly timeline: Timeline
  readonly options: SessionOptions
  /** Polled between operations. True throws `FaultReached`. */
  hasReachedFault: () => boolean = () => false
  readonly #clients: CheckedClient[] = []
  #sent: number
  #acceptsLarge = true

  constructor(cluster: TracedCluster, origin: CrashState | undefined, options: SessionOptions) {
    this.cluster = cluster
    this.options = options
    this.timeline = cluster.restore(origin)
    this.#sent = this.timeline.history.operations.length
  }

  /** How long the cluster may take to serve. */
  get limitMs(): number {
    const {lab} = this.cluster
    return Math.min(2 * lab.failoverTimeoutMs, lab.has('peers') ? Infinity : SINGLE_NODE_MS)
  }

  phase(name: string): void {
    this.#checkpoint()
    this.timeline.phases.push({name, fromMs: monotonicMs()})
  }

  /** Default: all nodes that are down. */
  async start(nodes?: NodeId[]): Promise<void> {
    await this.#closeClients()
    try {
      await this.cluster.lab.start(nodes && {nodes})
    } catch (error) {
      if (error instanceof ChronikError && error.code === 'CHRONIK_NODE_FAILED') this.#requireNone(isFailed)
      throw error
    }
  }

  /** Throws if a node has exited by itself. */
  requireNoExit(): void {
    this.#requireNone(node => node.failure !== undefined)
  }

  /** Only a lasting one counts: a node may refuse the remains of a log until it learns that its topic was deleted. */
  async requireNoRefusal(): Promise<void> {
    const isSettled = (): boolean => this.cluster.lab.snapshot().nodes.every(node => node.state !== 'refused')
    await given.until(isSettled, {withinMs: this.limitMs, everyMs: RETRY_MS})
    this.#requireNone(isFailed)
  }

  #requireNone(matches: (node: NodeView) => boolean): void {
    const failed = this.cluster.lab.snapshot().nodes.filter(matches)
    if (failed.length === 0) return
    const [{id, failure}] = failed
    const details = {nodes: failed.map(node => node.id), output: failure?.output.lines}
    throw new Harm(failure?.notStarted ? 'timeout' : 'exit', `n${id} ${describeFailure(failed[0])}`, details)
  }

  async createTopic(): Promise<void> {
    const options = {partitions: 1, replicas: this.options.replicas}
    await this.#retry('no topic can be created', () => this.client().create(LOG.topic, options, 0))
    this.timeline.topicCreatedAtMs = monotonicMs()
  }

  /** Appends until `count` records are acknowledged. Returns the offset of the last one. */
  async write(count: number, {writers = 1} = {}): Promise<number> {
    let [left, last] = [count, -1]
    const writer = async (number: number): Promise<void> => {
      const missing = this.#missingTopicCheck(number)
      while (left-- > 0)
        await this.#retry('no write is acknowledged', async () => {
          const send = await this.append({writer: number})
          if (send.offset !== undefined) last = Math.max(last, send.offset)
          else if (this.cluster.lab.has('offsets')) await missing()
          return send.error
        })
    }
    const results = await Promise.allSettled(Array.from({length: writers}, (_, number) => writer(number)))
    for (const result of results) if (result.status === 'rejected') throw result.reason
    return last
  }

  /** One attempt. */
  async append({writer = 0, isLarge = false} = {}): Promise<Operation> {
    const number = ++this.#sent
    const large = this.#acceptsLarge && (isLarge || number % LARGE_EVERY === 0)
    const value = `crash${number}mark`.padEnd(large ? LARGE_VALUE_BYTES : VALUE_BYTES, `-${number.toString(36)}`)
    const {history} = this.timeline
    const send = history.invoke({process: `writer-${number}`, do: 'send', ...LOG, value, acks: -1})
    const sent = await this.client(writer).append(LOG, value)
    if (sent.result === 'ok') history.acknowledged(send, sent.offset)
    else history.ended(send, sent.result, sent.error)
    if (large && sent.result === 'fail') this.#acceptsLarge = false
    return send
  }

  /** The final read, which reaches at least the record at `lastOffset`, so that a lagging log end cannot end it. */
  async readAll(lastOffset: number): Promise<void> {
    const {history} = this.timeline
    let [from, reassigned] = [0, true]
    await this.#retry('the topic cannot be read', async () => {
      for (;;) {
        const read = history.invoke({process: 'final', do: 'read', ...LOG, final: true, from, reassigned})
        const fetched = await this.client().read(LOG, from)
        if ('error' in fetched) {
          history.ended(read, 'info', fetched.error)
          return fetched.error
        }
        const {records, highWatermark, next} = fetched
        history.read(read, records, highWatermark, records.length === 0 && next > from ? {next} : {})
        ;[from, reassigned] = [next, false]
        if (next >= highWatermark) return next > lastOffset ? undefined : `it ends at offset ${highWatermark}`
      }
    })
  }

  /** Waits until the nodes have made no file operation for `quietMs`, but at most `withinMs`. */
  async settle(quietMs: number, withinMs: number): Promise<void> {
    const untilMs = monotonicMs() + withinMs
    this.cluster.collect(this.timeline)
    do await setTimeout(quietMs, undefined, {signal: this.options.signal})
    while (this.cluster.collect(this.timeline) > 0 && monotonicMs() < untilMs && !this.hasReachedFault())
  }

  /** Waits for work that does not notice an injected fault or an exit by itself. */
  async interruptible(work: Promise<unknown>): Promise<void> {
    const done = work.then(() => true)
    while (!(await Promise.race([done, setTimeout(RETRY_MS, false)]))) {
      this.#checkpoint()
      this.requireNoExit()
    }
  }

  /** Kills all nodes, and completes the timeline. */
  async end(): Promise<Timeline> {
    await this.kill()
    if (this.timeline.endedAtMs < Infinity) return this.timeline
    this.cluster.collect(this.timeline)
    this.cluster.collectMapped(this.timeline)
    this.timeline.endedAtMs = monotonicMs()
    return this.timeline
  }

  async kill(): Promise<void> {
    await this.cluster.kill()
    await this.#closeClients()
  }

  client(number = 0): CheckedClient {
    this.#clients[number] ??= this.cluster.clients.open()
    return this.#clients[number]
  }

  async #closeClients(): Promise<void> {
    await Promise.all(this.#clients.splice(0).map(client => client?.close()))
  }

  #checkpoint(): void {
    this.options.signal.throwIfAborted()
    if (this.hasReachedFault()) throw new FaultReached()
  }

  /** `attempt` returns its error, or undefined on success. */
  async #retry(failure: string, attempt: () => Promise<string | undefined>): Promise<void> {
    for (const untilMs = given.now() + this.limitMs; ; await setTimeout(RETRY_MS)) {
      this.#checkpoint()
      const error = await attempt()
      if (error === undefined) return
      this.#checkpoint()
      this.requireNoExit()
      if (given.now() <= untilMs) continue
      this.#requireNone(isFailed)
      throw new Harm('timeout', `${failure} for ${formatDuration(this.limitMs)}: ${error}`)
    }
  }

  /** Returns a function for after a failed write. It throws once the topic has been missing for too long. */
  #missingTopicCheck(writer: number): () => Promise<void> {
    const {lab} = this.cluster
    const isQuick = !lab.has('peers') && this.cluster.hasOwnClient
    let sinceMs: number | undefined
    return async () => {
      const read = await this.client(writer).read(LOG, 0)
      sinceMs = 'error' in read && read.error === TOPIC_MISSING ? (sinceMs ?? given.now()) : undefined
      if (given.now() - (sinceMs ?? Infinity) < (isQuick ? SINGLE_NODE_MISSING_MS : lab.failoverTimeoutMs)) return
      const lost = this.timeline.acknowledgedBy(Infinity)
      throw new Harm('loss', `the topic is gone, with ${formatCount(lost.length)} acknowledged records`, {lost})
    }
  }
}

function isFailed({failure, state}: NodeView): boolean {
  return failure !== undefined || state === 'refused'
}

function describeFailure({state, detail, failure}: NodeView): string {
  if (failure?.notStarted) return `does not start: ${failure.notStarted}`
  return state === 'refused' ? `refuses its disk (${detail})` : `cannot recover (${detail})`
}
