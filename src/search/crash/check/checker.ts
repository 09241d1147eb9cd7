// Checks the crash states of one subject, and remembers the results.

import {createHash} from 'node:crypto'
import {includesAll} from '../../../checks/accepted-findings.ts'
import {isChange} from '../../../disk/power-loss/states/disk-history.ts'
import {digestOf} from '../../../disk/power-loss/states/image-digest.ts'
import type {Probe} from '../diagnosis/hypothesis.ts'
import {
  type CheckOptions,
  type CheckOutcome,
  type Scope,
  SearchTimeOver,
  type Subject,
  type Violation,
} from '../subject.ts'
import {contentsOf} from '../trace/state-digest.ts'
import {type CrashState, getsSecondCrashes, imageOf, isCleanStop, type Timeline} from '../trace/timeline.ts'

/** The checks that all workers have begun, by the digest of the disk and the output. */
export type SharedChecks = Map<string, Promise<SharedOutcome>>

interface SharedOutcome {
  isPass: boolean
  changesDisk: boolean
  /** Its recovery could get second crashes. */
  isFirstCrash: boolean
  /** It follows an injected error, so its recovery is the last choice for them. */
  followsError: boolean
}

export class Checker {
  /** The number of different states that were checked. */
  states = 0
  readonly #check: Subject['check']
  readonly #onNewState: () => void
  readonly #shared: SharedChecks | undefined
  #outcomes = new WeakMap<Timeline, Map<string, CheckOutcome[]>>()
  #passed = new WeakMap<Timeline, Set<string>>()

  constructor(check: Subject['check'], onNewState: () => void = () => undefined, shared?: SharedChecks) {
    this.#check = check
    this.#onNewState = onNewState
    this.#shared = shared
  }

  /** Returns the earlier outcome of an equal state, if there is one. */
  async check(state: CrashState, options: CheckOptions): Promise<CheckOutcome> {
    const outcomes = this.#outcomesOf(state, options)
    if (outcomes.length > 0) return outcomes[0]
    const digest = options.wantsTrace && this.#shared && contentsOf(state)
    const earlier = digest ? this.#shared?.get(digest) : undefined
    if (earlier && passesLike(state, await earlier)) return {result: 'pass'}
    const own = options.wantsTrace && ownDiskOf(state, options)
    if (own && this.#passedOf(state.timeline).has(own)) return {result: 'pass'}
    this.states++
    this.#onNewState()
    // Without a trace, nothing shows that the recovery changes nothing.
    let changesDisk = true
    const wantsTrace = (recovery: Timeline): boolean => {
      changesDisk = [...recovery.disks.keys()].some(node => recovery.ownSteps(node).some(isChange))
      return options.wantsTrace?.(recovery) ?? false
    }
    // The recovery from a second crash gets no further crash, so it need not be traced.
    const isTraced = options.wantsTrace !== undefined && getsSecondCrashes(state.timeline)
    const outcome = this.#run(state, {...options, wantsTrace: isTraced ? wantsTrace : undefined}, outcomes)
    const isPass = outcome.then(
      ({result}) => result === 'pass',
      () => false,
    )
    if (own && (await isPass)) this.#passedOf(state.timeline).add(own)
    if (digest)
      this.#shared?.set(
        digest,
        isPass.then(isPass => ({
          isPass,
          changesDisk,
          isFirstCrash: !state.timeline.origin,
          followsError: state.timeline.injected !== undefined,
        })),
      )
    return outcome
  }

  forget(state: CrashState, scope: Scope): void {
    this.#outcomesOf(state, scope).length = 0
    this.#shared?.delete(contentsOf(state) ?? '')
    this.#passedOf(state.timeline).delete(ownDiskOf(state, scope) ?? '')
  }

  forgetAll(): void {
    this.#outcomes = new WeakMap()
    this.#passed = new WeakMap()
    this.#shared?.clear()
  }

  /** Replaces the first outcome of a state with one for which the program has had its whole time limit. */
  checkThoroughly(state: CrashState, options: CheckOptions): Promise<CheckOutcome> {
    const outcomes = this.#outcomesOf(state, options)
    outcomes.shift()
    return this.#run(state, {...options, isThorough: true, reusesProcess: false}, outcomes)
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

  async #run(state: CrashState, options: CheckOptions, outcomes: CheckOutcome[]): Promise<CheckOutcome> {
    const outcome = await this.#check(state, options)
    // The trace of a recovery is too large to keep for every state.
    outcomes[options.isThorough ? 'unshift' : 'push'](outcome.result === 'pass' ? {result: 'pass'} : outcome)
    return outcome
  }

  #passedOf(timeline: Timeline): Set<string> {
    const passed = this.#passed.get(timeline) ?? new Set()
    this.#passed.set(timeline, passed)
    return passed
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
  {timeline, atMs, cuts, losses, mappedWrites = []}: CrashState,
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
  const parts = [disks, early, timeline.responsesBy(atMs), skipped, writes, startsFirst, startsOnce, keys]
  return createHash('sha1').update(JSON.stringify(parts)).digest('base64')
}

/**
 * Equal for the states of a cluster that test the same: the crashed node has the same disk, the clients have had the
 * same responses, and the other nodes have lost changes at the same sites.
 * Undefined: the other nodes are part of what is tested.
 */
function ownDiskOf(state: CrashState, {skipped, writes, startsFirst, startsOnce, keys}: Scope): string | undefined {
  const {timeline, node, atMs, losses, cuts, mappedWrites} = state
  if (cuts.size === 1 || timeline.event || timeline.injected || startsFirst || writes || mappedWrites) return undefined
  if (keys !== 'sample' || isCleanStop(state)) return undefined
  const others = [...losses].flatMap(([id, loss]) =>
    id === node ? [] : [[id, [...new Set([...loss.keys()].map(({site}) => site))]]],
  )
  return JSON.stringify([node, digestOf(imageOf(state, node)), timeline.responsesBy(atMs), others, skipped, startsOnce])
}

/** What a kill has left unsynced can still be lost in the recovery, so its second crashes are its own. */
function passesLike(state: CrashState, {isPass, changesDisk, isFirstCrash, followsError}: SharedOutcome): boolean {
  const {timeline, cuts, losses} = state
  const hasUnsynced = ([node, cut]: [number, number]): boolean =>
    timeline.disk(node).unsyncedAt(cut).length > 0 || timeline.disk(node).failedWritesAt(cut).length > 0
  if (!isPass || !changesDisk || timeline.origin) return isPass
  if (followsError && !timeline.injected) return false
  return isFirstCrash && (losses.size > 0 || ![...cuts].some(hasUnsynced))
}
