import type {CheckName} from '../checks/definitions/index.ts'
import {after} from './after.ts'

/** Client traffic for a cluster under test. A workload only records what happened; `judge` decides what it means. */
export interface Workload {
  /** The checks that its operations need in addition to `HISTORY_CHECKS`. */
  readonly checks?: readonly CheckName[]
  /** Creates topics and clients. */
  setup(): Promise<void>
  /** Issues operations until `stop` is aborted, then completes those in flight. */
  run(stop: AbortSignal): Promise<void>
  /** Reads back everything that was acknowledged. */
  finalRead(withinMs: number): Promise<void>
  /** Releases clients that the workload opened itself. */
  close?(): void
}

/** Runs workloads side by side. */
export class Workloads {
  readonly #running = new Map<Workload, {stop: AbortController; done: Promise<void>}>()
  readonly #ended = new Set<Workload>()
  #isClosed = false

  /** Every workload that was started has returned from `run`, or has thrown. */
  get haveEnded(): boolean {
    return [...this.#running.keys()].every(workload => this.#ended.has(workload))
  }

  async start(workload: Workload): Promise<void> {
    await workload.setup()
    this.run(workload)
  }

  /** Runs a workload that has been set up. */
  run(workload: Workload): void {
    if (this.#isClosed) return
    const stop = new AbortController()
    const done = workload.run(stop.signal)
    this.#ended.delete(workload)
    // `stop` reports the error.
    void done.catch(() => undefined).then(() => this.#ended.add(workload))
    this.#running.set(workload, {stop, done})
  }

  /** Waits for operations in flight, for at most `withinMs` if given. Rejects if the workload has thrown. */
  async stop(workload: Workload | undefined, withinMs?: number): Promise<void> {
    const running = workload && this.#running.get(workload)
    if (!running) return
    running.stop.abort()
    if (withinMs === undefined) return running.done
    const waited = new AbortController()
    await Promise.race([running.done, after(withinMs, waited.signal)]).finally(() => waited.abort())
  }

  async finalRead(withinMs: number): Promise<void> {
    await Promise.all([...this.#running.keys()].map(workload => workload.finalRead(withinMs)))
  }

  close(): void {
    this.#isClosed = true
    for (const [workload, {stop}] of this.#running) {
      stop.abort()
      workload.close?.()
    }
  }
}

export async function untilAborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await new Promise(resolve => signal.addEventListener('abort', resolve, {once: true}))
}
