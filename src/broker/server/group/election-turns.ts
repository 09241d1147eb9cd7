import type {NodeId} from '../../../base/ids.ts'
import type {Role} from '../../raft/types.ts'
import {HEARTBEAT_TICKS} from '../peers/heartbeat.ts'

/** How many groups of one node may hold elections at the same time. */
export const ELECTIONS_MAX = 32
/**
 * A former replica will probably never hear from a leader again, so it takes no turn and its election timer runs this
 * many times slower. The timer does not stop, because this node's metadata may be stale.
 */
export const FORMER_SLOWDOWN = 20

/** The part of a group that its elections need. */
export interface ElectingGroup {
  /** 0: it knows none. */
  readonly leader: NodeId
  readonly role: Role
  /** This node has the first replica, which Kafka calls the preferred leader. */
  readonly isPreferred: boolean
  /** A reassignment removed this replica. */
  readonly isFormer: boolean
  /** Something was proposed here since the group last slept. */
  readonly hasWriters: boolean
  /** Campaigns, unless it has a leader or a campaign already, or has promised not to. */
  campaignIfIdle(): void
}

/**
 * Limits the number of concurrent elections on a node. After a start, a thousand groups may have no leader. If all
 * campaigned at once, their votes would queue so long for the disk that the elections would keep timing out.
 *
 * A leaderless group needs a turn for its election timer to run. While it waits, it still votes and follows. Waiting is
 * safe, because Raft allows a node to campaign arbitrarily late.
 */
export class ElectionTurns<G extends ElectingGroup> {
  /** The groups that have a turn, and for how many ticks they have had it. */
  readonly #turns = new Map<G, number>()
  /** These go first, and campaign as soon as their turn comes. Other nodes expect this one to campaign. */
  readonly #eager = new Set<G>()
  /** These wait for an election timeout in their turn, because another replica is more likely to campaign. */
  readonly #deferred = new Set<G>()
  #ticks = 0

  /** Do groups wait for a turn? */
  get areQueued(): boolean {
    return this.#eager.size + this.#deferred.size > 0
  }

  /** May this group's timers run in this tick? One without a leader takes a turn that is free, or joins the queue. */
  mayTick(group: G): boolean {
    if (group.leader !== 0) return !this.#skipsHeartbeat(group)
    if (group.isFormer) {
      this.forget(group)
      return this.#ticks % FORMER_SLOWDOWN === 0
    }
    if (this.#eager.has(group) || this.#deferred.has(group)) return false
    if (this.#take(group)) return true
    this.#queue(group)
    return false
  }

  /**
   * While groups are queued, an idle leader skips every second heartbeat, since heartbeats would be half of all
   * messages. Two intervals are still only about half of the shortest election timeout.
   */
  #skipsHeartbeat(group: G): boolean {
    const isSecond = Math.ceil(this.#ticks / HEARTBEAT_TICKS) % 2 === 0
    return isSecond && this.areQueued && !group.hasWriters && group.role === 'leader'
  }

  #queue(group: G): void {
    if (group.isPreferred && group.role === 'follower') this.#eager.add(group)
    else this.#deferred.add(group)
  }

  /** Campaigns now if the group has a turn or one is free, otherwise when its turn comes. */
  campaign(group: G): void {
    this.#deferred.delete(group)
    if (!this.#eager.has(group) && this.#take(group)) group.campaignIfIdle()
    else this.#eager.add(group)
  }

  #take(group: G): boolean {
    if (this.#turns.has(group)) return true
    if (this.#turns.size >= ELECTIONS_MAX) return false
    this.#turns.set(group, 0)
    return true
  }

  /**
   * Call once per tick. A turn ends when its group has a leader. If others are waiting, it also ends after `turnTicks`,
   * because the group may have no quorum. A follower yields at once to groups that would campaign.
   */
  tick(turnTicks: number): void {
    this.#ticks++
    const eagerWait = this.#eager.size > 0
    const othersWait = this.areQueued
    for (const [group, ticks] of this.#turns) {
      const isOver = (othersWait && ticks >= turnTicks) || (eagerWait && group.role === 'follower')
      if (group.leader !== 0 || isOver) this.#turns.delete(group)
      else this.#turns.set(group, ticks + 1)
      if (group.leader === 0 && isOver) this.#queue(group)
    }
    for (const queue of [this.#eager, this.#deferred])
      for (const group of queue) {
        if (group.leader === 0 && !this.#take(group)) return
        queue.delete(group)
        if (queue === this.#eager) group.campaignIfIdle()
      }
  }

  forget(group: G): void {
    for (const groups of [this.#turns, this.#eager, this.#deferred]) groups.delete(group)
  }
}
