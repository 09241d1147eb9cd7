// The jobs that one worker can do. A data directory holds ports and paths, so a worker can use only its own traces.
import type {Ending} from '../../../base/contracts/work.ts'
import {siteName} from '../../../disk/tracer/sites.ts'
import type {TaskGroup} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import {firstCrashOf, type Timeline} from '../trace/timeline.ts'
import {type Candidate, choose, isRequired} from './schedule.ts'

export interface Job {
  /** Of the jobs with the same key, only one runs. A required job has the key of its item in the ledger. */
  key: string
  /** Returns undefined if the job has no item in the ledger, or has released its item for another attempt. */
  run(): Promise<Ending | undefined>
}

export interface JobSource extends Candidate {
  jobs: Iterator<Job>
  /**
   * How a worker makes sure that no other worker runs the same job.
   *
   * - `ledger`: the job is required. The worker claims the job's item in the ledger, and the result closes the item.
   * - `pool`: the job is optional. The worker claims the job's key in the worker pool.
   * - `none`: only this worker has the job, as with the diagnosis of a failure in its own trace. Such a job also
   * ignores the time limit, because the code that has created the job has checked the limit.
   */
  claimedIn: 'ledger' | 'pool' | 'none'
  /** These jobs trace a script, which takes longer than a check. */
  traces?: boolean
  group?: TaskGroup
  /** The jobs wait for as long as this returns false. */
  isReady?(): boolean
}

/** By default, required jobs are claimed in the ledger, and optional jobs in the pool. */
type NewJobs = Omit<JobSource, 'jobs' | 'claimedIn'> & {jobs: Iterable<Job>; claimedIn?: JobSource['claimedIn']}

export class Jobs {
  readonly #search: SearchState
  /** The sources of one queue have the same priority, activity and categories, and take turns. */
  readonly #queues = new Map<string, JobSource[]>()
  /** For each traced recovery, the number of sources that still have jobs for it. */
  readonly #recoveries = new Map<Timeline, number>()

  constructor(search: SearchState) {
    this.#search = search
  }

  /** The number of recoveries that have jobs left. */
  get recoveries(): number {
    return this.#recoveries.size
  }

  add(added: NewJobs): void {
    const {priority, activity, isNew, claimedIn = isRequired(priority) ? 'ledger' : 'pool'} = added
    // The scheduler prefers categories that have had few turns. Turns are counted separately for each activity, and for
    // optional work. For example, ten screens of a site do not delay the first full check of that site.
    const categories = added.categories.map(name => `${activity} ${priority === 'optional'} ${name}`)
    const source = {...added, categories, claimedIn, jobs: added.jobs[Symbol.iterator]()}
    const key = [priority, activity, isNew, ...categories].join('|')
    const queue = this.#queues.get(key) ?? []
    this.#queues.set(key, queue)
    queue.push(source)
    this.#count(source, 1)
  }

  /** Claims the next job. The `extra` sources are considered in this call, and are not stored. */
  next(extra: readonly JobSource[] = []): {source: JobSource; job: Job} | undefined {
    const {ledger, pool} = this.#search
    const canRun = this.#canRun()
    const progress = {...pool.progress, isRequiredPending: ledger.pending > 0}
    // The scheduler sees each queue as its first source.
    const queues = new Map<JobSource, JobSource[]>()
    for (const queue of [...extra.map(source => [source]), ...this.#queues.values()])
      if (queue.some(canRun)) queues.set(queue[0], queue)
    for (let first = choose(queues.keys(), progress); first; first = choose(queues.keys(), progress)) {
      const queue = queues.get(first) ?? []
      for (const source of queue.filter(canRun)) {
        const job = this.#claim(source)
        queue.splice(queue.indexOf(source), 1)
        if (job) {
          queue.push(source)
          return {source, job}
        }
        this.#count(source, -1)
      }
      queues.delete(first)
    }
    return undefined
  }

  /** Claims another job of the same source. The worker calls this when the previous job had no new state to check. */
  nextOf(source: JobSource): Job | undefined {
    return source.group && this.#canRun()(source) ? this.#claim(source) : undefined
  }

  #count({group}: JobSource, by: number): void {
    if (!group?.timeline.origin) return
    const count = (this.#recoveries.get(group.timeline) ?? 0) + by
    if (count > 0) this.#recoveries.set(group.timeline, count)
    else this.#recoveries.delete(group.timeline)
  }

  /** Returns a function that says whether a source can run now. Its answers are valid until the next job has run. */
  #canRun(): (source: JobSource) => boolean {
    const {budget, knownBugs} = this.#search
    const awaitsDiagnosis = knownBugs.awaitsDiagnosis()
    const {elapsedMs} = budget
    return ({priority, claimedIn, traces, group, isReady, isNew}) => {
      if (claimedIn === 'none') return true
      const optional = isNew ? 'untried' : 'optional'
      if (!budget.allows(priority === 'optional' ? optional : 'required', {traces, elapsedMs})) return false
      return (isReady?.() ?? true) && !(group && awaitsDiagnosis(group))
    }
  }

  #claim({jobs, activity, group, claimedIn}: JobSource): Job | undefined {
    const {ledger, knownBugs, pool} = this.#search
    const isGivenUp = group !== undefined && knownBugs.hasGivenUp(group)
    if (isGivenUp && claimedIn !== 'ledger') return undefined
    for (let next = jobs.next(); !next.done; next = jobs.next()) {
      const job = next.value
      if (claimedIn === 'none') return job
      if (claimedIn === 'pool' && pool.claim(`${activity} ${job.key}`)) return job
      if (claimedIn === 'ledger' && ledger.claim(job.key)) {
        if (!isGivenUp) return job
        ledger.end(job.key, {result: 'open', reason: 'after a failure'})
      }
    }
    return undefined
  }
}

/** All second crashes together get as many turns as one kind of first crash. */
export function categoriesOf({kind, site, timeline}: TaskGroup): string[] {
  return [firstCrashOf({timeline}) ? 'second crash' : kind, `at ${siteName(site)}`]
}
