// Estimates how long the required work that is left will take.
import type {Budget, Timings} from './budget.ts'
import type {Ledger} from './ledger.ts'

/** The number of checks that follow the trace of an event or a workload, without the checks of new sites. */
const CHECKS_PER_TRACE = 4
/**
 * Errors are injected last. Until an error has been timed, each is estimated as this many checks, including its run.
 */
const CHECKS_PER_ERROR = 5

export class TimeLeft {
  readonly #ledger: Ledger
  readonly #budget: Budget
  readonly #keysOfScripts = new Map<string, readonly string[]>()
  readonly #timings = new Map<string, Timings>()

  constructor(ledger: Ledger, budget: Budget) {
    this.#ledger = ledger
    this.#budget = budget
  }

  /** The scripts whose required states have been planned. */
  get scripts(): Iterable<string> {
    return this.#keysOfScripts.keys()
  }

  addScript(script: string, requiredKeys: readonly string[]): void {
    this.#keysOfScripts.set(script, requiredKeys)
  }

  /** `timings` has the measured times of the tasks of the same kind, from which this task's time is estimated. */
  addTask(key: string, timings: Timings): void {
    this.#timings.set(key, timings)
  }

  /** Returns the time that one worker needs for the states of a script that no worker has taken yet. */
  ofScript(script: string): number {
    const waiting = this.#keysOfScripts.get(script)?.filter(key => this.#ledger.isWaiting(key)) ?? []
    return waiting.reduce((ms, key) => ms + this.#ofTask(key), 0)
  }

  /**
   * Says whether a script has enough work left for a further worker, which must first make its own trace of the script.
   */
  isWorthTracing(script: string): boolean {
    return this.ofScript(script) > 2 * this.#budget.traces.averageMs
  }

  /** Returns the time that these workers need for all required work that is known so far. */
  ofSearch(workers: number): number {
    const {traces, checks} = this.#budget
    let ms = 0
    for (const [key, kind] of this.#ledger.unfinished()) {
      const isScript = kind === 'trace' || kind === 'event'
      ms += isScript ? traces.averageMs + CHECKS_PER_TRACE * checks.averageMs : this.#ofTask(key)
    }
    return ms / workers
  }

  #ofTask(key: string): number {
    const timings = this.#timings.get(key)
    if (timings?.count) return timings.averageMs
    const {checks, errors} = this.#budget
    return checks.averageMs * (timings === errors ? CHECKS_PER_ERROR : 1)
  }
}
