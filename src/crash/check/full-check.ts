// Checks crash states on the whole program, and diagnoses those that fail.
import type {Ending} from '../../contracts/work.ts'
import {keyOf} from '../diagnosis/causes.ts'
import {investigate} from '../diagnosis/investigation.ts'
import {describeState} from '../finding/describe.ts'
import type {Finding, Suspect} from '../finding/findings.ts'
import {asKill, keeping, lostSteps} from '../model/crash-state.ts'
import {type Crash, type Purpose, stateOf, type Task, type TaskGroup} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import type {Outcome, Scope, Subject} from '../subject.ts'
import {siteOf} from '../trace/sites.ts'
import {type CrashState, endOf, faultOf, type Injection, type Timeline} from '../trace/timeline.ts'
import {Checker} from './checker.ts'
import {Injector} from './injector.ts'

/** A kill between an operation and its record makes one trace inexact, but hardly so many in a row. */
const RECOVERIES_MAX = 6

/** Plans the second crashes of recoveries. */
export interface Recoveries {
  wants(recovery: Timeline, isRequired: boolean): 'required' | 'optional' | undefined
  add(recovery: Timeline, isRequired: boolean): Promise<void>
}

export class FullCheck {
  readonly #subject: Subject
  readonly #search: SearchState
  readonly #checker: Checker
  readonly #injector: Injector
  readonly #recoveries: Recoveries
  #injections = 0

