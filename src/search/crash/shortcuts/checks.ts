// Assembles the checks of one worker. Each shortcut wraps a check, and has the interface of that check: `CheckState`
// for one state, `ErrorCheck` for an injected error, or `TaskCheck` for a task of the plan.

import {Checker} from '../check/checker.ts'
import {ErrorSeries} from '../check/error-series.ts'
import {FullCheck} from '../check/full-check.ts'
import {Injector} from '../check/injector.ts'
import type {CheckState, ErrorCheck, TaskCheck} from '../check/interfaces.ts'
import type {Recoveries} from '../check/recoveries.ts'
import {confirmingTimeouts, inNewProcess} from '../check/retries.ts'
import type {Task, TaskGroup} from '../plan/task.ts'
import type {TimelinePlans} from '../plan/timeline-plans.ts'
import type {Jobs} from '../scheduling/jobs.ts'
import {confirmDamage} from '../screen/confirm.ts'
import {Screen} from '../screen/screen.ts'
import type {SearchState} from '../search-state.ts'
import type {Subject} from '../subject.ts'
import type {Timeline} from '../trace/timeline.ts'
import {PostponedRecoveries} from './postponed-recoveries.ts'
import {reusingProcesses} from './reused-checks.ts'
import {reusingProcessesForErrors} from './reused-errors.ts'

interface ChecksParts {
  subject: Subject
  search: SearchState
  plans: TimelinePlans
  jobs: Jobs
  recoveries: Recoveries
  /** Traces a script, unless this subject has done so. */
  timelineOf(script: string): Promise<Timeline | undefined>
}

export class Checks {
  /** It has the outcomes of this worker's states, from which a diagnosis starts. */
  readonly checker: Checker
  /** It starts a new process for each state. */
  readonly full: FullCheck
  /** It tries a reused process first, if the subject has one. */
  readonly reusing: FullCheck
  readonly screen: Screen | undefined
  readonly #series: ErrorSeries
  #injections = 0

  constructor({subject, search, plans, jobs, recoveries, timelineOf}: ChecksParts) {
    const {budget, options, plan, results, shared} = search
    const alone = plan.checks.usesLoneNodes ? subject.alone : undefined
    this.screen =
      alone &&
      new Screen(alone, search, (...damage) => confirmDamage({subject, search, full: this.full, timelineOf}, ...damage))
    this.#series = new ErrorSeries(subject, search)

    const start = reusingProcesses(inNewProcess(subject, search), subject, search)
    this.checker = new Checker(
      (state, request) => budget.checks.time(() => start(state, request)),
      () => results.counts.states++,
    )
    const cached = shared.equalStates.skippingIn((state, request) => this.checker.check(state, request))
    const checkState = confirmingTimeouts(cached, search)

    const fullCheckWith = (check: CheckState, errorsOf: (injector: Injector, full: FullCheck) => ErrorCheck) =>
      new FullCheck({
        subject,
        search,
        recoveries,
        checkState: check,
        errorCheckFor: full => {
          const injector = new Injector(subject, search, full, this.screen)
          return this.#counting(this.#series.before(errorsOf(injector, full), injector, full))
        },
      })
    this.full = fullCheckWith(checkState, injector => injector)

    const postponed = new PostponedRecoveries(search, plans, jobs)
    const canReuse = subject.stopReusedProcesses !== undefined && !options.noShortcuts
    this.reusing = canReuse
      ? fullCheckWith(postponed.allowingReuse(checkState, this.full), (injector, full) =>
          reusingProcessesForErrors(injector, {subject, search, full, postponed, checkState: cached}),
        )
      : this.full
  }

  /** The number of different states that were started, and of the faults that were injected. */
  get starts(): number {
    return this.checker.states + this.#injections + (this.screen?.starts ?? 0)
  }

  /** It must precede the questions about the groups of this timeline. */
  async prepareFor(timeline: Timeline): Promise<void> {
    await this.screen?.add(timeline)
  }

  /** Returns the quickest check that can close the items of a group. */
  quickestFor(group: TaskGroup): TaskCheck {
    const screen = this.screenFor(group)
    return screen?.showsWrites ? screen.before(this.fullFor(group)) : this.fullFor(group)
  }

  /** The few tasks on which a regression test depends always get a new process. */
  fullFor(group: TaskGroup): FullCheck {
    return group.isEssential ? this.full : this.reusing
  }

  screenFor(group: TaskGroup): Screen | undefined {
    return !group.needsCluster && this.screen?.canStart(group.timeline) ? this.screen : undefined
  }

  /** Returns a test of whether it is the turn of these required tasks, or undefined if they need not wait. */
  turnOfErrors(group: TaskGroup, tasks: readonly Task[]): (() => boolean) | undefined {
    return this.#series.offer(group, tasks)
  }

  #counting(errors: ErrorCheck): ErrorCheck {
    return {
      run: (injection, purpose) => {
        this.#injections++
        return errors.run(injection, purpose)
      },
    }
  }
}
