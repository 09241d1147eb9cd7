// One view of a replicated log, whether the engine reports Raft state, Kafka metadata or neither.

import type {GroupState} from '../../base/contracts/node-state.ts'
import {hasCommitIndex} from '../../base/contracts/reported-indexes.ts'
import {type ClusterSnapshot, isDown, type NodeView} from '../../base/contracts/supervisor-protocol.ts'
import type {GroupName, NodeId} from '../../base/ids.ts'
import {majorityOf} from '../../base/majority.ts'
import type {Random} from '../../base/random.ts'
import {findLeader} from './leader.ts'

type ReplicaRole = 'leader' | 'follower' | 'followers' | 'stalest' | 'minority' | 'majority' | 'replicas'

export interface Replica {
  node: NodeId
  status: 'up' | 'down' | 'paused' | 'isolated'
  /** Undefined without an ISR. */
  inIsr?: boolean
  /** Its last report, which a node that is down made before it exited. */
  raft?: GroupState
}

export interface GroupView {
  leader: NodeId | undefined
  replicas: Replica[]
}

/** Under load, replicas always differ by a few entries. */
const IN_FLIGHT = 8

/** A partition that no node reports is represented by the metadata group. */
export function groupView(snapshot: ClusterSnapshot, group: GroupName): GroupView {
  const nodes = snapshot.nodes.map(n => ({
    node: n.id,
    status: statusOf(n, snapshot),
    raft: n.live?.groups.find(g => g.group === group),
    partition: n.live?.partitions.find(p => `${p.topic}/${p.partition}` === group),
  }))
  if (group !== snapshot.group && !nodes.some(n => n.raft || n.partition)) return groupView(snapshot, snapshot.group)
  const partition = sortedBy(nodes, n => [
    Number(n.partition !== undefined),
    Number(n.status === 'up'),
    n.partition?.epoch ?? 0,
    Number(n.partition?.leader === n.node),
  ]).at(0)?.partition
  const raft = sortedBy(nodes, n => [n.raft?.term ?? -1]).at(0)?.raft
  const running = nodes.filter(n => n.status !== 'down').map(n => ({node: n.node, group: () => n.raft}))
  const leader = raft ? findLeader(running, group, 'elected') : partition?.leader
  const members = partition?.replicas ?? (raft?.voters.length ? raft.voters : nodes.map(n => n.node))
  const replicas = members
    .flatMap(id => nodes.filter(n => n.node === id))
    .map(({node, status, raft}): Replica => ({node, status, raft, inIsr: partition?.isr.includes(node)}))
  return {leader: leader || undefined, replicas}
}

export function statusOf(node: NodeView, {faults = [], nodes}: ClusterSnapshot): Replica['status'] {
  if (isDown(node)) return 'down'
  if (node.state === 'paused') return 'paused'
  // A split into groups lists every node.
  const isolates = faults.some(
    f => f.kind === 'partition' && f.nodes.includes(node.id) && f.nodes.length < nodes.length,
  )
  return isolates ? 'isolated' : 'up'
}

/**
 * The nodes with a role. The `choice` says which replicas are taken:
 * - `most-current`, for schedules: those that are available, the leader first and then by their logs. While none of
 *   them leads, the most current one takes that role.
 * - `random`, for the command line and labs: any that run, also paused and isolated ones, in the order of their ids.
 */
export function nodesWithRole(
  role: ReplicaRole,
  {leader, replicas}: GroupView,
  choice: 'most-current' | {random: Random} = 'most-current',
): NodeId[] {
  const isRanked = choice === 'most-current'
  const eligible = replicas.filter(r => (isRanked ? r.status === 'up' : r.status !== 'down'))
  const candidates = sortedBy(eligible, r =>
    isRanked ? [Number(r.node === leader), Number(r.inIsr ?? 0), r.raft?.lastIndex ?? 0] : [-r.node],
  ).map(r => r.node)
  const followers = candidates.filter(node => node !== leader)
  const take = (from: NodeId[], count: number): NodeId[] =>
    isRanked ? from.slice(0, count) : drawNodes(from, count, choice.random)
  switch (role) {
    case 'leader':
      return isRanked || leader === undefined ? take(candidates, 1) : [leader]
    case 'follower':
      return take(followers, 1)
    case 'followers':
      return isRanked ? followers.slice(0, replicas.length - 1) : followers
    case 'stalest':
      return candidates.slice(-1)
    case 'minority':
      return take(candidates, replicas.length - majorityOf(replicas.length))
    case 'majority':
      return take(candidates, majorityOf(replicas.length))
    case 'replicas':
      return candidates
  }
}

/** At most `count` different nodes, in the order of their ids. */
export function drawNodes(from: readonly NodeId[], count: number, random: Random): NodeId[] {
  const left = [...from]
  const drawn = Array.from({length: Math.min(count, left.length)}, () => left.splice(random.below(left.length), 1)[0])
  return drawn.sort((a, b) => a - b)
}

/** The group without node ids, terms and offsets: `down follower behind, up follower, up leader uncommitted`. */
export function abstractState({leader, replicas}: GroupView): string {
  const commit = Math.max(...replicas.map(r => r.raft?.commit ?? 0))
  const term = Math.max(...replicas.map(r => r.raft?.term ?? 0))
  const describe = ({inIsr, node, raft, status}: Replica): string =>
    [
      status,
      raft?.role ?? (node === leader ? 'leader' : 'follower'),
      inIsr === false && 'out-of-isr',
      raft && raft.lastIndex + IN_FLIGHT < commit && 'behind',
      raft && raft.term < term && 'old-term',
      raft &&
        hasCommitIndex(raft) &&
        raft.lastIndex > raft.commit + (status === 'up' && leader ? IN_FLIGHT : 0) &&
        'uncommitted',
    ]
      .filter(Boolean)
      .join(' ')
  return replicas.map(describe).sort().join(', ')
}

/** Highest keys first; the first key that differs decides. */
function sortedBy<T>(items: readonly T[], keys: (item: T) => number[]): T[] {
  return items.toSorted((a, b) => keys(b).reduce((order, key, at) => order || key - keys(a)[at], 0))
}
