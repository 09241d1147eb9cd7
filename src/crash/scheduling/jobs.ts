// The work that one worker can do. Data directories hold ports and paths, so it can use only its own traces.
import type {Ending} from '../../contracts/work.ts'
import type {TaskGroup} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import type {Timeline} from '../trace/timeline.ts'
import {type Candidate, choose, isRequired} from './schedule.ts'

export interface Job {
  /** That of its item in the ledger, if it is required. Only one worker runs the jobs with one key. */
  key: string
  /** Undefined: it has no item, or has given it back for another attempt. */
  run(): Promise<Ending | undefined>
}

export interface JobSource extends Candidate {
  jobs: Iterator<Job>
  /** Its jobs trace a script, which takes longer than a check. */
  traces?: boolean
  group?: TaskGroup
  /** False: its jobs must wait. */
  isReady?(): boolean
  /** No other worker has its jobs, so they are not claimed. */
  isPrivate?: true
  /** Its jobs can fail the search, but have no item in the ledger. */
  isUnlisted?: true
}

/** The sources that the scheduler cannot tell apart. They take turns. */
interface Slot extends Candidate {
  sources: JobSource[]
}

export class Jobs {
  readonly #search: SearchState
  readonly #slots = new Map<string, Slot>()
  /** The number of sources that each recovery has. */
  readonly #recoveries = new Map<Timeline, number>()

  constructor(search: SearchState) {
    this.#search = search
  }

  /** The number of recoveries that have jobs left. */
  get recoveries(): number {
    return this.#recoveries.size
  }

  add({jobs, ...rest}: Omit<JobSource, 'jobs'> & {jobs: Iterable<Job>}): void {
    const {priority, activity, isNew} = rest
    const categories = rest.categories.map(name => `${activity} ${priority === 'optional'} ${name}`)
    const key = [priority, activity, isNew, ...categories].join('|')
    const source = {...rest, categories, jobs: jobs[Symbol.iterator]()}
    if (!this.#slots.get(key)?.sources.push(source))
      this.#slots.set(key, {priority, activity, categories, isNew, sources: [source]})
    this.#count(source, 1)
  }

  /** Claims the next job. `extra`: sources that are offered only this time. */
  next(extra: readonly JobSource[] = []): {source: JobSource; job: Job} | undefined {
    const {ledger, progress} = this.#search
    const canRun = this.#canRun()
    const slots = [...extra.map(one => ({...one, sources: [one]})), ...this.#slots.values()].filter(({sources}) =>
      sources.some(one => one.isPrivate || canRun(one)),
    )
    for (;;) {
      const slot = choose(slots, {...progress, isRequiredPending: ledger.pending > 0})
      if (!slot) return undefined
      for (const source of slot.sources.filter(one => one.isPrivate || canRun(one))) {
        const job = this.#claim(source)
        slot.sources.splice(slot.sources.indexOf(source), 1)
        if (job && slot.sources.push(source)) return {source, job}
        this.#count(source, -1)
      }
      slots.splice(slots.indexOf(slot), 1)
    }
  }

  /** Claims another job of the same source, because the last one had nothing new to check. */
  nextOf(source: JobSource): Job | undefined {
    return source.group && this.#canRun()(source) ? this.#claim(source) : undefined
  }

  #count({group}: JobSource, by: number): void {
    if (!group?.timeline.origin) return
    const count = (this.#recoveries.get(group.timeline) ?? 0) + by
    if (count > 0) this.#recoveries.set(group.timeline, count)
    else this.#recoveries.delete(group.timeline)
  }

  #canRun(): (source: JobSource) => boolean {
    const {budget, findings} = this.#search
    const isWaiting = findings.awaitsDiagnosis()
    const allowed = [false, true].map(traces => [budget.allows('required', traces), budget.allows('optional', traces)])
    const allowsNew = budget.allows('new')
    return ({priority, traces = false, group, isReady, isNew}) =>
      (isNew ? allowsNew : allowed[Number(traces)][Number(priority === 'optional')]) &&
      (isReady?.() ?? true) &&
      !(group && isWaiting(group))
  }

  #claim({jobs, priority, activity, group, isPrivate, isUnlisted}: JobSource): Job | undefined {
    const {ledger, findings, claimed} = this.#search
    const showsKnownBugs = group !== undefined && findings.showsOnlyKnownBugs(group)
    if ((priority === 'optional' || isUnlisted) && showsKnownBugs) return undefined
    for (let next = jobs.next(); !next.done; next = jobs.next()) {
      const {key} = next.value
      if (isPrivate) return next.value
      if (!isRequired(priority) || isUnlisted) {
        if (claimed.size < claimed.add(`${activity} ${key}`).size) return next.value
      } else if (ledger.claim(key)) {
        if (!showsKnownBugs) return next.value
        ledger.end(key, {result: 'open', reason: 'after a failure'})
      }
    }
    return undefined
  }
}
