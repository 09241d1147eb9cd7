// Where the replicas of an external broker are, and where they should go.

import type {NodeLive, PartitionState} from '../../../base/contracts/node-state.ts'
import {type GroupName, groupName, type NodeId} from '../../../base/ids.ts'
import type {ReplicaMove} from '../../../engines/engine.ts'

export interface Placement {
  group: GroupName
  /** During a move: the old and the new ones. */
  replicas: NodeId[]
  /** Those that are in sync by the leader's report and their own. Without a leader, none is. */
  inSync: NodeId[]
}

export type Report = Pick<NodeLive, 'node' | 'partitions'>

/**
 * The partitions by the reports of the running nodes. `lastReports`: those of nodes that are down, which count only
 * for partitions that no running node knows.
 */
export function placementsOf(reports: readonly Report[], lastReports: readonly Report[] = []): Placement[] {
  const current = byGroup(reports)
  const offline = [...byGroup(lastReports)].filter(([group]) => !current.has(group))
  return [
    ...[...current].map(([group, views]) => placementOf(group, views)),
    ...offline.map(([group, views]) => ({...placementOf(group, views), inSync: []})),
  ].sort((a, b) => (a.group < b.group ? -1 : 1))
}

type Views = Map<NodeId, PartitionState>

function byGroup(reports: readonly Report[]): Map<GroupName, Views> {
  const groups = new Map<GroupName, Views>()
  for (const {node, partitions} of reports)
    for (const state of partitions) {
      const group = groupName(state.topic, state.partition)
      groups.set(group, (groups.get(group) ?? new Map()).set(node, state))
    }
  return groups
}

/** A single replica that has just moved may have two leaders, neither with an epoch. Then both count. */
function placementOf(group: GroupName, views: Views): Placement {
  const claims = [...views].flatMap(([node, state]) => (state.leader === node ? state : []))
  const epoch = Math.max(...claims.map(state => state.epoch))
  const leaders = claims.filter(state => state.epoch === epoch)
  const replicas = [...new Set((leaders.length > 0 ? leaders : [...views.values()]).flatMap(state => state.replicas))]
  const isInSync = (node: NodeId): boolean =>
    leaders.some(({isr}) => isr.includes(node)) && (views.get(node)?.isr.includes(node) ?? true)
  return {group, replicas, inSync: replicas.filter(isInSync)}
}

export function heldBy(node: NodeId, placements: readonly Placement[]): Placement[] {
  return placements.filter(({replicas}) => replicas.includes(node))
}

/** Moves these replicas of a node, each to the target with the fewest. One that has no target is left out. */
export function evacuation(
  from: NodeId,
  moving: readonly Placement[],
  targets: readonly NodeId[],
  all: readonly Placement[],
): ReplicaMove[] {
  const load = new ReplicaCounts(all)
  return moving.flatMap(({group, replicas}) => {
    const [to] = load.ascending(targets.filter(node => !replicas.includes(node)))
    return to === undefined ? [] : load.after({group, from, to})
  })
}

/** Gives one of `brokers` nodes its share of every run of partitions, each from the replica that has the most. */
export function rebalancing(to: NodeId, brokers: number, all: readonly Placement[]): ReplicaMove[] {
  const load = new ReplicaCounts(all)
  let total = 0
  let own = 0
  return all.flatMap(({group, replicas}) => {
    total += replicas.length
    const isHeld = replicas.includes(to)
    if (!isHeld && own >= Math.round(total / brokers)) return []
    own++
    return isHeld ? [] : load.after({group, from: load.ascending(replicas)[replicas.length - 1], to})
  })
}

class ReplicaCounts {
  readonly #counts = new Map<NodeId, number>()

  constructor(placements: readonly Placement[]) {
    for (const node of placements.flatMap(p => p.replicas)) this.#add(node, 1)
  }

  ascending(nodes: readonly NodeId[]): NodeId[] {
    return nodes.toSorted((a, b) => (this.#counts.get(a) ?? 0) - (this.#counts.get(b) ?? 0))
  }

  /** Counts a planned move, and returns it. */
  after(move: ReplicaMove): ReplicaMove {
    this.#add(move.from, -1)
    this.#add(move.to, 1)
    return move
  }

  #add(node: NodeId, count: number): void {
    this.#counts.set(node, (this.#counts.get(node) ?? 0) + count)
  }
}
