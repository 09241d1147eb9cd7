// The calls that are known to cause a difference, so that they are not generated or investigated again.
import type {CallSequence, CallStep, RestartCase, ServerPlan} from '../../base/contracts/restart-case.ts'
import {simplified} from '../../workloads/generated/arguments.ts'
import type {Catalogue} from '../../workloads/generated/catalogue.ts'

export class Trigger {
  readonly #case: RestartCase
  readonly #catalogue: Catalogue
  /** For each step, what shrinking could not remove from its arguments. */
  readonly #features: string[][]

  constructor(shrunk: RestartCase, catalogue: Catalogue) {
    this.#case = shrunk
    this.#catalogue = catalogue
    this.#features = shrunk.steps.map(step => this.#featuresOf(step))
  }

  isIn(plan: ServerPlan, sequence: CallSequence): boolean {
    return this.#lastMatch(plan, sequence) !== undefined
  }

  /** Removes an option of the trigger's last call, or else that call. */
  removedFrom(plan: ServerPlan, sequence: CallSequence): CallSequence {
    const at = this.#lastMatch(plan, sequence)
    if (at === undefined || at < 0) return sequence
    const step = sequence.steps[at]
    const needed = this.#features.at(-1) ?? []
    const change = this.#catalogue.simplificationsOf(step).findLast(({feature}) => needed.includes(feature))
    const rest = change ? [{...step, args: simplified(step.args, change)}] : []
    return this.removedFrom(plan, {...sequence, steps: sequence.steps.toSpliced(at, 1, ...rest)})
  }

  /** For two triggers of the same kind of difference: they need the same options, or end in the same call. */
  resembles(other: Trigger): boolean {
    const [mine, theirs] = [this, other].map(one => one.#options)
    if (mine.all === theirs.all && (mine.all !== '' || mine.call === theirs.call)) return true
    const sharesOption = mine.last.some(option => theirs.last.includes(option))
    return mine.call === theirs.call && (sharesOption || mine.last.length + theirs.last.length === 0)
  }

  get #options(): {call?: string; last: string[]; all: string} {
    const options = this.#case.steps.map(step =>
      this.#catalogue.simplificationsOf(step).flatMap(({path, value}) => (value === undefined ? `${path.at(-1)}` : [])),
    )
    return {
      call: this.#case.steps.at(-1)?.call,
      last: options.at(-1) ?? [],
      all: [...new Set(options.flat())].sort().join(),
    }
  }

  #featuresOf(step: CallStep): string[] {
    return this.#catalogue.simplificationsOf(step).map(({feature}) => feature)
  }

  /** Where the trigger's last step is, if the sequence has all of them in order. -1 for a trigger without steps. */
  #lastMatch(plan: ServerPlan, {steps}: CallSequence): number | undefined {
    const {nodes, settings, restarts} = this.#case
    // What a clean stop changes, any restart does.
    const hasRestarts = restarts.every(one => one === 'stop' || plan.restarts.includes(one))
    const hasSettings = Object.entries(settings).every(([name, value]) => plan.settings[name] === value)
    if (plan.nodes < nodes || !hasRestarts || !hasSettings) return undefined
    let at = -1
    for (const [number, {call}] of this.#case.steps.entries()) {
      const from = at
      at = steps.findIndex((step, index) => {
        if (index <= from || step.call !== call) return false
        const features = this.#featuresOf(step)
        return this.#features[number].every(feature => features.includes(feature))
      })
      if (at < 0) return undefined
    }
    return at
  }
}
