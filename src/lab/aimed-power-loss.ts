// A power loss that needs no luck to find a missing fsync. No write can be acknowledged while the fsyncs of a majority
// are held, so one that is acknowledged all the same is on too few disks when the power is cut.
import {faultNames} from '../base/contracts/action.ts'
import type {NodeId} from '../base/ids.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {majorityOf} from '../base/majority.ts'
import {acknowledgedBetween} from '../checks/claims/writes.ts'
import type {Evidence} from '../checks/evidence.ts'
import type {Cluster, Load} from './api.ts'
import {heldSinceMs} from './evidence/held-syncs.ts'

/** How long a write may take to be acknowledged, once the first fsync is held. */
const ACKNOWLEDGEMENT = {withinMs: 80, everyMs: 10}
const BURST_WRITES = 3

export interface PowerLossContext {
  cluster: Cluster
  load: Pick<Load, 'acknowledged' | 'burst' | 'group'>
  evidence: Pick<Evidence, 'history'>
}

/** Cuts the power of all nodes while their fsyncs are held. Returns the nodes that may have fsynced a lost write. */
export async function cutPowerWithHeldSyncs(context: PowerLossContext): Promise<NodeId[]> {
  const {cluster} = context
  const synced = cluster.has('disk') ? await holdAllSyncs(context) : []
  await cluster.act({do: 'kill', who: {role: 'all'}, powerLoss: true, losesAll: true, timeoutMs: 0})
  return synced
}

/**
 * Only a follower, or only a leader, may acknowledge early. So it first tries the majorities without and with the
 * leader. If one of them has acknowledged a write, it returns the other nodes.
 */
async function holdAllSyncs(context: PowerLossContext): Promise<NodeId[]> {
  const {cluster} = context
  const all = cluster.nodes.map(({id}) => id)
  for (const role of ['leader', 'follower'] as const) {
    const minority = await minorityWith(role, context)
    if (minority.length === 0) break
    const majority = all.filter(id => !minority.includes(id))
    await awaitWrites(context)
    const {faults, wasAcknowledged} = await holdSyncs(majority, context)
    if (wasAcknowledged) {
      await holdSyncs(minority, context)
      return minority
    }
    await cluster.act({do: 'heal', faults})
  }
  await awaitWrites(context)
  await holdSyncs(all, context)
  return []
}

/** The largest minority of the brokers that has their leader, or that has only followers. */
async function minorityWith(role: 'leader' | 'follower', {cluster, load}: PowerLossContext): Promise<NodeId[]> {
  const {brokers} = cluster
  const size = brokers.length - majorityOf(brokers.length)
  if (size === 0) return []
  const leader = await cluster.leader(cluster.has('partition-leaders') ? load.group() : undefined)
  const followers = brokers.filter(node => node !== leader)
  return (role === 'leader' ? [leader, ...followers] : followers).slice(0, size).map(({id}) => id)
}

/** The fsync of a vote would make the log durable too, so the cluster must have a leader. */
async function awaitWrites({cluster, load}: PowerLossContext): Promise<void> {
  load.burst(1)
  await load.acknowledged(1, {withinMs: cluster.failoverTimeoutMs, what: 'before the fsyncs are held'})
}

async function holdSyncs(
  nodes: NodeId[],
  {cluster, evidence, load}: PowerLossContext,
): Promise<{faults: string[]; wasAcknowledged: boolean}> {
  const held = await cluster.act({do: 'disk', who: {nodes}, trouble: {holdsSyncs: true}})
  const sinceMs = heldSinceMs(held, held.doneAtMs)
  load.burst(BURST_WRITES)
  const hasAcknowledged = (): boolean => acknowledgedBetween(evidence.history, sinceMs).length > 0
  const wasAcknowledged = (await timeoutClock.until(hasAcknowledged, ACKNOWLEDGEMENT)) === true
  return {faults: faultNames(held), wasAcknowledged}
}
