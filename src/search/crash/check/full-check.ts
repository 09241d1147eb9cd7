// Checks crash states on the whole program, and diagnoses those that fail.

import type {Ending} from '../../../base/contracts/work.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {investigate} from '../diagnosis/investigation.ts'
import {withoutAcceptedLoss} from '../finding/accepted-loss.ts'
import {describeState} from '../finding/describe.ts'
import type {Finding, Suspect} from '../finding/finding.ts'
import {interruptsHandlingOfFsync} from '../plan/inherited-damage.ts'
import {type Crash, type Purpose, stateOf, type Task, type TaskGroup} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import type {CheckOptions, CheckOutcome, Scope, Subject} from '../subject.ts'
import {asKill, keeping, lostSteps} from '../trace/state-losses.ts'
import {type CrashState, endOf, faultOf, getsSecondCrashes, type Injection, type Timeline} from '../trace/timeline.ts'
import {Checker} from './checker.ts'
import {ErrorSeries} from './error-series.ts'
import {Injector} from './injector.ts'
import {checkReusing} from './reusing-check.ts'

/** A kill between an operation and its record makes one trace inexact, but hardly so many in a row. */
const RECOVERIES_MAX = 6

/** Checks a state again for this item of the ledger, in a new process. */
export type Repetition = (key: string) => Promise<Ending>

/** Plans the second crashes of recoveries. */
export interface Recoveries {
  /** With `repeat`, the recovery was in a reused process, and its second crashes may be planned later. */
  wants(recovery: Timeline, isRequired: boolean, repeat?: Repetition): 'required' | 'optional' | undefined
  add(recovery: Timeline, isRequired: boolean): Promise<void>
}

/** Says whether a state passes on a lone node, with evidence that a loss would have shown. */
type LonePass = (state: CrashState) => Promise<boolean>

export class FullCheck {
  readonly series: ErrorSeries
  readonly #subject: Subject
  readonly #search: SearchState
  readonly #checker: Checker
  readonly #injector: Injector
  readonly #recoveries: Recoveries
  readonly #lonePass: LonePass
  #injections = 0

  constructor(subject: Subject, search: SearchState, recoveries: Recoveries, lonePass: LonePass) {
    const {budget, results, shared} = search
    this.#subject = subject
    this.#search = search
    this.#recoveries = recoveries
    this.#lonePass = lonePass
    this.#checker = new Checker(
      (state, options) => budget.checks.time(() => checkReusing(subject, shared.reuse, state, options)),
      () => results.counts.states++,
      shared.checks,
    )
    shared.reuse.onDistrust(() => this.#checker.forgetAll())
    this.series = new ErrorSeries(subject, search)
    this.#injector = new Injector(subject, search, this, this.series)
  }

  /** The number of different states that it has checked, and of the faults that it has injected. */
  get starts(): number {
    return this.#checker.states + this.#injections
  }

  /** A plan may repeat the restart, because it can fail only sometimes. */
  async tryCleanRestart(timeline: Timeline, key?: string): Promise<Ending> {
    const kill = endOf(timeline)
    let ending = await this.check({kill}, {key})
    for (let nth = 1; nth < this.#search.plan.work.cleanRestarts && ending.result === 'pass'; nth++) {
      this.#checker.forget(kill, {skipped: []})
      ending = await this.check({kill}, {key})
    }
    return ending
  }

