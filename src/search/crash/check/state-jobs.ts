// Enters the required tasks of a timeline in the ledger, and makes a job of each.

import {siteName} from '../../../disk/tracer/sites.ts'
import type {Task, TaskGroup} from '../plan/task.ts'
import type {TimelinePlans} from '../plan/timeline-plans.ts'
import {categoriesOf, type Job, type Jobs} from '../scheduling/jobs.ts'
import type {Requirement} from '../scheduling/ledger.ts'
import type {Priority} from '../scheduling/schedule.ts'
import {addStartJobs} from '../screen/start-jobs.ts'
import type {SearchState} from '../search-state.ts'
import type {Checks} from '../shortcuts/checks.ts'
import {firstCrashOf, type Timeline} from '../trace/timeline.ts'
import type {TaskCheck} from './interfaces.ts'
import {OptionalJobs} from './optional-jobs.ts'
import type {Recoveries} from './recoveries.ts'

export class StateJobs {
  readonly #search: SearchState
  readonly #plans: TimelinePlans
  readonly #jobs: Jobs
  readonly #checks: Checks
  readonly #recoveries: Recoveries
  readonly #optional: OptionalJobs

  constructor(search: SearchState, plans: TimelinePlans, jobs: Jobs, checks: Checks, recoveries: Recoveries) {
    this.#search = search
    this.#plans = plans
    this.#jobs = jobs
    this.#checks = checks
    this.#recoveries = recoveries
    this.#optional = new OptionalJobs(search, jobs, checks)
  }

  /** Without `isRequired`, the timeline adds no required work, but helps with what other timelines have added. */
  async add(timeline: Timeline, isRequired: boolean): Promise<void> {
    const {groups} = this.#plans.of(timeline)
    const hasOptional = !timeline.origin || this.#recoveries.canKeepAnother
    if (timeline.origin && hasOptional) this.#plans.markSeen(timeline)
    this.#addToCoverage(timeline, groups, isRequired)
    for (const disk of timeline.disks.values()) disk.compact()
    if (isRequired) this.#enterInLedger(timeline)

    await this.#checks.prepareFor(timeline)
    for (const group of groups) {
      this.#addRequired(group, this.#checks.quickestFor(group))
      if (isRequired) addStartJobs(group, this.#search, this.#jobs, this.#checks)
      if (hasOptional || group.isOfPairs) this.#optional.add(group)
    }
  }

  #addToCoverage(timeline: Timeline, groups: readonly TaskGroup[], isRequired: boolean): void {
    const {coverage, pairs} = this.#search.results
    this.#search.addGapsOf(timeline)
    const ownSites = new Set(timeline.origin ? [] : groups.map(({site}) => siteName(site)))
    for (const node of timeline.disks.keys()) {
      coverage.addTraced(timeline.ownSteps(node), isRequired)
      for (const step of timeline.ownSteps(node)) if (ownSites.has(step.site)) pairs.addTraced(step)
    }
  }

  #enterInLedger(timeline: Timeline): void {
    const {ledger, results, traces, timeLeft} = this.#search
    const {groups, ofOthers, extent} = this.#plans.of(timeline)
    for (const group of ofOthers)
      for (const {key} of group.required) ledger.note(key, itemOf(group), {result: 'open', reason: 'other shard'})
    for (const group of groups) {
      for (const [nth, {key}] of group.required.entries()) {
        ledger.require(key, {...itemOf(group), isEssential: (nth === 0 && group.isEssential) || undefined})
        this.#recoveries.chooserFor(group)?.offer(key, timeline)
      }
      results.firstStep.add(group)
    }
    results.coverage.expect(groups)
    traces.addExtent(extent)
    const keys = groups.flatMap(({required}) => required.map(({key}) => key))
    if (!timeline.origin) timeLeft.addScript(timeline.script, keys)
  }

  /** The worker that runs one of these jobs ends the job's item in the ledger with the result. */
  #addRequired(group: TaskGroup, check: TaskCheck): void {
    const search = this.#search
    const {activity} = check
    const tasks = group.required.filter(({key}) => search.ledger.has(key))
    const timings = search.budget.timingsOf(group.fault === 'error' ? 'error' : activity)
    for (const {key} of tasks) search.timeLeft.addTask(key, timings)

    const chooser = this.#recoveries.chooserFor(group)
    const isReady = chooser ? (): boolean => chooser.mayBegin : this.#checks.turnOfErrors(group, tasks)
    function* jobsOf(ownTasks: readonly Task[]): Generator<Job> {
      for (const task of ownTasks) {
        if (chooser && !chooser.belongsTo(task.key, group.timeline)) continue
        const run = async () => search.addEnding(task.key, group, task, await check.run(group, task, true))
        yield {key: task.key, run: () => timings.time(run)}
      }
    }
    const priorityOf = (task: Task): Priority => this.#priorityOf(group, task, check)
    for (const priority of new Set(tasks.map(priorityOf))) {
      const jobs = jobsOf(tasks.filter(task => priorityOf(task) === priority))
      this.#jobs.add({priority, activity, categories: categoriesOf(group), group, jobs, isReady})
    }
  }

  #priorityOf(group: TaskGroup, {key, isLikelyToFail}: Task, {activity}: TaskCheck): Priority {
    const {options, plan} = this.#search
    if (group.isEssential) return 'first'
    if (firstCrashOf(group) || options.record?.hasPassed(key)) return 'later'
    return isLikelyToFail ? 'broad' : plan.work.priorityOf(group, activity === 'screen')
  }
}

function itemOf({fault, site, timeline}: TaskGroup): Requirement {
  const name = `${siteName(site)}${firstCrashOf({timeline}) ? ' in a recovery' : ''}`
  return {kind: fault === 'error' ? 'error' : 'state', name}
}
