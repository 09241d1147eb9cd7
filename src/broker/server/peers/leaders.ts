import type {GroupAddress, NodeId, Term} from '../../../base/ids.ts'
import type {Led} from './heartbeat.ts'

const ALIVE_MS_MIN = 1_500

/**
 * Leadership and liveness according to node heartbeats. It serves Metadata requests for partitions without a local
 * replica. It may be stale, so no decision depends on it.
 */
export class Leaders {
  readonly #now: () => number
  readonly #silenceMs: (node: NodeId) => number
  readonly #heardAt = new Map<NodeId, number>()
  readonly #leads = new Map<GroupAddress, {node: NodeId; term: Term}>()

  /** `silenceMs`: how long a node may be silent before it counts as dead. */
  constructor(now: () => number, silenceMs: (node: NodeId) => number) {
    this.#now = now
    this.#silenceMs = silenceMs
  }

  heard(node: NodeId): void {
    this.#heardAt.set(node, this.#now())
  }

  /** A heartbeat of that node arrived; `led` is what it leads, if it says so. */
  observe(node: NodeId, led: Led = []): void {
    this.heard(node)
    for (const [group, term] of led)
      if (term >= (this.#leads.get(group)?.term ?? 0)) this.#leads.set(group, {node, term})
  }

  dead(node: NodeId): void {
    this.#heardAt.delete(node)
    for (const [group, {node: leader}] of this.#leads) if (leader === node) this.#leads.delete(group)
  }

  of(group: GroupAddress): {node: NodeId; term: Term} | undefined {
    return this.#leads.get(group)
  }

  /** Milliseconds since something was last heard from each node. */
  heardMs(): Record<NodeId, number> {
    const now = this.#now()
    return Object.fromEntries([...this.#heardAt].map(([node, at]) => [node, now - at]))
  }

  /** A leader is reported as dead only when its followers would replace it. */
  alive(node: NodeId): boolean {
    const silentMs = this.#now() - (this.#heardAt.get(node) ?? Number.NEGATIVE_INFINITY)
    return silentMs < Math.max(ALIVE_MS_MIN, 2 * this.#silenceMs(node))
  }
}