  constructor(subject: Subject, search: SearchState, recoveries: Recoveries) {
    const {budget, counts, sharedChecks} = search
    this.#subject = subject
    this.#search = search
    this.#recoveries = recoveries
    this.#checker = new Checker(
      (...args) => budget.checks.time(() => subject.check(...args)),
      () => counts.states++,
      sharedChecks,
    )
    this.#injector = new Injector(subject, search, (crash, purpose) => this.check(crash, purpose))
  }

  /** The number of different states that it has checked, and of the faults that it has injected. */
  get starts(): number {
    return this.#checker.states + this.#injections
  }

  /** The regression test of a restart that fails only sometimes repeats it. */
  async tryCleanRestart(timeline: Timeline, key?: string): Promise<Ending> {
    const {only} = this.#search.options
    const kill = endOf(timeline)
    let ending = await this.check({kill}, {key})
    const repeats = only?.finding && only.file === undefined ? RECOVERIES_MAX - 1 : 0
    for (let nth = 0; nth < repeats && ending.result === 'pass'; nth++) {
      this.#checker.forget(kill, {skipped: []})
      ending = await this.check({kill}, {key})
    }
    return ending
  }

  /** Undefined: an optional power loss has nothing to remove. */
  async run(group: TaskGroup, {key, action: make, suspicion}: Task, isRequired: boolean): Promise<Ending | undefined> {
    const action = make()
    const purpose = {group, key: isRequired ? key : undefined}
    if ('rule' in action) return this.inject(action, purpose)
    if (!isRequired && action.variant && this.#stateOf(action, group).losses.size === 0) return undefined
    // After a crash, a repair looks like a bug: a torn tail is truncated in place.
    if (suspicion && !group.timeline.origin) this.#search.suspicions.set(keyOf(suspicion), suspicion)
    return this.check(action, purpose)
  }

  inject(injection: Injection, purpose: Purpose & {group: TaskGroup}): Promise<Ending> {
    this.#injections++
    return this.#injector.run(injection, purpose)
  }

  async check(crash: Crash, purpose: Purpose): Promise<Ending> {
    return endingOf(await this.outcomeOf(crash, purpose))
  }

  /** Adds the outcome to the coverage, and makes a failure a suspect. */
  async outcomeOf(crash: Crash, purpose: Purpose): Promise<Outcome> {
    const {findings, ledger} = this.#search
    const {group, key} = purpose
    const state = this.#stateOf(crash, group)
    const scope = this.#scopeOf(crash, state, purpose)
    const outcome = await this.#check(state, scope, key !== undefined)
    const isPossible = !group?.isWarning || findings.isPossible(state)
    if (group && isPossible) this.#search.noteResult(group, outcome.result)
    // Even in optional work, a check without a verdict may have met a bug.
    if (outcome.result === 'unknown' && isPossible && key === undefined)
      ledger.note(`unknown ${describeState(state)}`, {kind: 'state', name: describeState(state)}, endingOf(outcome))
    if (outcome.result !== 'fail') return outcome
    // A failure is no mere warning if the kill alone causes it.
    if (!isPossible && (await this.check({kill: asKill(state)}, purpose)).result === 'fail') return outcome
    for (const violation of outcome.violations)
      findings.suspects.add({
        state,
        violation,
        evidence: outcome.evidence,
        subject: this.#subject,
        scope,
        crash,
        ...purpose,
      })
    return outcome
  }

  #stateOf(crash: Crash, group: Partial<TaskGroup> = {}): CrashState {
    return stateOf(crash, lost => this.#search.isKnownToHarm(lost, group))
  }

  #scopeOf(crash: Crash, state: CrashState, purpose: Purpose): Scope {
    const {findings, skippedWorkloads, secondStarts, options} = this.#search
    const {writes, startsFirst} = crash
    const skipped = findings.skippedWorkloads
    for (const name of skipped) skippedWorkloads.add(name)
    if (this.#subject.planner.isCheap || options.only) return {skipped, writes, startsFirst}
    const startsOnce = !secondStarts.wants(crash, state, purpose) || undefined
    return {skipped, writes, startsFirst, startsOnce, keys: crash.isAtEnd ? 'once' : 'sample'}
  }

  /** Also plans second crashes, during this recovery. */
  async #check(state: CrashState, scope: Scope, isRequired: boolean): Promise<Outcome> {
    const {findings, counts, ledger} = this.#search
    const {origin, event} = state.timeline
    let wanted: ReturnType<Recoveries['wants']>
    const wantsTrace = (recovery: Timeline): boolean => {
      const isFirstCrash = !origin && !event && !scope.writes && findings.isPossible(state)
      wanted = isFirstCrash ? this.#recoveries.wants(recovery, isRequired) : undefined
      return wanted !== undefined
    }
    const options = {...scope, wantsTrace}
    const decided = async (outcome: Outcome): Promise<Outcome> => {
      const isTimeout =
        outcome.result === 'fail' &&
        outcome.violations.every(one => one.harm === 'unavailable' && !findings.hasSeen(one))
      if (outcome.result !== 'unknown' && !isTimeout) return outcome
      // A slow machine can cause a timeout, or leave a check without a verdict.
      const again = await this.#checker.checkThoroughly(state, options)
      if (again.result === 'pass') counts.slow++
      return again
    }
    let outcome = await decided(await this.#checker.check(state, options))
    for (let tried = 1; outcome.result === 'pass' && wanted === 'required' && !outcome.recovery; tried++) {
      if (tried === RECOVERIES_MAX || !this.#search.budget.allows('required')) {
        const reason = tried === RECOVERIES_MAX ? 'inexact trace' : 'out of time'
        const detail = 'recovery changes files in a way that the trace does not show, so it had no second crash'
        ledger.note(`recovery ${reason}`, {kind: 'trace', name: 'a recovery'}, {result: 'open', reason, detail})
        break
      }
      this.#checker.forget(state, scope)
      outcome = await decided(await this.#checker.check(state, options))
    }
    if (outcome.result === 'pass' && outcome.recovery) await this.#recoveries.add(outcome.recovery, isRequired)
    return outcome
  }

  /** False: the time ran out first. */
  async diagnose(suspect: Suspect): Promise<boolean> {
    const {findings, coverage, ledger, budget} = this.#search
    const {state, group, crash, key = ''} = suspect
    const hasKnownLoss = (): boolean => keeping(state, lost => findings.isKnownToHarm(lost, group ?? {})) !== state
    let ending: Ending = {result: 'fail'}
    let rest: Crash | undefined
    if (!hasKnownLoss() && !findings.isExplained(suspect)) {
      const finding = await investigate(suspect, this.#checker, this.#search)
      if (finding.undecided === 'no time') return false
      findings.add(finding, suspect)
      if (group?.isOwnCrash && key === group.required[0].key && !hasKnownLoss()) findings.markOwnCrash(finding)
      ending = findings.endingOf(finding)
      if (findings.isExhaustive) rest = withoutLoss(suspect, finding)
      const {culprit} = finding
      if (culprit && [undefined, 'accepted'].includes(findings.whyWarning(finding)))
        coverage.blame({site: siteOf(culprit.step.operation), fault: faultOf(finding.state)})
    }
    findings.suspects.delete(suspect)
    if (hasKnownLoss()) rest = crash
    if (rest) {
      // The known bug may have hidden another one in this state.
      if (group && findings.isPossible(state)) coverage.withdraw(group)
      const canRepeat = !this.#search.isOver && budget.allows('required')
      ending = canRepeat ? await this.check(rest, {group, key: suspect.key}) : {result: 'open', reason: 'out of time'}
    } else if (group) findings.noteFailure(group)
    ledger.end(key, ending)
    return true
  }
}

/** The same crash, in which the operations survive whose loss the finding explains. Undefined: it has lost none. */
function withoutLoss({state, crash}: Suspect, {lost}: Finding): Crash | undefined {
  const kill = keeping(state, ({step, isTorn}) => step.site === lost?.site && (isTorn || !lost.isTorn))
  return lostSteps(kill).length < lostSteps(state).length ? {...crash, kill, variant: undefined} : undefined
}

export function endingOf(outcome: Outcome): Ending {
  return outcome.result === 'unknown'
    ? {result: 'open', reason: 'no verdict', detail: outcome.because}
    : {result: outcome.result}
}
