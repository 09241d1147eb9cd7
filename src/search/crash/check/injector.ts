// Tries the faults that need a new run, and checks the disk after each, however that run has ended.
import type {Ending} from '../../../base/contracts/work.ts'
import {siteName} from '../../../disk/tracer/sites.ts'
import {investigateReplay} from '../diagnosis/investigation.ts'
import {messageWithError} from '../finding/harm.ts'
import {atAnyOperation, crashesAfterKills} from '../plan/injections.ts'
import type {Crash, Purpose, TaskGroup} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import type {CheckOutcome, Replay, Subject} from '../subject.ts'
import {type Injection, savedStateOf, type Timeline} from '../trace/timeline.ts'
import type {ErrorSeries} from './error-series.ts'

interface Checks {
  check(crash: Crash, purpose: Purpose): Promise<Ending>
  probe(crash: Crash, purpose: Purpose): Promise<CheckOutcome>
  passesAlone(crash: Crash, purpose: Purpose): Promise<boolean>
  passesPlainly(crash: Crash, purpose: Purpose, repeatRun: (key: string) => Promise<Ending>): Promise<boolean>
}

type OfGroup = Purpose & {group: TaskGroup}

interface CrashAfterFault {
  crash: Crash
  /** A pass on a lone node is not enough. */
  needsCluster?: boolean
  /** Present if runs with other errors have an equal crash, and one pass is enough for all of them. */
  sharedKey?: string
}

/** A required error gets so many runs, because a run can miss its operation by chance. */
const ATTEMPTS = 3
const OUT_OF_TIME: Ending = {result: 'open', reason: 'out of time'}

export class Injector {
  readonly #subject: Subject
  readonly #search: SearchState
  readonly #checks: Checks
  readonly #series: ErrorSeries

  constructor(subject: Subject, search: SearchState, checks: Checks, series: ErrorSeries) {
    this.#subject = subject
    this.#search = search
    this.#checks = checks
    this.#series = series
  }

  /**
   * Only a pass in a series counts. Otherwise the error is repeated alone, and any finding comes from that run. Harm
   * that only the series has shown is not excused, and leaves the error without a verdict.
   */
  async run(injection: Injection, purpose: OfGroup): Promise<Ending> {
    const {group, key} = purpose
    const isLate = (): boolean => !this.#hasTime
    const inSeries = key === undefined ? undefined : await this.#series.take(key, injection.source, isLate)
    if (!inSeries) return this.#runAlone(injection, purpose)
    const setback = await this.#setbackOf(inSeries.replay, purpose)
    if (!setback) {
      this.#search.results.add(group, 'pass')
      return {result: 'pass'}
    }
    const ending = isLate() ? OUT_OF_TIME : await this.#runAlone(injection, purpose)
    if (setback.harm === undefined) return ending
    const isExplained = ending.result === 'fail' || inSeries.series.hasDoneHarm
    inSeries.series.hasDoneHarm = true
    const detail = `after several errors in one run, and not shown by the last one alone: ${setback.harm}`
    return isExplained ? ending : {result: 'open', reason: 'no verdict', detail}
  }

