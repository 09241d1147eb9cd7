// Repeats the faults of a crash state in another run of the program, at the operations that correspond to them.
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {errorLike} from '../plan/injections.ts'
import type {Replay, Scope, Subject} from '../subject.ts'
import type {CrashState, Injection, Timeline} from '../trace/timeline.ts'
import {injectedStep} from './error.ts'
import {crashesLike, occurrencesLike} from './similar-crashes.ts'

export type Fault = {error: Injection} | {crash: CrashState}

/** So many corresponding operations are tried for the last fault. An earlier fault gets only the best one. */
const CANDIDATES_OF_LAST = 2

/** Returns the faults that have led to a state, in their order. The last one is the state itself. */
export function faultsOf(state: CrashState): Fault[] {
  const {origin, injected} = state.timeline
  const earlier = origin && !injected?.from ? faultsOf(origin) : []
  return [...earlier, ...(injected && injectedStep(state) ? [{error: injected}] : []), {crash: state}]
}

/** Returns the run without any fault from which a timeline was derived. */
export function firstRunOf(timeline: Timeline): Timeline {
  const earlier = timeline.injected?.source ?? timeline.origin?.timeline
  return earlier ? firstRunOf(earlier) : timeline
}

/** The run that has made a step. A recovery also lists the steps from before the first crash. */
export function runOf(timeline: Timeline, step: Step): Timeline {
  const {origin} = timeline
  return origin && step.operation.endedMs <= origin.atMs ? runOf(origin.timeline, step) : timeline
}

export class FaultRepeater {
  readonly #subject: Subject
  readonly #scope: Scope

  constructor(subject: Subject, scope: Scope) {
    this.#subject = subject
    this.#scope = scope
  }

  /** Yields the states that these faults leave in the run. The last fault must be a crash. */
  async *states(faults: readonly Fault[], run: Timeline): AsyncGenerator<CrashState> {
    const last = faults.at(-1)
    if (!last || !('crash' in last)) return
    for await (const {timeline} of this.runs(faults.slice(0, -1), run))
      yield* crashesLike(last.crash, timeline).slice(0, CANDIDATES_OF_LAST)
  }

  /** Yields the run after these faults: the one with the last error, or the recovery from the last crash. */
  async *runs(faults: readonly Fault[], run: Timeline): AsyncGenerator<Replay> {
    const last = faults.at(-1)
    if (!last) {
      yield {timeline: run}
      return
    }
    for await (const {timeline} of this.runs(faults.slice(0, -1), run)) {
      const next = await ('error' in last ? this.#withError(last.error, timeline) : this.#after(last.crash, timeline))
      if (next) yield next
    }
  }

  async #withError(error: Injection, run: Timeline): Promise<Replay | undefined> {
    const [at] = occurrencesLike(error.source, error, run)
    const injection = at && errorLike(error, run, at)
    const replay = injection && (await this.#subject.replay(injection))
    return replay && 'timeline' in replay ? replay : undefined
  }

  async #after(crash: CrashState, run: Timeline): Promise<Replay | undefined> {
    const [state] = crashesLike(crash, run)
    const outcome = state && (await this.#subject.check(state, {...this.#scope, wantsTrace: () => true}))
    return outcome?.result === 'pass' && outcome.recovery ? {timeline: outcome.recovery} : undefined
  }
}
