// Shares out Raft's events among the workers and the shards, and keeps what has become of each.
import type {CrashCoverage, EventCoverage} from '../../contracts/crash-search.ts'
import type {EventScript} from '../subject.ts'

const NO_TIME = 'the search ended first; a longer --for gets there'

export class EventResults {
  readonly #results = new Map<string, EventCoverage>()
  readonly #unclaimed: string[] = []

  constructor(scripts: readonly EventScript[] = [], {index, count}: CrashCoverage['shard'] = {index: 1, count: 1}) {
    for (const {name, whyUnreachable} of scripts.filter((_, at) => at % count === index - 1)) {
      this.of(name).detail = whyUnreachable ?? NO_TIME
      if (whyUnreachable === undefined) this.#unclaimed.push(name)
    }
  }

  /** Undefined: the program has no replicas. */
  get all(): EventCoverage[] | undefined {
    return this.#results.size > 0 ? [...this.#results.values()].map(one => ({...one})) : undefined
  }

  get hasUnclaimed(): boolean {
    return this.#unclaimed.length > 0
  }

  /** The next script that no worker has. */
  claim(): string | undefined {
    return this.#unclaimed.shift()
  }

  of(name: string): EventCoverage {
    const result = this.#results.get(name) ?? {name, isReached: false, detail: NO_TIME, states: 0}
    this.#results.set(name, result)
    return result
  }
}
