// Leaders where nodes report no Raft state.

import {hidesQuorum} from '../../base/contracts/attached.ts'
import {hasPartitionGroups} from '../../base/contracts/capabilities.ts'
import type {GroupName, NodeId} from '../../base/ids.ts'
import {contractOf} from '../../engines/index.ts'
import {findLeader, type NodeReport} from '../faults/leader.ts'
import {brokersAmong} from './brokers.ts'
import type {ClusterSpec} from './files/spec.ts'
import type {NodeHandle} from './processes/node-handle.ts'

/** Do the nodes report who leads the metadata group? */
export function showsLeader(spec: ClusterSpec): boolean {
  return !hidesQuorum(spec.engineOptions?.attached) && !contractOf(spec).lacks?.['raft-state']
}

/**
 * The leader of a partition that is not a Raft group, by Kafka's Metadata. Where the metadata group shows no leader,
 * the node that leads most partitions takes its place.
 */
export function leaderByMetadata(
  spec: ClusterSpec,
  nodes: readonly NodeHandle[],
  group: GroupName,
): NodeId | undefined {
  const {metadataGroup} = contractOf(spec)
  if (group === metadataGroup ? showsLeader(spec) : hasPartitionGroups(contractOf(spec))) return undefined
  return findLeader(reportsOf(nodes), group, group === metadataGroup ? 'presumed' : 'metadata')
}

/** The last reports of the nodes that run and are not paused. */
export function reportsOf(nodes: readonly NodeHandle[]): NodeReport[] {
  return nodes
    .filter(n => n.running && !n.paused)
    .map(n => ({node: n.config.node, live: n.live, group: g => n.group(g)}))
}

/** The replicas of a partition that is not a Raft group. Otherwise, or if no broker reports it: all brokers. */
export function replicasByMetadata(spec: ClusterSpec, nodes: readonly NodeHandle[], group: GroupName): NodeId[] {
  const reports = hasPartitionGroups(contractOf(spec))
    ? []
    : nodes.flatMap(n => (n.running && n.live?.partitions) || [])
  const [newest] = reports.filter(p => `${p.topic}/${p.partition}` === group).sort((a, b) => b.epoch - a.epoch)
  return newest?.replicas ?? brokersAmong(nodes).map(n => n.config.node)
}
