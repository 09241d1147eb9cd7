// Decides whether the passes of a reused process can be trusted. A library may remember something between two
// openings, such as a cache, and so pass a state that a new process would fail, as after a real crash.

/** A reused process may time out so often on a state that a new one passes, because a busy machine can cause that. */
const TIMEOUTS_MAX = 2

export const PASSED_FAILING_STATE = 'it passed a state that a new one failed'

export class ProcessReuse {
  readonly #seen = new Set<string>()
  #passes = 0
  #timeouts = 0
  #whyDistrusted: string | undefined
  #arePassesWithdrawn = false

  get isTrusted(): boolean {
    return this.#whyDistrusted === undefined
  }

  /** A reused process has disagreed with a new one, so the search must start again without reuse. */
  get arePassesWithdrawn(): boolean {
    return this.#arePassesWithdrawn
  }

  /** A clause about the first disagreement between a reused and a new process. */
  get whyDistrusted(): string | undefined {
    return this.#whyDistrusted
  }

  /** No reused process has passed anything of this kind yet. */
  isNew(kind: string): boolean {
    return !this.#seen.has(kind)
  }

  /**
   * Counts a pass of a reused process. False: a new process must repeat it, as it does the first of each kind. A
   * process can also go wrong with age, so one in `sample` is repeated too.
   */
  acceptsPass(kinds: readonly string[], sample = 256): boolean {
    const isFirst = kinds.some(kind => this.isNew(kind))
    for (const kind of kinds) this.#seen.add(kind)
    return ++this.#passes % sample !== 0 && !isFirst && this.isTrusted
  }

  distrust(why: string): void {
    if (this.#arePassesWithdrawn) return
    this.#arePassesWithdrawn = true
    this.#whyDistrusted = why
  }

  /**
   * A reused process has timed out on a state that a new one has passed. Timeouts are slow, so they end the reuse.
   * They cast no doubt on what the process has read, so its earlier passes stand. `perPass`: how many further
   * timeouts each pass allows.
   */
  noteTimeout(perPass = 0): void {
    if (++this.#timeouts > TIMEOUTS_MAX + perPass * this.#passes)
      this.#whyDistrusted ??= 'it timed out on states that a new one passed'
  }
}