  /** Returns undefined if the task is an optional power loss that has nothing to remove. */
  async run(group: TaskGroup, task: Task, isRequired: boolean, {mayReuse = true} = {}): Promise<Ending | undefined> {
    const action = task.action()
    // The few tasks on which a regression test depends always get a new process.
    const reusesProcess = mayReuse && !group.isEssential && !this.#search.options.noShortcuts
    const purpose = {group, key: isRequired ? task.key : undefined, reusesProcess}
    if ('rule' in action) return this.inject(action, purpose)
    if (!isRequired && action.variant && this.#stateOf(action, group).losses.size === 0) return undefined
    this.#search.results.addSuspicion(group, task)
    return this.check(action, purpose)
  }

  inject(injection: Injection, purpose: Purpose & {group: TaskGroup}): Promise<Ending> {
    this.#injections++
    return this.#injector.run(injection, purpose)
  }

  async check(crash: Crash, purpose: Purpose): Promise<Ending> {
    return endingOf(await this.outcomeOf(crash, purpose))
  }

  passesAlone(crash: Crash, {group}: Purpose): Promise<boolean> {
    return this.#lonePass(this.#stateOf(crash, group))
  }

  /** Adds the outcome to the coverage, and makes a failure a suspect. */
  async outcomeOf(crash: Crash, purpose: Purpose): Promise<CheckOutcome> {
    const {findings, severity, ledger, results} = this.#search
    const {group, key} = purpose
    const state = this.#stateOf(crash, group)
    const scope = this.#scopeOf(crash, state, purpose)
    const outcome = await this.#check(state, scope, purpose)
    if (outcome.result === 'pass' && outcome.recovery) await this.#recoveries.add(outcome.recovery, key !== undefined)
    if (group && outcome.result === 'fail') results.firstStep.addFailure(group)
    const rest = outcome.result === 'fail' ? withoutAcceptedLoss(state, outcome, this.#search) : undefined
    if (rest) return this.outcomeOf({...crash, kill: rest, variant: undefined}, purpose)
    const isPossible = !group?.isWarning || severity.isPossible(state)
    if (group && isPossible) results.add(group, outcome.result)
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

  /**
   * Says whether a crash passes and needs no further work. Otherwise it leaves no suspect and no second crash behind,
   * because its timeline comes from a reused process, and the caller makes that again in a new one.
   */
  async passesPlainly(crash: Crash, purpose: Purpose, repeatRun: Repetition): Promise<boolean> {
    const state = this.#stateOf(crash, purpose.group)
    const scope = this.#scopeOf(crash, state, purpose)
    const repeat = this.#repetitionOf(state, scope, repeatRun)
    let hasSecondCrashes = false
    const wantsTrace = (recovery: Timeline): boolean => {
      hasSecondCrashes ||=
        this.#secondCrashesOf(state, scope, recovery, purpose.key !== undefined, repeat) !== undefined
      return false
    }
    const isAccepted = this.#acceptsIn(state)
    const outcome = await this.#checker.check(state, {...scope, wantsTrace, isAccepted, reusesProcess: true})
    const rest = outcome.result === 'fail' ? withoutAcceptedLoss(state, outcome, this.#search) : undefined
    if (rest) return this.passesPlainly({...crash, kill: rest, variant: undefined}, purpose, repeatRun)
    if (hasSecondCrashes) this.#checker.forget(state, scope)
    return outcome.result === 'pass' && !hasSecondCrashes
  }

  /** Only checks a crash: it adds nothing to the coverage, and leaves no suspect and no second crash behind. */
  async probe(crash: Crash, purpose: Purpose): Promise<CheckOutcome> {
    const state = this.#stateOf(crash, purpose.group)
    const outcome = await this.#check(state, this.#scopeOf(crash, state, purpose), purpose)
    const rest = outcome.result === 'fail' ? withoutAcceptedLoss(state, outcome, this.#search) : undefined
    return rest ? this.probe({...crash, kill: rest, variant: undefined}, purpose) : outcome
  }

  #acceptsIn(state: CrashState): CheckOptions['isAccepted'] {
    return failed => withoutAcceptedLoss(state, failed, this.#search) !== undefined
  }

  #secondCrashesOf(
    state: CrashState,
    scope: Scope,
    recovery: Timeline,
    isRequired: boolean,
    repeat: Repetition | undefined,
  ): ReturnType<Recoveries['wants']> {
    const {timeline} = state
    const isFirstCrash = getsSecondCrashes(timeline) && !timeline.event && !scope.writes
    if (!isFirstCrash || !this.#search.severity.isPossible(state) || interruptsHandlingOfFsync(state)) return undefined
    const wanted = this.#recoveries.wants(recovery, isRequired, repeat)
    return wanted === 'optional' && timeline.injected?.isInSeries ? undefined : wanted
  }

  #repetitionOf(state: CrashState, scope: Scope, repeat: Repetition): Repetition {
    return key => {
      this.#checker.forget(state, scope)
      return repeat(key)
    }
  }

  #stateOf(crash: Crash, group: Partial<TaskGroup> = {}): CrashState {
    return stateOf(crash, lost => this.#search.isKnownToHarm(lost, group))
  }

  #scopeOf(crash: Crash, state: CrashState, purpose: Purpose): Scope {
    const {knownBugs, results, shared, plan} = this.#search
    const {writes, startsFirst} = crash
    const skipped = knownBugs.skippedWorkloads
    for (const name of skipped) results.skippedWorkloads.add(name)
    if (!plan.checks.samples) return {skipped, writes, startsFirst}
    const startsOnce = !shared.secondStarts.wants(crash, state, purpose) || undefined
    return {skipped, writes, startsFirst, startsOnce, keys: crash.isAtEnd ? 'once' : 'sample'}
  }

  /** A pass has the trace of its recovery if that gets second crashes. */
  async #check(state: CrashState, scope: Scope, purpose: Purpose): Promise<CheckOutcome> {
    const {findings, results, ledger, shared} = this.#search
    const isRequired = purpose.key !== undefined
    const isReused = purpose.reusesProcess && this.#subject.stopReusedProcesses && shared.reuse.isTrusted
    const inNewProcess: Repetition = async key => {
      const ending = await this.check({kill: state}, {group: purpose.group, key})
      if (ending.result === 'fail') shared.reuse.distrust('it passed a state that a new one failed')
      return ending
    }
    const repeat = isReused ? this.#repetitionOf(state, scope, inNewProcess) : undefined
    let wanted: ReturnType<Recoveries['wants']>
    const wantsTrace = (recovery: Timeline): boolean => {
      wanted = this.#secondCrashesOf(state, scope, recovery, isRequired, repeat)
      return wanted !== undefined
    }
    const options = {...scope, wantsTrace, isAccepted: this.#acceptsIn(state), reusesProcess: purpose.reusesProcess}
    const decided = async (outcome: CheckOutcome): Promise<CheckOutcome> => {
      const isTimeout =
        outcome.result === 'fail' &&
        outcome.violations.every(one => one.harm === 'unavailable' && !findings.hasSeen(one))
      if (outcome.result !== 'unknown' && !isTimeout) return outcome
      // A slow machine can cause a timeout, or leave a check without a verdict.
      const again = await this.#checker.checkThoroughly(state, options)
      if (again.result === 'pass') results.counts.slow++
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
    return outcome
  }

  /** Explains a failure, and checks its state again without that bug. Returns false if the time has run out first. */
  async diagnose(suspect: Suspect): Promise<boolean> {
    const {findings, severity, knownBugs, results, ledger, budget} = this.#search
    const {state, group, crash, key} = suspect
    let ending: Ending = {result: 'fail'}
    let rest: Crash | undefined
    if (!knownBugs.hasKnownLoss(suspect) && !knownBugs.explains(suspect)) {
      const finding = await investigate(suspect, this.#checker, this.#search)
      if (finding.undecided === 'no time') return false
      this.#blame(finding)
      if (group) findings.addCell(finding, group)
      ending = severity.endingOf(finding)
      if (!knownBugs.areSkipped) rest = withoutLoss(suspect, finding)
    } else if (group && knownBugs.explains(suspect)) {
      for (const finding of findings.failingLike(suspect)) findings.addCell(finding, group)
    }
    findings.suspects.delete(suspect)
    if (knownBugs.hasKnownLoss(suspect)) rest = crash
    if (rest) {
      // The known bug may have hidden another one in this state.
      if (group && severity.isPossible(state)) results.coverage.withdraw(group)
      const canRepeat = !this.#search.isOver && budget.allows('required')
      ending = canRepeat ? await this.check(rest, {group, key}) : {result: 'open', reason: 'out of time'}
    } else if (group) knownBugs.addDuplicate(group)
    // The item waits again if reuse has been given up since its check.
    if (key !== undefined && ledger.hasEnded(key)) ledger.end(key, ending)
    return true
  }

  #blame(finding: Finding): void {
    const {severity, results, findings} = this.#search
    const {culprit, state} = finding
    if (!culprit || ![undefined, 'accepted'].includes(severity.whyWarning(finding))) return
    const cell = {site: siteOf(culprit.step.operation), fault: faultOf(state)}
    results.coverage.blame(cell)
    findings.addCell(finding, cell)
  }
}

/**
 * The same crash, in which the operations survive whose loss the finding explains. It is undefined if none was lost.
 */
function withoutLoss({state, crash}: Suspect, {lost}: Finding): Crash | undefined {
  const kill = keeping(state, ({step, isTorn}) => step.site === lost?.site && (isTorn || !lost.isTorn))
  return lostSteps(kill).length < lostSteps(state).length ? {...crash, kill, variant: undefined} : undefined
}

export function endingOf(outcome: CheckOutcome): Ending {
  return outcome.result === 'unknown'
    ? {result: 'open', reason: 'no verdict', detail: outcome.because}
    : {result: outcome.result}
}
