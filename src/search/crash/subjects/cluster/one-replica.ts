// What the checks need to know about a run whose topics have one replica.

import type {About, Evidence} from '../../../../checks/evidence.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import type {LabCluster} from '../../../../lab/cluster.ts'
import type {Session} from './session.ts'

/** The promise to survive the failure of one node was made for replicated topics. */
export function withOneReplica(about: About): About {
  return {...about, replicas: 1, promise: about.promise && {...about.promise, survivesOneNode: undefined}}
}

/** The same for a cluster of one node that stands in for a larger one. */
export function onSingleNode(about: About, lab: LabCluster): About {
  const {nodes, quorum} = lab.snapshot()
  const size = {nodes: nodes.map(({id}) => id), quorum, controllers: undefined, addedBrokers: undefined}
  return {...withOneReplica(about), ...size, lacks: {...about.lacks, ...lab.lacks}}
}

/** Where the replicas are now. Without fsync, a power loss permits a loss only on the node that has the topic. */
export async function placementsOf({cluster, timeline, options}: Session): Promise<Evidence['readings']> {
  if (timeline.replicas !== 1 || !options.about.promise?.unsynced) return []
  const readings = await Promise.all(cluster.lab.nodes.map(node => node.state()))
  return readings.map(reading => ({...reading, atMs: monotonicMs()}))
}
