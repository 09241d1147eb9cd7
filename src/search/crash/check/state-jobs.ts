// Enters the plan of a timeline in the ledger, and makes jobs of it for the screen and the full check.

import type {Ending} from '../../../base/contracts/work.ts'
import {siteName} from '../../../disk/tracer/sites.ts'
import {isWriteOrSync} from '../plan/injections.ts'
import {shapeOf} from '../plan/shape.ts'
import {coversSite, type Task, type TaskGroup} from '../plan/task.ts'
import {TimelinePlans} from '../plan/timeline-plans.ts'
import type {Job, Jobs} from '../scheduling/jobs.ts'
import type {Requirement} from '../scheduling/ledger.ts'
import type {Priority} from '../scheduling/schedule.ts'
import type {Screen} from '../screen/screen.ts'
import type {SearchState} from '../search-state.ts'
import {firstCrashOf, MAIN_SCRIPT, type Timeline} from '../trace/timeline.ts'
import type {FullCheck, Repetition} from './full-check.ts'
import {rankOf, type SecondCrashes} from './second-crashes.ts'

/** So many recoveries may wait for optional second crashes. Each keeps its timeline in memory. */
const RECOVERIES_MAX = 16

export class StateJobs {
  readonly #plans: TimelinePlans
  readonly #search: SearchState
  readonly #jobs: Jobs
  readonly #full: FullCheck
  readonly #screen: Screen | undefined
  /** For each shape, the rank from which a recovery adds no required second crash. Most recoveries repeat a shape. */
  readonly #plannedShapes = new Map<string, string>()

  constructor(search: SearchState, jobs: Jobs, full: FullCheck, screen?: Screen) {
    this.#plans = new TimelinePlans(search.plan.work, search.options)
    this.#search = search
    this.#jobs = jobs
    this.#full = full
    this.#screen = screen
  }

  /** Which second crashes does this recovery add? `isRequired` says whether its first crash is required. */
  wants(recovery: Timeline, isRequired: boolean, repeat?: Repetition): 'required' | 'optional' | undefined {
    if (isRequired && this.#addsRequiredWork(recovery) && !(repeat && this.#postpones(recovery, repeat)))
      return 'required'
    return this.#canKeepRecovery && this.#plans.hasNewContexts(recovery) ? 'optional' : undefined
  }

  /** Without `isRequired`, the timeline adds no required work, but helps with what other timelines have added. */
  async add(timeline: Timeline, isRequired: boolean): Promise<void> {
    const {coverage, pairs} = this.#search.results
    this.#search.addGapsOf(timeline)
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

  #addsRequiredWork(recovery: Timeline): boolean {
    const {ledger, options, shared} = this.#search
    // The restart after a clean stop belongs to every shard, and a regression test treats it differently.
    const shape = `${shapeOf(recovery, options.fileSystem)} ${firstCrashOf({timeline: recovery}) === undefined}`
    const rank = shared.secondCrashes ? rankOf(recovery) : ''
    const plannedFrom = this.#plannedShapes.get(shape)
    if (plannedFrom !== undefined && rank >= plannedFrom) return false
    const {groups, extent} = this.#plans.of(recovery)
    const isNew = (group: TaskGroup): boolean =>
      group.required.some(({key}) => this.#chooserFor(group)?.wouldTake(key, recovery) ?? !ledger.has(key))
    if (groups.some(isNew)) return true
    // These tasks depend on more than the shape: on the output, or on the first crash of a regression test.
    const hasOwnTasks = extent === 'every state' || groups.some(({isEssential}) => isEssential)
    if (!hasOwnTasks && !options.noShortcuts) this.#plannedShapes.set(shape, rank)
    return false
  }

  /** Reserves the second crashes of a recovery in a reused process. Returns false if they are needed at once. */
  #postpones(recovery: Timeline, repeat: Repetition): boolean {
    const {ledger, shared} = this.#search
    const {secondCrashes} = shared
    const {groups} = this.#plans.of(recovery)
    if (!secondCrashes || secondCrashes.mayRepeat || groups.some(({isEssential}) => isEssential)) return false
    const keys = groups.flatMap(({required}) => required.map(({key}) => key))
    const reservation = secondCrashes.reserve(keys, recovery)
    if (!reservation) return true
    const {key, isNeeded} = reservation
    const run = async (): Promise<Ending> =>
      isNeeded() ? repeat(key) : {result: 'not applicable', detail: 'an earlier crash has the same recovery'}
    ledger.require(key, {kind: 'state', name: 'a recovery that gets second crashes'})
    const isReady = (): boolean => secondCrashes.mayRepeat
    this.#jobs.add({priority: 'later', activity: 'check', categories: ['recovery'], jobs: [{key, run}], isReady})
    return true
  }

  /** Absent for a first crash, and for a second one that goes to the first recovery that is traced. */
  #chooserFor({timeline, isEssential}: TaskGroup): SecondCrashes | undefined {
    return timeline.origin && !isEssential ? this.#search.shared.secondCrashes : undefined
  }

  /** Another recovery can wait for optional second crashes. */
  get #canKeepRecovery(): boolean {
    return this.#search.plan.work.optional === 'all' && this.#jobs.recoveries < RECOVERIES_MAX
  }

  #enterInLedger(timeline: Timeline): void {
    const {ledger, results, traces, timeLeft} = this.#search
    const {groups, ofOthers, extent} = this.#plans.of(timeline)
    for (const group of ofOthers)
      for (const {key} of group.required) ledger.note(key, itemOf(group), {result: 'open', reason: 'other shard'})
    for (const group of groups)
      for (const [nth, {key}] of group.required.entries())
        ledger.require(key, {...itemOf(group), isEssential: (nth === 0 && group.isEssential) || undefined})
    results.coverage.expect(groups)
    for (const group of groups) results.firstStep.add(group)
    traces.addExtent(extent)
    for (const group of groups) for (const {key} of group.required) this.#chooserFor(group)?.offer(key, timeline)
    const keys = groups.flatMap(({required}) => required.map(({key}) => key))
    if (!timeline.origin) timeLeft.addScript(timeline.script, keys)
  }

  /** A state goes to the cluster if the lone node has no evidence about it. */
  #addRequired(group: TaskGroup, screen: Screen | undefined): void {
    const {ledger, budget, options, plan, timeLeft} = this.#search
    const timingsOfStates = screen ? budget.screens : budget.states
    const timings = group.fault === 'error' ? budget.errors : timingsOfStates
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
    const second = this.#chooserFor(group)
    function* jobsOf(priority: Priority): Generator<Job> {
      for (const task of tasks)
        if (priorityOf(task) === priority && (second?.belongsTo(task.key, group.timeline) ?? true)) yield jobOf(task)
    }
    const isReady = second ? (): boolean => second.mayBegin : this.#full.series.offer(group, tasks)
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
      const ending = this.#recorded(task.key, group, task, await this.#full.run(group, task, true, {mayReuse: false}))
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
      claimedIn: 'pool',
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
 * A server needs errors only at its writes and syncs, and no power loss if it does not fsync its metadata. But those at
 * one operation of each other site precede all that is repeated.
 */
function isUntriedFault({kind, site, required, timeline: {origin, script}}: TaskGroup): boolean {
  const isOfWholeSite = (kind === 'error' && !isWriteOrSync(site)) || kind === 'everything lost'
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
