// Checks the crash states of one subject, and remembers the results.
import {createHash} from 'node:crypto'
import {OutOfTime, type Probe} from '../diagnosis/hypothesis.ts'
import {isChange} from '../model/disk-history.ts'
import type {CheckOptions, Outcome, Scope, Subject, Violation} from '../subject.ts'
import type {CrashState, Timeline} from '../trace/timeline.ts'

export class Checker {
  /** The number of different states that were checked. */
  states = 0
  readonly #check: Subject['check']
  readonly #onNewState: () => void
  readonly #outcomes = new WeakMap<Timeline, Map<string, Outcome[]>>()

  constructor(check: Subject['check'], onNewState: () => void = () => undefined) {
    this.#check = check
    this.#onNewState = onNewState
  }

  /** Returns the earlier outcome of an equal state, if there is one. */
  async check(state: CrashState, options: CheckOptions): Promise<Outcome> {
    const outcomes = this.#outcomesOf(state, options)
    if (outcomes.length > 0) return outcomes[0]
    this.states++
    this.#onNewState()
    return this.#run(state, options, outcomes)
  }

  forget(state: CrashState, scope: Scope): void {
    this.#outcomesOf(state, scope).length = 0
  }

  /** Replaces the first outcome of a state with one for which the program has had its whole time limit. */
  checkThoroughly(state: CrashState, scope: Scope): Promise<Outcome> {
    const outcomes = this.#outcomesOf(state, scope)
    outcomes.shift()
    return this.#run(state, {...scope, isThorough: true}, outcomes)
  }

  /** For the diagnosis of a violation. A state in which only other workloads fail counts as passed. */
  probeFor({workload}: Violation, scope: Scope, hasTime: () => boolean): Probe {
    const isRelevant = (other: Violation): boolean => other.workload === undefined || other.workload === workload
    return async (state, times = 1) => {
      const outcomes = this.#outcomesOf(state, scope)
      while (outcomes.length < times) {
        if (!hasTime()) throw new OutOfTime()
        await (outcomes.length === 0 ? this.check(state, scope) : this.#run(state, scope, outcomes))
      }
      const failures = outcomes.flatMap(outcome => {
        if (outcome.result !== 'fail') return []
        const violation = outcome.violations.find(isRelevant)
        return violation ? {state, violation, evidence: outcome.evidence} : []
      })
      const decided = outcomes.filter(({result}) => result !== 'unknown')
      return {tried: outcomes.length, passed: decided.length - failures.length, failures}
    }
  }

  async #run(state: CrashState, options: CheckOptions, outcomes: Outcome[]): Promise<Outcome> {
    const outcome = await this.#check(state, options)
    // The trace of a recovery is too large to keep for every state.
    outcomes[options.isThorough ? 'unshift' : 'push'](outcome.result === 'pass' ? {result: 'pass'} : outcome)
    return outcome
  }

  #outcomesOf(state: CrashState, scope: Scope): Outcome[] {
    const ofTimeline = this.#outcomes.get(state.timeline) ?? new Map<string, Outcome[]>()
    const identity = identityOf(state, scope)
    const outcomes = ofTimeline.get(identity) ?? []
    this.#outcomes.set(state.timeline, ofTimeline.set(identity, outcomes))
    return outcomes
  }
}

/** Equal for states of one timeline with the same disks and responses. */
function identityOf(
  {timeline, atMs, cuts, losses, mappedWrites = []}: CrashState,
  {skipped, writes, startsFirst}: Scope,
): string {
  const disks = [...cuts].map(([node, cut]) => {
    const loss = losses.get(node)
    if (loss) return [cut, [...loss].map(([step, remainder]) => [step.index, remainder])]
    const {steps} = timeline.disk(node)
    let changed = cut
    while (changed > 0 && !isChange(steps[changed - 1])) changed--
    return changed
  })
  const early = mappedWrites.map(({node, step}) => [node, step.index])
  const parts = [disks, early, timeline.responsesBy(atMs), skipped, writes, startsFirst]
  return createHash('sha1').update(JSON.stringify(parts)).digest('base64')
}
