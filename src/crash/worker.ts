// Runs the stages of a search on one subject: it takes the next task, checks its states, and diagnoses what has failed.
import {setImmediate} from 'node:timers/promises'
import {Checker} from './check/checker.ts'
import {keyOf} from './diagnosis/causes.ts'
import {investigate, investigateReplay} from './diagnosis/investigation.ts'
import type {Suspect} from './finding/findings.ts'
import {faultOf} from './finding/selector.ts'
import {asKill, keeping, withPowerLoss} from './model/crash-state.ts'
import {crashesAfter} from './plan/injections.ts'
import {FullPlan, type Plan} from './plan/plan.ts'
import {TaskQueue} from './plan/queue.ts'
import {RegressionPlan} from './plan/regression.ts'
import type {Crash, Series, Task} from './plan/task.ts'
import type {SearchState} from './search-state.ts'
import {type Outcome, type Scope, type Subject, symptomOf} from './subject.ts'
import {siteOf} from './trace/sites.ts'
import {type CrashState, endOf, type Injection, type Timeline} from './trace/timeline.ts'

/** So many failures with one symptom suggest a cause that hides all other sites, so it is diagnosed early. */
const ALIKE_MAX = 3
const WARNINGS_MAX = 3
/** The size of a regression test, unless the user gives it a time. */
const REGRESSION_TASKS = {firstCrash: 12, secondCrash: 24}
const RESTARTS_MAX = 6

export class Worker {
  readonly #subject: Subject
  readonly #timeline: Timeline
  readonly #search: SearchState
  readonly #checker: Checker
  readonly #plan: Plan
  readonly #queue: TaskQueue
  /** Suspects for which the time has run out. */
  readonly #abandoned = new Set<Suspect>()
  #diagnosisMs = 0

