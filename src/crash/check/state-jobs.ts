// Enters the plan of a timeline in the ledger, and makes jobs of it for the screen and the full check.

import type {Ending} from '../../contracts/work.ts'
import {shapeOf} from '../plan/shape.ts'
import {coversSite, type Task, type TaskGroup} from '../plan/task.ts'
import {TimelinePlans} from '../plan/timeline-plans.ts'
import type {Job, Jobs} from '../scheduling/jobs.ts'
import type {Requirement} from '../scheduling/ledger.ts'
import type {Priority} from '../scheduling/schedule.ts'
import type {Screen} from '../screen/screen.ts'
import type {SearchState} from '../search-state.ts'
import {siteName} from '../trace/sites.ts'
import {firstCrashOf, MAIN_SCRIPT, type Timeline} from '../trace/timeline.ts'
import type {FullCheck} from './full-check.ts'

/** So many recoveries may wait for optional second crashes. Each keeps its timeline in memory. */
const RECOVERIES_MAX = 16

export class StateJobs {
  readonly #plans: TimelinePlans
  readonly #search: SearchState
  readonly #jobs: Jobs
  readonly #full: FullCheck
  readonly #screen: Screen | undefined
  /** The ledger has every required second crash of the recoveries with these shapes. Most recoveries repeat one. */
  readonly #plannedShapes = new Set<string>()

  constructor(search: SearchState, jobs: Jobs, full: FullCheck, screen?: Screen) {
    this.#plans = new TimelinePlans(search.plan.work, search.options)
    this.#search = search
    this.#jobs = jobs
    this.#full = full
    this.#screen = screen
  }

