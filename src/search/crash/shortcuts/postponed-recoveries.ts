// The trace of a reused process has no stacks, so its recovery must be repeated in a new process before it can be
// crashed. That is slow, and an earlier crash often takes its second crashes later. So the repetition waits until all
// first crashes have been checked.

import type {Ending} from '../../../base/contracts/work.ts'
import type {FullCheck} from '../check/full-check.ts'
import type {CheckRequest, CheckState} from '../check/interfaces.ts'
import type {TimelinePlans} from '../plan/timeline-plans.ts'
import type {Jobs} from '../scheduling/jobs.ts'
import type {SearchState} from '../search-state.ts'
import type {Timeline} from '../trace/timeline.ts'
import {PASSED_FAILING_STATE} from './process-reuse.ts'

/** Makes the recovery again in a new process, for the item of the ledger that has this key. */
type Repeat = (key: string) => Promise<Ending>

export class PostponedRecoveries {
  readonly #search: SearchState
  readonly #plans: TimelinePlans
  readonly #jobs: Jobs

  constructor(search: SearchState, plans: TimelinePlans, jobs: Jobs) {
    this.#search = search
    this.#plans = plans
    this.#jobs = jobs
  }

  /** Returns a check that may use a reused process. `full` repeats the postponed recoveries. */
  allowingReuse(check: CheckState, full: FullCheck): CheckState {
    const {reuse} = this.#search
    return (state, request) => {
      const repeat: Repeat = async key => {
        const ending = await full.check({kill: state, group: request.crash?.group, key, isRepetition: true})
        if (ending.result === 'fail') reuse.distrust(PASSED_FAILING_STATE)
        return ending
      }
      const secondCrashesOf = reuse.isTrusted ? this.withoutPostponed(request, repeat) : request.secondCrashesOf
      return check(state, {...request, secondCrashesOf, reusesProcess: true})
    }
  }

  /** Returns the second crashes that a request needs at once. The others get a job that calls `repeat`. */
  withoutPostponed(request: CheckRequest, repeat: Repeat): NonNullable<CheckRequest['secondCrashesOf']> {
    return recovery => {
      const secondCrashes = request.secondCrashesOf?.(recovery)
      return secondCrashes === 'required' && this.#postpones(recovery, repeat) ? undefined : secondCrashes
    }
  }

  /** Reserves the second crashes of a recovery. Returns false if they are needed at once. */
  #postpones(recovery: Timeline, repeat: Repeat): boolean {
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
}
