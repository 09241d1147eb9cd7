import {WORKLOAD_NAMES, type WorkloadName} from '../../base/contracts/workload-names.ts'
import {UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {oneOf, type Random} from '../../base/random.ts'
import type {SearchSpace} from './space.ts'
import type {Symptom} from './symptoms.ts'

/** The workloads in a `--workloads` list. */
export function parseWorkloads(list: string, {has}: SearchSpace): WorkloadName[] {
  if (list === 'none') return []
  const words = list.split(',')
  const supported = WORKLOAD_NAMES.filter(name => has(name))
  const wrong = words.find(word => !supported.some(name => name === word))
  if (wrong === undefined) return supported.filter(name => words.includes(name))
  const choices = supported.length > 0 ? `any of ${supported.join(',')}, or none` : 'none'
  throw new UsageError(`--workloads: this cluster has no workload "${oneLine(wrong)}". Use ${choices}.`)
}

/** Draws the workloads of each run. One that has failed is drawn less often, so that its bug does not hide others. */
export class WorkloadChoice {
  readonly #names: readonly WorkloadName[]
  readonly #needsOne: boolean
  readonly #failedRuns = new Map<WorkloadName, number>()

  constructor({has}: SearchSpace, requested?: readonly WorkloadName[]) {
    this.#names = requested ?? WORKLOAD_NAMES.filter(name => has(name))
    this.#needsOne = requested !== undefined && requested.length > 0
  }

  /** Each is in one run of two. After its first failure that is one of six, then one of ten, and so on. */
  draw(random: Random): WorkloadName[] {
    const drawn = this.#names.filter(name => random.below(2 + 4 * this.#failuresOf(name)) === 0)
    if (drawn.length > 0 || !this.#needsOne) return drawn
    const fewest = Math.min(...this.#names.map(name => this.#failuresOf(name)))
    const leastFailed = this.#names.filter(name => this.#failuresOf(name) === fewest)
    return [oneOf(random, leastFailed)]
  }

  /** Takes the symptoms of one run. */
  noteFailures(symptoms: readonly Symptom[]): void {
    for (const name of this.#names)
      if (symptoms.some(({workload}) => workload === name)) this.#failedRuns.set(name, this.#failuresOf(name) + 1)
  }

  #failuresOf(name: WorkloadName): number {
    return this.#failedRuns.get(name) ?? 0
  }
}
