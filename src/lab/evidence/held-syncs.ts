// Follows the nodes whose fsyncs are held, so that the record of a power loss can say whether it was aimed.
import type {ActionResult} from '../../base/contracts/action.ts'
import type {NodeId} from '../../base/ids.ts'
import type {FaultRecord} from '../../checks/evidence.ts'

type Hold = NonNullable<FaultRecord['heldSyncs']> & {event?: number}

export class HeldSyncs {
  readonly #holds = new Map<NodeId, Hold>()

  began(result: ActionResult, doneAtMs: number): void {
    // All nodes had the fault by then. The action then went on to wait for an fsync.
    const fromMs = doneAtMs - (result.did[0]?.afterMs ?? 0)
    for (const {event, node, outcome} of result.did)
      this.#holds.set(node, {fromMs, wasHit: outcome === 'applied', event})
  }

  healed({did}: ActionResult): void {
    for (const [node, {event}] of this.#holds) if (did.some(one => one.event === event)) this.#holds.delete(node)
  }

  /** The holds end with these nodes. Undefined unless they are all of the cluster, and each had one. */
  ended(nodes: readonly NodeId[], clusterSize: number): FaultRecord['heldSyncs'] {
    const holds = nodes.flatMap(node => this.#holds.get(node) ?? [])
    for (const node of nodes) this.#holds.delete(node)
    if (holds.length < clusterSize) return undefined
    return {fromMs: Math.max(...holds.map(({fromMs}) => fromMs)), wasHit: holds.some(({wasHit}) => wasHit)}
  }
}
