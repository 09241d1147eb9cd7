// Says which work still fits the time of a search. All its times are real time.
import type {WorkPolicy} from '../plan/search-plan.ts'

/** Without a limit from the user, required work may take this long. */
const DEFAULT_LIMIT_MS = 90 * 60_000
/**
 * Without a limit from the user, the optional tasks for call paths and faults that a site has not had yet get this
 * share of the time of the required work, or at least the minimum.
 */
const UNTRIED = {share: 0.2, minMs: 15_000}
/** A diagnosis may exceed the time limit by this share of the limit. */
const OVERTIME_SHARE = 0.25
/** The run that finds the source lines of a finding may end this much later than a diagnosis. */
const STACKS_OVERTIME_MS = 10_000

/** The time for the shrinking of one finding, and of all findings of a search together. */
const SHRINKING_MS = {ofFinding: 5_000, ofSearch: 25_000}

/** The times of one kind of work. */
export class Timings {
  leastMs = Infinity
  count = 0
  readonly #now: () => number
  #totalMs = 0

  constructor(now: () => number) {
    this.#now = now
  }

  get totalMs(): number {
    return this.#totalMs
  }

  get averageMs(): number {
    return this.#totalMs / Math.max(1, this.count)
  }

  add(ms: number): void {
    this.leastMs = Math.min(this.leastMs, ms)
    this.count++
    this.#totalMs += ms
  }

  async time<T>(work: () => Promise<T>): Promise<T> {
    const beganMs = this.#now()
    const result = await work()
    this.add(this.#now() - beganMs)
    return result
  }
}

interface BudgetOptions {
  forMs?: number
  optionalForMs?: number
  optional: WorkPolicy['optional']
}

export class Budget {
  readonly traces: Timings
  readonly checks: Timings
  /** The times of the required errors. Each time includes the run with the error and all checks of that run. */
  readonly errors: Timings
  /** The searches for the smallest example of a finding. */
  readonly examples: Timings
  readonly limitMs: number
  /** The time at which no required work was left. */
  requiredDoneMs: number | undefined
  /** The times of the required crash states, by whether they went to a lone node first. */
  readonly #states: Record<'screen' | 'check', Timings>
  readonly #optionalLimitMs: number
  readonly #optional: WorkPolicy['optional']
  readonly #now: () => number
  readonly #beganMs: number

  /** `spentMs` is the time that the first trace has taken. */
  constructor({forMs, optionalForMs, optional}: BudgetOptions, spentMs: number, now: () => number) {
    this.limitMs = forMs ?? DEFAULT_LIMIT_MS
    this.#optionalLimitMs = optionalForMs ?? this.limitMs
    this.#optional = optional
    this.#now = now
    this.#beganMs = now() - spentMs
    this.traces = new Timings(now)
    this.checks = new Timings(now)
    this.#states = {screen: new Timings(now), check: new Timings(now)}
    this.errors = new Timings(now)
    this.examples = new Timings(now)
    this.traces.add(spentMs)
  }

  get elapsedMs(): number {
    return this.#now() - this.#beganMs
  }

  /** Returns the times of the required tasks of one kind. */
  timingsOf(kind: 'screen' | 'check' | 'error'): Timings {
    return kind === 'error' ? this.errors : this.#states[kind]
  }

  /**
   * Says whether a further check, or a trace with a check, is likely to end in time. A required trace is expected to be
   * as quick as the quickest so far, because most scripts are far shorter than the first one, and a trace can be
   * abandoned.
   */
  allows(work: 'required' | 'untried' | 'optional', {traces = false, elapsedMs = this.elapsedMs} = {}): boolean {
    const traceMs = work === 'required' ? this.traces.leastMs : this.traces.averageMs
    const endMs = elapsedMs + this.checks.averageMs + (traces ? traceMs : 0)
    if (endMs > (work === 'required' ? this.limitMs : this.#optionalLimitMs)) return false
    if (work === 'required' || this.#optional === 'all') return true
    if (work !== 'untried' || this.#optional === 'none') return false
    const doneMs = this.requiredDoneMs ?? 0
    return endMs <= doneMs + Math.max(UNTRIED.share * doneMs, UNTRIED.minMs)
  }

  /** Once this returns true, a trace that is still running is abandoned. */
  readonly isOver = (): boolean => this.elapsedMs > this.limitMs

  get canDiagnose(): boolean {
    return this.elapsedMs + this.checks.averageMs < this.limitMs * (1 + OVERTIME_SHARE)
  }

  /** Returns a test of whether the shrinking that begins now may try another workload. */
  forShrinking(share: number): () => boolean {
    const endMs =
      this.elapsedMs + share * Math.min(SHRINKING_MS.ofFinding, SHRINKING_MS.ofSearch - this.examples.totalMs)
    return () => this.elapsedMs < endMs
  }

  get msForStacks(): number {
    return this.limitMs * (1 + OVERTIME_SHARE) + STACKS_OVERTIME_MS - this.elapsedMs
  }
}