  /** Data directories hold ports and paths, so each subject has a trace of its own. */
  constructor(subject: Subject, timeline: Timeline, search: SearchState) {
    const {options, budget, counts} = search
    this.#subject = subject
    this.#timeline = timeline
    this.#search = search
    this.#checker = new Checker(
      (...args) => budget.timeCheck(() => subject.check(...args)),
      () => counts.states++,
    )
    this.#plan = options.only?.finding ? new RegressionPlan(options.only, options) : new FullPlan(options)
    this.#queue = new TaskQueue(search.progress, search.coverage)
    this.#queue.add(this.#plan.seriesOf(timeline))
  }

  /** It is repeated until its trace is exact, and in the regression test of a restart that fails only sometimes. */
  async tryCleanRestart(): Promise<void> {
    const {options, counts} = this.#search
    const isItsTest = options.only?.finding !== undefined && options.only.file === undefined
    const kill = endOf(this.#timeline)
    for (let tried = 1; (await this.#try({kill})) === 'pass' && tried < RESTARTS_MAX; tried++) {
      if (!isItsTest && (counts.exactRecoveries > 0 || counts.inexactRecoveries === 0)) return
      this.#checker.forget(kill, {skipped: []})
    }
  }

  async run(): Promise<void> {
    const search = this.#search
    while (!search.isOver) {
      // The other workers would take the CPU from a diagnosis that is about to end the search.
      if (search.endsAtFirstBug && search.diagnoses.size > 0) {
        await Promise.allSettled(search.diagnoses.values())
        continue
      }
      const suspect = this.#nextSuspect()
      const next = suspect && this.#isDue(suspect) ? undefined : this.#nextTask()
      if (next) await this.#runTask(next.series, next.task)
      else if (suspect) await this.#diagnose(suspect)
      else if (search.diagnoses.size > 0) await Promise.allSettled(search.diagnoses.values())
      else return
    }
  }

  #nextTask(): ReturnType<TaskQueue['next']> {
    const {budget, coverage, findings, options, counts} = this.#search
    const expected = options.forMs === undefined ? options.only?.finding : undefined
    if (expected && counts.tasks >= REGRESSION_TASKS[expected.after?.fault ? 'secondCrash' : 'firstCrash'])
      return undefined
    const {missing} = coverage
    if (missing === 0) budget.sitesAreCovered()
    const isSetAside = findings.setAside()
    const mayWarn = findings.warnings < WARNINGS_MAX && !options.only?.finding
    const isRequired = (series: Series): boolean => this.#queue.isRequired(series)
    // A site is finished before the next is begun, so that a short search covers some.
    const required =
      missing > 0 ? [(series: Series) => isRequired(series) && coverage.hasBegun(series.site), isRequired] : []
    const usual = (series: Series): boolean => !series.isWarning && !isSetAside(series)
    const warning = (series: Series): boolean => mayWarn && series.isWarning === true && !isSetAside(series)
    const order = {any: [...required, usual, warning], warnings: [...required, warning, usual], required, over: []}
    const next = this.#queue.next(order[expected && budget.period !== 'over' ? 'any' : budget.period])
    if (!next) this.#search.isCutShort ||= this.#queue.series.some(usual)
    return next
  }

  async #runTask(series: Series, {action, suspicion}: Task): Promise<void> {
    const search = this.#search
    const statesBefore = this.#checker.states
    for (const crash of 'rule' in action ? await this.#inject(series, action) : [action])
      if (!search.isOver && (await this.#try(crash, series)) === 'fail') break
    const hasWorked = 'rule' in action || this.#checker.states > statesBefore
    this.#queue.finish(series, hasWorked)
    if (hasWorked) search.counts.tasks++
    // Many tasks in a row may have nothing to check, and timers must still run.
    else await setImmediate()
    // After a crash, a repair looks like a bug: a torn tail is truncated in place.
    if (hasWorked && suspicion && !series.timeline.origin) search.suspicions.set(keyOf(suspicion), suspicion)
  }

  async #inject(series: Series, injection: Injection): Promise<Crash[]> {
    const {options, findings, coverage} = this.#search
    const {timeline, failed} = (await this.#subject.replay(injection)) ?? {}
    if (!timeline) return []
    if (!failed) return crashesAfter(timeline, injection, options)
    findings.add(await investigateReplay({timeline, failed}, injection, this.#subject, this.#search))
    findings.noteFailure(series)
    coverage.add(series, 'fail')
    return []
  }

  /** Undefined: the crash has no state, or none that would show anything new. */
  async #try(crash: Crash, series?: Series): Promise<Outcome['result'] | undefined> {
    const {findings, coverage, unknown, skippedWorkloads} = this.#search
    const state = this.#stateOf(crash, series)
    if (!state) return undefined
    const scope = {skipped: findings.skippedWorkloads, writes: crash.writes}
    for (const name of scope.skipped) skippedWorkloads.add(name)
    const outcome = await this.#check(state, scope)
    const isPossible = !series?.isWarning || findings.isPossible(state)
    if (series && isPossible) coverage.add(series, outcome.result)
    if (outcome.result === 'unknown' && isPossible) unknown.push(outcome.because)
    if (outcome.result !== 'fail') return outcome.result
    // A failure is no mere warning if the kill alone causes it.
    if (!isPossible && (await this.#try({kill: asKill(state)}, series)) === 'fail') return 'fail'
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
    return 'fail'
  }

  #stateOf({kill, variant, onAllNodes, orKill}: Crash, series: Partial<Series> = {}): CrashState | undefined {
    if (!variant) return kill
    const whole = withPowerLoss(kill, variant, onAllNodes ? kill.cuts.keys() : [kill.node])
    const state = whole && keeping(whole, lost => this.#search.findings.spares(lost, series))
    if (state && state.losses.size > 0) return state
    return orKill && !series.isWarning ? kill : undefined
  }

  /** Also plans second crashes, during this recovery. */
  async #check(state: CrashState, scope: Scope): Promise<Outcome> {
    const {findings, counts} = this.#search
    const isFirstCrash = !state.timeline.origin && !scope.writes
    let isWanted = false
    const wantsTrace = (recovery: Timeline): boolean => {
      isWanted = isFirstCrash && findings.isPossible(state) && this.#plan.wants(recovery, this.#queue.series)
      return isWanted
    }
    const outcome = await this.#checker.check(state, {...scope, wantsTrace})
    if (outcome.result === 'pass') {
      if (isWanted) counts[outcome.recovery ? 'exactRecoveries' : 'inexactRecoveries']++
      if (outcome.recovery) this.#queue.add(this.#plan.seriesOf(outcome.recovery))
      return outcome
    }
    if (
      outcome.result === 'fail' &&
      outcome.violations.some(one => one.harm !== 'unavailable' || findings.hasSeen(one))
    )
      return outcome
    // A slow machine can cause a timeout, or leave a check without a verdict.
    const again = await this.#checker.checkThoroughly(state, scope)
    if (again.result === 'pass' && outcome.result === 'fail') counts.slow++
    return again
  }

  /** A new symptom comes first, and a kill before a power loss. */
  #nextSuspect(): Suspect | undefined {
    const {findings, diagnoses, budget} = this.#search
    if (!budget.canDiagnose) return undefined
    const costOf = (one: Suspect): number =>
      4 * Number(one.series?.isWarning === true) +
      2 * Number(findings.hasSymptomOf(one)) +
      Number(one.state.losses.size > 0)
    return [...findings.suspects]
      .filter(one => one.subject === this.#subject && !this.#abandoned.has(one) && !diagnoses.has(symptomOf(one)))
      .filter(one => budget.period !== 'over' || !findings.hasSymptomOf(one))
      .sort((a, b) => costOf(a) - costOf(b))[0]
  }

  /** A diagnosis waits until the sites are covered, and then takes at most half of the time. */
  #isDue(suspect: Suspect): boolean {
    const {findings, budget, coverage, endsAtFirstBug} = this.#search
    const suspects = [...findings.suspects]
    const newSymptoms = new Set(suspects.filter(one => !findings.hasSymptomOf(one)).map(symptomOf)).size
    if (endsAtFirstBug || (!findings.hasSymptomOf(suspect) && budget.isNeededFor(newSymptoms))) return true
    const hidesOthers = suspects.filter(one => symptomOf(one) === symptomOf(suspect)).length >= ALIKE_MAX
    return (coverage.missing === 0 || hidesOthers) && 2 * this.#diagnosisMs <= budget.elapsedMs
  }

  async #diagnose(suspect: Suspect): Promise<void> {
    const {diagnoses, budget} = this.#search
    const beganMs = budget.elapsedMs
    const running = this.#resolve(suspect).finally(() => diagnoses.delete(symptomOf(suspect)))
    diagnoses.set(symptomOf(suspect), running)
    await running
    this.#diagnosisMs += budget.elapsedMs - beganMs
  }

  async #resolve(suspect: Suspect): Promise<void> {
    const {findings, coverage} = this.#search
    const {state, series, crash} = suspect
    const hasKnownLoss = (): boolean => keeping(state, lost => findings.spares(lost, series ?? {})) !== state
    if (!hasKnownLoss() && !findings.isExplained(suspect)) {
      const finding = await investigate(suspect, this.#checker, this.#search)
      if (finding.undecided === 'no time') return void this.#abandoned.add(suspect)
      findings.add(finding)
      const {culprit} = finding
      if (culprit && !findings.whyWarning(finding))
        coverage.blame({site: siteOf(culprit.step.operation), fault: faultOf(finding.state)})
    }
    findings.suspects.delete(suspect)
    if (!series) return
    if (!hasKnownLoss()) return findings.noteFailure(series)
    // The known bug may have hidden another one at this site.
    if (findings.isPossible(state)) coverage.withdraw(series)
    if (!this.#search.isOver) await this.#try(crash, series)
  }
}
