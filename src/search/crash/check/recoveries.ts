// Decides which of one worker's recoveries get second crashes.

import {interruptsHandlingOfFsync} from '../plan/inherited-damage.ts'
import {shapeOf} from '../plan/recovery-shape.ts'
import type {Crash, TaskGroup} from '../plan/task.ts'
import type {TimelinePlans} from '../plan/timeline-plans.ts'
import type {Jobs} from '../scheduling/jobs.ts'
import type {SearchState} from '../search-state.ts'
import {type CrashState, firstCrashOf, getsSecondCrashes, type Timeline} from '../trace/timeline.ts'
import {rankOf, type SecondCrashes} from './second-crashes.ts'

/** So many recoveries may wait for optional second crashes. Each keeps its timeline in memory. */
const WAITING_MAX = 16

export class Recoveries {
  /** Plans the second crashes of a recovery. `isRequired` says whether its first crash is required. */
  readonly add: (recovery: Timeline, isRequired: boolean) => Promise<void>
  readonly #search: SearchState
  readonly #plans: TimelinePlans
  readonly #jobs: Jobs
  /** For each shape, the rank from which a recovery adds no required second crash. Most recoveries repeat a shape. */
  readonly #plannedShapes = new Map<string, string>()

  constructor(search: SearchState, plans: TimelinePlans, jobs: Jobs, add: Recoveries['add']) {
    this.#search = search
    this.#plans = plans
    this.#jobs = jobs
    this.add = add
  }

  /** Another recovery can wait for optional second crashes. */
  get canKeepAnother(): boolean {
    return this.#search.plan.work.optional === 'all' && this.#jobs.recoveries < WAITING_MAX
  }

  /** Says which second crashes the recovery from this crash would add to the search. */
  secondCrashesOf(recovery: Timeline, crash: Crash, state: CrashState): 'required' | 'optional' | undefined {
    const {timeline} = state
    const isFirstCrash = getsSecondCrashes(timeline) && !timeline.event && !crash.writes
    if (!isFirstCrash || !this.#search.severity.isPossible(state) || interruptsHandlingOfFsync(state)) return undefined
    if (crash.key !== undefined && this.#addsRequiredWork(recovery)) return 'required'
    if (timeline.injected?.isInSeries) return undefined
    return this.canKeepAnother && this.#plans.hasNewContexts(recovery) ? 'optional' : undefined
  }

  /** Absent for a first crash, and for a second one that goes to the first recovery that is traced. */
  chooserFor({timeline, isEssential}: TaskGroup): SecondCrashes | undefined {
    return timeline.origin && !isEssential ? this.#search.shared.secondCrashes : undefined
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
      group.required.some(({key}) => this.chooserFor(group)?.wouldTake(key, recovery) ?? !ledger.has(key))
    if (groups.some(isNew)) return true
    // These tasks depend on more than the shape: on the output, or on the first crash of a regression test.
    const hasOwnTasks = extent === 'every state' || groups.some(({isEssential}) => isEssential)
    if (!hasOwnTasks && !options.noShortcuts) this.#plannedShapes.set(shape, rank)
    return false
  }
}
