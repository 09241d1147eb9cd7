import {brokersOf} from '../../base/contracts/layout.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../../base/ids.ts'
import {majorityOf} from '../../base/majority.ts'

/** States that only an action can cause. */
const BY_ACTION: ReadonlySet<string> = new Set(['killed', 'stopped', 'paused'])

/** The nodes that the lab's actions keep down. Without a majority no write can succeed, however fast the machine is. */
export class NodesDown {
  readonly #down = new Map<NodeId, {state: string; sinceMs: number}>()
  #brokers: NodeId[] = []
  #noun = 'nodes'

  recordSnapshot({nodes, controllers}: ClusterSnapshot, atMs: number): void {
    // Partitions keep their leaders while separate controllers are down.
    this.#brokers = brokersOf({nodes, controllers}).map(n => n.id)
    this.#noun = controllers ? 'brokers' : 'nodes'
    const states = new Map(nodes.map(n => [n.id, n.state as string]))
    for (const id of this.#down.keys()) if (!BY_ACTION.has(states.get(id) ?? '')) this.#down.delete(id)
    for (const [id, state] of states)
      if (BY_ACTION.has(state)) this.#down.set(id, {state, sinceMs: this.#down.get(id)?.sinceMs ?? atMs})
  }

  /** `n1 killed, n3 paused: 1 of 3 nodes is no majority`, if that has been true since this time. */
  noMajoritySince(ms: number): string | undefined {
    const down = [...this.#down]
      .filter(([id, {sinceMs}]) => this.#brokers.includes(id) && sinceMs <= ms)
      .sort(([a], [b]) => a - b)
    const {length} = this.#brokers
    const left = length - down.length
    if (down.length === 0 || left >= majorityOf(length)) return undefined
    const who = down.map(([id, {state}]) => `n${id} ${state}`).join(', ')
    return `${who}: ${left} of ${length} ${this.#noun} ${left === 1 ? 'is' : 'are'} not a majority`
  }
}
