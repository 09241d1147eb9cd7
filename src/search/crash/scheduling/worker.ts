// Runs the jobs of one instance of the subject: it traces scripts, checks their crash states, and diagnoses failures.

import {setImmediate} from 'node:timers/promises'
import type {Ending} from '../../../base/contracts/work.ts'
import {diagnoseSuspect} from '../check/diagnose-suspect.ts'
import {EventCheck} from '../check/event-check.ts'
import {Recoveries} from '../check/recoveries.ts'
import {StateJobs} from '../check/state-jobs.ts'
import {reportFailedRuns} from '../failed-runs.ts'
import type {Suspect} from '../finding/finding.ts'
import {crashBeforeStop} from '../plan/crashes.ts'
import {TimelinePlans} from '../plan/timeline-plans.ts'
import type {SearchState} from '../search-state.ts'
import {SensitivityCheck} from '../sensitivity/sensitivity-check.ts'
import {Checks} from '../shortcuts/checks.ts'
import {FailedByItself, isOptional, SearchTimeOver, type Subject, symptomOf, Untraceable} from '../subject.ts'
import {MAIN_SCRIPT, type Timeline} from '../trace/timeline.ts'
import {type Job, type JobSource, Jobs} from './jobs.ts'
import {restartKey, traceKey} from './ledger.ts'
import {type Activity, isUrgent, type Priority} from './schedule.ts'

export class Worker {
  readonly #subject: Subject
  readonly #search: SearchState
  readonly #jobs: Jobs
  readonly #checks: Checks
  readonly #states: StateJobs
  readonly #events: EventCheck
  readonly #sensitivity: SensitivityCheck
  /** This worker's trace of each script. The value is undefined if the script could not be traced. */
  readonly #timelines = new Map<string, Timeline | undefined>()
  /** Failures whose diagnosis has run out of time. */
  readonly #abandoned = new Set<Suspect>()

