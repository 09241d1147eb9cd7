// Checks crash states on the whole program, and diagnoses those that fail.
import {setImmediate} from 'node:timers/promises'
import {keyOf} from '../diagnosis/causes.ts'
import {investigate} from '../diagnosis/investigation.ts'
import type {Suspect} from '../finding/findings.ts'
import {faultOf} from '../finding/selector.ts'
import {asKill, keeping} from '../model/crash-state.ts'
import {FullPlan, type Plan} from '../plan/plan.ts'
import {TaskQueue} from '../plan/queue.ts'
import {RegressionPlan} from '../plan/regression.ts'
import {type Crash, type Series, stateOf, type Task} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import type {Outcome, Scope, Subject} from '../subject.ts'
import {siteOf} from '../trace/sites.ts'
import {type CrashState, endOf, type Injection, type Timeline} from '../trace/timeline.ts'
import {Checker} from './checker.ts'
import {Injector} from './injector.ts'

const RESTARTS_MAX = 6

export class FullCheck {
  readonly queue: TaskQueue
  readonly #subject: Subject
  readonly #search: SearchState
  readonly #checker: Checker
  readonly #injector: Injector
  readonly #plan: Plan
  readonly #onRecovery: (recovery: Timeline) => Promise<void> | undefined
  #timelines = 0

