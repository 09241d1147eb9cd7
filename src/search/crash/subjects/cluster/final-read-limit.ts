// A workload's final read waits for what it misses. That wait is shortened where a miss is expected.

import type {Verdict} from '../../../../checks/verdict.ts'
import {firstCrashOf} from '../../trace/timeline.ts'
import type {Session} from './session.ts'

/** A miss is expected after a power loss without fsyncs, and in a workload that has failed with its whole time. */
export function retryMsOf(
  {cluster: {timeouts}, timeline: {origin}, options, limitMs}: Session,
  workload: string,
): number {
  const hasLostPower = [origin, origin && firstCrashOf(origin)].some(crash => crash?.losses.size)
  const isExpected = (hasLostPower && options.about.promise?.unsynced) || timeouts.hasExpired(workload)
  if (!options.usesShortTimeout || !isExpected) return limitMs
  return Math.max(timeouts.shortMs(`final read of ${workload}`, limitMs), timeouts.shortMs('request', limitMs))
}

/** A new kind of failure is unknown if a shortened wait may have caused it. The search then checks the state again. */
export function afterFinalRead(
  {cluster: {timeouts}, limitMs}: Session,
  workload: string,
  verdict: Verdict,
  {retryMs, tookMs}: {retryMs: number; tookMs: number},
): Verdict {
  // The shortest wait of a final read is one failover timeout.
  const mayHaveExpired = tookMs >= retryMs / 2
  if (verdict.result === 'pass') timeouts.succeeded(`final read of ${workload}`, tookMs)
  if (verdict.result !== 'fail' || !mayHaveExpired) return verdict
  const failures = [workload, ...(verdict.anomalies ?? []).map(({kind}) => `${workload}: ${kind}`)]
  if (retryMs === limitMs) for (const failure of failures) timeouts.expired(failure)
  if (failures.every(failure => timeouts.hasExpired(failure))) return verdict
  return {...verdict, result: 'unknown', reason: 'unreadable', because: `${verdict.seen}, after a shortened final read`}
}