  /** Which second crashes does this recovery add? `isRequired` says whether its first crash is required. */
  wants(recovery: Timeline, isRequired: boolean): 'required' | 'optional' | undefined {
    const {ledger} = this.#search
    const {secondCrashes} = this.#search.shared
    const isNew = ({required}: TaskGroup): boolean =>
      required.some(({key}) => secondCrashes?.wouldTake(key, recovery) ?? !ledger.has(key))
    if (!isRequired && !this.#canKeepRecovery) return undefined
    if (isRequired) {
      const shape = shapeOf(recovery, this.#search.options.fileSystem)
      if (!this.#plannedShapes.has(shape) && this.#plans.of(recovery).groups.some(isNew)) return 'required'
      // With `secondCrashes`, a later recovery of the same shape can still take them over.
      if (!secondCrashes) this.#plannedShapes.add(shape)
    }
    return this.#canKeepRecovery && this.#plans.hasNewContexts(recovery) ? 'optional' : undefined
  }

  /** Without `isRequired`, the timeline adds no required work, but helps with what other timelines have added. */
  async add(timeline: Timeline, isRequired: boolean): Promise<void> {
    const {coverage, pairs} = this.#search.results
    const {groups} = this.#plans.of(timeline)
    const hasOptional = !timeline.origin || this.#canKeepRecovery
    if (timeline.origin && hasOptional) this.#plans.markSeen(timeline)
    const ownSites = new Set(timeline.origin ? [] : groups.map(({site}) => siteName(site)))
    for (const [node, disk] of timeline.disks) {
      coverage.addTraced(timeline.ownSteps(node), isRequired)
      for (const step of timeline.ownSteps(node)) if (ownSites.has(step.site)) pairs.addTraced(step)
      disk.compact()
    }
    if (isRequired) this.#enterInLedger(timeline)
    const screen = (await this.#screen?.add(timeline)) ? this.#screen : undefined
    for (const group of groups) {
      const own = group.needsCluster ? undefined : screen
      this.#addRequired(group, own?.showsWrites ? own : undefined)
      if (isRequired && own && !own.showsWrites && coversSite(group) && !timeline.origin) this.#addStarts(group, own)
      if (group.isOfPairs) this.#addPairs(group, group.optional?.() ?? [], own?.showsWrites ? own : undefined)
      else if (hasOptional && group.optional) for (const one of new Set([own, undefined])) this.#addOptional(group, one)
    }
  }

  /** Another recovery can wait for optional second crashes. */
  get #canKeepRecovery(): boolean {
    return this.#search.plan.work.optional === 'all' && this.#jobs.recoveries < RECOVERIES_MAX
  }

  #enterInLedger(timeline: Timeline): void {
    const {ledger, results, traces, timeLeft, shared} = this.#search
    const {groups, ofOthers, extent} = this.#plans.of(timeline)
    for (const group of ofOthers)
      for (const {key} of group.required) ledger.note(key, itemOf(group), {result: 'open', reason: 'other shard'})
    for (const group of groups)
      for (const [nth, {key}] of group.required.entries())
        ledger.require(key, {...itemOf(group), isEssential: (nth === 0 && group.isEssential) || undefined})
    results.coverage.expect(groups)
    const keys = groups.flatMap(({required}) => required.map(({key}) => key))
    if (timeline.origin) {
      for (const key of keys) shared.secondCrashes?.offer(key, timeline)
    } else {
      traces.addExtent(extent)
      timeLeft.addScript(timeline.script, keys)
    }
  }

  /** A state goes to the cluster if the lone node has no evidence about it. */
  #addRequired(group: TaskGroup, screen: Screen | undefined): void {
    const {ledger, budget, options, plan, timeLeft, shared} = this.#search
    const timings = screen ? budget.screens : budget.states
    const jobOf = (task: Task): Job => ({
      key: task.key,
      run: () =>
        timings.time(async () => {
          const screened = await screen?.run(group, task)
          return this.#recorded(task.key, group, task, screened ?? (await this.#full.run(group, task, true)))
        }),
    })
    const priorityOf = ({key, isLikelyToFail}: Task): Priority => {
      if (group.isEssential) return 'first'
      if (firstCrashOf(group) || options.record?.hasPassed(key)) return 'later'
      return isLikelyToFail ? 'broad' : plan.work.priorityOf(group, screen !== undefined)
    }
    const tasks = group.required.filter(({key}) => ledger.has(key))
    for (const {key} of tasks) timeLeft.addTask(key, timings)
    const second = group.timeline.origin && shared.secondCrashes
    function* jobsOf(priority: Priority): Generator<Job> {
      for (const task of tasks)
        if (priorityOf(task) === priority && (second?.belongsTo(task.key, group.timeline) ?? true)) yield jobOf(task)
    }
    const isReady = second && (() => second.mayBegin)
    for (const priority of new Set(tasks.map(priorityOf))) {
      const jobs = jobsOf(priority)
      this.#jobs.add({
        priority,
        activity: screen ? 'screen' : 'check',
        categories: categoriesOf(group),
        group,
        jobs,
        isReady,
      })
    }
  }

  /**
   * A node that cannot start is the most common bug, and the cheapest to find. A start says nothing about its data, so
   * it closes no item. If it fails, the cluster checks that state at once.
   */
  #addStarts(group: TaskGroup, screen: Screen): void {
    const {ledger} = this.#search
    const run = async (task: Task): Promise<undefined> => {
      if (!ledger.isWaiting(task.key) || (await screen.startsAlone(group, task)) !== false) return
      if (!ledger.claim(task.key)) return
      const ending = this.#recorded(task.key, group, task, await this.#full.run(group, task, true))
      if (ending) ledger.end(task.key, ending)
      if (ending?.result === 'pass') screen.noteNeededPeers(task)
    }
    const jobs = group.required.map((task): Job => ({key: `start ${task.key}`, run: () => run(task)}))
    this.#jobs.add({
      priority: 'broad',
      activity: 'screen',
      categories: categoriesOf(group),
      group,
      jobs,
      claimed: 'in the pool',
    })
  }

  #addOptional(group: TaskGroup, screen: Screen | undefined): void {
    const activity = screen ? 'screen' : 'check'
    const {record} = this.#search.options
    const run = async (task: Task): Promise<Ending | undefined> =>
      this.#recorded(`${activity} ${task.key}`, group, task, await (screen ?? this.#full).run(group, task, false))
    function* jobs(isFirstOnly = false): Generator<Job> {
      let first: Task | undefined
      for (const task of group.optional?.() ?? []) {
        first ??= task
        if ((screen && !screen.accepts(group)) || (isFirstOnly && task.step !== first.step)) return
        if (!record?.hasPassed(`${activity} ${task.key}`)) yield {key: task.key, run: () => run(task)}
      }
    }
    const source = {priority: 'optional', activity, categories: categoriesOf(group), group} as const
    if (isUntriedFault(group)) this.#jobs.add({...source, jobs: jobs(true), isNew: true})
    if (this.#search.plan.work.optional === 'all') this.#jobs.add({...source, jobs: jobs()})
  }

  /** Each pair is tried once: on a lone node, or on the cluster if that has no evidence about it. */
  #addPairs(group: TaskGroup, tasks: Iterable<Task>, screen: Screen | undefined): void {
    const {options} = this.#search
    const {pairs} = this.#search.results
    const run = async (task: Task): Promise<undefined> => {
      const ending = screen?.accepts(group) === false ? undefined : await (screen ?? this.#full).run(group, task, false)
      if (screen && !ending) this.#addPairs(group, [task], undefined)
      // Without an ending, the power loss has nothing to remove, and leaves what the kill does.
      else this.#recorded(task.key, group, task, ending ?? {result: 'pass'})
    }
    function* jobs(): Generator<Job> {
      for (const task of tasks) {
        if ((task.step && pairs.hasTried(task.step, group.fault)) || options.record?.hasPassed(task.key)) continue
        yield {key: task.key, run: () => run(task)}
      }
    }
    const activity = screen ? 'screen' : 'check'
    this.#jobs.add({priority: 'optional', activity, categories: categoriesOf(group), group, jobs: jobs(), isNew: true})
  }

  #recorded(key: string, group: TaskGroup, {step}: Task, ending: Ending | undefined): Ending | undefined {
    const {findings, options, results} = this.#search
    const hasVerdict = ending?.result === 'pass' || ending?.result === 'fail'
    if (step && hasVerdict && coversSite(group) && !group.timeline.origin) results.pairs.addTried(step, group.fault)
    // After a failure, a state may have passed only because its harmful losses were left out.
    if (ending?.result === 'pass' && !findings.hasFailure) options.record?.addPassed(key)
    return ending
  }
}

/**
 * A server needs no error for a pass, and no power loss if it does not fsync its metadata. But those at one operation
 * of each site precede all that is repeated.
 */
function isUntriedFault({kind, required, timeline: {origin, script}}: TaskGroup): boolean {
  const isOfWholeSite = kind === 'error' || kind === 'everything lost'
  return isOfWholeSite && required.length === 0 && !origin && script === MAIN_SCRIPT
}

function itemOf({fault, site, timeline}: TaskGroup): Requirement {
  const name = `${siteName(site)}${firstCrashOf({timeline}) ? ' in a recovery' : ''}`
  return {kind: fault === 'error' ? 'error' : 'state', name}
}

/** All second crashes together get as many turns as one kind of first crash. */
function categoriesOf({kind, site, timeline}: TaskGroup): string[] {
  return [firstCrashOf({timeline}) ? 'second crash' : kind, `at ${siteName(site)}`]
}
