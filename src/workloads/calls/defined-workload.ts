import {setMaxListeners} from 'node:events'
import type {LogAddress} from '../../base/contracts/log-client.ts'
import {messageOf} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {within} from '../../base/io/node/within.ts'
import {SeededRandom} from '../../base/random.ts'
import type {Call} from '../../checks/evidence.ts'
import {after} from '../after.ts'
import type {ClientSource} from '../clients/guarded-client.ts'
import type {Throttle} from '../throttle.ts'
import type {Workload} from '../workload.ts'
import type {CallHistory} from './call-history.ts'
import type {AnyWorkload, WorkloadClient, WorkloadContext} from './definition.ts'
import {RecordingProcess} from './recording-process.ts'

/** In failover timeouts. The final read may move leaders. */
const RETRY_FAILOVERS = 2
const PHASE_FAILOVERS = 6
/** The call that records an error in the workload's own code, or a final read that did not end. */
export const WORKLOAD_ERROR = 'workload'
/** The process of such a call if it records only that the replica on its `leader` could not be read. */
export const UNREAD_REPLICA = 'eachLeader'

type Context = Parameters<AnyWorkload['run']>[0]

/** The cluster as a workload sees it. */
export interface WorkloadEnvironment
  extends Pick<WorkloadContext<WorkloadClient>, 'replicas' | 'rate' | 'failoverTimeoutMs' | 'brokers'> {
  history: CallHistory
  /** Unique to the run. */
  tag: string
  seed: number
  /** Aborted when the run is interrupted. */
  signal: AbortSignal
  /** `LoadSpec.mix`, which has the features of all workloads. */
  mix?: Readonly<Record<string, number>>
  /** Applies to `run`. */
  throttle?: Throttle
  isHealed(): boolean
  isUp?(node: NodeId): boolean
  mayDelete?(topic: string): void
  /** With `onUnread`, it checks that each replica has led while it was used, and reports those that have not. */
  eachLeader(log: LogAddress, onUnread?: (node: NodeId) => void): AsyncIterable<NodeId>
}

/** Runs the phases of a definition. */
export class DefinedWorkload implements Workload {
  readonly definition: AnyWorkload
  readonly #source: ClientSource<WorkloadClient>
  readonly #environment: WorkloadEnvironment
  readonly #random: SeededRandom
  readonly #processes = new Map<string, RecordingProcess>()
  #pacedRuns = 0

  constructor(definition: AnyWorkload, source: ClientSource<WorkloadClient>, environment: WorkloadEnvironment) {
    this.definition = definition
    this.#source = source
    this.#environment = environment
    this.#random = new SeededRandom(`${environment.seed} ${definition.name}`)
  }

  setup(): Promise<void> {
    return this.#bounded('setup', PHASE_FAILOVERS * this.#environment.failoverTimeoutMs)
  }

  run(stop: AbortSignal): Promise<void> {
    return this.#phase('run', stop)
  }

