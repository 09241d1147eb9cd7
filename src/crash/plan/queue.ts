// Decides which task runs next: breadth first, so that every site gets a fault before any gets a second context.
import type {Cell, Coverage} from '../check/coverage.ts'
import type {TaskRecord} from '../continuation/search-record.ts'
import {siteName} from '../trace/sites.ts'
import type {Series, Task} from './task.ts'

/** Added to a rank each time that the number of tasks of its kind at its site doubles. */
const RANK_PER_DOUBLING = 0.7

/** The series of one kind at one site, in all timelines. */
interface Family {
  name: string
  runs: number
  penalty: number
}

/** What the queues of all workers have in common, so that none repeats the work of another. */
export class SharedProgress {
  readonly claimed = new Set<string>()
  readonly families = new Map<string, Family>()
  readonly running: Map<Series, Family>
  readonly record: TaskRecord | undefined

  /** `beside`: the progress of another kind of check at the same sites. */
  constructor(beside?: SharedProgress, record?: TaskRecord) {
    this.record = record
    this.running = beside?.running ?? new Map()
  }
}

export class TaskQueue {
  readonly #shared: SharedProgress
  readonly #coverage: Coverage
  readonly #onExhausted: ((series: Series) => void) | undefined
  readonly #entries: Array<{series: Series; family: Family}> = []
  readonly #lastKeys = new WeakMap<Series, string>()

  /** `onExhausted`: a series has no task left that no worker or earlier run has taken. */
  constructor(shared: SharedProgress, coverage: Coverage, onExhausted?: (series: Series) => void) {
    this.#onExhausted = onExhausted
    this.#shared = shared
    this.#coverage = coverage
  }

  get series(): Series[] {
    return this.#entries.map(({series}) => series)
  }

  add(all: readonly Series[]): void {
    const {families, record} = this.#shared
    for (const series of all) {
      const name = [series.kind, siteName(series.site), series.timeline.origin !== undefined].join('|')
      const family = families.get(name) ?? {name, runs: 0, penalty: 0}
      if (!families.has(name)) addRuns(family, record?.runsOf(series, name) ?? 0)
      families.set(name, family)
      this.#coverage.expect(series)
      this.#entries.push({series, family})
    }
  }

  /** Is a worker trying this fault at this site? */
  isRunning(cell: Cell): boolean {
    const running = [...this.#shared.running.keys()]
    return running.some(({site, fault}) => fault === cell.fault && siteName(site) === siteName(cell.site))
  }

  /** The best task of the series that the first test accepts, or else of those that the next one does. */
  next(tests: ReadonlyArray<(series: Series) => boolean>): {series: Series; task: Task} | undefined {
    if (tests.length === 0) return undefined
    const entries = this.#entries.sort((a, b) => a.series.rank + a.family.penalty - b.series.rank - b.family.penalty)
    for (const accepts of tests)
      for (let at = 0; at < entries.length; at++) {
        const {series, family} = entries[at]
        if (!accepts(series)) continue
        const task = this.#claim(series)
        if (task) {
          addRuns(family, 1)
          this.#shared.running.set(series, family)
          return {series, task}
        }
        entries.splice(at--, 1)
        this.#onExhausted?.(series)
      }
    return undefined
  }

  /** A task that had nothing new to check does not delay its series. */
  finish(series: Series, hasWorked: boolean): void {
    const family = this.#shared.running.get(series)
    this.#shared.running.delete(series)
    if (family && !hasWorked) addRuns(family, -1)
    else if (family) this.#shared.record?.setRuns(family.name, family.runs)
  }

  /** A run that continues this one skips the task that the series is running. */
  markPassed(series: Series): void {
    const key = this.#lastKeys.get(series)
    if (key !== undefined) this.#shared.record?.addPassed(key)
  }

  #claim(series: Series): Task | undefined {
    const [{tasks}, {claimed, record}] = [series, this.#shared]
    for (let next = tasks.next(); !next.done; next = tasks.next())
      if (!claimed.has(next.value.key) && !record?.hasPassed(series, next.value.key)) {
        claimed.add(next.value.key)
        this.#lastKeys.set(series, next.value.key)
        return next.value
      }
    return undefined
  }
}

function addRuns(family: Family, runs: number): void {
  family.runs += runs
  family.penalty = RANK_PER_DOUBLING * Math.log2(1 + family.runs)
}
