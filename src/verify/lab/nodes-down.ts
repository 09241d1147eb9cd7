import type {NodeId} from '../../base/ids.ts'
import type {ClusterSnapshot} from '../../contracts/supervisor-protocol.ts'

/** States that a node has by an order alone. */
const BY_ORDER: ReadonlySet<string> = new Set(['killed', 'stopped', 'paused'])

/**
 * The nodes that orders keep down. Without a majority of nodes nothing is written, however long a lab waits: that is no
 * question of a slow machine.
 */
export class NodesDown {
  readonly #down = new Map<NodeId, {state: string; sinceMs: number}>()
  #nodes = 0
  #quorum = 0

  picture({nodes, quorum}: ClusterSnapshot, atMs: number): void {
    this.#nodes = nodes.length
    this.#quorum = quorum
    const states = new Map(nodes.map(n => [n.id, n.state as string]))
    for (const id of this.#down.keys()) if (!BY_ORDER.has(states.get(id) ?? '')) this.#down.delete(id)
    for (const [id, state] of states)
      if (BY_ORDER.has(state)) this.#down.set(id, {state, sinceMs: this.#down.get(id)?.sinceMs ?? atMs})
  }

  /** `n1 killed, n3 paused: 1 of 3 nodes is no majority`, when that has been so since then. */
  noMajoritySince(ms: number): string | undefined {
    const down = [...this.#down].filter(([, {sinceMs}]) => sinceMs <= ms).sort(([a], [b]) => a - b)
    const left = this.#nodes - down.length
    if (left >= this.#quorum) return undefined
    const who = down.map(([id, {state}]) => `n${id} ${state}`).join(', ')
    return `${who}: ${left} of ${this.#nodes} nodes ${left === 1 ? 'is' : 'are'} not a majority`
  }
}
