// Drives a traced cluster from one disk state on, and records what its client sees.

import {setTimeout} from 'node:timers/promises'
import type {NodeView} from '../../../../base/contracts/supervisor-protocol.ts'
import {type Terms, termsOf} from '../../../../base/contracts/terms.ts'
import {ChronikError} from '../../../../base/errors.ts'
import type {NodeId} from '../../../../base/ids.ts'
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import {formatCount, formatDuration} from '../../../../base/units.ts'
import type {About, Call, Operation} from '../../../../checks/evidence.ts'
import {explanationIn} from '../../../../cluster/supervisor/processes/node-output.ts'
import {explainPanic} from '../../../../cluster/supervisor/processes/node-panics.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import type {AnyWorkload} from '../../../../workloads/calls/definition.ts'
import {type CheckedClient, TOPIC_MISSING} from '../../../../workloads/clients/checked-client.ts'
import {isTimeout} from '../../../../workloads/clients/guarded-client.ts'
import {type Failed, SearchTimeOver, type Violation} from '../../subject.ts'
import {type ClusterState, type ClusterTimeline, idOfValue, markedValue} from './cluster-timeline.ts'
import {killStarting, type TracedCluster} from './traced-cluster.ts'
import {WaitSkipper} from './wait-skipper.ts'

export const LOG = {topic: 'crash-states', partition: 0}

const RETRY_MS = 20
/** Each attempt costs CPU time, so the pause before the next one grows to this share of the wait so far. */
const BACKOFF = {share: 0.1, maxMs: 250}
const VALUE_BYTES = 60
/** Some values span several pages, so that a write can be torn. */
export const LARGE_VALUE_BYTES = 9_000
const LARGE_EVERY = 25
/** A single node holds no election, so it gets at most this long to serve once it is ready. */
const SINGLE_NODE_MS = 15_000
const SINGLE_NODE_MISSING_MS = 1_000
const NOT_READY = 'a node is not ready'
const REFUSED = 'a node refuses its disk'

/** Ends a script, because the cluster has broken its promise. */
export class Violated extends Error {
  readonly violation: Violation

  constructor(harm: Violation['harm'], message: string, details: Partial<Violation> = {}) {
    super(message)
    this.violation = {harm, message, ...details}
  }
}

/** Ends a script early, because the fault that it was run for has been injected. */
class FaultReached extends Error {}

/** What the sessions of all clusters of a search have shown about the program. */
export interface Learned {
  /** It stalls after a large value. */
  hasSmallValues: boolean
  /** In how many recoveries no node has reported its term without its peers. -Infinity once one has. */
  recoveriesWithoutTerm: number
}

export interface SessionOptions {
  learned: Learned
  about: About
  signal: AbortSignal
  /** The user's own. */
  workloads: readonly AnyWorkload[]
  /** Syncs reach the real disk, each restore reads every file, and each wait has its whole time limit. */
  noShortcuts?: boolean
  /** A wait may end once it is far longer than usual. */
  usesShortTimeout?: boolean
  /** The cluster skips no idle time of its own. */
  keepsRealTime?: boolean
  /** It knows only a sample of the keys that were written before its origin. */
  isSampled?: boolean
  /** It sends no large value. */
  hasSmallValues?: boolean
}

interface AppendOptions {
  client?: CheckedClient
  isLarge?: boolean
  /** The size of the value, which is at least that of its mark. */
  bytes?: number
  withinMs?: number
}

export class Session {
  readonly cluster: TracedCluster
  readonly timeline: ClusterTimeline
  readonly options: SessionOptions
  readonly skipper: WaitSkipper
  /** Polled between operations. True throws `FaultReached`. */
  hasReachedFault: () => boolean = () => false
  /** Polled between operations. True throws `SearchTimeOver`. */
  isLate: (() => boolean) | undefined
  readonly #clients: CheckedClient[] = []
  #onlyNodes: readonly NodeId[] | undefined
  #sent: number
  #acceptsLarge: boolean
  #isLargeUnanswered = false
  #isTopicMissing = false
  #running = new AbortController()

