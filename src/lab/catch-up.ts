import type {Need} from '../base/contracts/capabilities.ts'
import {hasCaughtUp} from '../base/contracts/catch-up.ts'
import {type GroupState, isInSync, type NodeLive} from '../base/contracts/node-state.ts'
import {hasCommitIndex} from '../base/contracts/reported-indexes.ts'
import type {NodeReading} from '../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import {type GroupName, groupName, type Index, type NodeId, type Offset} from '../base/ids.ts'
import type {GroupReading} from '../checks/evidence.ts'
import {addressOf, replicasOfEach} from '../checks/replicas.ts'
import {wasDeleted} from '../checks/topic-orders.ts'
import {lacksTopicOf} from '../checks/topics-gone.ts'
import type {ClusterState, Condition} from './api.ts'
import type {ClusterObserver} from './cluster-observer.ts'
import type {EvidenceBook} from './evidence/evidence-book.ts'
import {leaderOf} from './leaders.ts'

/** How far a group has got. `end`: the high watermark of its partition, if it has one. */
interface Target {
  group: GroupName
  index: Index
  end?: Offset
}

/** The conditions `caughtUp` and `opened` of a node, as far as its engine shows them. */
export class CatchUp {
  readonly #observer: ClusterObserver
  readonly #book: EvidenceBook
  readonly #has: (need: Need) => boolean
  readonly #catchesUpByIsr: boolean

  constructor(o: {observer: ClusterObserver; book: EvidenceBook; has(need: Need): boolean; catchesUpByIsr: boolean}) {
    this.#observer = o.observer
    this.#book = o.book
    this.#has = o.has
    this.#catchesUpByIsr = o.catchesUpByIsr
  }

  caughtUp(id: NodeId): Condition<ClusterState> {
    const condition = this.#hasCaughtUp(id)
    return state => {
      this.#book.awaitsCatchUp(id)
      return condition(state)
    }
  }

  /** Has the node all that the leaders know to be committed? Their predecessors may have committed more. */
  isLevelWithLeaders(id: NodeId, state: ClusterState): boolean {
    const {readings} = state
    const ofLeaders = readings.map(({live, ...reading}) => {
      const groups = live?.groups.filter(({group}) => (leaderOf(readings, group) ?? live.node) === live.node) ?? []
      return {...reading, live: live && {...live, groups}}
    })
    return Boolean(this.#hasCaughtUp(id, ofLeaders)(state))
  }

  /**
   * The target is the highest commit index at the first poll, because the log keeps growing under load. The node must
   * hold every group of which it is a replica, and that set can change when a topic is deleted or a replica is moved.
   */
  #hasCaughtUp(id: NodeId, sources?: readonly NodeReading[]): Condition<ClusterState> {
    if (!this.#has('raft-state'))
      return state => {
        const own = state.readings.find(r => r.node === id)?.live
        if (!own || !this.#isInIsr(own) || this.#observer.view(id).state !== 'up') return undefined
        this.#book.caughtUp(id, own.incarnation)
        return state
      }
    // After a full restart no node has opened a topic yet, so also require the groups that were on its own disk.
    const held = this.#copied(id)?.filter(g => g.entries > 0) ?? []
    let target: Map<string, Target> | undefined
    return state => {
      if (!target) {
        if (leaderOf(state.readings, state.snapshot.group) === undefined) return undefined
        target = targetsIn(sources ?? state.readings)
      }
      const {live: own, source} = state.readings.find(r => r.node === id) ?? {}
      // A log file names no leader, so a node in the leader's term counts as its follower.
      const {leaderTerm} = state.snapshot
      const follows = (g: GroupState): boolean => g.leader !== 0 || (source === 'log' && g.term === leaderTerm)
      const replicas = replicasOfEach(state.readings)
      if (!own || !reportsOn(own, stillThere(held, state), replicas)) return undefined
      if (!this.#isInIsr(own)) return undefined
      for (const [address, {group, index, end}] of target) {
        const here = own.groups.find(g => addressOf(g) === address)
        if ((!here || here.former) && !replicas.get(address)?.includes(id)) continue
        // An engine may withhold a replica's Raft state, as that of NATS does after some membership changes.
        if (!here && this.#catchesUpByIsr && end !== undefined && (endOf(own, group) ?? -1) >= end) continue
        if (!here || !hasCaughtUp(here, index) || !follows(here)) return undefined
        if (!hasCommitIndex(here) && !isInTermOfLeader(here, state)) return undefined
      }
      this.#book.caughtUp(id, own.incarnation)
      return state
    }
  }

  /** A node opens its groups one by one, and topic groups some time after its first response. */
  opened(id: NodeId): Condition<NodeLive> {
    const copy = this.#has('disk-reader') && this.#has('raft-state') ? this.#copied(id) : []
    if (!copy)
      throw new ChronikError('CHRONIK_LAB', EXIT.usage, `no copy of n${id} was taken: n${id}.disk() comes first`)
    return state => {
      const live = state.readings.find(r => r.node === id)?.live
      return live && reportsOn(live, stillThere(copy, state), replicasOfEach(state.readings)) && live
    }
  }

  /**
   * The groups in a node's newest disk copy that it will report: not deleted topics, nor partitions that are no Raft
   * groups.
   */
  #copied(id: NodeId): GroupReading[] | undefined {
    const {disks, topicOrders} = this.#book.evidence
    const silent = (group: GroupName): boolean =>
      (!this.#has('partition-raft') && group !== this.#observer.snapshot.group) || wasDeleted(group, topicOrders)
    return disks.findLast(d => d.node === id)?.groups.filter(g => !silent(g.group))
  }

  #isInIsr(live: NodeLive): boolean {
    return !this.#catchesUpByIsr || !this.#has('partition-leaders') || isInSync(live)
  }
}

/** Without indexes, only its term tells a node that is back from one that still follows, or is, a deposed leader. */
function isInTermOfLeader({group, term}: GroupState, state: ClusterState): boolean {
  const leader = leaderOf(state.readings, group)
  return leader !== undefined && state.of(leader, group)?.term === term
}

/** The node has opened or rejected each of these groups, except those that were moved to other replicas. */
function reportsOn(
  live: NodeLive,
  groups: readonly GroupReading[],
  replicas: ReadonlyMap<string, readonly NodeId[]>,
): boolean {
  const told = new Set([...live.groups, ...live.refused].map(g => g.group))
  return groups.every(g => told.has(g.group) || replicas.get(addressOf(g))?.includes(live.node) === false)
}

/** Omits groups whose topic a user has deleted, according to the metadata leader. */
function stillThere(held: readonly GroupReading[], {readings, snapshot}: ClusterState): readonly GroupReading[] {
  const leader = leaderOf(readings, snapshot.group)
  const live = readings.find(r => r.node === leader)?.live
  return live ? held.filter(g => !lacksTopicOf(live, g)) : held
}

function targetsIn(readings: readonly NodeReading[]): Map<string, Target> {
  const found = new Map<string, Target>()
  for (const {live} of readings)
    for (const g of live?.groups ?? [])
      if (live && g.commit > (found.get(addressOf(g))?.index ?? -1))
        found.set(addressOf(g), {group: g.group, index: g.commit, end: endOf(live, g.group)})
  return found
}

function endOf({partitions}: NodeLive, group: GroupName): Offset | undefined {
  return partitions?.find(({topic, partition}) => groupName(topic, partition) === group)?.highWatermark
}
