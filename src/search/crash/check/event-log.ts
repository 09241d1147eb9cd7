// What the runs of Raft's events have shown.

export interface EventResult {
  /** What has shown that the event happened. It is absent until a run has reached it. */
  confirmedBy?: string
  runs: number
  /** The number of states that were checked in runs that reached the event. */
  states: number
  /** One of those runs has no state left. */
  isExhausted: boolean
  /** The last run has shown that no run reaches the event. */
  isUnreachable?: true
}

export class EventLog {
  readonly #results = new Map<string, EventResult>()
  readonly #misses = new Map<string, number>()

  /** The events that belong to this shard and apply to the program, by the names of their scripts. */
  get results(): ReadonlyMap<string, EventResult> {
    return this.#results
  }

  /** Adds the event if it is new. */
  resultOf(script: string): EventResult {
    const result = this.#results.get(script) ?? {runs: 0, states: 0, isExhausted: false}
    this.#results.set(script, result)
    return result
  }

  /** Counts a run that has missed the event of this item, and returns the number of such runs. */
  addMiss(key: string): number {
    const misses = (this.#misses.get(key) ?? 0) + 1
    this.#misses.set(key, misses)
    return misses
  }
}
