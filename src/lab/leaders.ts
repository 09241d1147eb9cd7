import type {GroupName, NodeId} from '../base/ids.ts'
import type {ClusterSnapshot, NodeReading} from '../contracts/supervisor-protocol.ts'
import type {FaultRecord} from '../judge/evidence.ts'

/** Have so many nodes crashed or failed to start that the others can elect nobody? */
export function majorityCrashed({nodes, quorum}: ClusterSnapshot): boolean {
  return nodes.filter(n => !n.observer && n.state !== 'CRASHED' && !n.failure).length < quorum
}

/** Who serves as leader of a group, by its own answer; the one of the highest term. */
export function leaderOf(readings: readonly NodeReading[], name: GroupName): NodeId | undefined {
  let found: {node: NodeId; term: number} | undefined
  for (const r of readings) {
    const group = r.live?.groups.find(g => g.group === name)
    if (group?.role === 'leader' && group.serving && group.term > (found?.term ?? -1))
      found = {node: r.node, term: group.term}
  }
  return found?.node
}

/** Where partitions are not Raft groups: the broker that names itself as the leader. */
export function leaderOfPartition(readings: readonly NodeReading[], name: GroupName): NodeId | undefined {
  return readings.find(r => r.live?.partitions.some(p => `${p.topic}/${p.partition}` === name && p.leader === r.node))
    ?.node
}

/**
 * Without Raft state: the node that leads most partitions. Among equals it is the one that has gone longest without a
 * fault, so that repeated faults reach every node, and with that the real leader.
 */
export function presumedLeader(readings: readonly NodeReading[], faults: readonly FaultRecord[]): NodeId | undefined {
  const all = readings[0]?.live?.partitions ?? []
  const led = (node: NodeId): number => all.filter(p => p.leader === node).length
  const lastHit = (node: NodeId): number => faults.findLastIndex(f => f.nodes.includes(node))
  return readings.map(r => r.node).sort((a, b) => led(b) - led(a) || lastHit(a) - lastHit(b))[0]
}
