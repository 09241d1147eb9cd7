import type {GroupAddress, Index, NodeId, Term} from '../../../base/ids.ts'
import {encodeBeat, type Led, type NodeHeartbeat, readBeat} from '../peers/heartbeat.ts'
import {HeartbeatPlan} from './heartbeat-plan.ts'

/**
 * A group must be idle for this many heartbeats before its leader offers to sleep, so that brief pauses in writes do
 * not toggle it.
 */
const REST_BEATS = 5
/** A group that woke for an election, or because a node joined or left, need not wait for further writes. */
const restBeats = (group: QuiescentGroup): number => (group.hasWriters ? REST_BEATS : 0)
/** How many sent heartbeats are remembered. Over slow links their echoes arrive late, and measure the delay. */
const BEATS_KEPT = 512
/**
 * A follower that has not accepted an offer after this many heartbeats lacks something that only its leader can send.
 */
const OFFER_BEATS = 12
export const NO_MEMBERS: ReadonlySet<NodeId> = new Set()

/** The part of a group that quiescence uses. */
export interface QuiescentGroup {
  readonly address: GroupAddress
  readonly voters: readonly NodeId[]
  asleep: boolean
  /** Undefined unless it leads, or follows a leader that it knows. */
  readonly term: Term
  readonly leader: NodeId
  readonly leading: boolean
  /**
   * The last index, when there is nothing left to do on this node: the whole log is synced, committed and applied.
   * Otherwise undefined.
   */
  readonly quiescentIndex: Index | undefined
  /** Something was proposed here since the group last slept. */
  readonly hasWriters: boolean
  /** Leaders only: does this follower have the whole log, and respond to heartbeats? */
  matched(node: NodeId): boolean
  /** Resets the election timer after contact with the leader. */
  heardLeader(): void
  /** `sleepers`: for a leader, the voters that sleep with it. */
  fallAsleep(sleepers: ReadonlySet<NodeId>): void
  /** `ticks` without the leader have already passed. */
  wake(ticks: number): void
}

interface Peer {
  incarnation: string
  /** The newest heartbeat from this node, and the ticks since then. */
  heard: number
  silentTicks: number
  /** When the newest of our heartbeats that it echoed was sent (monotonic ms). */
  provenMs: number
  alive: boolean
  slept: Array<[GroupAddress, Term, Index]>
  wake: GroupAddress[]
  awoke: GroupAddress[]
}

/** A locally led group that is idle but not yet asleep. */
interface IdleGroup {
  term: Term
  index: Index
  /** For how many heartbeats it has been idle. */
  beats: number
  /** The followers that have accepted the offer to sleep. */
  slept: Set<NodeId>
  /** When (monotonic ms) the offer was last sent. */
  offeredMs: number
}

export interface QuiescenceHost<G extends QuiescentGroup> {
  now(): number
  groups(): Iterable<G>
  group(address: GroupAddress): G | undefined
  send(to: NodeId, body: Uint8Array): void
  /**
   * A heartbeat of `from` arrived. `led`: the groups that it leads, if it says so; `lateMs`: how late its timers fire.
   */
  heard(from: NodeId, led: Led | undefined, lateMs: number): void
  /** Reports the round-trip time of the newest heartbeat that `from` has echoed. */
  recordRoundTrip(from: NodeId, afterMs: number): void
  /** How late this node's timers fire. */
  lateMs(): number
}

/**
 * Lets idle groups sleep, so that they neither tick nor send heartbeats. The leader offers this to its followers. Once
 * all live ones have accepted, node heartbeats (one per peer, for all groups) replace the group's own.
 *
 * This is as safe as per-group heartbeats. Each node heartbeat echoes the newest one received from the peer, so the
 * leader knows until when each follower has heard from it (`provenMs`), and a sleeping follower still waits a full
 * election timeout from then. A follower wakes when the leader's node is silent, disconnects or restarts, or when a
 * message changes its state. The leader wakes when the echoes stop, before the lease that they prove expires, or when
 * it learns that a follower woke: heartbeats arrive in order, and a missing number wakes everything. A message without
 * effect (a vote request rejected because of the lease) does not wake a follower, because that would start a timeout
 * that the leader does not know about.
 *
 * On a busy machine, heartbeats are constantly late. If each late one woke every group, their ticks would keep the node
 * busy forever, so heartbeats may be as late as the measured stalls explain. Waking later is safe: a follower only
 * campaigns later, and a leader's lease expires by the clock even while it sleeps.
 */
