// A search passes only once each type of fault has taken effect, and independent draws can miss a type for a hundred
// runs. So some runs are drawn again until they have a type that the earlier ones lack.
import {distinct} from '../../base/lists.ts'
import {isFault, type Role, type ScheduleStep, targetOf} from '../../lab/schedule/model.ts'
import {kindOf} from './fault-kinds.ts'
import type {TestCase} from './test-case.ts'

/** One in so many runs is drawn again. */
const EVERY = 3
/** A step can be skipped, so one run with a type is not always enough. */
const RUNS_OF_TYPE = 2
const DRAWS_MAX = 200
const OF_SEVERAL_NODES: readonly Role[] = ['followers', 'majority', 'replicas', 'all']

export class RareFaults {
  /** By the type of fault: how many runs have it. */
  readonly #runs = new Map<string, number>()
  #drawn = 0

  /** Returns the next test case. It depends only on the earlier draws, and not on what those runs have done. */
  draw(types: readonly string[], drawOne: () => TestCase): TestCase {
    const wanted = ++this.#drawn % EVERY === 0 ? this.#rarest(types) : []
    const isWanted = (one: TestCase): boolean => wanted.length === 0 || typesOf(one).some(type => wanted.includes(type))
    let testCase = drawOne()
    for (let draws = 1; draws < DRAWS_MAX && !isWanted(testCase); draws++) testCase = drawOne()
    for (const type of typesOf(testCase)) this.#runs.set(type, this.#runsOf(type) + 1)
    return testCase
  }

  #rarest(types: readonly string[]): string[] {
    const fewest = Math.min(...types.map(type => this.#runsOf(type)))
    return fewest < RUNS_OF_TYPE ? types.filter(type => this.#runsOf(type) === fewest) : []
  }

  #runsOf(type: string): number {
    return this.#runs.get(type) ?? 0
  }
}

function typesOf({cluster, incidents}: TestCase): string[] {
  const hitsSeveral = (step: ScheduleStep): boolean =>
    cluster.nodes !== 1 && OF_SEVERAL_NODES.some(role => role === targetOf(step))
  const faults = incidents.flat().filter(isFault)
  return distinct(faults.map(step => kindOf(step, hitsSeveral(step) ? 2 : 1)))
}
