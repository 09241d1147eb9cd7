/** A call that takes longer has waited for something. */
const STALL_MS = 20
/** After a stall, calls are left to the thread pool for so many times as long as it took. */
const REST_TIMES = 20

/**
 * The system answers some calls from memory: a small write, opening a file, listing a directory. That takes less time
 * than waking a thread of the pool and being woken by it, so the main thread makes them. But when the disk falls behind
 * they wait for it, and a node that waits sends no heartbeats. Then the pool takes over for a while.
 */
export class QuickCalls {
  readonly #nowMs: () => number
  #restsUntilMs = 0

  constructor(nowMs = (): number => performance.now()) {
    this.#nowMs = nowMs
  }

  /** Returns what the synchronous `call` returns. Undefined: it was not made, and the caller has to use the pool. */
  attempt<T>(call: () => T): T | undefined {
    const begunMs = this.#nowMs()
    if (begunMs < this.#restsUntilMs) return undefined
    const result = call()
    const tookMs = this.#nowMs() - begunMs
    if (tookMs > STALL_MS) this.#restsUntilMs = begunMs + REST_TIMES * tookMs
    return result
  }
}