export class Quiescence<G extends QuiescentGroup> {
  readonly #host: QuiescenceHost<G>
  readonly #node: NodeId
  readonly #incarnation: string
  /** This many silent ticks mean a missed heartbeat. */
  readonly #missedTicks: number
  /**
   * The age at which an echo is stale. Echoes arrive with the peer's next heartbeat, so up to two intervals is normal.
   * Less than the shortest election timeout.
   */
  readonly #staleMs: number
  /** What a busy machine adds to both limits. */
  #slackMs = 0
  readonly #tickMs: number
  readonly #beatTicks: number
  readonly #peers = new Map<NodeId, Peer>()
  readonly #awake = new Set<G>()
  #beat = 0
  readonly #sentMs = new Map<number, number>()
  readonly #idle = new Map<G, IdleGroup>()
  readonly #plan: HeartbeatPlan
  /**
   * Sleeping followers, with the node whose heartbeats they rely on. When they wake, they may know another leader, or
   * none.
   */
  readonly #under = new Map<G, NodeId>()

  constructor(
    host: QuiescenceHost<G>,
    at: {
      node: NodeId
      incarnation: string
      peers: readonly NodeId[]
      tickMs: number
      beatTicks: number
      staleMs: number
    },
  ) {
    this.#host = host
    this.#node = at.node
    this.#incarnation = at.incarnation
    this.#tickMs = at.tickMs
    this.#beatTicks = at.beatTicks
    this.#missedTicks = 2 * at.beatTicks
    this.#staleMs = at.staleMs
    this.#plan = new HeartbeatPlan(at.node, () => Array.from(host.groups(), group => group.voters))
    this.peers(at.peers)
  }

  /** The list of the other nodes has changed. */
  peers(nodes: readonly NodeId[]): void {
    this.#plan.peers(nodes)
    for (const node of nodes)
      if (!this.#peers.has(node))
        this.#peers.set(node, {
          incarnation: '',
          heard: 0,
          silentTicks: 0,
          provenMs: Number.NEGATIVE_INFINITY,
          alive: false,
          slept: [],
          wake: [],
          awoke: [],
        })
    for (const [node, peer] of this.#peers)
      if (!nodes.includes(node)) {
        this.#lost(node, peer)
        this.#peers.delete(node)
      }
  }

  /** The groups that tick. */
  get awake(): Iterable<G> {
    return this.#awake
  }

  opened(group: G): void {
    this.#awake.add(group)
    this.#plan.grouped(group.voters)
  }

  closed(group: G): void {
    this.#awake.delete(group)
    this.#idle.delete(group)
    this.#under.delete(group)
    this.#plan.leads(group.address, undefined)
  }

  /** A new connection to this node is open. It may be a new process, or have missed much. */
  reached(node: NodeId): void {
    this.#plan.announceAll(node, {atOnce: true})
  }

  /** How long this peer may be silent because it sends heartbeats rarely; 0 if it sends all of them. */
  usualSilenceMs(node: NodeId): number {
    return this.#plan.isNear(node) ? 0 : this.#plan.roundBeats * this.#beatTicks * this.#tickMs
  }

  /** When (monotonic ms) the newest heartbeat was sent that `node` is known to have received. */
  provenMs(node: NodeId): number {
    return this.#peers.get(node)?.provenMs ?? Number.NEGATIVE_INFINITY
  }

  /** Does this peer respond to heartbeats? */
  isAlive(node: NodeId): boolean {
    return this.#peers.get(node)?.alive ?? false
  }

