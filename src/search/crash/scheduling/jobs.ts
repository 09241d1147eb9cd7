// The work that one worker can do. Data directories hold ports and paths, so it can use only its own traces.
import type {Ending} from '../../../base/contracts/work.ts'
import type {TaskGroup} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import type {Timeline} from '../trace/timeline.ts'
import {type Candidate, choose, isRequired} from './schedule.ts'

export interface Job {
  /** Only one worker runs the jobs with one key. The key of a required job is that of its item in the ledger. */
  key: string
  /** Returns undefined if the job has no item, or has given it back for another attempt. */
  run(): Promise<Ending | undefined>
}

export interface JobSource extends Candidate {
  jobs: Iterator<Job>
  /**
   * Where a worker claims these jobs. Those in the ledger close their items. Those that no other worker has are claimed
   * `nowhere`, and they also ignore the time limit, because their source has considered it.
   */
  claimed: 'in the ledger' | 'in the pool' | 'nowhere'
  /** These jobs trace a script, which takes longer than a check. */
  traces?: boolean
  group?: TaskGroup
  /** The jobs wait for as long as this returns false. */
  isReady?(): boolean
}

export interface ClaimedJob {
  source: JobSource
  job: Job
}

/** By default, required jobs are claimed in the ledger, and the others in the pool. */
export type NewJobs = Omit<JobSource, 'jobs' | 'claimed'> & {jobs: Iterable<Job>; claimed?: JobSource['claimed']}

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

  add(added: NewJobs): void {
    const {priority, activity, isNew, claimed = isRequired(priority) ? 'in the ledger' : 'in the pool'} = added
    // The turns of one activity, and those of optional work, say nothing about the others.
    const categories = added.categories.map(name => `${activity} ${priority === 'optional'} ${name}`)
    const source = {...added, categories, claimed, jobs: added.jobs[Symbol.iterator]()}
    const key = [priority, activity, isNew, ...categories].join('|')
    const slot = this.#slots.get(key) ?? {priority, activity, categories, isNew, sources: []}
    this.#slots.set(key, slot)
    slot.sources.push(source)
    this.#count(source, 1)
  }

  /** Claims the next job. The `extra` sources are offered only this time. */
  next(extra: readonly JobSource[] = []): ClaimedJob | undefined {
    const {ledger, pool} = this.#search
    const canRun = this.#canRun()
    const progress = {...pool.progress, isRequiredPending: ledger.pending > 0}
    const offered = [...extra.map(one => ({...one, sources: [one]})), ...this.#slots.values()]
    const slots = new Set(offered.filter(({sources}) => sources.some(canRun)))
    for (let slot = choose(slots, progress); slot; slot = choose(slots, progress)) {
      for (const source of slot.sources.filter(canRun)) {
        const job = this.#claim(source)
        slot.sources.splice(slot.sources.indexOf(source), 1)
        if (job) {
          slot.sources.push(source)
          return {source, job}
        }
        this.#count(source, -1)
      }
      slots.delete(slot)
    }
    return undefined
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

  /** Returns a test that is valid until the next job has run. */
  #canRun(): (source: JobSource) => boolean {
    const {budget, knownBugs} = this.#search
    const awaitsDiagnosis = knownBugs.awaitsDiagnosis()
    const {elapsedMs} = budget
    return ({priority, claimed, traces, group, isReady, isNew}) => {
      if (claimed === 'nowhere') return true
      const optional = isNew ? 'untried' : 'optional'
      if (!budget.allows(priority === 'optional' ? optional : 'required', {traces, elapsedMs})) return false
      return (isReady?.() ?? true) && !(group && awaitsDiagnosis(group))
    }
  }

  #claim({jobs, activity, group, claimed}: JobSource): Job | undefined {
    const {ledger, knownBugs, pool} = this.#search
    const isGivenUp = group !== undefined && knownBugs.hasGivenUp(group)
    if (isGivenUp && claimed !== 'in the ledger') return undefined
    for (let next = jobs.next(); !next.done; next = jobs.next()) {
      const job = next.value
      if (claimed === 'nowhere') return job
      if (claimed === 'in the pool' && pool.claim(`${activity} ${job.key}`)) return job
      if (claimed === 'in the ledger' && ledger.claim(job.key)) {
        if (!isGivenUp) return job
        ledger.end(job.key, {result: 'open', reason: 'after a failure'})
      }
    }
    return undefined
  }
}
