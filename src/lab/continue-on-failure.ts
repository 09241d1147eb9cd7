// How a lab with `goesOn` gets from a step that failed to the next one.
import {ChronikError} from '../base/errors.ts'
import type {Cluster, ClusterState} from './api.ts'
import {majorityCrashed} from './leaders.ts'

/** A wait that ran out, a node that does not start, an order for a leader that is not there. */
const OF_THE_CLUSTER: readonly string[] = ['CHRONIK_NOT_SEEN', 'CHRONIK_NODE_FAILED', 'CHRONIK_NO_LEADER']

/** Did the brokers cause this? The lab, the machine and the user may end a step, too. */
export function isOfTheCluster(thrown: unknown): boolean {
  return thrown instanceof ChronikError && OF_THE_CLUSTER.includes(thrown.code)
}

/**
 * Undoes what a step that failed has left behind: its faults, and nodes that are dead. One that crashes at its start is
 * left to the checks.
 */
export async function tidyUp(cluster: Cluster): Promise<void> {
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
  // Nobody starts a node that has crashed again while this waits.
  const outcome = (s: ClusterState) => (majorityCrashed(s.snapshot) ? 'no majority' : leads(s))
  return (await cluster.seen(outcome, {withinMs: waits ? cluster.failoverTimeoutMs : 0})) === true
}