  /** Undefined: the error has passed. Without `harm`, it needs a run of its own for another reason. */
  async #setbackOf(replay: Replay, purpose: OfGroup): Promise<{harm?: string} | undefined> {
    if (replay.failed) return {harm: messageWithError(replay.failed.violations[0])}
    const crashes = this.#crashesOf(replay.timeline, purpose)
    let harm: string | undefined
    const probe = async (crash: Crash): Promise<Ending> => {
      const outcome = await this.#checks.probe(crash, purpose)
      if (outcome.result !== 'pass')
        harm = outcome.result === 'fail' ? messageWithError(outcome.violations[0]) : outcome.because
      // A recovery that gets second crashes may lead to findings too.
      return {result: outcome.result === 'pass' && !outcome.recovery ? 'pass' : 'fail'}
    }
    for (const crash of crashes) if ((await this.#check(crash, purpose, probe)).result !== 'pass') return {harm}
    return crashes.length > 0 ? undefined : {}
  }

  /**
   * Only a pass of a reused process counts. Anything else is tried again in a new one, and so is the first pass of each
   * error at each site, because a handler may act only once in a process.
   */
  async #runAlone(injection: Injection, purpose: OfGroup): Promise<Ending> {
    const {reuse} = this.#search.shared
    const hasPassed = await this.#passesInReusedProcess(injection, purpose)
    const {rule, step} = injection
    if (hasPassed && reuse.acceptsPass([`error ${rule.action} ${rule.value} at ${step.site}`])) {
      this.#search.results.add(purpose.group, 'pass')
      return {result: 'pass'}
    }
    const ending = await this.#runInNewProcess(injection, purpose)
    if (hasPassed && ending.result === 'fail') reuse.distrust('it passed an injected error that a new one failed')
    return ending
  }

  async #passesInReusedProcess(injection: Injection, purpose: OfGroup): Promise<boolean> {
    const search = this.#search
    const canReuse =
      this.#subject.stopReusedProcesses && !this.#subject.reusesOnlyRuntime && search.shared.reuse.isTrusted
    if (!canReuse || !purpose.reusesProcess || injection.fault !== 'error') return false
    const replay = await this.#subject.replay(injection, {reusesProcess: true})
    if ('missed' in replay || replay.failed || replay.whyUndecided !== undefined) return false
    const repeatRun = (key: string): Promise<Ending> => this.#runInNewProcess(injection, {...purpose, key})
    const crashes = this.#crashesOf(replay.timeline, purpose)
    for (const {crash} of crashes)
      if (!this.#hasTime || !(await this.#checks.passesPlainly(crash, purpose, repeatRun))) return false
    return crashes.length > 0
  }

