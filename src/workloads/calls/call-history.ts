import type {Call} from '../../checks/evidence.ts'

export type Invocation = Pick<Call, 'workload' | 'process' | 'f' | 'request' | 'node' | 'leader' | 'final'> & {
  number: number
  invokedAtMs: number
}

export type Completion = Pick<Call, 'result' | 'value' | 'error' | 'unsupported' | 'unavailableMs'>

interface Waiter {
  matches(call: Call): boolean
  run(call: Call): Promise<unknown>
}

/** Records the calls of all defined workloads. Each is appended once, when it completes. */
export class CallHistory {
  readonly calls: Call[]
  readonly now: () => number
  readonly #pending = new Set<Invocation>()
  readonly #waiters = new Set<Waiter>()
  #last: number

  constructor(calls: Call[], now: () => number) {
    this.calls = calls
    this.now = now
    this.#last = calls.reduce((last, call) => Math.max(last, call.number), 0)
  }

  invoke(what: Omit<Invocation, 'number' | 'invokedAtMs'>): Invocation {
    const invocation = {number: ++this.#last, ...what, request: copyOf(what.request), invokedAtMs: this.now()}
    this.#pending.add(invocation)
    return invocation
  }

  /** After `giveUp`, the call stays as it was recorded then. */
  complete(invocation: Invocation, completion: Completion): Call {
    const recorded = this.#pending.delete(invocation) ? undefined : this.calls.find(c => c.number === invocation.number)
    if (recorded) return recorded
    const call = {...invocation, endedAtMs: this.now(), ...copyOf(completion)}
    this.calls.push(call)
    return call
  }

  /** The calls of this workload that are in flight get an unknown outcome. */
  giveUp(workload: string): void {
    for (const invocation of [...this.#pending].filter(one => one.workload === workload))
      this.complete(invocation, {result: 'info', error: 'no response before the workload stopped'})
  }

  /**
   * Runs `run` once, with the next call that matches, before its process continues. Returns a function that cancels.
   */
  onNext(matches: Waiter['matches'], run: Waiter['run']): () => void {
    const waiter = {matches, run}
    this.#waiters.add(waiter)
    return () => this.#waiters.delete(waiter)
  }

  async notify(call: Call): Promise<void> {
    for (const waiter of [...this.#waiters])
      if (waiter.matches(call) && this.#waiters.delete(waiter)) await waiter.run(call)
  }
}

/** The calls as they were at that time: later ones are absent, and those in flight have an unknown outcome. */
export function callsAt(calls: readonly Call[], atMs: number): Call[] {
  return calls.flatMap(call => {
    if (call.invokedAtMs > atMs || call.final) return []
    return call.endedAtMs <= atMs ? call : {...call, result: 'info', value: undefined, endedAtMs: atMs}
  })
}

/** As it will be stored, so that a stored run is checked on the same values. A client may also reuse its objects. */
function copyOf<T>(value: T): T {
  return value === undefined ? value : JSON.parse(JSON.stringify(value))
}