  constructor(subject: Subject, search: SearchState) {
    this.#subject = subject
    this.#search = search
    const jobs = new Jobs(search)
    const plans = new TimelinePlans(search.plan.work, search.options)
    const recoveries = new Recoveries(search, plans, jobs, (recovery, isRequired) =>
      this.#states.add(recovery, isRequired),
    )
    const checks = new Checks({
      subject,
      search,
      plans,
      jobs,
      recoveries,
      timelineOf: script => this.#timelineOf(script, false),
    })
    this.#jobs = jobs
    this.#checks = checks
    this.#states = new StateJobs(search, plans, jobs, checks, recoveries)
    this.#events = new EventCheck(subject, search, jobs, checks)
    this.#sensitivity = new SensitivityCheck(subject, search, jobs, checks.screen)
    for (const script of search.plan.work.scripts) {
      const isRequired = !isOptional(script)
      jobs.add({
        priority: isRequired ? 'broad' : 'optional',
        activity: 'trace',
        categories: [],
        traces: true,
        jobs: [{key: traceKey(script.name), run: () => this.#trace(script.name, isRequired)}],
      })
    }
  }

  /**
   * Takes over the first trace of the search, and checks the restart after that trace. `onPlanned` is called as soon as
   * other workers can start.
   */
  async begin(timeline: Timeline, onPlanned?: () => void): Promise<void> {
    if (timeline.event) this.#events.addSelected(timeline)
    if (timeline.event?.failed) return
    reportFailedRuns(timeline, this.#subject, this.#search)
    if (timeline.failure) return this.#search.stop()
    this.#timelines.set(timeline.script, timeline)
    await this.#add(timeline, true)
    const key = restartKey(timeline.script)
    this.#search.ledger.require(key, {kind: 'state', name: 'the restart after a clean stop'})
    this.#search.ledger.claim(key)
    onPlanned?.()
    this.#search.ledger.end(key, await this.#checks.full.tryCleanRestart(timeline, key))
  }

  async run(): Promise<void> {
    const search = this.#search
    search.pool.join()
    try {
      while (!search.isOver) {
        const mayHaveWork = await search.pool.admission(() => this.#takeTurn())
        if (!mayHaveWork && !(await search.pool.waitForWork())) return
      }
    } finally {
      search.pool.leave()
    }
  }

  /** Performs jobs up to the first that is not urgent. Returns false if no job was left. */
  async #takeTurn(): Promise<boolean> {
    for (let next = this.#nextJob(); next; next = this.#nextJob()) {
      await this.#perform(next.source, next.job)
      if (!isUrgent(next.source.priority)) return true
    }
    return false
  }

  #nextJob(): {source: JobSource; job: Job} | undefined {
    const {plan, pool, isOver, mustStartAgain} = this.#search
    if (isOver || mustStartAgain) return undefined
    // The other workers would take the CPU from a diagnosis that is about to end the search.
    if (plan.failures.endsAtFirstFailure && pool.diagnoses.size > 0) return undefined
    // While the workers take turns, the CPUs are the limit, and a further trace would only add to their load.
    if (pool.concurrency < pool.size) return this.#jobs.next(this.#diagnosis())
    return this.#jobs.next([...this.#diagnosis(), ...this.#traceToShare()]) ?? this.#jobs.next(this.#traceToHelp())
  }

  /** Performs one turn: it runs jobs of this source until a job has started the program. */
  async #perform(source: JobSource, first: Job): Promise<void> {
    const {budget, ledger, pool, results} = this.#search
    const beganMs = budget.elapsedMs
    const startsBefore = this.#checks.starts
    pool.beginTurn(source.activity, source.categories)
    for (let job: Job | undefined = first; job; ) {
      const ending = await job.run()
      if (ending && source.claimedIn === 'ledger') ledger.end(job.key, ending)
      // Many jobs in a row may have nothing to check, and timers must still run.
      await setImmediate()
      job = this.#checks.starts === startsBefore && !this.#search.isOver ? this.#jobs.nextOf(source) : undefined
    }
    if (ledger.pending === 0) {
      budget.requiredDoneMs ??= budget.elapsedMs
      results.counts.screenedUntilDone ??= results.counts.screened
    }
    pool.endTurn(source.activity, budget.elapsedMs - beganMs)
  }

  async #trace(script: string, isRequired: boolean): Promise<Ending> {
    const timeline = await this.#timelineOf(script, isRequired)
    if (timeline) return {result: 'pass'}
    const detail = this.#search.traces.untraceable.get(script)
    return {result: 'open', reason: detail === undefined ? 'out of time' : 'inexact trace', detail}
  }

