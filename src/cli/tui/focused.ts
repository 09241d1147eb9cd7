import {snapshotForGroup} from '../../base/contracts/snapshot-for-group.ts'
import type {ClusterSnapshot, NodeView} from '../../base/contracts/supervisor-protocol.ts'
import {type GroupName, groupName, isInternalTopic, METADATA_GROUP} from '../../base/ids.ts'
import type {Model} from './model.ts'

/** The latest snapshot, with the Raft state of the selected group. */
export function focused(model: Model): ClusterSnapshot | undefined {
  const {snapshot, group} = model
  if (!snapshot) return undefined
  // The last reported role of a dead node no longer applies.
  const readings = snapshot.nodes.map(n => ({node: n.id, live: isRunning(n) ? n.live : undefined}))
  const shown = snapshotForGroup(snapshot, readings, group)
  return shown === snapshot || shown.nodes.some(n => n.role) ? shown : withPartitionRoles(shown)
}

/** Kafka's partitions are not Raft groups, so their roles come from each broker's metadata. */
function withPartitionRoles(shown: ClusterSnapshot): ClusterSnapshot {
  const nodes = shown.nodes.map((node): NodeView => {
    const own = node.live?.partitions.find(p => groupName(p.topic, p.partition) === shown.group)
    if (!isRunning(node) || !own?.replicas.includes(node.id)) return node
    return {...node, role: own.leader === node.id ? 'leader' : 'follower', term: own.epoch}
  })
  const [leader] = nodes.filter(n => n.role === 'leader').sort((a, b) => (b.term ?? 0) - (a.term ?? 0))
  return {...shown, nodes, leader: leader?.id ?? 0, leaderTerm: leader?.term ?? 0}
}

export function isRunning(node: NodeView): boolean {
  return node.pid !== undefined
}

export function isCutOff(node: NodeView): boolean {
  return isRunning(node) && node.faults.includes('cut off')
}

/** The metadata group, then the partitions by name, with those of internal topics last. */
export function groupsOf(snapshot: ClusterSnapshot): GroupName[] {
  const names = new Set<GroupName>()
  for (const {live} of snapshot.nodes) {
    for (const {group} of live?.groups ?? []) names.add(group)
    for (const {topic, partition} of live?.partitions ?? []) names.add(groupName(topic, partition))
  }
  names.delete(METADATA_GROUP)
  names.delete(snapshot.group)
  return [METADATA_GROUP, ...[...names].sort(byNameThenNumber)]
}

function byNameThenNumber(a: string, b: string): number {
  const [x, y] = [a, b].map(name => ({topic: name.slice(0, name.lastIndexOf('/')), n: Number(name.split('/').at(-1))}))
  if (isInternalTopic(x.topic) !== isInternalTopic(y.topic)) return isInternalTopic(x.topic) ? 1 : -1
  return x.topic === y.topic ? x.n - y.n : x.topic < y.topic ? -1 : 1
}
