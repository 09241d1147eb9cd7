// A power loss that needs no luck to find a missing fsync. No write can be acknowledged while the fsyncs of a majority
// are held, so one that is acknowledged all the same is on too few disks when the power is cut.
import {faultNames} from '../base/contracts/action.ts'
import type {NodeId} from '../base/ids.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {majorityOf} from '../base/majority.ts'
import {acknowledgedBetween} from '../checks/claims/writes.ts'
import type {Evidence, Operation} from '../checks/evidence.ts'
import type {Throttle} from '../workloads/throttle.ts'
import type {Cluster, CompletedAction, Load} from './api.ts'

/** How long a write may take to be acknowledged: a multiple of the median latency of the newest writes. */
const ACKNOWLEDGEMENT = {minMs: 80, maxMs: 1_000, latencies: 3, writes: 9}
const POLL_MS = 10
const BURST_WRITES = 3

type Waiting = {withinMs: number; everyMs: number}

export interface PowerLossContext {
  cluster: Cluster
  load: Pick<Load, 'acknowledged' | 'burst' | 'group'>
  throttle: Pick<Throttle, 'isSuspended' | 'allowsOnlyWrites' | 'callsInFlight'>
  evidence: Pick<Evidence, 'history'>
  now(): number
}

/** Cuts the power of all nodes while their fsyncs are held. Returns the nodes that may have fsynced a lost write. */
export async function cutPowerWithHeldSyncs(context: PowerLossContext): Promise<NodeId[]> {
  const {cluster, throttle} = context
  // The call of another workload could get the only early acknowledgement, and then be overwritten.
  throttle.allowsOnlyWrites = true
  try {
    const synced = cluster.has('disk') ? await holdAllSyncs(context) : []
    await cluster.act({do: 'kill', who: {role: 'all'}, powerLoss: true, losesAll: true, timeoutMs: 0})
    return synced
  } finally {
    throttle.allowsOnlyWrites = false
  }
}

/**
 * Only a follower, or only a leader, may acknowledge early. So it first tries the majorities without and with the
 * leader. If one of them has acknowledged a write, it returns the other nodes.
 */
async function holdAllSyncs(context: PowerLossContext): Promise<NodeId[]> {
  const {cluster, evidence, throttle} = context
  const all = cluster.nodes.map(({id}) => id)
  await awaitWrites(context)
  const within = waitingFor(evidence.history)
  await timeoutClock.until(() => throttle.callsInFlight === 0, within)
  for (const role of ['leader', 'follower'] as const) {
    const minority = await minorityWith(role, context)
    if (minority.length === 0) break
    const majority = all.filter(id => !minority.includes(id))
    const {faults, wasAcknowledged} = await holdSyncs(majority, within, context)
    if (wasAcknowledged) {
      await holdSyncs(minority, within, context)
      return minority
    }
    await cluster.act({do: 'heal', faults})
    await awaitWrites(context)
  }
  await holdSyncs(all, within, context)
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

/**
 * A node that responds and then waits in its fsync may acknowledge only one write early. So no write may be in flight
 * when the hold begins, or else that one would look like a write that was fsynced just before.
 */
async function holdSyncs(
  nodes: NodeId[],
  within: Waiting,
  context: PowerLossContext,
): Promise<{faults: string[]; wasAcknowledged: boolean}> {
  const {evidence, load, now, throttle} = context
  const {history} = evidence
  throttle.isSuspended = true
  await timeoutClock.until(() => !history.some(one => isSingleWrite(one) && one.result === 'open'), within)
  const {holding} = await beginHold(nodes, context).finally(() => {
    throttle.isSuspended = false
  })
  const sinceMs = now()
  load.burst(BURST_WRITES)
  const held = await holding
  const hasAcknowledged = (): boolean => acknowledgedBetween(history, sinceMs).length > 0
  const wasAcknowledged = (await timeoutClock.until(hasAcknowledged, within)) === true
  return {faults: faultNames(held), wasAcknowledged}
}

/** Resolves once the nodes have the fault. The action then goes on until it has held an fsync. */
async function beginHold(nodes: NodeId[], {cluster}: PowerLossContext): Promise<{holding: Promise<CompletedAction>}> {
  const holding = cluster.act({do: 'disk', who: {nodes}, trouble: {holdsSyncs: true}})
  let hasEnded = false
  const end = (): void => {
    hasEnded = true
  }
  holding.then(end, end)
  const isHeld = (node: NodeId): boolean =>
    (cluster.snapshot().faults ?? []).some(fault => fault.kind === 'disk' && fault.nodes.includes(node))
  await timeoutClock.until(() => hasEnded || nodes.every(isHeld), {
    withinMs: cluster.failoverTimeoutMs,
    everyMs: POLL_MS,
  })
  return {holding}
}

/** The limits of a wait for an acknowledgement. */
function waitingFor(history: readonly Operation[]): Waiting {
  const {latencies, maxMs, minMs, writes} = ACKNOWLEDGEMENT
  const times = acknowledgedBetween(history.filter(isSingleWrite), -Infinity)
    .slice(-writes)
    .map(({endedAtMs = 0, invokedAtMs}) => endedAtMs - invokedAtMs)
    .sort((a, b) => a - b)
  const medianMs = times[times.length >> 1] ?? 0
  return {withinMs: Math.min(maxMs, Math.max(minMs, latencies * medianMs)), everyMs: POLL_MS}
}

/** The write of a transaction ends only with its commit. */
function isSingleWrite({do: what, transaction}: Operation): boolean {
  return what === 'send' && transaction === undefined
}
