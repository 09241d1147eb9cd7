// Divides the time of a search between covering the sites, further contexts, warnings and diagnoses.
import type {CrashSelector} from '../contracts/crash-search.ts'

/** Without a limit from the user, a search takes as long as so many checks, within these bounds. */
const USUAL = {checks: 100, checksIfSelected: 25, minMs: 100_000, maxMs: 300_000}
/** It goes on for up to this long while a site is not covered or a failure is not diagnosed. */
const DEFAULT_LIMIT_MS = 900_000
/** Relative to the time that covering the sites has taken: what other faults and contexts get at least. */
const FURTHER_SHARE = 0.25
const WARNING_SHARE = 0.15
/** A diagnosis may exceed the time limit by this share of it. */
const OVERTIME_SHARE = 0.25
const CHECKS_PER_DIAGNOSIS = 14
/** The cluster checks every site that was only screened, if the search then takes at most this long. */
const AFFORDABLE_MS = 300_000

/** The times of one kind of work. */
class Timings {
  firstMs: number | undefined
  readonly #now: () => number
  #count = 0
  #totalMs = 0

  constructor(now: () => number) {
    this.#now = now
  }

  get averageMs(): number {
    return this.#totalMs / Math.max(1, this.#count)
  }

  add(ms: number): void {
    this.firstMs ??= ms
    this.#count++
    this.#totalMs += ms
  }

  async time<T>(work: () => Promise<T>): Promise<T> {
    const beganMs = this.#now()
    const result = await work()
    this.add(this.#now() - beganMs)
    return result
  }
}

export class Budget {
  readonly traces: Timings
  readonly screens: Timings
  readonly checks: Timings
  readonly limitMs: number
  readonly #isTyped: boolean
  readonly #usualChecks: number
  readonly #now: () => number
  readonly #beganMs: number
  #coveredAfterMs: number | undefined

  /** `spentMs`: what the first trace has taken. */
  constructor({forMs, only}: {forMs?: number; only?: CrashSelector}, spentMs: number, now: () => number) {
    this.limitMs = forMs ?? DEFAULT_LIMIT_MS
    this.#isTyped = forMs !== undefined
    this.#usualChecks = only ? USUAL.checksIfSelected : USUAL.checks
    this.#now = now
    this.#beganMs = now() - spentMs
    this.traces = new Timings(now)
    this.screens = new Timings(now)
    this.checks = new Timings(now)
    this.traces.add(spentMs)
  }

  get elapsedMs(): number {
    return this.#now() - this.#beganMs
  }

  /** The time for work that a pass does not need. */
  get leftMs(): number {
    return this.#targetMs - this.elapsedMs
  }

  get coveredAfterMs(): number | undefined {
    return this.#coveredAfterMs
  }

  canAfford(ms: number): boolean {
    return this.elapsedMs + ms <= (this.#isTyped ? this.limitMs / 2 : AFFORDABLE_MS)
  }

  sitesAreCovered(): void {
    this.#coveredAfterMs ??= this.elapsedMs
  }

  /** Which tasks may begin now. `warnings`: those come first. `required`: only those that a pass needs. */
  get period(): 'any' | 'warnings' | 'required' | 'over' {
    const endMs = this.elapsedMs + this.checks.averageMs
    if (endMs > this.limitMs) return 'over'
    const targetMs = this.#targetMs
    if (endMs > targetMs) return 'required'
    return endMs > targetMs - WARNING_SHARE * (targetMs - (this.#coveredAfterMs ?? targetMs)) ? 'warnings' : 'any'
  }

  /** Is the time that is left needed for so many diagnoses? They get at most half of the limit. */
  isNeededFor(diagnoses: number): boolean {
    const neededMs = Math.min(diagnoses * CHECKS_PER_DIAGNOSIS * this.checks.averageMs, this.limitMs / 2)
    return this.elapsedMs + neededMs > this.limitMs
  }

  get canDiagnose(): boolean {
    return this.elapsedMs + this.checks.averageMs < this.limitMs * (1 + OVERTIME_SHARE)
  }

  get #targetMs(): number {
    if (this.#isTyped) return this.limitMs
    const usualMs = Math.min(Math.max(this.#usualChecks * (this.checks.firstMs ?? 0), USUAL.minMs), USUAL.maxMs)
    return Math.min(this.limitMs, Math.max(usualMs, (1 + FURTHER_SHARE) * (this.#coveredAfterMs ?? this.elapsedMs)))
  }
}
