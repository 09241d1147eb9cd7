import type {ClusterSnapshot, NodeReading} from '../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../base/ids.ts'
import type {FaultRecord} from '../checks/evidence.ts'
import {findLeader} from '../cluster/faults/leader.ts'

/** Have so many nodes crashed or failed to start that no quorum remains? */
export function majorityCrashed({nodes, quorum}: ClusterSnapshot): boolean {
  return nodes.filter(n => !n.observer && n.state !== 'CRASHED' && !n.failure).length < quorum
}

/**
 * Without Raft state: the node that leads most partitions. Among equals it is the one that has gone longest without a
 * fault, so that repeated faults reach every node, and with that the real leader.
 */
export function presumedLeader(readings: readonly NodeReading[], faults: readonly FaultRecord[]): NodeId | undefined {
  const lastHit = ({node}: NodeReading): number => faults.findLastIndex(f => f.nodes.includes(node))
  return findLeader(
    readings.toSorted((a, b) => lastHit(a) - lastHit(b)),
    '',
    'presumed',
  )
}

export const leaderOf = (r: readonly NodeReading[], group: string) => findLeader(r, group, 'serving')
export const leaderOfPartition = (r: readonly NodeReading[], group: string) => findLeader(r, group, 'metadata')