  constructor(cluster: TracedCluster, origin: ClusterState | undefined, options: SessionOptions) {
    this.cluster = cluster
    this.options = options
    this.#acceptsLarge = !options.hasSmallValues
    this.timeline = cluster.restore(origin, options.isSampled)
    if (options.noShortcuts) for (const {restored} of cluster.nodes) restored.forget()
    this.#sent = this.timeline.history.operations.reduce((last, {value}) => Math.max(last, +idOfValue(value)), 0)
    this.skipper = new WaitSkipper(cluster.clock, {
      limitMs: () => Math.min(this.limitMs, cluster.lab.failoverTimeoutMs),
      lastResponseMs: () => this.#lastResponseMs,
      maySkip: () => !options.keepsRealTime && !this.#hasCallsOfUser,
    })
  }

  get #lastResponseMs(): number {
    const {history, calls} = this.timeline
    const last = [history.operations.findLast(isOk), calls.findLast(isOk)]
    return Math.max(...last.map(request => request?.endedAtMs ?? -Infinity))
  }

  /** The user's workloads may check an expiry, which the nodes would reach sooner than chronik. */
  get #hasCallsOfUser(): boolean {
    return this.options.workloads.some(({name}) => this.timeline.calls.some(({workload}) => workload === name))
  }

  /** Aborted at the next kill, so that no client reaches the nodes of a later session. */
  get ended(): AbortSignal {
    return this.#running.signal
  }

  /** How long the cluster may take to serve. */
  get limitMs(): number {
    const {lab} = this.cluster
    return Math.min(2 * lab.failoverTimeoutMs, lab.has('peers') ? Infinity : SINGLE_NODE_MS)
  }

  /** No write has been acknowledged since a large value was sent. */
  get isStalledByLargeValue(): boolean {
    return this.#isLargeUnanswered
  }

  get terms(): Terms {
    return termsOf(this.cluster.lab.lacks)
  }

  phase(name: string): void {
    this.#checkpoint()
    this.timeline.phases.push({name, fromMs: monotonicMs()})
  }

  /** Default: all nodes that are down. */
  async start(nodes?: NodeId[]): Promise<void> {
    await this.#closeClients()
    const {clock, lab, timeouts} = this.cluster
    const [beganMs, skippedBeforeMs] = [performance.now(), clock.skippedMs()]
    const limitMs = this.#startLimitMs
    let late: NodeId[] = []
    const giveUp = (): void => {
      late = killStarting(lab)
    }
    const cancel = limitMs < Infinity ? timeoutClock.after(limitMs, giveUp) : undefined
    try {
      await this.skipper.during(lab.actUnrecorded({do: 'start', timeoutMs: 0, ...(nodes && {who: {nodes}})}))
      timeouts.succeeded('start', timeoutClock.countedSince(beganMs) + clock.skippedMs() - skippedBeforeMs)
    } catch (error) {
      if (!(error instanceof ChronikError && error.code === 'CHRONIK_NODE_FAILED')) throw error
      if (lab.snapshot().nodes.some(node => node.failure?.notStarted)) timeouts.expired(NOT_READY)
      this.#requireNone(node => isFailed(node) && !late.includes(node.id))
      if (late.length === 0) throw error
    } finally {
      cancel?.()
    }
    if (late.length === 0) return
    const output = lab.snapshot().nodes.find(({id}) => id === late[0])?.failure?.output
    const message = `n${late[0]} does not start: not ready within ${formatDuration(limitMs)}`
    // The supervisor takes that kill for an exit, and so the last line for an error message.
    const said = output?.isError ? explanationIn(output) : {output: output?.lines}
    throw new Violated('unavailable', message, {nodes: late, ...said})
  }

  /** A start after a crash may be far slower than the others, so it is hurried little until one has really hung. */
  get #startLimitMs(): number {
    const {timeouts} = this.cluster
    if (!this.options.usesShortTimeout) return Infinity
    return Math.max(timeouts.shortMs('start'), timeouts.hasExpired(NOT_READY) ? 0 : this.limitMs)
  }

  /** Throws if a node has exited by itself. */
  requireNoExit(): void {
    this.#requireNone(node => node.failure !== undefined)
  }

  /** A node may exit after an I/O error, but not by a segmentation fault or a runtime error. */
  crashOf(node: NodeId): Violation | undefined {
    const {failure, detail} = this.cluster.lab.snapshot().nodes.filter(({id}) => id === node)[0]
    return (
      failure?.crashed && {
        harm: 'exit',
        message: `n${node} crashes (${detail})`,
        nodes: [node],
        ...explanationIn(failure.output),
      }
    )
  }

  /** Keeps the nodes' output now, because the next session replaces it. */
  failed(violations: Violation[]): Failed {
    const {history, calls, origin, endedAtMs, injected} = this.timeline
    const crashMs = origin && !injected ? origin.atMs : endedAtMs
    return {
      result: 'fail',
      violations,
      evidence: evidenceFiles(this.cluster.output(), history.operations, calls, crashMs),
    }
  }

  /** Only a lasting one counts: a node may refuse the remains of a log until it learns that its topic was deleted. */
  async requireNoRefusal(): Promise<void> {
    const isSettled = (): boolean => !this.#hasRefusal
    const {timeouts} = this.cluster
    const beganMs = performance.now()
    const withinMs = this.#limitFor(REFUSED, this.limitMs)
    if (await timeoutClock.until(isSettled, {withinMs, everyMs: RETRY_MS}))
      timeouts.succeeded('request', timeoutClock.countedSince(beganMs))
    else timeouts.expired(REFUSED)
    this.#requireNone(isFailed)
  }

  #requireNone(matches: (node: NodeView) => boolean): void {
    const failed = this.cluster.lab.snapshot().nodes.filter(matches)
    if (failed.length === 0) return
    const [{id, failure}] = failed
    const details = {nodes: failed.map(node => node.id), ...(failure && explanationIn(failure.output))}
    throw new Violated(failure?.notStarted ? 'unavailable' : 'exit', `n${id} ${describeFailure(failed[0])}`, details)
  }

  async createTopic(): Promise<void> {
    const options = {partitions: 1, replicas: this.options.about.replicas}
    await this.#retry(`the ${this.terms.container} cannot be created`, () =>
      this.client().create(LOG.topic, options, 0),
    )
    this.timeline.topicCreatedAtMs = monotonicMs()
  }

  /** Appends until `count` records are acknowledged. Returns the offset of the last one. */
  async write(count: number, {writers = 1} = {}): Promise<number> {
    let left = count
    let last = -1
    const writer = async (number: number): Promise<void> => {
      const missing = this.#missingTopicCheck(number)
      while (left-- > 0)
        await this.#retry('no write is acknowledged', async () => {
          const send = await this.append({client: this.client(number)})
          this.#isTopicMissing = false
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
  async append({client = this.client(), isLarge = false, bytes, withinMs}: AppendOptions = {}): Promise<Operation> {
    const number = ++this.#sent
    const large = bytes === undefined && this.#acceptsLarge && (isLarge || number % LARGE_EVERY === 0)
    const value = markedValue(number, bytes ?? (large ? LARGE_VALUE_BYTES : VALUE_BYTES))
    const {history} = this.timeline
    const send = history.invoke({process: `writer-${number}`, do: 'send', ...LOG, value, acks: -1})
    const sent = await client.append(LOG, value, withinMs)
    if (sent.result === 'ok') history.acknowledged(send, sent.offset)
    else history.ended(send, sent.result, sent.error)
    if (large && sent.result === 'fail') this.#acceptsLarge = false
    this.#isLargeUnanswered = sent.result !== 'ok' && (large || this.#isLargeUnanswered)
    return send
  }

  /** The final read, which reaches at least the record at `lastOffset`, so that a lagging log end cannot end it. */
  async readAll(lastOffset: number): Promise<void> {
    const {history} = this.timeline
    let from = 0
    let reassigned = true
    const readToEnd = async (): Promise<string | undefined> => {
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
    }
    // A read may have to wait for a redelivery, or for a stale replica.
    await this.#retry(`the ${this.terms.container} cannot be read`, readToEnd, this.cluster.visibleWithinMs(LOG))
  }

  /** Waits until the nodes have made no file operation for `quietMs`, but at most `withinMs`. */
  async settle(quietMs: number, withinMs: number): Promise<void> {
    const untilMs = monotonicMs() + withinMs
    this.cluster.collect(this.timeline)
    do await setTimeout(quietMs, undefined, {signal: this.options.signal})
    while (this.cluster.collect(this.timeline) > 0 && monotonicMs() < untilMs && !this.hasReachedFault())
  }

  /** Waits until a node has caught up, but not beyond an injected fault or an exit, which may keep it from that. */
  async awaitCatchUp(node: NodeId): Promise<void> {
    const {lab} = this.cluster
    const {caughtUp} = lab.node(node)
    const isInVain = (): boolean => this.hasReachedFault() || lab.snapshot().nodes.some(({failure}) => failure)
    await this.skipper.during(lab.seen(seen => isInVain() || caughtUp(seen), {withinMs: lab.failoverTimeoutMs}))
  }

  /** Waits for work that does not notice an injected fault or an exit by itself. */
  async interruptible(work: Promise<unknown>): Promise<void> {
    const done = work.then(() => true)
    const beganMs = performance.now()
    while (!(await Promise.race([done, setTimeout(pauseSince(beganMs), false)]))) {
      this.#checkpoint()
      this.requireNoExit()
    }
  }

  /** Kills all nodes, and completes the timeline. */
  async end(): Promise<void> {
    await this.kill()
    if (this.timeline.endedAtMs < Infinity) return
    this.cluster.collect(this.timeline)
    this.cluster.collectMapped(this.timeline)
    this.timeline.endedAtMs = monotonicMs()
  }

  /** Default: all nodes. The clients and the workloads end in any case. */
  async kill(nodes?: NodeId[]): Promise<void> {
    this.#running.abort()
    this.#running = new AbortController()
    await this.cluster.kill(nodes)
    await this.#closeClients()
  }

  client(number = 0): CheckedClient {
    this.#clients[number] ??= this.cluster.clients.open(this.#onlyNodes)
    return this.#clients[number]
  }

  /** From now on its clients know only these nodes. Undefined: all nodes. */
  async connectTo(nodes: readonly NodeId[] | undefined): Promise<void> {
    this.#onlyNodes = nodes
    await this.#closeClients()
  }

  async #closeClients(): Promise<void> {
    await Promise.all(this.#clients.splice(0).map(client => client?.close()))
  }

  #checkpoint(): void {
    this.options.signal.throwIfAborted()
    if (this.isLate?.()) throw new SearchTimeOver()
    if (this.hasReachedFault()) throw new FaultReached()
  }

  /** The search does not check such a failure again, so the first one gets the whole time. */
  #limitFor(failure: string, fullMs: number): number {
    const {timeouts} = this.cluster
    return this.options.usesShortTimeout && timeouts.hasExpired(failure) ? timeouts.shortMs('request', fullMs) : fullMs
  }

  /** `attempt` returns its error, or undefined on success. A shortened limit is extended by `graceMs`. */
  #retry(failure: string, attempt: () => Promise<string | undefined>, graceMs = 0): Promise<void> {
    return this.skipper.during(this.#attemptUntilLimit(failure, attempt, graceMs))
  }

  /** Later limits are learnt from the time on the cluster's own clock, because a wait may not be able to skip. */
  async #attemptUntilLimit(
    failure: string,
    attempt: () => Promise<string | undefined>,
    graceMs: number,
  ): Promise<void> {
    const {clock, timeouts} = this.cluster
    const skippedBeforeMs = clock.skippedMs()
    const errors = new Set<string>()
    for (const beganMs = performance.now(); ; await setTimeout(pauseSince(beganMs))) {
      this.#checkpoint()
      const error = await attempt()
      const tookMs = timeoutClock.countedSince(beganMs)
      if (error === undefined)
        return timeouts.succeeded('request', tookMs + clock.skippedMs() - skippedBeforeMs - graceMs, errors)
      errors.add(error)
      this.#checkpoint()
      this.requireNoExit()
      const isShort =
        this.options.usesShortTimeout || (!this.options.noShortcuts && timeouts.isPermanent(error) && !isTimeout(error))
      const limitMs = Math.min(this.limitMs, isShort ? timeouts.shortMs('request') + graceMs : Infinity)
      // A refusal and a missing topic are other kinds of harm, and have limits of their own.
      if (timeoutClock.leftOf(limitMs, beganMs) >= 0 || (tookMs <= this.limitMs && this.#isUndecided(tookMs))) continue
      if (timeoutClock.countedSince(beganMs) > this.limitMs) timeouts.expired(this.#hasRefusal ? REFUSED : error)
      this.#requireNone(isFailed)
      throw new Violated('unavailable', `${failure} for ${formatDuration(limitMs)}: ${error}`, this.#panic())
    }
  }

  /** A thread may panic while its process lives on. */
  #panic(): Partial<Violation> {
    for (const {id, logFile} of this.cluster.lab.snapshot().nodes) {
      const panic = explainPanic(logFile, `n${id}`)
      if (panic) return panic
    }
    return {}
  }

  get #hasRefusal(): boolean {
    return this.cluster.lab.snapshot().nodes.some(node => node.state === 'refused')
  }

  #isUndecided(tookMs: number): boolean {
    return this.#isTopicMissing || (this.#hasRefusal && tookMs <= this.#limitFor(REFUSED, this.limitMs))
  }

  /** Returns a function for after a failed write. It throws once the topic has been missing for too long. */
  #missingTopicCheck(writer: number): () => Promise<void> {
    const {lab} = this.cluster
    const isQuick = !lab.has('peers') && this.cluster.hasOwnClient
    let sinceMs: number | undefined
    return async () => {
      const read = await this.client(writer).read(LOG, 0)
      sinceMs = 'error' in read && read.error === TOPIC_MISSING ? (sinceMs ?? performance.now()) : undefined
      this.#isTopicMissing = sinceMs !== undefined
      const limitMs = this.#limitFor(TOPIC_MISSING, isQuick ? SINGLE_NODE_MISSING_MS : lab.failoverTimeoutMs)
      if (timeoutClock.leftOf(limitMs, sinceMs ?? Infinity) > 0) return
      this.cluster.timeouts.expired(TOPIC_MISSING)
      const lost = this.timeline.acknowledgedBy(Infinity).map(send => idOfValue(send.value))
      throw new Violated('loss', `the topic is gone, with ${formatCount(lost.length)} acknowledged records`, {lost})
    }
  }
}

function isOk({result}: Operation | Call): boolean {
  return result === 'ok'
}

function pauseSince(beganMs: number): number {
  return Math.min(BACKOFF.maxMs, Math.max(RETRY_MS, BACKOFF.share * (performance.now() - beganMs)))
}

function isFailed({failure, state}: NodeView): boolean {
  return failure !== undefined || state === 'refused'
}

export function describeFailure({state, detail, failure}: NodeView): string {
  if (failure?.notStarted) return `does not start: ${failure.notStarted}`
  return state === 'refused' ? `refuses its disk (${detail})` : `exits (${detail})`
}

/** It is a function of its own, so that the result does not keep a session's disks in memory. */
function evidenceFiles(
  logs: Record<string, string>,
  operations: readonly Operation[],
  calls: readonly Call[],
  crashMs: number,
): Failed['evidence'] {
  const sinceCrash = (name: string, value: unknown): unknown =>
    name.endsWith('AtMs') && typeof value === 'number' ? Number((value - crashMs).toFixed(3)) : value
  const lines = (all: readonly object[]): string => all.map(one => `${JSON.stringify(one, sinceCrash)}\n`).join('')
  return () => ({...logs, 'history.jsonl': lines(operations), 'calls.jsonl': lines(calls)})
}
