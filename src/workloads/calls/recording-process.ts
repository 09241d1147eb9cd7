import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {Call} from '../../checks/evidence.ts'
import {after} from '../after.ts'
import {brief, type ClientSource, fieldsOf, type GuardedClient, InvalidResult} from '../clients/guarded-client.ts'
import type {Throttle} from '../throttle.ts'
import type {CallHistory, Completion} from './call-history.ts'
import type {AnyWorkload, WorkloadClient} from './definition.ts'

const DEADLINE_MS = 3_000
const RETRY_MS = 100

/** What the processes of one phase of a workload share. */
export interface ProcessContext {
  definition: AnyWorkload
  source: ClientSource<WorkloadClient>
  history: CallHistory
  retryMs: number
  /** Aborted when the phase has to end. */
  signal: AbortSignal
  isFinal: boolean
  throttle?: Throttle
  /** The generator spaces the calls, whether they succeed or not. */
  isPaced?: boolean
  /** All nodes run, and no fault is in force. */
  isHealed(): boolean
}

/** Implements `Process`, without the types of a particular client. */
export class RecordingProcess {
  readonly #context: ProcessContext
  readonly #name: string
  readonly #target: Pick<Call, 'node' | 'leader'>
  readonly #client: GuardedClient<WorkloadClient>

  constructor(context: ProcessContext, name: string, target: Pick<Call, 'node' | 'leader'>) {
    this.#context = context
    this.#name = name
    this.#target = target
    this.#client = context.source.guarded(target.node, {isPaced: context.isPaced})
  }

  call(f: string, request: unknown): Promise<Call> {
    return this.#record(f, request, completion => completion)
  }

  async retry(f: string, request: unknown, accepts = (_value: unknown): boolean => true): Promise<Call> {
    const {history, retryMs, source, signal, isFinal} = this.#context
    const beganMs = history.now()
    const timeout = timeoutClock.start(retryMs)
    let wasHealed = true
    for (; ; await after(RETRY_MS, signal)) {
      let isOver = false
      const call = await this.#record(f, request, completion => {
        const isLate = timeout.isOver
        const isDone = completion.unsupported || (completion.result === 'ok' && accepts(completion.value))
        wasHealed &&= this.#context.isHealed()
        isOver = isDone || isLate || signal.aborted || source.violation !== undefined
        const isUnavailable = isFinal && wasHealed && completion.result !== 'ok' && !isDone && isLate
        return isUnavailable ? {...completion, unavailableMs: Math.round(history.now() - beganMs)} : completion
      })
      if (isOver) return call
    }
  }

  close(): Promise<void> {
    return this.#client.close()
  }

  async #record(f: string, request: unknown, amend: (completion: Completion) => Completion): Promise<Call> {
    const {definition, history, signal, throttle} = this.#context
    if (throttle?.delaysCalls) await throttle.beforeCall(signal)
    // This ends a generator that ignores its signal.
    if (this.#client.isClosed) signal.throwIfAborted()
    const final = this.#context.isFinal || undefined
    const what = {workload: definition.name, process: this.#name, f, request, ...this.#target, final}
    const invocation = history.invoke(what)
    if (throttle) throttle.callsInFlight++
    const completion = await this.#attempt(f, request).finally(() => throttle && throttle.callsInFlight--)
    const call = history.complete(invocation, amend(completion))
    await history.notify(call)
    return call
  }

  async #attempt(f: string, request: unknown): Promise<Completion> {
    const {definition} = this.#context
    const limitMs = definition.deadlinesMs?.[f] ?? DEADLINE_MS
    const called = await this.#client.call(f, limitMs, async (client, signal): Promise<Completion> => {
      const method = fieldsOf(client)[f]
      if (typeof method !== 'function') return {result: 'fail', error: `the client has no ${f}()`, unsupported: true}
      const value: unknown = await method.call(client, request, {signal})
      const {rejected} = fieldsOf(value)
      if (typeof rejected === 'string') return {result: 'fail', error: brief(rejected)}
      if (!isJson(value) || definition.results?.[f]?.safeParse(value).success === false)
        throw new InvalidResult(`${f}()`, value, `a result that the ${definition.name} workload defines`)
      return {result: 'ok', value}
    })
    if ('error' in called) return {result: called.wasSent ? 'info' : 'fail', error: called.error}
    // Another broker may accept the next call. A paced process stays with its node, and a follower rejects all its
    // calls, so it would open a connection for each.
    const isRejected = called.value.result === 'fail' && !called.value.unsupported
    if (isRejected && !this.#context.isPaced) void this.#client.discard()
    return called.value
  }
}

function isJson(value: unknown): boolean {
  try {
    JSON.stringify(value)
    return true
  } catch {
    return false
  }
}
