// Looks for the smallest example of a finding: one without a crash if there is one, and with few and short requests.
// The example only illustrates the finding. If the search for it fails, the finding is reported as it was found.

import {Checker} from '../check/checker.ts'
import type {Finding} from '../finding/finding.ts'
import {isBeforeFirstAcknowledgement} from '../finding/signature.ts'
import {type Failure, harmKindOf, SearchTimeOver, type Subject, Untraceable, type Workloads} from '../subject.ts'
import {fileSystemsAllowing} from '../trace/state-losses.ts'
import {type CrashState, endOf, isCleanStop, type Timeline} from '../trace/timeline.ts'
import {type Diagnosis, diagnose, REPEATS} from './diagnose.ts'
import {injectedStep} from './error.ts'
import type {Probe} from './hypothesis.ts'
import {faultRankOf, withMildestFaults} from './milder-faults.ts'
import {keyOf} from './patterns.ts'
import {FaultRepeater, faultsOf, firstRunOf} from './same-faults.ts'
import {trialsFor} from './threads.ts'

export interface ExampleLimits {
  /** Says whether the search has time for another check. */
  hasTime(): boolean
  /** Says whether another workload may be tried. */
  mayShrink(): boolean
  /** Says whether a workload may be run again for a milder fault. That leaves time for shrinking. */
  mayRepeat(): boolean
}

/** Returns undefined if the subject has no workload to shorten, or if no shorter one shows the bug. */
export async function smallestExampleOf(finding: Finding, limits: ExampleLimits): Promise<Finding | undefined> {
  const {workloads} = finding.subject
  if (!workloads || finding.undecided === 'intermittent') return undefined
  const search = new ExampleSearch(finding, workloads, limits)
  let example = finding
  try {
    example = await search.withFewerFaults()
    example = (await search.shrunk(example)) ?? example
  } catch (error) {
    if (!(error instanceof SearchTimeOver || error instanceof Untraceable)) throw error
  }
  return example === finding ? undefined : example
}

class ExampleSearch {
  readonly #finding: Finding
  readonly #subject: Subject
  readonly #workloads: Workloads
  readonly #limits: ExampleLimits
  readonly #repeater: FaultRepeater
  readonly #probe: Probe
  readonly #trials: number

  constructor(finding: Finding, workloads: Workloads, limits: ExampleLimits) {
    const {subject, violation, scope} = finding
    this.#finding = finding
    this.#subject = subject
    this.#workloads = workloads
    this.#limits = limits
    this.#trials = trialsFor(firstRunOf(finding.state.timeline))
    this.#repeater = new FaultRepeater(subject, scope)
    // These states are no part of the search's coverage, so they have a checker of their own.
    const checker = new Checker((state, options) => subject.check(state, options))
    this.#probe = checker.probeFor(violation, scope, limits.hasTime)
  }