  async #runInNewProcess(injection: Injection, purpose: OfGroup): Promise<Ending> {
    const {group, key} = purpose
    const ending = await (injection.isOneHitEnough && !this.#search.options.noShortcuts
      ? this.#runUntilReached(waysToReach(injection), purpose)
      : this.#runFromBothStarts(injection, purpose))
    if (key === undefined && ending.result === 'open' && ending.reason === 'no verdict')
      this.#search.ledger.note(
        `unknown error ${siteName(group.site)}`,
        {kind: 'error', name: siteName(group.site)},
        ending,
      )
    return ending
  }

  /** Tries a fault from the first start, and then from a saved state, because a bug may need the restart. */
  async #runFromBothStarts(injection: Injection, purpose: OfGroup): Promise<Ending> {
    const retry = injection.isOneHitEnough ? atAnyOperation(injection) : injection
    const attempts = [injection, ...Array.from({length: purpose.key === undefined ? 0 : ATTEMPTS - 1}, () => retry)]
    const ending = await this.#runUntilReached(attempts, purpose)
    const restarted = fromSavedState(injection)
    if (!restarted || !(ending.result === 'pass' || isMiss(ending)) || !this.#hasTime) return ending
    const again = await this.#runOnce(restarted, purpose)
    return isMiss(again) ? ending : again
  }

  async #runUntilReached([first, ...others]: readonly Injection[], purpose: OfGroup): Promise<Ending> {
    let ending = await this.#runOnce(first, purpose)
    for (const injection of others) {
      if (!isMiss(ending)) break
      ending = this.#hasTime ? await this.#runOnce(injection, purpose) : ending
    }
    return ending
  }

  /** Returns no crash if the trace does not show the fault. */
  #crashesOf(run: Timeline, {key}: Purpose): CrashAfterFault[] {
    const {plan, options, traces} = this.#search
    this.#search.addGapsOf(run)
    if (run.injected?.fault === 'all-nodes')
      return crashesAfterKills(run, options).map(crash => ({crash, needsCluster: true}))
    if (!run.failedStep) return []
    const {groups, extent} = plan.work.tasksAfterError(run)
    if (key !== undefined) traces.addExtent(extent)
    // Optional work and regression tests are there to try the same crash in further situations.
    const mayShare = key !== undefined && plan.checks.samples
    return groups.flatMap(({required, needsCluster, handledCall}) =>
      required.flatMap(task => {
        const crash = task.action()
        const sharedKey = mayShare && handledCall !== undefined ? `${handledCall}|${task.key}` : undefined
        return 'kill' in crash ? {crash, needsCluster, sharedKey} : []
      }),
    )
  }

  async #check(
    {crash, needsCluster, sharedKey}: CrashAfterFault,
    purpose: Purpose,
    checkInFull = (one: Crash): Promise<Ending> => this.#checks.check(one, purpose),
  ): Promise<Ending> {
    const {passedInHandlers} = this.#search.shared
    if (sharedKey !== undefined && passedInHandlers.has(sharedKey)) return {result: 'pass'}
    if (!this.#hasTime) return OUT_OF_TIME
    const hasPassedAlone = !needsCluster && (await this.#checks.passesAlone(crash, purpose))
    const ending: Ending = hasPassedAlone ? {result: 'pass'} : await checkInFull(crash)
    if (sharedKey !== undefined && ending.result === 'pass') passedInHandlers.add(sharedKey)
    return ending
  }

  get #hasTime(): boolean {
    return !this.#search.isOver && this.#search.budget.allows('required')
  }

  async #runOnce(injection: Injection, purpose: OfGroup): Promise<Ending> {
    const search = this.#search
    const {group} = purpose
    const replay = await this.#subject.replay(injection)
    if ('missed' in replay) return {result: 'open', reason: replay.missed, detail: replay.detail}
    // The saved state is that of a kill, which may do harm without any error.
    if (injection.from && (await this.#checks.check({kill: injection.from}, {})).result === 'fail')
      return {result: 'open', reason: 'after a failure'}
    const {timeline, failed, whyInexact, whyUndecided} = replay
    const endings: Ending[] = []
    if (failed) {
      const finding = await investigateReplay({timeline, failed}, timeline.injected ?? injection, this.#subject, search)
      search.results.firstStep.addFailure(group)
      search.findings.addCell(finding, group)
      search.knownBugs.addDuplicate(group)
      search.results.add(group, 'fail')
      // A crash that is accepted, or about to be, must not hide what it does to the disk.
      if (search.severity.whyWarning(finding) !== 'accepted') {
        if (search.plan.failures.skipsKnownBugs !== 'never') return search.severity.endingOf(finding)
        endings.push(search.severity.endingOf(finding))
      }
      if (whyInexact !== undefined) return {result: 'open', reason: 'inexact trace', detail: whyInexact}
    }
    if (whyUndecided !== undefined) {
      endings.push({result: 'open', reason: 'no verdict', detail: whyUndecided})
      search.results.add(group, 'unknown')
    }
    for (const crash of this.#crashesOf(timeline, purpose)) endings.push(await this.#check(crash, purpose))
    // A failure is reported as a finding in any case, and its diagnosis may close the item.
    const [ending] = [
      ...endings.filter(one => one.result === 'open'),
      ...endings.filter(one => one.result === 'fail'),
      ...endings,
    ]
    return ending ?? {result: 'open', reason: 'inexact trace', detail: 'the trace lacks the operation that failed'}
  }
}

function isMiss(ending: Ending): boolean {
  return ending.result === 'open' && (ending.reason === 'not reached' || ending.reason === 'inexact trace')
}

function fromSavedState(injection: Injection): Injection | undefined {
  const from = savedStateOf(injection)
  return from && {...injection, from}
}

/** The shortest run comes first. */
function waysToReach(injection: Injection): Injection[] {
  const anywhere = atAnyOperation(injection)
  return [fromSavedState(injection) ?? injection, fromSavedState(anywhere) ?? anywhere, anywhere]
}
