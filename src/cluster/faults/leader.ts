import type {GroupState, NodeLive, PartitionState} from '../../base/contracts/node-state.ts'
import type {GroupName, NodeId, Term} from '../../base/ids.ts'

/** What a node reports about itself. */
export interface NodeReport {
  node: NodeId
  live?: Pick<NodeLive, 'groups' | 'partitions' | 'isLeader'>
  /** A faster way to find a group in `live`. */
  group?(name: GroupName): GroupState | undefined
}

/**
 * - `elected`: the Raft leader with the highest term.
 * - `serving`: the same, among those that already serve clients.
 * - `metadata`: for partitions that are not Raft groups, the broker that names itself, with the highest epoch.
 * - `undisputed`: the only node that is a leader by `serving` or `metadata`.
 * - `presumed`: without Raft state, the node that says that it leads, or else the one that leads most partitions.
 */
export type LeaderRule = 'elected' | 'serving' | 'metadata' | 'undisputed' | 'presumed'

/** The leader of a group, by the nodes' own claims. Of equal claims, the first one counts. */
export function findLeader(reports: readonly NodeReport[], group: GroupName, rule: LeaderRule): NodeId | undefined {
  let leader: {node: NodeId; rank: number} | undefined
  for (const report of reports) {
    const rank = claimOf(report, group, rule)
    if (rank === undefined) continue
    if (leader && rule === 'undisputed') return undefined
    if (!leader || rank > leader.rank) leader = {node: report.node, rank}
  }
  return leader?.node
}

/** The term or the leader epoch of a partition, as this node reports it. */
export function termOf(reports: readonly NodeReport[], node: NodeId, group: GroupName): Term | undefined {
  const live = reports.find(report => report.node === node)?.live
  const partition = live?.partitions.find(p => `${p.topic}/${p.partition}` === group)
  return live?.groups.find(state => state.group === group)?.term ?? partition?.epoch
}

/** The strength of a node's claim to lead; undefined if it makes none. */
function claimOf(report: NodeReport, group: GroupName, rule: LeaderRule): number | undefined {
  const {live, node} = report
  const led = (): PartitionState[] => live?.partitions.filter(partition => partition.leader === node) ?? []
  switch (rule) {
    case 'elected':
    case 'serving': {
      const raft = report.group ? report.group(group) : live?.groups.find(state => state.group === group)
      return raft?.role === 'leader' && (rule === 'elected' || raft.serving) ? raft.term : undefined
    }
    case 'metadata':
      return led().find(({topic, partition}) => `${topic}/${partition}` === group)?.epoch
    case 'undisputed':
      return claimOf(report, group, 'serving') ?? claimOf(report, group, 'metadata')
    case 'presumed':
      return live?.isLeader ? Infinity : led().length
  }
}