  /** Runs a further generator beside `run`. It spaces its own calls, which are checked with the others. */
  async runPaced(generate: (context: Context) => Promise<unknown>, stop: AbortSignal): Promise<void> {
    const signal = AbortSignal.any([stop, this.#environment.signal])
    try {
      await generate(this.#contextOf('paced', signal))
    } catch (error) {
      if (!signal.aborted) throw error
    }
  }

  /** Its processes get new clients, and calls of the earlier ones that are still in flight are given up. */
  async finalRead(withinMs: number): Promise<void> {
    this.close()
    await this.#bounded('finalRead', PHASE_FAILOVERS * withinMs)
    this.close()
    const {violation} = this.#source
    if (violation !== undefined) this.#recordError('client', violation)
  }

  leaders(): NodeId[] {
    return this.definition.leaders?.(this.#calls()) ?? []
  }

  close(): void {
    for (const process of this.#processes.values()) void process.close()
    this.#processes.clear()
    this.#environment.history.giveUp(this.definition.name)
  }

  async #bounded(phase: 'setup' | 'finalRead', limitMs: number): Promise<void> {
    const deadline = new AbortController()
    const ended = this.#phase(phase, deadline.signal).then(() => true)
    if (!(await within(ended, limitMs))) this.#recordError(phase, `${phase}() did not end within ${limitMs} ms`)
    deadline.abort()
  }

  async #phase(phase: 'setup' | 'run' | 'finalRead', stop: AbortSignal): Promise<void> {
    const signal = AbortSignal.any([stop, this.#environment.signal])
    // Each pausing process listens to it.
    setMaxListeners(0, signal)
    try {
      await this.definition[phase]?.(this.#contextOf(phase, signal))
    } catch (error) {
      if (!signal.aborted) this.#recordError(phase, `${phase}() threw: ${messageOf(error)}`)
    }
  }

  #contextOf(phase: string, signal: AbortSignal): Context {
    const {definition} = this
    const {history, tag, replicas, failoverTimeoutMs, brokers, isHealed} = this.#environment
    const retryMs = RETRY_FAILOVERS * failoverTimeoutMs
    const shared = {
      definition,
      source: this.#source,
      history,
      retryMs,
      isHealed,
      signal,
      isFinal: phase === 'finalRead',
      isPaced: phase === 'paced',
      throttle: phase === 'run' ? this.#environment.throttle : undefined,
    }
    // A call of an earlier paced run may still be in flight, and a client makes only one call at a time.
    const owner = phase === 'paced' ? `${phase} ${this.#pacedRuns++}` : phase
    const process = (name: string, {node, leader}: Pick<Call, 'node' | 'leader'> = {}): RecordingProcess => {
      signal.throwIfAborted()
      const key = `${owner} ${name} ${node} ${leader}`
      const known = this.#processes.get(key) ?? new RecordingProcess(shared, name, {node, leader})
      this.#processes.set(key, known)
      return known
    }
    const calls = (): Context['calls'] => this.#calls()
    return {
      prefix: `${definition.name}-${tag}`,
      replicas,
      rate: this.#environment.rate,
      mix: this.#ownMix(),
      failoverTimeoutMs,
      signal,
      random: this.#random,
      brokers,
      eachLeader: log => this.#eachLeader(log, phase === 'finalRead'),
      isHealed,
      isUp: node => this.#environment.isUp?.(node) ?? true,
      mayDelete: topic => this.#environment.mayDelete?.(topic),
      process: process as never,
      pause: ms => after(ms, signal),
      now: history.now,
      get calls() {
        return calls()
      },
    }
  }

  #ownMix(): Context['mix'] {
    const {mix} = this.#environment
    const prefix = `${this.definition.name}.`
    const own = Object.entries(mix ?? {}).filter(([name]) => name.startsWith(prefix))
    return mix && Object.fromEntries(own.map(([name, weight]) => [name.slice(prefix.length), weight]))
  }

  /** Only in the final read of a healed cluster does every replica have to be able to lead. */
  #eachLeader(log: LogAddress, isFinal: boolean): AsyncIterable<NodeId> {
    const {eachLeader, isHealed} = this.#environment
    if (!isFinal || !isHealed()) return eachLeader(log)
    return eachLeader(log, node => {
      const error = `n${node} did not become or stay the leader of ${log.topic}/${log.partition}, so its replica was not read`
      this.#recordError(UNREAD_REPLICA, error, {leader: node, final: true})
    })
  }

  #calls(): Context['calls'] {
    const {name} = this.definition
    return this.#environment.history.calls.filter(call => call.workload === name && call.f !== WORKLOAD_ERROR) as never
  }

  #recordError(process: string, error: string, details: Pick<Call, 'leader' | 'final'> = {}): void {
    const {history} = this.#environment
    const {name: workload} = this.definition
    const invocation = history.invoke({workload, process, f: WORKLOAD_ERROR, request: {}, ...details})
    history.complete(invocation, {result: 'info', error})
  }
}
