// What the workers of a search know about each other: who is waiting, what is running, and what has been taken.
import pLimit from 'p-limit'
import type {Activity, Progress} from './schedule.ts'

export class WorkerPool {
  /** The number of workers that have been started. */
  size = 1
  /**
   * Limits how many workers are busy at once. A worker cannot be stopped, because it alone has its traces. So if there
   * are more workers than the CPUs can serve, they take turns.
   */
  readonly admission = pLimit(Infinity)
  /** The symptoms that are being diagnosed. */
  readonly diagnoses = new Set<string>()
  readonly #running = perActivity()
  readonly #spentMs = perActivity()
  readonly #turns = new Map<string, number>()
  readonly #claimed = new Set<string>()
  #members = 0
  #waiting: Array<(hasWork: boolean) => void> = []

  /** The number of workers that may be busy at once. */
  get concurrency(): number {
    return Math.min(this.size, this.admission.concurrency)
  }

  /** Some worker has no job, so a further worker would have no job either. */
  get hasIdleWorker(): boolean {
    return this.#waiting.length > 0
  }

  /** The figures that the scheduler balances. */
  get progress(): Omit<Progress, 'isRequiredPending'> {
    return {running: this.#running, spentMs: this.#spentMs, turns: this.#turns}
  }

  join(): void {
    this.#members++
  }

  leave(): void {
    this.#members--
    this.#wake()
  }

  /** Claims a job that has no item in the ledger. Returns false if another worker has claimed the job. */
  claim(key: string): boolean {
    if (this.#claimed.has(key)) return false
    this.#claimed.add(key)
    return true
  }

  beginTurn(activity: Activity, categories: readonly string[]): void {
    for (const category of categories) this.#turns.set(category, (this.#turns.get(category) ?? 0) + 1)
    this.#running[activity]++
  }

  /** Wakes the waiting workers, because the turn may have created jobs for them. */
  endTurn(activity: Activity, tookMs: number): void {
    this.#running[activity]--
    this.#spentMs[activity] += tookMs
    this.#wake()
  }

  /** Waits for the end of another worker's turn. Returns false if no other worker is busy, so that no job will come. */
  async waitForWork(): Promise<boolean> {
    if (this.#waiting.length + 1 < this.#members) return new Promise(resolve => this.#waiting.push(resolve))
    for (const resolve of this.#waiting.splice(0)) resolve(false)
    return false
  }

  #wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve(true)
  }
}

function perActivity(): Record<Activity, number> {
  return {diagnosis: 0, trace: 0, event: 0, screen: 0, check: 0, sensitivity: 0}
}
