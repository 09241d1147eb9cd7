// The faults that the incidents of a lab have injected, and which of them matter for a story.
import type {StoryEvent} from '../../base/contracts/raft-story.ts'
import type {NodeId} from '../../base/ids.ts'

interface Fault {
  atMs: number
  text: string
  /** Absent for a fault that ends no process, such as a change of the network. */
  killed?: NodeId
}

export class Timeline {
  readonly #faults: Fault[] = []
  readonly #now: () => number

  constructor(now: () => number) {
    this.#now = now
  }

  add(text: string, killed?: NodeId): void {
    this.#faults.push({atMs: this.#now(), text, killed})
  }

  /**
   * The most important first: the last change of the network before `decisiveMs`, the restarts of the events' nodes
   * between those events, and the last change of the network before each other event.
   */
  faultsFor(events: readonly StoryEvent[], decisiveMs: number): StoryEvent[] {
    const times = events.map(({atMs}) => atMs)
    const inForceAt = (ms: number): Fault[] =>
      this.#faults.filter(({atMs, killed}) => killed === undefined && atMs <= ms).slice(-1)
    const restarts = this.#faults.filter(
      ({atMs, killed}) =>
        Math.min(...times) <= atMs && atMs <= Math.max(...times) && killed && events.some(({node}) => node === killed),
    )
    const faults = new Set([...inForceAt(decisiveMs), ...restarts, ...times.flatMap(inForceAt)])
    return [...faults].map(({atMs, text}) => ({atMs, source: 'fault', text}))
  }
}
