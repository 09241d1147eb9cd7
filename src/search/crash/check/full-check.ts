// Gives a task of the plan its verdict. It builds the crash state, starts the whole program from that state, and makes
// a failure a suspect.

import {type Ending, OUT_OF_TIME} from '../../../base/contracts/work.ts'
import {withoutAcceptedLoss} from '../finding/accepted-loss.ts'
import {describeState} from '../finding/describe.ts'
import {type Crash, stateOf, type Task, type TaskGroup} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import type {CheckOutcome, Scope, Subject} from '../subject.ts'
import {asKill} from '../trace/state-losses.ts'
import {type CrashState, endOf, type Timeline} from '../trace/timeline.ts'
import type {CheckState, ErrorCheck, TaskCheck} from './interfaces.ts'
import type {Recoveries} from './recoveries.ts'

interface FullCheckParts {
  subject: Subject
  search: SearchState
  recoveries: Recoveries
  /** Starts the subject from one state. */
  checkState: CheckState
  /** Returns the check of injected errors, which gives the crashes of its runs to `full`. */
  errorCheckFor(full: FullCheck): ErrorCheck
}

export class FullCheck implements TaskCheck {
  readonly activity = 'check'
  readonly errors: ErrorCheck
  readonly #subject: Subject
  readonly #search: SearchState
  readonly #recoveries: Recoveries
  readonly #checkState: CheckState

  constructor({subject, search, recoveries, checkState, errorCheckFor}: FullCheckParts) {
    this.#subject = subject
    this.#search = search
    this.#recoveries = recoveries
    this.#checkState = checkState
    this.errors = errorCheckFor(this)
  }

  async run(group: TaskGroup, task: Task, isRequired: boolean): Promise<Ending | undefined> {
    const action = task.action()
    const key = isRequired ? task.key : undefined
    if ('rule' in action) return this.#repeated(task.passes, () => this.errors.run(action, {group, key}))
    const crash = {...action, group, key}
    // An optional power loss that has nothing to remove would only repeat the kill.
    if (!isRequired && crash.variant && this.stateOf(crash).losses.size === 0) return undefined
    this.#search.results.addSuspicion(group, task)
    return this.#checkRepeatedly(crash, task.passes)
  }

  async check(crash: Crash): Promise<Ending> {
    return endingOf(await this.outcomeOf(crash))
  }

  /** Checks a crash. It plans the second crashes of a pass, and makes a failure a suspect. */
  async outcomeOf(crash: Crash): Promise<CheckOutcome> {
    const {findings, severity, ledger, results} = this.#search
    const {group, key} = crash
    const {state, scope, outcome} = await this.#start(crash, this.#checkState)
    if (outcome.result === 'pass' && outcome.recovery) await this.#recoveries.add(outcome.recovery, key !== undefined)
    if (group && outcome.result === 'fail') results.firstStep.addFailure(group)
    const rest = this.#withoutAcceptedLoss(crash, state, outcome)
    if (rest) return this.outcomeOf(rest)

    const isPossible = !group?.isWarning || severity.isPossible(state)
    if (group && isPossible) results.add(group, outcome.result)
    // Even in optional work, a check without a verdict may have met a bug.
    if (outcome.result === 'unknown' && isPossible && key === undefined)
      ledger.note(`unknown ${describeState(state)}`, {kind: 'state', name: describeState(state)}, endingOf(outcome))
    if (outcome.result !== 'fail') return outcome

    // A failure is no mere warning if the kill alone causes it.
    if (!isPossible && (await this.check({kill: asKill(state), group, key})).result === 'fail') return outcome
    const {evidence} = outcome
    for (const violation of outcome.violations)
      findings.suspects.add({state, violation, evidence, subject: this.#subject, scope, crash, group, key})
    return outcome
  }

  /** Only checks a crash. It adds nothing to the coverage, and leaves no suspect and no second crash behind. */
  async probe(crash: Crash, checkState = this.#checkState): Promise<CheckOutcome> {
    const {state, outcome} = await this.#start(crash, checkState)
    const rest = this.#withoutAcceptedLoss(crash, state, outcome)
    return rest ? this.probe(rest, checkState) : outcome
  }

  /** A plan may repeat the restart, because it can fail only sometimes. */
  async tryCleanRestart(timeline: Timeline, key?: string): Promise<Ending> {
    return this.#checkRepeatedly({kill: endOf(timeline), key}, this.#search.plan.work.cleanRestarts)
  }

  /** An operation survives the crash if its loss is already known to do harm. */
  stateOf(crash: Crash): CrashState {
    return stateOf(crash, lost => this.#search.isKnownToHarm(lost, crash.group ?? {}))
  }

  #checkRepeatedly(crash: Crash, passes: number | undefined): Promise<Ending> {
    return this.#repeated(passes, nth => this.check(nth === 0 ? crash : {...crash, isRepetition: true}))
  }

  /** Ends at the first result that is not a pass. */
  async #repeated(passes: number | undefined, once: (nth: number) => Promise<Ending>): Promise<Ending> {
    let ending = await once(0)
    for (let nth = 1; nth < (passes ?? 1) && ending.result === 'pass'; nth++)
      ending = this.#search.hasTime ? await once(nth) : OUT_OF_TIME
    return ending
  }

  async #start(
    crash: Crash,
    checkState: CheckState,
  ): Promise<{state: CrashState; scope: Scope; outcome: CheckOutcome}> {
    const state = this.stateOf(crash)
    const scope = this.#scopeOf(crash, state)
    const outcome = await checkState(state, {
      ...scope,
      crash,
      secondCrashesOf: recovery => this.#recoveries.secondCrashesOf(recovery, crash, state),
    })
    return {state, scope, outcome}
  }

  #scopeOf(crash: Crash, state: CrashState): Scope {
    const {knownBugs, results, shared} = this.#search
    const skipped = knownBugs.skippedWorkloads
    for (const name of skipped) results.skippedWorkloads.add(name)
    return {skipped, writes: crash.writes, startsFirst: crash.startsFirst, ...shared.sampling?.of(crash, state)}
  }

  /** If a failure shows only an accepted missing fsync, it returns the same crash without that loss. */
  #withoutAcceptedLoss(crash: Crash, state: CrashState, outcome: CheckOutcome): Crash | undefined {
    const kill = outcome.result === 'fail' ? withoutAcceptedLoss(state, outcome, this.#search) : undefined
    return kill && {...crash, kill, variant: undefined}
  }
}

export function endingOf(outcome: CheckOutcome): Ending {
  return outcome.result === 'unknown'
    ? {result: 'open', reason: 'no verdict', detail: outcome.because}
    : {result: outcome.result}
}
