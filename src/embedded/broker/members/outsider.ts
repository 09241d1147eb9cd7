import type {NodeId} from '../../../base/ids.ts'
import type {Group} from '../group/group.ts'

/** After so many election timeouts, a member would have heard from a leader that exists. */
const TIMEOUTS = 6

export interface OutsiderHost {
  /** This node follows the metadata without a vote. */
  isObserver: boolean
  now(): number
  /** How long a leader may be silent before a node campaigns. */
  electionMs(): number
  /** Transfers the leaderships of this node to others. */
  handOver(): void
}

/**
 * Notices that this node was removed from the metadata group while it was down or lagged. It never learns of that,
 * because nobody sends it anything there any more. But it still votes in the groups of its partitions, and would stay
 * the leader of what it wins: only a leader changes the members, and it does that by its own metadata, which no longer
 * changes. So when another node claims again and again to lead the metadata group and sends this node nothing, it
 * transfers its leaderships.
 */
export class Outsider {
  readonly #host: OutsiderHost
  /** The leader that sends nothing, and since when (monotonic ms). */
  #silent: {leader: NodeId; sinceMs: number} | undefined
  /** A message of the metadata group has arrived since the last claim. */
  #hasReceived = false

  constructor(host: OutsiderHost) {
    this.#host = host
  }

  /** To be called for each message of the metadata group. */
  received(): void {
    this.#hasReceived = true
  }

  /** To be called when `from` claims to lead the metadata group. */
  observe(from: NodeId, metadata: Pick<Group, 'asleep' | 'leader'> | undefined): void {
    const now = this.#host.now()
    // A voter forgets a silent leader when it campaigns. An observer never campaigns, so it goes by the messages.
    const waitsInVain = this.#host.isObserver && metadata?.asleep === false && !this.#hasReceived
    this.#hasReceived = false
    if (metadata?.leader !== 0 && !waitsInVain) this.#silent = undefined
    else if (this.#silent?.leader !== from) this.#silent = {leader: from, sinceMs: now}
    else if (now - this.#silent.sinceMs >= TIMEOUTS * this.#host.electionMs()) this.#host.handOver()
  }
}
