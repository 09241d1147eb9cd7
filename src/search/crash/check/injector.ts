// Tries the faults that need a new run, and checks the disk after each, however that run has ended.
import {type Ending, OUT_OF_TIME} from '../../../base/contracts/work.ts'
import {siteName} from '../../../disk/tracer/sites.ts'
import {investigateReplay} from '../diagnosis/investigation.ts'
import {atAnyOperation, crashesAfterKills} from '../plan/injections.ts'
import type {Crash} from '../plan/task.ts'
import type {Screen} from '../screen/screen.ts'
import type {SearchState} from '../search-state.ts'
import type {Subject} from '../subject.ts'
import {type Injection, savedStateOf, type Timeline} from '../trace/timeline.ts'
import type {FullCheck} from './full-check.ts'
import type {ErrorCheck, OfGroup} from './interfaces.ts'

interface CrashAfterFault {
  crash: Crash
  /** A pass on a lone node is not enough. */
  needsCluster?: boolean
  /** Present if runs with other errors have an equal crash, and one pass is enough for all of them. */
  sharedKey?: string
}

/** A required error gets so many runs, because a run can miss its operation by chance. */
const ATTEMPTS = 3

export class Injector implements ErrorCheck {
  readonly #subject: Subject
  readonly #search: SearchState
  readonly #full: FullCheck
  readonly #screen: Screen | undefined

  constructor(subject: Subject, search: SearchState, full: FullCheck, screen?: Screen) {
    this.#subject = subject
    this.#search = search
    this.#full = full
    this.#screen = screen
  }

  async run(injection: Injection, purpose: OfGroup): Promise<Ending> {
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
    if (!restarted || !(ending.result === 'pass' || isMiss(ending)) || !this.#search.hasTime) return ending
    const again = await this.#runOnce(restarted, purpose)
    return isMiss(again) ? ending : again
  }

  async #runUntilReached([first, ...others]: readonly Injection[], purpose: OfGroup): Promise<Ending> {
    let ending = await this.#runOnce(first, purpose)
    for (const injection of others) {
      if (!isMiss(ending)) break
      ending = this.#search.hasTime ? await this.#runOnce(injection, purpose) : ending
    }
    return ending
  }

  /** Returns no crash if the trace does not show the fault. */
  crashesOf(run: Timeline, {group, key}: OfGroup): CrashAfterFault[] {
    const {plan, options, traces} = this.#search
    this.#search.addGapsOf(run)
    if (run.injected?.fault === 'all-nodes')
      return crashesAfterKills(run, options).map(crash => ({crash: {...crash, group, key}, needsCluster: true}))
    if (!run.failedStep) return []
    const {groups, extent} = plan.work.tasksAfterError(run)
    if (key !== undefined) traces.addExtent(extent)
    // Optional work and regression tests are there to try the same crash in further situations.
    const mayShare = key !== undefined && plan.checks.samples
    return groups.flatMap(({required, needsCluster, handledCall}) =>
      required.flatMap(task => {
        const crash = task.action()
        const sharedKey = mayShare && handledCall !== undefined ? `${handledCall}|${task.key}` : undefined
        return 'kill' in crash ? {crash: {...crash, group, key}, needsCluster, sharedKey} : []
      }),
    )
  }

  async check(
    {crash, needsCluster, sharedKey}: CrashAfterFault,
    checkInFull = (one: Crash): Promise<Ending> => this.#full.check(one),
  ): Promise<Ending> {
    const {passedInHandlers} = this.#search.shared
    if (sharedKey !== undefined && passedInHandlers.has(sharedKey)) return {result: 'pass'}
    if (!this.#search.hasTime) return OUT_OF_TIME
    const screen = needsCluster || !this.#screen?.showsWrites ? undefined : this.#screen
    const hasPassedAlone = (await screen?.resultOf(this.#full.stateOf(crash))) === 'pass'
    const ending: Ending = hasPassedAlone ? {result: 'pass'} : await checkInFull(crash)
    if (sharedKey !== undefined && ending.result === 'pass') passedInHandlers.add(sharedKey)
    return ending
  }

  async #runOnce(injection: Injection, purpose: OfGroup): Promise<Ending> {
    const search = this.#search
    const {group} = purpose
    const replay = await this.#subject.replay(injection)
    if ('missed' in replay) return {result: 'open', reason: replay.missed, detail: replay.detail}
    // The saved state is that of a kill, which may do harm without any error.
    if (injection.from && (await this.#full.check({kill: injection.from})).result === 'fail')
      return {result: 'open', reason: 'after a failure'}
    const {timeline, failed, whyInexact, whyUndecided} = replay
    const endings: Ending[] = []
    if (failed) {
      const finding = await investigateReplay(
        {...replay, failed},
        timeline.injected ?? injection,
        this.#subject,
        search,
      )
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
    for (const crash of this.crashesOf(timeline, purpose)) endings.push(await this.check(crash))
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
