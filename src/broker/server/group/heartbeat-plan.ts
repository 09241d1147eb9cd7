import {ALL_VOTE_MAX} from '../../../base/contracts/first-members.ts'
import type {GroupAddress, NodeId, Term} from '../../../base/ids.ts'
import type {NodeHeartbeat} from '../peers/heartbeat.ts'

/** After this many heartbeats, the full list of led groups is resent and the near nodes are recomputed. */
const REPEAT_BEATS = 25
/** How many far nodes get each heartbeat, round-robin. */
const FAR_PER_HEARTBEAT = 2

/** The planned content of one heartbeat to one node. */
export type Planned = Pick<NodeHeartbeat, 'led' | 'near'>

interface Receiver {
  /** It shares a group with this node, according to this node and to its own heartbeats. */
  shares: boolean
  claimsNear: boolean
  /** The leaderships not yet announced to it. */
  unannounced: Array<[GroupAddress, Term]>
  needsAll: boolean
  /** It gets the next heartbeat even if it is far. */
  isDue: boolean
}

/**
 * Decides which nodes get each node heartbeat, and which local leaderships it announces.
 *
 * In a small cluster, every node gets every heartbeat. With 51 nodes that would be 2,550 messages per interval, so only
 * "near" nodes get them all: those that share a group, whose quiescence depends on heartbeats. "Far" nodes only need
 * liveness and leadership for Metadata responses. They get heartbeats round-robin, and when a leadership starts.
 */
export class HeartbeatPlan {
  readonly #node: NodeId
  readonly #voters: () => Iterable<readonly NodeId[]>
  readonly #receivers = new Map<NodeId, Receiver>()
  readonly #led = new Map<GroupAddress, Term>()

  /** `voters`: those of each group of this node. */
  constructor(node: NodeId, voters: () => Iterable<readonly NodeId[]>) {
    this.#node = node
    this.#voters = voters
  }

  /** The list of the other nodes has changed. */
  peers(nodes: readonly NodeId[]): void {
    for (const node of this.#receivers.keys()) if (!nodes.includes(node)) this.#receivers.delete(node)
    for (const node of nodes)
      if (!this.#receivers.has(node))
        this.#receivers.set(node, {shares: false, claimsNear: false, unannounced: [], needsAll: true, isDue: true})
  }

  get #isSmall(): boolean {
    return this.#receivers.size < ALL_VOTE_MAX
  }

  /** Do this node and that one send each other every heartbeat? */
  isNear(node: NodeId): boolean {
    const receiver = this.#receivers.get(node)
    return this.#isSmall || receiver?.shares === true || receiver?.claimsNear === true
  }

  /** A far node gets at least one in this many heartbeats. */
  get roundBeats(): number {
    return Math.ceil(this.#receivers.size / FAR_PER_HEARTBEAT)
  }

  /** Records a group's current voters. */
  grouped(voters: readonly NodeId[]): void {
    if (this.#isSmall || !voters.includes(this.#node)) return
    for (const voter of voters) {
      const receiver = this.#receivers.get(voter)
      if (receiver) receiver.shares = true
    }
  }

  heard(node: NodeId, {near}: Planned): void {
    const receiver = this.#receivers.get(node)
    if (receiver) receiver.claimsNear = near === true
  }

  /** Records that this node leads the group in that term; undefined: it does not. Returns false if nothing changed. */
  leads(group: GroupAddress, term: Term | undefined): boolean {
    if (this.#led.get(group) === term) return false
    if (term === undefined) this.#led.delete(group)
    else {
      this.#led.set(group, term)
      for (const {unannounced} of this.#receivers.values()) unannounced.push([group, term])
    }
    return true
  }

  /** That node may have missed something: its next heartbeat names all groups that are led here. */
  announceAll(node: NodeId, {atOnce}: {atOnce: boolean}): void {
    const receiver = this.#receivers.get(node)
    if (!receiver) return
    receiver.needsAll = true
    receiver.isDue ||= atOnce
  }

  /** The recipients and content of heartbeat number `n`. */
  plan(n: number): Map<NodeId, Planned> {
    const repeats = n % REPEAT_BEATS === 1
    if (repeats && !this.#isSmall) {
      for (const receiver of this.#receivers.values()) receiver.shares = false
      for (const voters of this.#voters()) this.grouped(voters)
    }
    const planned = new Map<NodeId, Planned>()
    let all: Planned['led']
    let place = this.#node
    for (const [node, receiver] of this.#receivers) {
      const isNear = this.isNear(node)
      const hasTurn = place++ % this.roundBeats === n % this.roundBeats && !isNear
      if (!isNear && !hasTurn && !receiver.isDue && receiver.unannounced.length === 0) continue
      let led: Planned['led'] = receiver.unannounced.filter(([group, term]) => this.#led.get(group) === term)
      if (receiver.needsAll || hasTurn || (repeats && isNear)) led = all ??= [...this.#led]
      else if (led.length === 0) led = undefined
      planned.set(node, {led, near: receiver.shares || undefined})
      receiver.unannounced = []
      receiver.needsAll = receiver.isDue = false
    }
    return planned
  }
}
