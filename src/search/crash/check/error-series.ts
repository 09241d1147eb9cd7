// Chooses the required errors that share one run, and keeps the timeline of each until its job checks it.
import {type Ending, OUT_OF_TIME} from '../../../base/contracts/work.ts'
import {messageWithError} from '../finding/harm.ts'
import type {Crash, Task, TaskGroup} from '../plan/task.ts'
import type {SearchState} from '../search-state.ts'
import type {Replay, Subject} from '../subject.ts'
import type {Injection, Timeline} from '../trace/timeline.ts'
import type {FullCheck} from './full-check.ts'
import type {Injector} from './injector.ts'
import type {ErrorCheck, OfGroup} from './interfaces.ts'

/** Each error adds to the disks of the later ones, and a trace that is not exact costs the whole series. */
const ERRORS_MAX = 12

interface Offer {
  key: string
  group: TaskGroup
  error: Injection
}

interface ErrorInSeries {
  replay: Replay
  /** Shared by the errors of one run. The damage of one that has done harm may be on the disks of the later ones. */
  series: {hasDoneHarm: boolean}
}

/** The series of one worker. */
export class ErrorSeries {
  readonly #subject: Subject
  readonly #search: SearchState
  /** The required errors of each trace, in the order of their operations. */
  readonly #offers = new Map<Timeline, Offer[]>()
  /** By the key of the error in the ledger. */
  readonly #injected = new Map<string, ErrorInSeries>()

  constructor(subject: Subject, search: SearchState) {
    this.#subject = subject
    this.#search = search
  }

  /**
   * Lets the required errors of a group be part of a series. Returns a test of whether it is their turn, or undefined
   * if they need not wait. A trace's errors are checked in their order, and no other trace takes one of its series.
   */
  offer(group: TaskGroup, tasks: readonly Task[]): (() => boolean) | undefined {
    const {ledger, plan} = this.#search
    if (!this.#subject.replaySeries || !plan.checks.samples || group.fault !== 'error') return undefined
    const own = tasks.flatMap(({key, action}): Offer[] => {
      const error = action()
      return 'rule' in error && canBeInSeries(error) ? [{key, group, error}] : []
    })
    if (own.length === 0) return undefined
    const all = [...(this.#offers.get(group.timeline) ?? []), ...own]
    all.sort((a, b) => a.error.step.operation.endedMs - b.error.step.operation.endedMs)
    this.#offers.set(group.timeline, all)
    const isNext = ({key}: Offer): boolean =>
      ledger.isWaiting(key) && (this.#sourceOf(key) ?? group.timeline) === group.timeline
    return () =>
      !own.some(({key}) => ledger.isWaiting(key)) || this.#offers.get(group.timeline)?.find(isNext)?.group === group
  }

  /**
   * Returns a check that tries an error in a series first. Only a pass in a series counts. Otherwise `alone` repeats
   * the error, and any finding comes from that run. Harm that only the series has shown is not excused, and leaves the
   * error without a verdict.
   */
  before(alone: ErrorCheck, injector: Injector, full: FullCheck): ErrorCheck {
    const search = this.#search
    const run = async (injection: Injection, purpose: OfGroup): Promise<Ending> => {
      const {group, key} = purpose
      const inSeries = key === undefined ? undefined : await this.#take(key, injection.source, () => !search.hasTime)
      if (!inSeries) return alone.run(injection, purpose)
      const setback = await setbackOf(inSeries.replay, purpose, injector, full)
      if (!setback) {
        search.results.add(group, 'pass')
        return {result: 'pass'}
      }
      const ending = search.hasTime ? await alone.run(injection, purpose) : OUT_OF_TIME
      if (setback.harm === undefined) return ending
      const isExplained = ending.result === 'fail' || inSeries.series.hasDoneHarm
      inSeries.series.hasDoneHarm = true
      const detail = `after several errors in one run, and not shown by the last one alone: ${setback.harm}`
      return isExplained ? ending : {result: 'open', reason: 'no verdict', detail}
    }
    return {run}
  }

  /** Runs the series that begins with this error, unless it has been in one. Undefined: it needs a run of its own. */
  async #take(key: string, source: Timeline, isLate: () => boolean): Promise<ErrorInSeries | undefined> {
    if (!this.#sourceOf(key)) await this.#run(this.#seriesFrom(key, source), isLate)
    const injected = this.#injected.get(key)
    this.#injected.delete(key)
    return injected
  }

  #sourceOf(key: string): Timeline | undefined {
    return this.#search.shared.seriesOfErrors.get(key)
  }

  /** The errors that are left are divided into series of equal length. */
  #seriesFrom(claimed: string, source: Timeline): Offer[] {
    const {ledger, knownBugs} = this.#search
    const isLeft = ({key, group}: Offer): boolean =>
      key === claimed || (ledger.isWaiting(key) && !this.#sourceOf(key) && !knownBugs.hasGivenUp(group))
    const left = this.#offers.get(source)?.filter(isLeft) ?? []
    if (left[0]?.key !== claimed) return []
    return left.slice(0, Math.ceil(left.length / Math.ceil(left.length / ERRORS_MAX)))
  }

  async #run(offers: readonly Offer[], isLate: () => boolean): Promise<void> {
    if (offers.length < 2) return
    for (const {key, error} of offers) this.#search.shared.seriesOfErrors.set(key, error.source)
    const errors = offers.map(({error}) => error)
    const replays = await this.#subject.replaySeries?.(errors, isLate)
    const series = {hasDoneHarm: false}
    for (const {key, error} of offers) {
      const replay = replays?.get(error)
      if (replay) this.#injected.set(key, {replay, series})
    }
  }
}

/** Undefined: the error has passed. Without `harm`, it needs a run of its own for another reason. */
async function setbackOf(
  replay: Replay,
  purpose: OfGroup,
  injector: Injector,
  full: FullCheck,
): Promise<{harm?: string} | undefined> {
  if (replay.failed) return {harm: messageWithError(replay.failed.violations[0])}
  const crashes = injector.crashesOf(replay.timeline, purpose)
  let harm: string | undefined
  const probe = async (crash: Crash): Promise<Ending> => {
    const outcome = await full.probe(crash)
    if (outcome.result !== 'pass')
      harm = outcome.result === 'fail' ? messageWithError(outcome.violations[0]) : outcome.because
    // A recovery that gets second crashes may lead to findings too.
    return {result: outcome.result === 'pass' && !outcome.recovery ? 'pass' : 'fail'}
  }
  for (const crash of crashes) if ((await injector.check(crash, probe)).result !== 'pass') return {harm}
  return crashes.length > 0 ? undefined : {}
}

/** What precedes the first acknowledgement, such as the first start, cannot be repeated in a running cluster. */
function canBeInSeries({isOneHitEnough, source, step}: Injection): boolean {
  return isOneHitEnough === true && source.acknowledgements().some(({atMs}) => atMs <= step.operation.endedMs)
}
