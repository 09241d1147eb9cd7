// The built-in workloads, in the traced run and after each recovery.
import {TOPIC_TAG} from '../../crash/trace/sites.ts'
import {monotonicMs} from '../../io/node/file-trace/records.ts'
import {runCheck} from '../../judge/check.ts'
import {type About, emptyEvidence} from '../../judge/evidence.ts'
import {CallHistory} from '../../workload/calls/call-history.ts'
import type {DefinedWorkload} from '../../workload/calls/defined-workload.ts'
import {checkOf} from '../../workload/calls/workload-check.ts'
import {Workloads} from '../../workload/workload.ts'
import {definedWorkloads} from '../workloads.ts'
import {Harm, type Session} from './session.ts'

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

/** Checks the workloads that had begun before the crash. */
export async function checkWorkloads(session: Session, about: About): Promise<void> {
  const {calls, history} = session.timeline
  if (calls.length === 0) return
  const all = await workloadsOf(session)
  const begun = all.filter(({definition}) => calls.some(call => call.workload === definition.name))
  await Promise.all(begun.map(workload => workload.finalRead(session.limitMs / 2)))
  const evidence = {...emptyEvidence(), calls, history: [...history.operations]}
  for (const {definition} of begun) {
    const {result, seen, nodes} = runCheck(checkOf(definition), evidence, {...about, faultsUnrecorded: true}, '')
    const kind = calls.some(call => call.unavailableMs !== undefined) ? 'timeout' : 'wrong data'
    if (result === 'fail') throw new Harm(kind, `${definition.name}: ${seen}`, {nodes})
  }
}

async function workloadsOf({cluster, timeline, options, limitMs}: Session): Promise<DefinedWorkload[]> {
  const clients = await cluster.workloadAccess()
  return definedWorkloads('all', clients, {
    ...options,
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
