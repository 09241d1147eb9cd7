// Decides whether the passes of a reused process can be trusted. A library may remember something between two
// openings, such as a cache, and so pass a state that a new process would fail, as after a real crash.

/** Of each kind of work, the 1st, 4th, 16th and so on are also done in a new process, and then one in so many. */
const SAMPLE = {factor: 4, distanceMax: 256}
/** A reused process may time out so often on a state that a new one passes, because a busy machine can cause that. */
const TIMEOUTS_MAX = 2

export class ProcessReuse {
  readonly #counts = new Map<string, {done: number; nextSample: number}>()
  readonly #killedSites = new Set<string>()
  readonly #listeners: Array<() => void> = []
  #timeouts = 0
  #whyDistrusted: string | undefined
  #arePassesWithdrawn = false

  get isTrusted(): boolean {
    return this.#whyDistrusted === undefined
  }

  get arePassesWithdrawn(): boolean {
    return this.#arePassesWithdrawn
  }

  /** A clause about the first disagreement between a reused and a new process. */
  get whyDistrusted(): string | undefined {
    return this.#whyDistrusted
  }

  /** Counts a pass of a reused process, and says whether a new process must repeat it. */
  isSample(kind: string): boolean {
    const count = this.#counts.get(kind) ?? {done: 0, nextSample: 1}
    this.#counts.set(kind, count)
    if (++count.done < count.nextSample) return false
    count.nextSample = Math.min(SAMPLE.factor * count.done, count.done + SAMPLE.distanceMax)
    return true
  }

  /** Says whether this is the first pass after a kill at its site, which a new process must repeat too. */
  isFirstKillAt(site: string): boolean {
    const isFirst = !this.#killedSites.has(site)
    this.#killedSites.add(site)
    return isFirst
  }

  /** The listener must have every pass repeated that may come from a reused process. */
  onDistrust(listener: () => void): void {
    this.#listeners.push(listener)
  }

  distrust(why: string): void {
    if (this.#arePassesWithdrawn) return
    this.#arePassesWithdrawn = true
    this.#whyDistrusted = why
    for (const listener of this.#listeners) listener()
  }

  /**
   * A reused process has timed out on a state that a new one has passed. Timeouts are slow, so they end the reuse.
   * They cast no doubt on what the process has read, so its earlier passes stand.
   */
  noteTimeout(): void {
    if (++this.#timeouts > TIMEOUTS_MAX) this.#whyDistrusted ??= 'it timed out on states that a new one passed'
  }
}
