// The scripts that make Raft's events happen, and what each needs from an engine.

import {lacksOfEngine, unmetNeed} from '../../../../../base/contracts/capabilities.ts'
import type {RaftEvent} from '../../../../../base/contracts/crash-search.ts'
import {ChronikError} from '../../../../../base/errors.ts'
import {contractOf} from '../../../../../engines/index.ts'
import type {LabCluster} from '../../../../../lab/cluster.ts'
import type {TracedEvent} from '../../../trace/event.ts'
import {checkRecords, checkReplicas} from '../recovery.ts'
import {type Session, Violated} from '../session.ts'
import {missWorkloads} from './absent-follower.ts'
import {prepareCorrelatedCrashes} from './correlated-crash.ts'
import {overwriteEntries, pauseLeader, returnLeadership} from './deposed-leader.ts'
import {Missed, Unreachable} from './raft-group.ts'
import {DeclaredAbsent, installSnapshot} from './snapshot.ts'
import {grantVote} from './vote.ts'

interface EventScript {
  /** Notes in `event` where crashes are worth trying. Returns what has confirmed the event, or throws `Missed`. */
  run(session: Session, event: TracedEvent): Promise<string>
  needs: ReadonlyArray<keyof typeof REMEDIES>
  /** Why a broker that replicates its records to an ISR does not have it. */
  withIsr?: string
}

const REMEDIES = {
  'per-node-state': 'the engine needs state()',
  leader: 'the engine needs isLeader() or state()',
  links: 'the connections between nodes need to pass through the proxies',
} as const

const CHOSEN = 'a controller chooses the leaders of partitions'

const EVENTS: Record<RaftEvent, EventScript> = {
  vote: {run: grantVote, needs: ['per-node-state', 'links'], withIsr: 'partitions hold no elections'},
  snapshot: {run: installSnapshot, needs: [], withIsr: 'partitions have no snapshots'},
  'log conflict': {run: overwriteEntries, needs: ['leader', 'links']},
  'paused leader': {run: pauseLeader, needs: ['leader', 'links']},
  'returning leader': {run: returnLeadership, needs: ['leader', 'links'], withIsr: CHOSEN},
  'correlated crash': {run: prepareCorrelatedCrashes, needs: [], withIsr: CHOSEN},
  'absent follower': {run: missWorkloads, needs: []},
}

export function hasNetworkFaults(script: string): boolean {
  return Object.entries(EVENTS).some(([name, {needs}]) => name === script && needs.includes('links'))
}

/** A follower of an ISR catches up by fetching however long it was away, and the main script has such a catch-up. */
export function isOptionalEvent(lab: LabCluster, name: RaftEvent): boolean {
  return name === 'absent follower' && contractOf(lab.snapshot()).rules.acksFromIsr === true
}

/** What keeps the script of an event from running on this cluster. It is empty if nothing does. */
export function obstacleOf(
  lab: LabCluster,
  name: RaftEvent,
  hasWorkloads: boolean,
): {whyUnreachable?: string; isUntested?: boolean} {
  if (!lab.has('failover')) return {whyUnreachable: lab.whyNot('failover')}
  if (name === 'absent follower' && !hasWorkloads)
    return {whyUnreachable: 'only the basic workload applies; the engine needs workloads'}
  const {needs, withIsr} = EVENTS[name]
  const {acksFromIsr: hasIsr} = contractOf(lab.snapshot()).rules
  if (hasIsr && withIsr) return {whyUnreachable: withIsr}
  // The leader of an ISR is in the metadata.
  // The usual cluster has no proxies, and so may not show a leader that the cluster of the event does.
  const lacks = {...lab.lacks, leader: lacksOfEngine(contractOf(lab.snapshot())).leader}
  const unmet = needs.find(need => unmetNeed(lacks, [hasIsr && need === 'leader' ? 'partition-leaders' : need]))
  return unmet ? {whyUnreachable: `${lab.whyNot(unmet)}; ${REMEDIES[unmet]}`, isUntested: true} : {}
}

/** Runs the script of an event, and checks what its clients have seen. */
export async function runEvent(session: Session, name: RaftEvent): Promise<void> {
  const {lab} = session.cluster
  const event: TracedEvent = {isReached: false, detail: '', moments: []}
  session.timeline.event = event
  const attempt = async (work: () => Promise<void>): Promise<void> => {
    try {
      await work()
    } catch (error) {
      if (!isMiss(error)) throw error
      event.detail ||= error.message
      if (error instanceof Unreachable) event.isUnreachable = true
      if (error instanceof DeclaredAbsent) event.isDeclaredAbsent = true
    }
    session.requireNoExit()
  }
  try {
    await attempt(async () => {
      event.detail = await EVENTS[name].run(session, event)
      event.isReached = true
    })
  } finally {
    // A network fault would outlast this session.
    await lab.heal()
    await session.connectTo(undefined)
  }
  if (!lab.has('repeatable-reads')) return
  if (name === 'snapshot' && !session.options.noShortcuts) session.cluster.forgetMostKeys(session.timeline)
  await attempt(async () => {
    await checkRecords(session, await session.write(1))
    // After a miss, a replica may still be catching up.
    if (event.isReached) await checkReplicas(session)
  })
}

/** A slow machine can cause each of these. */
function isMiss(error: unknown): error is Error {
  if (error instanceof Violated) return error.violation.harm === 'unavailable'
  return error instanceof Missed || error instanceof ChronikError
}
