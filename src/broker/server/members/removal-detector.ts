import type {NodeId} from '../../../base/ids.ts'
import type {Group} from '../group/group.ts'

/** A member would hear from an existing leader within this many election timeouts. */
const TIMEOUTS = 6

export interface RemovalDetectorHost {
  /** This node follows the metadata without a vote. */
  isObserver: boolean
  now(): number
  /** How long a leader may be silent before a node campaigns. */
  electionMs(): number
  /** Transfers the leaderships of this node to others. */
  handOver(): void
}

/**
 * Detects that this node was removed from the metadata group while it was down or lagging. It never learns that from
 * the log, which it no longer receives. It still votes in its partitions, and would keep any leadership that it wins,
 * because only a leader changes the members, using its own stale metadata. So if another node keeps claiming to lead
 * the metadata group but sends this node nothing, this node transfers its leaderships.
 */
export class RemovalDetector {
  readonly #host: RemovalDetectorHost
  /** The leader that sends nothing, and since when (monotonic ms). */
  #silent: {leader: NodeId; sinceMs: number} | undefined
  /** A message of the metadata group has arrived since the last claim. */
  #hasReceived = false

  constructor(host: RemovalDetectorHost) {
    this.#host = host
  }

  /** Call for each message of the metadata group. */
  received(): void {
    this.#hasReceived = true
  }

  /** Call when `from` claims to lead the metadata group. */
  observe(from: NodeId, metadata: Pick<Group, 'asleep' | 'leader'> | undefined): void {
    const now = this.#host.now()
    // A voter forgets a silent leader when it campaigns. An observer never campaigns, so it relies on the messages.
    const receivesNothing = this.#host.isObserver && metadata?.asleep === false && !this.#hasReceived
    this.#hasReceived = false
    if (metadata?.leader !== 0 && !receivesNothing) this.#silent = undefined
    else if (this.#silent?.leader !== from) this.#silent = {leader: from, sinceMs: now}
    else if (now - this.#silent.sinceMs >= TIMEOUTS * this.#host.electionMs()) this.#host.handOver()
  }
}
