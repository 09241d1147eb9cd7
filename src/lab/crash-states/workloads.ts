// The built-in workloads, in the traced run and after each recovery.
import {TOPIC_TAG} from '../../crash/trace/sites.ts'
import {monotonicMs} from '../../io/node/file-trace/records.ts'
import {runCheck} from '../../judge/check.ts'
import {emptyEvidence} from '../../judge/evidence.ts'
import type {Verdict} from '../../judge/verdict.ts'
import {CallHistory} from '../../workload/calls/call-history.ts'
import type {DefinedWorkload} from '../../workload/calls/defined-workload.ts'
import {checkOf} from '../../workload/calls/workload-check.ts'
import {Workloads} from '../../workload/workload.ts'
import {definedWorkloads} from '../workloads.ts'
import {faultsBefore} from './crash-faults.ts'
import type {Session} from './session.ts'

const STOP_MS = 2_000

/** Runs them while `during` does. Does nothing if the broker supports none. */
export async function withWorkloads(session: Session, during: () => Promise<void>): Promise<void> {
  const all = await workloadsOf(session)
  if (all.length === 0) return
  const running = new Workloads()
  try {
    session.phase('other workloads')
    await session.interruptible(Promise.all(all.map(workload => running.start(workload))))
    await during()
    await session.interruptible(Promise.all(all.map(workload => running.stop(workload, STOP_MS))))
  } finally {
    running.close()
  }
}

/** The verdicts of the workloads that had begun before the crash, by name. */
export async function checkWorkloads(session: Session, skipped: readonly string[]): Promise<Map<string, Verdict>> {
  const {calls, history} = session.timeline
  const hasBegun = (name: string): boolean => calls.some(call => call.workload === name && call.result === 'ok')
  const all = calls.length > 0 ? await workloadsOf(session) : []
  const begun = all.filter(({definition: {name}}) => hasBegun(name) && !skipped.includes(name))
  if (begun.length === 0) return new Map()
  try {
    await session.interruptible(Promise.all(begun.map(workload => workload.finalRead(session.limitMs / 2))))
  } finally {
    for (const workload of begun) workload.close()
  }
  const faults = faultsBefore(session.timeline, 'other workloads')
  const evidence = {...emptyEvidence(), calls, history: [...history.operations], faults}
  return new Map(
    begun.map(({definition}) => [
      definition.name,
      runCheck(checkOf(definition, {mayBeEmpty: true}), evidence, session.options.about, ''),
    ]),
  )
}

async function workloadsOf({cluster, timeline, options, limitMs, ended}: Session): Promise<DefinedWorkload[]> {
  const clients = await cluster.workloadAccess()
  return definedWorkloads('all', clients, {
    replicas: options.about.replicas,
    signal: ended,
    history: new CallHistory(timeline.calls, monotonicMs),
    tag: TOPIC_TAG,
    seed: 0,
    failoverTimeoutMs: limitMs / 2,
    brokers: () => clients.brokers().map(broker => broker.id),
    isHealed: () => cluster.lab.snapshot().nodes.every(node => node.state === 'up'),
    // Failovers would take too long.
    async *eachLeader() {},
  })
}
