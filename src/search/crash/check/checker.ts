// Checks the crash states of one subject, and remembers the results.

import {createHash} from 'node:crypto'
import {includesAll} from '../../../checks/accepted-findings.ts'
import {isChange} from '../../../disk/power-loss/states/disk-history.ts'
import {digestOf} from '../../../disk/power-loss/states/image-digest.ts'
import type {Probe} from '../diagnosis/hypothesis.ts'
import {type CheckOutcome, type Scope, SearchTimeOver, type Violation} from '../subject.ts'
import {type CrashState, getsSecondCrashes, type Timeline} from '../trace/timeline.ts'
import type {CheckRequest, CheckState} from './interfaces.ts'

export class Checker {
  /** The number of different states that were checked. */
  states = 0
  readonly #check: CheckState
  readonly #onNewState: () => void
  readonly #outcomes = new WeakMap<Timeline, Map<string, CheckOutcome[]>>()

  constructor(check: CheckState, onNewState: () => void = () => undefined) {
    this.#check = check
    this.#onNewState = onNewState
  }

  /** Returns the first outcome of a state that it has checked before. A thorough check replaces that outcome. */
  async check(state: CrashState, request: CheckRequest): Promise<CheckOutcome> {
    const outcomes = this.#outcomesOf(state, request)
    if (request.isThorough) {
      outcomes.shift()
    } else {
      if (request.crash?.isRepetition) outcomes.length = 0
      if (outcomes.length > 0) return outcomes[0]
      this.states++
      this.#onNewState()
    }
    // The recovery from a second crash gets no further crash, so it need not be traced.
    const secondCrashesOf = getsSecondCrashes(state.timeline) ? request.secondCrashesOf : undefined
    return this.#run(state, {...request, secondCrashesOf}, outcomes)
  }

  /**
   * For the diagnosis of a violation. A state in which only other workloads fail counts as passed. With `isExact`, so
   * does one with other harm.
   */
  probeFor({workload, harm, anomalies}: Violation, scope: Scope, hasTime: () => boolean, isExact = false): Probe {
    const isRelevant = (other: Violation): boolean =>
      isExact
        ? other.workload === workload && other.harm === harm && includesAll(other.anomalies, anomalies)
        : other.workload === undefined || other.workload === workload
    return async (state, times = 1) => {
      const outcomes = this.#outcomesOf(state, scope)
      while (outcomes.length < times) {
        if (!hasTime()) throw new SearchTimeOver()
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

  async #run(state: CrashState, request: CheckRequest, outcomes: CheckOutcome[]): Promise<CheckOutcome> {
    const outcome = await this.#check(state, request)
    // The trace of a recovery is too large to keep for every state.
    outcomes[request.isThorough ? 'unshift' : 'push'](outcome.result === 'pass' ? {result: 'pass'} : outcome)
    return outcome
  }

  #outcomesOf(state: CrashState, scope: Scope): CheckOutcome[] {
    const ofTimeline = this.#outcomes.get(state.timeline) ?? new Map<string, CheckOutcome[]>()
    const identity = identityOf(state, scope)
    const outcomes = ofTimeline.get(identity) ?? []
    this.#outcomes.set(state.timeline, ofTimeline.set(identity, outcomes))
    return outcomes
  }
}

/** Equal for states of one timeline with the same disks and responses. */
function identityOf(
  {timeline, atMs, cuts, losses, mappedWrites = [], alteredDisk}: CrashState,
  {skipped, writes, startsFirst, startsOnce, keys}: Scope,
): string {
  const disks = [...cuts].map(([node, cut]) => {
    const loss = losses.get(node)
    if (loss) return [cut, [...loss].map(([step, remainder]) => [step.index, remainder])]
    const disk = timeline.disk(node)
    let changed = cut
    while (changed > 0 && !isChange(disk.steps[changed - 1])) changed--
    // A second crash can still lose what a kill has left unsynced.
    return [changed, timeline.origin ? 0 : disk.unsyncedAt(cut).length]
  })
  const early = mappedWrites.map(({node, step}) => [node, step.index])
  const altered = alteredDisk && digestOf(alteredDisk.image)
  const parts = [disks, early, altered, timeline.responsesBy(atMs), skipped, writes, startsFirst, startsOnce, keys]
  return createHash('sha1').update(JSON.stringify(parts)).digest('base64')
}