  /** The workload up to the crash may show the bug without some of its faults, or without any. */
  async withFewerFaults(): Promise<Finding> {
    let mildest = await this.#withFewerFaultsInNewRun(this.#finding)
    for (let trial = 1; trial < this.#trials && this.#limits.mayRepeat(); trial++)
      mildest = await this.#withFewerFaultsInNewRun(mildest)
    return mildest
  }

  async #withFewerFaultsInNewRun(finding: Finding): Promise<Finding> {
    const {state, violation} = finding
    if (isCleanStop(state) || !this.#limits.hasTime()) return finding
    const run = await this.#workloads.traceUntil(firstCrashIn(state))
    const hasCheckWritten = (violation.requests?.length ?? 0) > 2
    const withoutCrash =
      (await this.#failureAfterCleanStop(run)) ??
      (hasCheckWritten ? await this.#failureAfterCleanStop(await this.#traceWithRequestsOfCheck()) : undefined)
    if (withoutCrash || !run || finding.isOfErrorRun) return withoutCrash ?? finding
    const confirm = async (milder: CrashState): Promise<Finding | undefined> =>
      this.#confirmed((await this.#probe(milder)).failures[0], finding)
    const mildest = await withMildestFaults(finding, {repeater: this.#repeater, probe: this.#probe, confirm}, run)
    return mildest === finding ? finding : this.#asFinding(mildest)
  }

  /** The control that completes the interrupted request, and closes the store. If it fails too, no fault is needed. */
  async #failureAfterCleanStop(run: Timeline | undefined): Promise<Finding | undefined> {
    const failure = run && (await this.#failureOf(endOf(run)))
    return failure && (await this.#failsEachTime(failure)) ? this.#withoutCause(failure, 'clean stop') : undefined
  }

  /** A check chooses its writes by the history, so after a clean stop it may not make those that do the harm. */
  async #traceWithRequestsOfCheck(): Promise<Timeline | undefined> {
    const {state} = this.#finding
    const check = await this.#subject.traceRecovery?.(state)
    return check && this.#workloads.traceUntil(firstCrashIn(state), check)
  }

  async shrunk(original: Finding): Promise<Finding | undefined> {
    const failures: Failure[] = []
    const stillFails = async (run: Timeline): Promise<boolean> => {
      const failure = await this.#failureIn(run, original)
      if (failure) failures.push(failure)
      return failure !== undefined
    }
    const {state, violation} = original
    await this.#workloads.shrink(firstCrashIn(state), {
      lost: violation.lost ?? [],
      trials: this.#trials,
      stillFails,
      mayGoOn: () => this.#limits.hasTime() && this.#limits.mayShrink(),
    })
    // The same harm in a shorter workload may come from another bug, so a diagnosis has the last word.
    for (const failure of new Set([failures.at(-1), failures.at(-2), failures.at(0)])) {
      const example = failure && (await this.#confirmed(failure, original))
      if (example) return example
    }
    return undefined
  }

  /** Repeats the faults of the original in this run. */
  async #failureIn(run: Timeline, original: Finding): Promise<Failure | undefined> {
    const faults = faultsOf(original.state)
    if (original.isOfErrorRun) {
      for await (const {timeline, failed} of this.#repeater.runs(faults.slice(0, -1), run)) {
        const violation = failed?.violations.find(one => this.#isSameHarm({violation: one}))
        if (failed && violation) return {state: endOf(timeline), violation, evidence: failed.evidence}
      }
      return undefined
    }
    const isEarly = isBeforeFirstAcknowledgement(original.state)
    for await (const state of this.#repeater.states(faults, run)) {
      // A bug looks harmless in an example in which nothing had been stored.
      const hasRecords = state.timeline.acknowledgements().some(({atMs}) => atMs <= state.atMs)
      const failure = isEarly || hasRecords ? await this.#failureOf(state) : undefined
      if (failure) return failure
    }
    return undefined
  }

  async #confirmed(failure: Failure, original: Finding): Promise<Finding | undefined> {
    const {culprit, undecided, isOfErrorRun} = original
    if (isOfErrorRun) return this.#confirmedErrorRun(failure, original)
    if (isCleanStop(original.state))
      return (await this.#failsEachTime(failure)) ? this.#withoutCause(failure, undecided) : undefined
    const diagnosis = await diagnose(failure, {probe: this.#probe, isKnown: () => false})
    // A short run may show a cause that the long one did not.
    const isSameBug = culprit
      ? diagnosis.culprit !== undefined && keyOf(diagnosis.culprit) === keyOf(culprit)
      : diagnosis.repeats.failed === REPEATS
    const isAsMild = faultRankOf(diagnosis.state) <= faultRankOf(original.state)
    return isSameBug && isAsMild && this.#isSameHarm(diagnosis) ? this.#asFinding(diagnosis) : undefined
  }

  async #confirmedErrorRun(failure: Failure, {culprit}: Finding): Promise<Finding | undefined> {
    const {injected} = failure.state.timeline
    const step = injectedStep(failure.state)
    if (!injected || !step || !culprit) return undefined
    for (let tried = 1; tried < REPEATS; tried++) {
      const again = await this.#subject.replay(injected)
      if (!('failed' in again && again.failed)) return undefined
    }
    const repeats = {tried: REPEATS, failed: REPEATS}
    return {...this.#asFinding({...failure, repeats, culprit: {...culprit, step}}), isOfErrorRun: true}
  }

  async #failureOf(state: CrashState): Promise<Failure | undefined> {
    const [failure] = (await this.#probe(state)).failures
    return failure && this.#isSameHarm(failure) ? failure : undefined
  }

  async #failsEachTime({state}: Failure): Promise<boolean> {
    const {tried, failures} = await this.#probe(state, REPEATS)
    return failures.length === tried
  }

  #isSameHarm(failure: Pick<Failure, 'violation'>): boolean {
    return harmKindOf(failure) === harmKindOf(this.#finding)
  }

  #withoutCause(failure: Failure, undecided: Diagnosis['undecided']): Finding {
    return this.#asFinding({...failure, repeats: {tried: REPEATS, failed: REPEATS}, undecided})
  }

  #asFinding(diagnosis: Diagnosis): Finding {
    const {subject, scope, fileSystems, culprit, state} = this.#finding
    const hasSameFaults = faultRankOf(diagnosis.state) === faultRankOf(state)
    // A short run may lack the operations that a prediction needs, such as a second append, so the original decides.
    const {cause} = culprit && diagnosis.culprit && hasSameFaults ? this.#finding : diagnosis
    const isOfPowerLoss = faultsOf(diagnosis.state).some(fault => 'crash' in fault && fault.crash.losses.size > 0)
    return {
      ...diagnosis,
      cause,
      subject,
      scope,
      fileSystems: isOfPowerLoss ? fileSystems : fileSystemsAllowing(undefined),
    }
  }
}

/** The crash that has ended the workload. Any later one is in a recovery. */
function firstCrashIn(state: CrashState): CrashState {
  return state.timeline.origin ? firstCrashIn(state.timeline.origin) : state
}
