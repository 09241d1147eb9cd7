// Shrinks a workload as property-based testers do: it tries smaller ones, and goes on from each that still fails.
import {SHORTEST_VALUE_BYTES, sentSteps, type Workload, type WorkloadStep} from './workload.ts'

/** A write of this size spans two pages, so a power loss can still tear it. */
const TWO_PAGES_BYTES = 5_000

export interface ShrinkOptions {
  /** The numbers of the steps that the failure probably needs. */
  needed: readonly number[]
  /** How often a workload may be run before it counts as harmless. Default: once. */
  trials?: number
  fails(workload: Workload): Promise<boolean>
  mayGoOn(): boolean
}

/**
 * Returns the smallest workload that has failed, or undefined if none has. Each round runs a workload at most once, so
 * a bug that needs no race is shrunk before any time goes to repetitions.
 */
export async function shrink(steps: readonly WorkloadStep[], options: ShrinkOptions): Promise<Workload | undefined> {
  const shrinker = new Shrinker(options)
  let hasFailed = false
  for (let round = 0; round < (options.trials ?? 1); round++) {
    shrinker.forgetHarmless()
    hasFailed ||= await shrinker.begin(steps)
    if (!hasFailed) continue
    await shrinker.shortenAllValues()
    await shrinker.removeSteps()
    await shrinker.removeConcurrency()
    await shrinker.simplifyEachStep()
    await shrinker.removeSteps()
  }
  return hasFailed ? shrinker.smallest : undefined
}

class Shrinker {
  smallest: Workload = {steps: [], hasShortKeys: true}
  readonly #options: ShrinkOptions
  readonly #tried = new Set<string>()

  constructor(options: ShrinkOptions) {
    this.#options = options
  }

  forgetHarmless(): void {
    this.#tried.clear()
    if (this.smallest.steps.length > 0) this.#tried.add(JSON.stringify(sentSteps(this.smallest)))
  }

  /** Most bugs need only the last request, the lost one, and one more write, so those are tried first. */
  async begin(all: readonly WorkloadStep[]): Promise<boolean> {
    const named = all.filter(step => this.#options.needed.includes(step.number) || step === all.at(-1))
    const isNeeded = (step: WorkloadStep): boolean =>
      named.some(one => one === step || (one.group !== undefined && one.group === step.group))
    const needed = all.filter(isNeeded)
    const keys = new Set(needed.flatMap(keysOf))
    const earlier = all.filter(step => !isNeeded(step) && typeof step.action !== 'string')
    const related = earlier.findLast(step => keysOf(step).some(key => keys.has(key))) ?? earlier.at(0)
    const guess = all.filter(step => isNeeded(step) || step === related)
    for (const steps of [guess.map(withShortValues), guess, all])
      if (await this.#attempt({steps, hasShortKeys: true})) return true
    return this.#attempt({steps: all, hasShortKeys: false})
  }

  async shortenAllValues(): Promise<void> {
    await this.#attemptSteps(this.smallest.steps.map(withShortValues))
  }

  async removeConcurrency(): Promise<void> {
    await this.#attemptSteps(this.smallest.steps.map(step => ({...step, group: undefined})))
  }

  /** Removes halves, then quarters, and at last single steps. */
  async removeSteps(): Promise<void> {
    for (let size = Math.ceil(this.smallest.steps.length / 2); size >= 1; size = size > 1 ? Math.ceil(size / 2) : 0) {
      for (let from = 0; from < this.smallest.steps.length && this.#options.mayGoOn(); ) {
        const isRemoved = await this.#attemptSteps(this.smallest.steps.toSpliced(from, size))
        if (!isRemoved) from += size
      }
    }
  }

  async simplifyEachStep(): Promise<void> {
    for (let at = 0; at < this.smallest.steps.length; at++) {
      const attempt = (change: (step: WorkloadStep) => WorkloadStep): Promise<boolean> =>
        this.#attemptSteps(this.smallest.steps.with(at, change(this.smallest.steps[at])))
      if (!(await attempt(step => withValues(step, 1)))) await attempt(step => withValues(step, 2))
      if (!(await attempt(withShortValues))) await attempt(step => withValuesOf(step, TWO_PAGES_BYTES))
    }
  }

  #attemptSteps(steps: readonly WorkloadStep[]): Promise<boolean> {
    return this.#attempt({...this.smallest, steps})
  }

  /** Returns false without a run if the same requests have been tried before. */
  async #attempt(workload: Workload): Promise<boolean> {
    const key = JSON.stringify(sentSteps(workload))
    if (this.#tried.has(key) || !this.#options.mayGoOn()) return false
    this.#tried.add(key)
    if (!(await this.#options.fails(workload))) return false
    const sent = new Set(sentSteps(workload).map(({number}) => number))
    this.smallest = {...workload, steps: workload.steps.filter(({number}) => sent.has(number))}
    return true
  }
}

function keysOf({action}: WorkloadStep): readonly string[] {
  return typeof action === 'string' ? [] : (action.keys ?? [])
}

function withShortValues(step: WorkloadStep): WorkloadStep {
  return withValuesOf(step, SHORTEST_VALUE_BYTES)
}

function withValuesOf(step: WorkloadStep, bytesMax: number): WorkloadStep {
  const {action} = step
  return typeof action === 'string' ? step : {...step, action: {...action, bytes: Math.min(action.bytes, bytesMax)}}
}

/** Returns a batch with only its first values. With one value, it is a plain write. */
function withValues(step: WorkloadStep, count: number): WorkloadStep {
  const {action} = step
  if (typeof action === 'string' || action.intent !== 'batch') return step
  const intent = count === 1 ? 'add' : 'batch'
  return {...step, action: {...action, intent, reach: count, keys: action.keys?.slice(0, count)}}
}
