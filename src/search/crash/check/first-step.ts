// The first step of a regression test: the crash of its finding, or the nearest ones if that operation is gone.
import {pass} from '../../../checks/verdict.ts'
import type {TitledJudgement} from '../finding/verdict.ts'
import type {TaskGroup} from '../plan/task.ts'
import type {Ledger} from '../scheduling/ledger.ts'

const TITLE = 'the crash of this test does no harm'

export class FirstStep {
  readonly #ledger: Ledger
  readonly #keys = new Set<string>()
  readonly #ownKeys = new Set<string>()
  #hasOwnCrashFailed = false

  constructor(ledger: Ledger) {
    this.#ledger = ledger
  }

  /** The ledger must have its tasks. */
  add({isOfFirstStep, isOwnCrash, required}: TaskGroup): void {
    for (const {key} of isOfFirstStep ? required : []) {
      this.#keys.add(key)
      if (isOwnCrash) this.#ownKeys.add(key)
    }
  }

  /** Its item may still pass, because a state that shows an accepted bug is checked again without that bug. */
  addFailure({isOwnCrash = false}: TaskGroup): void {
    this.#hasOwnCrashFailed ||= isOwnCrash
  }

  /**
   * Returns a verdict once the whole step has passed. A failure is reported as a finding instead.
   * `restartKey`: the restart after the clean stop, whose recovery may add tasks.
   */
  verdict(restartKey: string, isAtOperation: boolean): TitledJudgement | undefined {
    const hasPassed = (key: string): boolean => this.#ledger.has(key) && this.#ledger.resultOf(key) === 'pass'
    // Another bug, which is accepted or only a warning, may show in the states around the test's own crash.
    const isExcused = (key: string): boolean =>
      !this.#ownKeys.has(key) && this.#ledger.resultOf(key) === 'not applicable'
    // A search that has started again may not have planned all its earlier tasks.
    const keys = [...this.#keys].filter(key => this.#ledger.has(key))
    if (this.#hasOwnCrashFailed) return undefined
    if (!hasPassed(restartKey) || !keys.every(key => hasPassed(key) || isExcused(key))) return undefined
    if (isAtOperation && !keys.some(hasPassed)) return undefined
    const isGone = isAtOperation && this.#ownKeys.size === 0
    const seen = isGone ? 'its operation is gone, and the nearest crashes pass' : 'the program recovers'
    return {
      title: TITLE,
      judgement: pass({
        expected: 'the program recovers',
        seen,
        occasions: new Set([restartKey, ...keys.filter(hasPassed)]).size,
      }),
    }
  }
}
