// How a lab with `continueOnFailure` gets from a failed step to the next one.
import {ChronikError} from '../base/errors.ts'
import type {Cluster, ClusterState} from './api.ts'
import {majorityCrashed} from './leaders.ts'

/** A timeout, a node that does not start, or an action on a leader that does not exist. */
const CLUSTER_ERRORS: readonly string[] = ['CHRONIK_NOT_SEEN', 'CHRONIK_NODE_FAILED', 'CHRONIK_NO_LEADER']

/** Did the brokers cause this? The lab, the machine and the user may end a step, too. */
export function isClusterError(thrown: unknown): boolean {
  return thrown instanceof ChronikError && CLUSTER_ERRORS.includes(thrown.code)
}

/**
 * Heals the faults of a failed step and starts its stopped nodes. A node that crashes at start is left to the checks.
 */
export async function restoreCluster(cluster: Cluster): Promise<void> {
  await cluster.heal()
  await cluster.start().catch((error: Partial<ChronikError>) => {
    if (error.code !== 'CHRONIK_NODE_FAILED') throw error
  })
}

/**
 * Does a node lead the metadata group? Without Raft state: does a majority respond? Not waiting cannot cause a false
 * positive, because a step that is left out is unknown.
 */
export async function hasLeader(cluster: Cluster, {waits}: {waits: boolean}): Promise<boolean> {
  const leads = (s: ClusterState): boolean =>
    cluster.has('raft-state') ? s.readings.some(r => s.of(r.node)?.serving) : s.readings.length >= s.snapshot.quorum
  // A node that crashes again is not restarted during this wait.
  const outcome = (s: ClusterState) => (majorityCrashed(s.snapshot) ? 'no majority' : leads(s))
  return (await cluster.seen(outcome, {withinMs: waits ? cluster.failoverTimeoutMs : 0})) === true
}