  /** Call when its leader or members may have changed. Updates the content and recipients of heartbeats. */
  changed(group: G): void {
    this.#plan.grouped(group.voters)
    const term = group.leading ? group.term : undefined
    if (!this.#plan.leads(group.address, term) || term !== undefined) return
    this.#idle.delete(group)
    for (const voter of group.voters) this.#peers.get(voter)?.wake.push(group.address)
  }

  wake(group: G, ticks = 0): void {
    this.#idle.delete(group)
    if (!group.asleep) return
    this.#awake.add(group)
    const leader = this.#under.get(group)
    if (leader !== undefined) this.#peers.get(leader)?.awoke.push(group.address)
    this.#under.delete(group)
    group.wake(ticks)
  }

  /** One tick of the node. `slackMs`: how much later than usual heartbeats may come now. */
  tick(slackMs = 0): void {
    this.#slackMs = slackMs
    const missedTicks = this.#missedTicks + slackMs / this.#tickMs
    for (const [node, peer] of this.#peers) {
      peer.silentTicks++
      if (peer.alive && (peer.silentTicks >= missedTicks || !this.#echoes(peer))) this.#lost(node, peer)
    }
  }

  /** Has it echoed a recent heartbeat? */
  #echoes({provenMs}: Peer): boolean {
    return this.#host.now() - provenMs <= this.#staleMs + this.#slackMs
  }

  /** The connection to `node` broke, or its heartbeats stopped. */
  connectionLost(node: NodeId): void {
    const peer = this.#peers.get(node)
    if (peer) this.#lost(node, peer)
  }

  #lost(node: NodeId, peer: Peer): void {
    peer.alive = false
    // Followers on that node may have woken meanwhile, and their notification may be lost.
    for (const {slept} of this.#idle.values()) slept.delete(node)
    // Up to one interval of the silence came before the last heartbeat arrived.
    const ticks = Math.max(0, Math.min(peer.silentTicks - this.#beatTicks, this.#beatTicks))
    for (const group of this.#host.groups())
      if (group.asleep && (group.leader === node || (group.leading && group.voters.includes(node))))
        this.wake(group, group.leading ? 0 : ticks)
  }

  /** Sends a heartbeat to each peer that is due for one. Call every `beatTicks`. */
  beat(): void {
    const n = ++this.#beat
    const nowMs = this.#host.now()
    this.#sentMs.set(n, nowMs)
    this.#sentMs.delete(n - BEATS_KEPT)
    const offers = this.#offers(nowMs)
    const planned = this.#plan.plan(n)
    const late = this.#host.lateMs()
    for (const [node, peer] of this.#peers) {
      if (!planned.has(node)) continue
      const body: NodeHeartbeat = {i: this.#incarnation, n, e: peer.heard, ...planned.get(node)}
      if (late > 0) body.late = late
      const rest = offers.filter(o => o.voters.includes(node)).map(o => o.offer)
      if (rest.length > 0) body.rest = rest
      if (peer.slept.length > 0) body.slept = peer.slept
      if (peer.wake.length > 0) body.wake = peer.wake
      if (peer.awoke.length > 0) body.awoke = peer.awoke
      peer.slept = []
      peer.wake = []
      peer.awoke = []
      this.#host.send(node, encodeBeat(body))
    }
  }

  #offers(nowMs: number): Array<{voters: readonly NodeId[]; offer: [GroupAddress, Term, Index]}> {
    const offers: Array<{voters: readonly NodeId[]; offer: [GroupAddress, Term, Index]}> = []
    for (const group of this.#awake) {
      const index = group.leading && this.#mayRest(group) ? group.quiescentIndex : undefined
      if (index === undefined) {
        this.#idle.delete(group)
        continue
      }
      const known = this.#idle.get(group)
      const same = known && known.index === index && known.term === group.term
      const rest = same
        ? known
        : {term: group.term, index, beats: 0, slept: new Set<NodeId>(), offeredMs: Number.NEGATIVE_INFINITY}
      rest.beats++
      this.#idle.set(group, rest)
      if (rest.beats <= restBeats(group)) continue
      // The last acceptance may have arrived while the group waited for a turn.
      if (this.#allSleep(group, rest)) this.#sleep(group, rest.slept)
      else if (this.#isOfferEchoed(group, rest)) {
        rest.offeredMs = nowMs
        offers.push({voters: group.voters, offer: [group.address, rest.term, index]})
      }
    }
    return offers
  }

  /** The response to an offer arrives with the echo of its heartbeat, so repeating the offer earlier is useless. */
  #isOfferEchoed(group: G, {offeredMs}: IdleGroup): boolean {
    return group.voters.every(voter => !this.isAlive(voter) || this.provenMs(voter) >= offeredMs)
  }

  /** Has this idle leader recently offered to sleep? Its followers treat each offer as a heartbeat. */
  isAboutToSleep(group: G): boolean {
    const rest = this.#idle.get(group)
    return rest !== undefined && rest.beats <= OFFER_BEATS && !group.hasWriters
  }

  /** Is a quorum alive, and does every live member have the whole log? A member that returns later wakes the group. */
  #mayRest(group: G): boolean {
    let alive = 0
    for (const voter of group.voters) {
      if (voter !== this.#node) {
        if (!this.#peers.get(voter)?.alive) continue
        if (!group.matched(voter)) return false
      }
      alive++
    }
    return 2 * alive > group.voters.length
  }

  /** Handles a heartbeat. Returns why it is invalid, or undefined. */
  heard(from: NodeId, body: Uint8Array): string | undefined {
    const beat = readBeat(body)
    if (!beat) return 'a heartbeat that does not parse'
    const peer = this.#peers.get(from)
    if (peer) this.#heard(from, peer, beat)
    return undefined
  }

  #heard(from: NodeId, peer: Peer, beat: NodeHeartbeat): void {
    const again = beat.i !== peer.incarnation
    // An older heartbeat that arrives late is out of date.
    if (!again && beat.n <= peer.heard) return
    // A heartbeat with unknown content was lost, so everything wakes.
    if (!again && beat.n !== peer.heard + 1) this.#lost(from, peer)
    if (again) {
      // The restarted process has forgotten its sleeping groups and its promises.
      this.#lost(from, peer)
      peer.incarnation = beat.i
      peer.provenMs = Number.NEGATIVE_INFINITY
    }
    peer.heard = beat.n
    peer.silentTicks = 0
    this.#plan.heard(from, beat)
    // Before the echo is used: a group that woke no longer relies on what its node hears now.
    for (const name of beat.awoke ?? []) {
      const group = this.#host.group(name)
      if (group?.leading) this.wake(group)
    }
    const sentMs = this.#sentMs.get(beat.e)
    if (sentMs !== undefined && sentMs > peer.provenMs) {
      peer.provenMs = sentMs
      if (this.#plan.isNear(from)) this.#host.recordRoundTrip(from, this.#host.now() - sentMs)
    }
    if (!peer.alive && this.#echoes(peer)) {
      peer.alive = true
      // It has echoed a heartbeat of this process, so the next one will arrive too. Earlier ones may have been lost.
      this.#plan.announceAll(from, {atOnce: false})
      // The node may have missed something while its groups slept without it.
      for (const group of this.#host.groups())
        if (group.asleep && group.leading && group.voters.includes(from)) this.wake(group)
    }
    this.#host.heard(from, beat.led, beat.late ?? 0)
    for (const name of beat.wake ?? []) {
      const group = this.#host.group(name)
      if (group?.asleep && group.leader === from) this.wake(group)
    }
    for (const offer of beat.rest ?? []) if (this.#acceptsOffer(from, offer)) peer.slept.push(offer)
    for (const [name, term, index] of beat.slept ?? []) this.#taken(from, name, term, index)
  }

  /** A follower decides on its leader's offer to sleep. */
  #acceptsOffer(from: NodeId, [name, term, index]: [GroupAddress, Term, Index]): boolean {
    const group = this.#host.group(name)
    const peer = this.#peers.get(from)
    if (!group || !peer?.alive || group.leading || group.leader !== from || group.term !== term) return false
    const hasAll = group.quiescentIndex === index
    group.heardLeader()
    if (!hasAll) return false
    if (group.asleep) return true
    this.#under.set(group, from)
    this.#sleep(group, NO_MEMBERS)
    return true
  }

  #taken(from: NodeId, name: GroupAddress, term: Term, index: Index): void {
    const group = this.#host.group(name)
    const rest = group && this.#idle.get(group)
    if (!group || !rest || rest.term !== term || rest.index !== index || group.asleep) return
    // The follower may have woken since it accepted such an old offer.
    if (rest.beats <= restBeats(group)) return
    rest.slept.add(from)
    if (!this.#allSleep(group, rest)) return
    if (!group.leading || group.quiescentIndex !== index || group.term !== term || !this.#mayRest(group)) return
    this.#sleep(group, rest.slept)
  }

  /** Has every follower that is alive accepted the offer? */
  #allSleep(group: G, {slept}: IdleGroup): boolean {
    return group.voters.every(voter => voter === this.#node || slept.has(voter) || !this.isAlive(voter))
  }

  #sleep(group: G, sleepers: ReadonlySet<NodeId>): void {
    this.#idle.delete(group)
    this.#awake.delete(group)
    group.fallAsleep(sleepers)
  }
}
