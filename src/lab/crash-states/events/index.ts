// The scripts that make Raft's events happen, and what each needs from an engine.
import {ChronikError} from '../../../base/errors.ts'
import type {RaftEvent} from '../../../contracts/crash-search.ts'
import type {TracedEvent} from '../../../crash/trace/event.ts'
import {contractOf} from '../../../engines/index.ts'
import type {LabCluster} from '../../cluster.ts'
import {checkRecords, checkReplicas} from '../recovery.ts'
import {type Session, Violated} from '../session.ts'
import {missWorkloads} from './absent-follower.ts'
import {prepareCorrelatedCrashes} from './correlated-crash.ts'
import {overwriteEntries, pauseLeader, returnLeadership} from './deposed-leader.ts'
import {Missed} from './raft-group.ts'
import {installSnapshot} from './snapshot.ts'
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
  links: 'the connections between nodes need to pass through the proxies',
} as const

const CHOSEN = 'a controller chooses the leaders of partitions'

const EVENTS: Record<RaftEvent, EventScript> = {
  vote: {run: grantVote, needs: ['per-node-state', 'links'], withIsr: 'partitions hold no elections'},
  snapshot: {run: installSnapshot, needs: [], withIsr: 'partitions have no snapshots'},
  'log conflict': {run: overwriteEntries, needs: ['per-node-state', 'links']},
  'paused leader': {run: pauseLeader, needs: ['per-node-state', 'links']},
  'returning leader': {run: returnLeadership, needs: ['per-node-state', 'links'], withIsr: CHOSEN},
  'correlated crash': {run: prepareCorrelatedCrashes, needs: ['per-node-state'], withIsr: CHOSEN},
  'absent follower': {run: missWorkloads, needs: []},
}

export function hasNetworkFaults(script: string): boolean {
  return Object.entries(EVENTS).some(([name, {needs}]) => name === script && needs.includes('links'))
}

/** A follower of an ISR catches up by fetching however long it was away, and the main script has such a catch-up. */
export function isOptionalEvent(lab: LabCluster, name: RaftEvent): boolean {
  return name === 'absent follower' && contractOf(lab.snapshot()).rules.acksFromIsr === true
}

export function whyUnreachable(lab: LabCluster, name: RaftEvent, hasWorkloads: boolean): string | undefined {
  if (!lab.has('failover')) return lab.whyNot('failover')
  if (name === 'absent follower' && !hasWorkloads) return 'only the basic workload applies; the engine needs workloads'
  const {needs, withIsr} = EVENTS[name]
  const hasIsr = contractOf(lab.snapshot()).rules.acksFromIsr
  if (hasIsr && withIsr) return withIsr
  // The leader of an ISR is in the metadata.
  const unmet = needs.find(need => !lab.has(hasIsr && need === 'per-node-state' ? 'partition-leaders' : need))
  return unmet && `${lab.whyNot(unmet)}; ${REMEDIES[unmet]}`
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
