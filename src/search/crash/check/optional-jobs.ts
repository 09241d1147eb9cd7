// Makes jobs of the tasks that a pass does not need. They run as time allows.

import {isWriteOrSync} from '../plan/injections.ts'
import type {Task, TaskGroup} from '../plan/task.ts'
import {categoriesOf, type Job, type Jobs} from '../scheduling/jobs.ts'
import type {Screen} from '../screen/screen.ts'
import type {SearchState} from '../search-state.ts'
import type {Checks} from '../shortcuts/checks.ts'
import {MAIN_SCRIPT} from '../trace/timeline.ts'

export class OptionalJobs {
  readonly #search: SearchState
  readonly #jobs: Jobs
  readonly #checks: Checks

  constructor(search: SearchState, jobs: Jobs, checks: Checks) {
    this.#search = search
    this.#jobs = jobs
    this.#checks = checks
  }

  add(group: TaskGroup): void {
    if (!group.optional) return
    const screen = this.#checks.screenFor(group)
    if (group.isOfPairs) {
      this.#addPairs(group, group.optional(), screen?.showsWrites ? screen : undefined)
      return
    }
    // A lone node gets through far more of these tasks than the whole program, so each has its own jobs.
    if (screen) this.#addTasks(group, screen)
    this.#addTasks(group, undefined)
  }

  #addTasks(group: TaskGroup, screen: Screen | undefined): void {
    const search = this.#search
    const check = screen ?? this.#checks.fullFor(group)
    const {activity} = check
    function* jobs(isFirstOnly: boolean): Generator<Job> {
      let first: Task | undefined
      for (const task of group.optional?.() ?? []) {
        first ??= task
        if ((screen && !screen.accepts(group)) || (isFirstOnly && task.step !== first.step)) return
        const recordedAs = `${activity} ${task.key}`
        if (search.options.record?.hasPassed(recordedAs)) continue
        const run = async () => search.addEnding(recordedAs, group, task, await check.run(group, task, false))
        yield {key: task.key, run}
      }
    }
    const source = {priority: 'optional', activity, categories: categoriesOf(group), group} as const
    if (isUntriedFault(group)) this.#jobs.add({...source, jobs: jobs(true), isNew: true})
    if (search.plan.work.optional === 'all') this.#jobs.add({...source, jobs: jobs(false)})
  }

  /** Each pair is tried once: on a lone node, or on the cluster if that has no evidence about it. */
  #addPairs(group: TaskGroup, tasks: Iterable<Task>, screen: Screen | undefined): void {
    const {options, results} = this.#search
    const check = screen ?? this.#checks.fullFor(group)
    const run = async (task: Task): Promise<undefined> => {
      const ending = screen?.accepts(group) === false ? undefined : await check.run(group, task, false)
      if (screen && !ending) this.#addPairs(group, [task], undefined)
      // Without an ending, the power loss has nothing to remove, and leaves what the kill does.
      else this.#search.addEnding(task.key, group, task, ending ?? {result: 'pass'})
    }
    function* jobs(): Generator<Job> {
      for (const task of tasks) {
        const isTried = task.step !== undefined && results.pairs.hasTried(task.step, group.fault)
        if (!isTried && !options.record?.hasPassed(task.key)) yield {key: task.key, run: () => run(task)}
      }
    }
    const {activity} = check
    this.#jobs.add({priority: 'optional', activity, categories: categoriesOf(group), group, jobs: jobs(), isNew: true})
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
