// The workloads, in the traced run and after each recovery.

import {WORKLOAD_NAMES} from '../../../../base/contracts/workload-names.ts'
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import {formatDuration} from '../../../../base/units.ts'
import {runCheck} from '../../../../checks/check.ts'
import type {Verdict} from '../../../../checks/verdict.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import {definedWorkloads} from '../../../../lab/workloads.ts'
import {CallHistory} from '../../../../workloads/calls/call-history.ts'
import type {DefinedWorkload} from '../../../../workloads/calls/defined-workload.ts'
import {checkOf} from '../../../../workloads/calls/workload-check.ts'
import {Workloads} from '../../../../workloads/workload.ts'
import {evidenceWith, faultsBefore} from './crash-faults.ts'
import {afterFinalRead, retryMsOf} from './final-read-limit.ts'
import {placementsOf} from './one-replica.ts'
import {type Session, Violated} from './session.ts'

const STOP_MS = 2_000
const DEFAULT_TRACED_CALLS = 600
const POLL_MS = 20

/** Runs one workload, in a phase that has its name. */
export async function runWorkload(session: Session, name: string): Promise<void> {
  const workloads = (await workloadsOf(session)).filter(({definition}) => definition.name === name)
  if (workloads.length === 0) return
  session.phase(name)
  await whileRunning(session, workloads, awaitCalls => awaitCalls(tracedCallsOf(workloads)))
}

/** The successful calls that a trace of these workloads has together. */
export function tracedCallsOf(workloads: readonly DefinedWorkload[]): number {
  return workloads.reduce((sum, {definition}) => sum + (definition.tracedCalls ?? DEFAULT_TRACED_CALLS), 0)
}

/** Sets up these workloads, runs them until `work` has ended, and stops them. `work` can wait for their calls. */
export async function whileRunning(
  session: Session,
  workloads: readonly DefinedWorkload[],
  work: (awaitCalls: (count: number) => Promise<void>) => Promise<void>,
): Promise<void> {
  const running = new Workloads()
  try {
    await session.interruptible(Promise.all(workloads.map(workload => running.start(workload))))
    await session.skipper.withoutSkipping(() =>
      work(count => session.interruptible(awaitSuccesses(session, running, count))),
    )
    await session.interruptible(Promise.all(workloads.map(workload => running.stop(workload, STOP_MS))))
  } finally {
    running.close()
    // An interrupted set-up has clients too.
    for (const workload of workloads) workload.close()
  }
}

/**
 * Waits until so many more calls have succeeded, or the workloads have no more to make. A slow program thus gets the
 * same trace as a quick one. The clock only detects a program that has stalled, which leaves no usable trace.
 */
async function awaitSuccesses(session: Session, running: Workloads, count: number): Promise<void> {
  const {timeline, ended, limitMs} = session
  const firstCall = timeline.calls.length
  const successes = (): number => timeline.calls.slice(firstCall).filter(call => call.result === 'ok').length
  const isOver = (): boolean => ended.aborted || running.haveEnded
  for (let known = 0; known < count && !isOver(); known = successes()) {
    const hasProgress = (): boolean => isOver() || successes() > known
    if (await timeoutClock.until(hasProgress, {withinMs: limitMs, everyMs: POLL_MS})) continue
    const error = timeline.calls.slice(firstCall).findLast(call => call.error)?.error
    const stall = `after ${known} of ${count} calls of a workload, none succeeds for ${formatDuration(limitMs)}`
    throw new Violated('unavailable', error ? `${stall}: ${error}` : stall)
  }
}

/** The verdicts of the workloads that had begun before the crash, by name. */
export async function checkWorkloads(session: Session, skipped: readonly string[]): Promise<Map<string, Verdict>> {
  const {calls, history} = session.timeline
  const hasBegun = (name: string): boolean => calls.some(call => call.workload === name && call.result === 'ok')
  if (calls.length === 0) return new Map()
  const retryMs = Math.max(...Array.from(new Set(calls.map(call => call.workload)), name => retryMsOf(session, name)))
  const all = await workloadsOf(session, retryMs)
  const begun = all.filter(({definition: {name}}) => hasBegun(name) && !skipped.includes(name))
  if (begun.length === 0) return new Map()
  const clusterMs = (): number => monotonicMs() + session.cluster.clock.skippedMs()
  const beganMs = clusterMs()
  try {
    const reads = Promise.all(begun.map(workload => workload.finalRead(session.limitMs / 2)))
    await session.skipper.during(session.interruptible(reads))
  } finally {
    for (const workload of begun) workload.close()
  }
  const read = {retryMs, tookMs: clusterMs() - beganMs}
  const faults = faultsBefore(session.timeline, 'other workloads')
  const readings = await placementsOf(session)
  const evidence = evidenceWith({readings, calls, history: [...history.operations], faults})
  return new Map(
    begun.map(({definition}) => {
      const verdict = runCheck(checkOf(definition, {mayBeEmpty: true}), evidence, session.options.about, '')
      return [definition.name, afterFinalRead(session, definition.name, verdict, read)]
    }),
  )
}

/** The built-in workloads that the engine supports, and the user's. */
export async function workloadsOf(session: Session, retryMs = session.limitMs): Promise<DefinedWorkload[]> {
  const {cluster, timeline, options, ended} = session
  const clients = await cluster.workloadAccess()
  return definedWorkloads([...WORKLOAD_NAMES, ...options.workloads], clients, {
    replicas: options.about.replicas,
    signal: ended,
    history: new CallHistory(timeline.calls, monotonicMs),
    tag: timeline.tag,
    seed: 0,
    failoverTimeoutMs: retryMs / 2,
    brokers: () => clients.brokers().map(broker => broker.id),
    isHealed: () => cluster.lab.snapshot().nodes.every(node => node.state === 'up'),
    // Failovers would take too long.
    async *eachLeader() {},
  })
}