  /** `onRecovery`: a recovery has been planned for second crashes. */
  constructor(subject: Subject, search: SearchState, onRecovery: (recovery: Timeline) => Promise<void> | undefined) {
    const {options, budget, counts} = search
    this.#subject = subject
    this.#search = search
    this.#onRecovery = onRecovery
    this.#checker = new Checker(
      (...args) => budget.checks.time(() => subject.check(...args)),
      () => counts.states++,
    )
    this.#injector = new Injector(subject, search, {
      record: (crash, series) => this.try(crash, series),
      check: (crash, series) => this.#resultOf(crash, series),
      passed: series => this.queue.markPassed(series),
    })
    this.#plan = options.only?.finding ? new RegressionPlan(options.only, options) : new FullPlan(options)
    this.queue = new TaskQueue(search.progress.full, search.coverage, series => search.required.markTried(series))
  }

  /** The number of different states that were checked. */
  get states(): number {
    return this.#checker.states
  }

  add(timeline: Timeline): void {
    const series = this.#plan.seriesOf(timeline)
    this.queue.add(series)
    for (const one of series) this.#search.required.expect(one)
    this.#timelines++
    for (const [node, disk] of timeline.disks) {
      this.#search.coverage.addTraced(timeline.ownSteps(node))
      disk.compact()
    }
  }

  /** It is repeated until its trace is exact, and in the regression test of a restart that fails only sometimes. */
  async tryCleanRestart(timeline: Timeline): Promise<void> {
    const {options, counts} = this.#search
    const isItsTest = options.only?.finding !== undefined && options.only.file === undefined
    const kill = endOf(timeline)
    for (let tried = 1; (await this.try({kill})) === 'pass' && tried < RESTARTS_MAX; tried++) {
      if (!isItsTest && (counts.exactRecoveries > 0 || counts.inexactRecoveries === 0)) return
      this.#checker.forget(kill, {skipped: []})
    }
  }

  async run(series: Series, {action, suspicion}: Task): Promise<void> {
    const search = this.#search
    const statesBefore = this.#checker.states
    const timelinesBefore = this.#timelines
    if ('rule' in action) await this.#injector.run({series, injection: action}, this.queue)
    // A later run must repeat a recovery to reach the second crashes that are left in it.
    else if (!search.isOver && (await this.try(action, series)) === 'pass' && this.#timelines === timelinesBefore)
      this.queue.markPassed(series)
    if (!search.isOver) search.required.markTried(series)
    const hasWorked = 'rule' in action || this.#checker.states > statesBefore
    this.queue.finish(series, hasWorked)
    if (hasWorked) search.counts.tasks++
    // Many tasks in a row may have nothing to check, and timers must still run.
    else await setImmediate()
    // After a crash, a repair looks like a bug: a torn tail is truncated in place.
    if (hasWorked && suspicion && !series.timeline.origin) search.suspicions.set(keyOf(suspicion), suspicion)
  }

  /** As `try`, but it records no result, and plans no second crash. */
  async #resultOf(crash: Crash, series: Series): Promise<Outcome['result'] | undefined> {
    const state = stateOf(crash, series, lost => this.#search.spares(lost, series))
    return state && (await this.#check(state, this.#scopeOf(crash), false)).result
  }

  #scopeOf({writes, startsFirst}: Crash): Scope {
    const skipped = this.#search.findings.skippedWorkloads
    for (const name of skipped) this.#search.skippedWorkloads.add(name)
    return {skipped, writes, startsFirst}
  }

  /** Undefined: no run has reached the operation. */
  inject(injection: Injection, series: Series): Promise<Outcome['result'] | undefined> {
    return this.#injector.tryAlone({injection, series})
  }

  /** Undefined: the crash has no state, or none that would show anything new. */
  async try(crash: Crash, series?: Series): Promise<Outcome['result'] | undefined> {
    return (await this.outcomeOf(crash, series))?.result
  }

  /** As `try`, with the whole outcome. */
  async outcomeOf(crash: Crash, series?: Series): Promise<Outcome | undefined> {
    const {findings, coverage, unknown} = this.#search
    const state = stateOf(crash, series ?? {}, lost => this.#search.spares(lost, series ?? {}))
    if (!state) return undefined
    const scope = this.#scopeOf(crash)
    const outcome = await this.#check(state, scope)
    const isPossible = !series?.isWarning || findings.isPossible(state)
    if (series && isPossible) coverage.add(series, outcome.result)
    if (outcome.result === 'unknown' && isPossible) unknown.push(outcome.because)
    if (outcome.result !== 'fail') return outcome
    // A failure is no mere warning if the kill alone causes it.
    if (!isPossible && (await this.try({kill: asKill(state)}, series)) === 'fail') return outcome
    for (const violation of outcome.violations)
      findings.suspects.add({
        state,
        violation,
        evidence: outcome.evidence,
        subject: this.#subject,
        scope,
        crash,
        series,
      })
    return outcome
  }

  /** Also plans second crashes, during this recovery. */
  async #check(state: CrashState, scope: Scope, mayPlan = true): Promise<Outcome> {
    const {findings, counts} = this.#search
    const isFirstCrash = mayPlan && !state.timeline.origin && !state.timeline.event && !scope.writes
    let isWanted = false
    const wantsTrace = (recovery: Timeline): boolean => {
      isWanted = isFirstCrash && findings.isPossible(state) && this.#plan.wants(recovery, this.queue.series)
      return isWanted
    }
    const outcome = await this.#checker.check(state, {...scope, wantsTrace})
    if (outcome.result === 'pass') {
      if (isWanted) counts[outcome.recovery ? 'exactRecoveries' : 'inexactRecoveries']++
      if (!outcome.recovery) return outcome
      this.add(outcome.recovery)
      await this.#onRecovery(outcome.recovery)
      return outcome
    }
    if (
      outcome.result === 'fail' &&
      outcome.violations.some(one => one.harm !== 'unavailable' || findings.hasSeen(one))
    )
      return outcome
    // A slow machine can cause a timeout, or leave a check without a verdict.
    const again = await this.#checker.checkThoroughly(state, scope)
    if (again.result === 'pass') counts.slow++
    return again
  }

  /** False: the time ran out first. */
  async diagnose(suspect: Suspect): Promise<boolean> {
    const {findings, coverage} = this.#search
    const {state, series, crash} = suspect
    const hasKnownLoss = (): boolean => keeping(state, lost => findings.spares(lost, series ?? {})) !== state
    if (!hasKnownLoss() && !findings.isExplained(suspect)) {
      const finding = await investigate(suspect, this.#checker, this.#search)
      if (finding.undecided === 'no time') return false
      findings.add(finding)
      const {culprit} = finding
      if (culprit && !findings.whyWarning(finding))
        coverage.blame({site: siteOf(culprit.step.operation), fault: faultOf(finding.state)})
    }
    findings.suspects.delete(suspect)
    if (hasKnownLoss()) {
      // The known bug may have hidden another one in this state.
      if (series && findings.isPossible(state)) coverage.withdraw(series)
      if (!this.#search.isOver && this.#search.budget.period !== 'over') await this.try(crash, series)
    } else if (series) findings.noteFailure(series)
    return true
  }
}
