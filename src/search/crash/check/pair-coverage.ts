// Which pairs of site and call path have had a kill and a power loss.
import type {CrashCoverage, CrashFault} from '../../../base/contracts/crash-search.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {pairOf} from '../trace/call-paths.ts'

export class PairCoverage {
  readonly #faults: readonly CrashFault[]
  readonly #tried = new Map<string, Set<CrashFault>>()

  constructor(hasPowerLoss: boolean) {
    this.#faults = hasPowerLoss ? ['kill', 'power-loss'] : ['kill']
  }

  /** Undefined: no operation has a stack. */
  get counts(): CrashCoverage['stacks'] {
    const all = [...this.#tried.values()]
    const tried = all.filter(faults => this.#faults.every(fault => faults.has(fault))).length
    return all.length > 0 ? {pairs: all.length, tried} : undefined
  }

  addTraced(step: Step): void {
    const pair = pairOf(step)
    if (pair !== undefined && !this.#tried.has(pair)) this.#tried.set(pair, new Set())
  }

  /** A crash after this step has had a verdict. */
  addTried(step: Step, fault: CrashFault): void {
    this.#faultsAt(step)?.add(fault)
  }

  hasTried(step: Step, fault: CrashFault): boolean {
    return this.#faultsAt(step)?.has(fault) ?? false
  }

  #faultsAt(step: Step): Set<CrashFault> | undefined {
    return this.#tried.get(pairOf(step) ?? '')
  }
}