  /** Only the first trace of a required script adds required work. A further trace lets its worker share that work. */
  async #timelineOf(script: string, isRequired: boolean): Promise<Timeline | undefined> {
    const {budget, ledger, traces} = this.#search
    if (this.#timelines.has(script) && !isRequired) return this.#timelines.get(script)
    this.#timelines.set(script, undefined)
    const timeline = await budget.traces
      .time(() => this.#subject.trace(script, budget.isOver))
      .catch(error => {
        if (error instanceof SearchTimeOver) return undefined
        if (!(error instanceof Untraceable)) throw error
        traces.addUntraceable(script, error.message)
        const ending = {result: 'open', reason: 'no verdict', detail: error.message} as const
        if (error instanceof FailedByItself) ledger.note(`failed ${script}`, {kind: 'trace', name: script}, ending)
        return undefined
      })
    if (timeline) reportFailedRuns(timeline, this.#subject, this.#search)
    if (!timeline || timeline.failure) return undefined
    this.#timelines.set(script, timeline)
    await this.#add(timeline, isRequired)
    const jobs = [{key: restartKey(script), run: () => this.#checks.full.tryCleanRestart(timeline)}]
    if (script !== MAIN_SCRIPT) this.#jobs.add({priority: 'optional', activity: 'check', categories: ['restart'], jobs})
    return timeline
  }

  async #add(timeline: Timeline, isRequired: boolean): Promise<void> {
    const {ledger, options, plan} = this.#search
    const {script, whyPartial} = timeline
    this.#search.traces.add(timeline)
    if (whyPartial !== undefined && isRequired)
      ledger.note(
        `rest of ${script}`,
        {kind: 'trace', name: script},
        {result: 'open', reason: 'inexact trace', detail: whyPartial},
      )
    await this.#states.add(timeline, isRequired)
    if (!plan.work.coversProgram) return
    if (isRequired) this.#sensitivity.add(timeline, script === MAIN_SCRIPT)
    // If the script itself has lost data, every later crash shows the same loss. So the end of the script gets a check
    // of its own, with the workload's checker.
    const key = `end of ${script}`
    const isEssential = script === MAIN_SCRIPT || undefined
    if (isRequired) ledger.require(key, {kind: 'state', name: `the end of the script ${script}`, isEssential})
    else if (script === MAIN_SCRIPT) return
    const run = () =>
      this.#checks.full.check({...crashBeforeStop(timeline, options), key: isRequired ? key : undefined})
    this.#jobs.add({
      priority: isRequired ? 'first' : 'optional',
      activity: 'check',
      categories: ['end'],
      jobs: [{key, run}],
    })
  }

  /**
   * Offers to trace a script that another worker has traced, so that both can check its states. That is worthwhile only
   * if enough states are left.
   */
  #traceToShare(): JobSource[] {
    const {budget, ledger, plan, timeLeft} = this.#search
    const {firstScript} = plan.work
    const sharesAll = plan.workers.sharedScripts === 'all'
    const script = [firstScript, ...(sharesAll ? timeLeft.scripts : [])].find(one => !this.#timelines.has(one))
    if (script === undefined) return []
    const isWorthIt = (sharesAll && script === firstScript) || timeLeft.isWorthTracing(script)
    const isRequired = ledger.pending > 0
    if ((isRequired && !isWorthIt) || !budget.allows(isRequired ? 'required' : 'optional', {traces: true})) return []
    return [ownJob(isRequired ? 'later' : 'optional', 'trace', () => this.#timelineOf(script, false))]
  }

  /**
   * Offers to trace the script with the most work left. This worker would otherwise be idle while another worker checks
   * all states of that script.
   */
  #traceToHelp(): JobSource[] {
    const {budget, timeLeft} = this.#search
    const [script] = [...timeLeft.scripts]
      .filter(one => !this.#timelines.has(one) && timeLeft.isWorthTracing(one))
      .sort((a, b) => timeLeft.ofScript(b) - timeLeft.ofScript(a))
    if (script === undefined || !budget.allows('required', {traces: true})) return []
    return [ownJob('later', 'trace', () => this.#timelineOf(script, false))]
  }

  /**
   * Offers the next diagnosis. A failure with a new symptom comes first, and then the state that has lost the least.
   */
  #diagnosis(): JobSource[] {
    const {findings, pool, budget} = this.#search
    if (!budget.canDiagnose) return []
    const isNew = (one: Suspect): boolean => !one.group?.isWarning && !findings.hasSymptomOf(one)
    const sizeOf = ({state}: Suspect): number => [...state.losses.values()].reduce((sum, loss) => sum + loss.size, 0)
    const [suspect] = [...findings.suspects]
      .filter(one => one.subject === this.#subject && !this.#abandoned.has(one) && !pool.diagnoses.has(symptomOf(one)))
      .filter(one => budget.allows('required') || !findings.hasSymptomOf(one))
      .sort((a, b) => Number(isNew(b)) - Number(isNew(a)) || sizeOf(a) - sizeOf(b))
    if (!suspect) return []
    const diagnose = async (): Promise<void> => {
      pool.diagnoses.add(symptomOf(suspect))
      const isDone = await diagnoseSuspect(suspect, this.#checks, this.#search).finally(() =>
        pool.diagnoses.delete(symptomOf(suspect)),
      )
      if (!isDone) this.#abandoned.add(suspect)
    }
    return [ownJob(isNew(suspect) ? 'first' : 'required', 'diagnosis', diagnose)]
  }
}

/** Returns a source with a single job, which no other worker can do, and which has no item in the ledger. */
function ownJob(priority: Priority, activity: Activity, work: () => Promise<unknown>): JobSource {
  const run = async (): Promise<undefined> => {
    await work()
  }
  return {priority, activity, categories: [], claimedIn: 'none', jobs: [{key: activity, run}].values()}
}
