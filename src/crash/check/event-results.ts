// Shares out Raft's events among the workers and the shards, and keeps what has become of each.
import type {CrashCoverage, EventCoverage} from '../../contracts/crash-search.ts'
import type {EventScript} from '../subject.ts'

const NO_TIME = 'the search ended first; a longer --for gets there'
/** An event that so many runs have missed is out of reach. */
const MISSES_MAX = 3

export class EventResults {
  /** How many workers are busy with an event that precedes the sites, and the time that all such work has taken. */
  readonly early = {workers: 0, spentMs: 0}
  readonly #results = new Map<string, EventCoverage>()
  readonly #unclaimed: string[] = []
  /** Each run of a script has other timings, so a search that has the time repeats them. */
  readonly #repeatable: string[] = []
  readonly #runs = new Map<string, number>()
  readonly #repeats: boolean

  constructor(
    scripts: readonly EventScript[] = [],
    {index, count}: CrashCoverage['shard'] = {index: 1, count: 1},
    repeats = false,
  ) {
    this.#repeats = repeats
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

  /** The next script to run again. Those that have missed their event come first. */
  claimAgain(): string | undefined {
    const missed = this.#repeatable.findIndex(name => !this.of(name).isReached)
    return this.hasUnclaimed ? undefined : this.#repeatable.splice(Math.max(0, missed), 1).at(0)
  }

  /** A run of the script and its crash states are over, without a failure. */
  release(name: string): void {
    const runs = (this.#runs.get(name) ?? 0) + 1
    this.#runs.set(name, runs)
    if (this.#repeats && (this.of(name).isReached || runs < MISSES_MAX)) this.#repeatable.push(name)
  }

  of(name: string): EventCoverage {
    const result = this.#results.get(name) ?? {name, isReached: false, detail: NO_TIME, states: 0}
    this.#results.set(name, result)
    return result
  }
}
