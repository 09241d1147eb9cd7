// Runs a lab for which the suite host starts no cluster.
import {ChronikError, EXIT} from '../base/errors.ts'
import {SeededRandom} from '../base/random.ts'
import {EvidenceBook} from '../evidence/evidence-book.ts'
import {timeoutClock} from '../io/node/timeout-clock.ts'
import type {Lab, LabContext} from '../lab/api.ts'
import {ApiGuard} from '../lab/api-guard.ts'
import {LabRun, LabStopped} from '../lab/lab-run.ts'
import {aborted, emit, errorOf, type HostEnd, isVerdict} from './hosting.ts'
import type {HostedRun} from './resolved-run.ts'

/** `why` completes "this lab …". */
export function contextWithoutCluster(
  run: HostedRun,
  lab: Lab,
  signal: AbortSignal,
  why: string,
  {crashStates, restarts}: Partial<Pick<LabContext, 'crashStates' | 'restarts'>>,
): LabRun {
  const absent = <Part extends object>(name: string): Part =>
    new Proxy({} as Part, {
      get() {
        throw new ChronikError('CHRONIK_LAB', EXIT.usage, `${name} needs a cluster, and this lab ${why}`)
      },
    })
  return new LabRun({
    cluster: absent('cluster'),
    app: absent('app'),
    load: absent('load'),
    logs: absent('logs'),
    topics: absent('topics'),
    conformance: absent('conformance'),
    lateRequests: absent('lateRequests'),
    crashStates: crashStates ?? absent('crashStates'),
    restarts,
    seed: new SeededRandom(run.request.seed).u32(),
    signal,
    book: new EvidenceBook(() => timeoutClock.now()),
    about: () => ({nodes: [], quorum: 0, replicas: 1, leaderWithinMs: 0, losesUnsynced: true}),
    again: '',
    title: lab.about.name,
    failFast: run.failFast ?? false,
    emit,
  })
}

/** `close` removes what the lab has started. */
export async function runWithoutCluster(
  lab: Lab,
  context: LabRun,
  signal: AbortSignal,
  close: () => Promise<void>,
): Promise<HostEnd> {
  let error: unknown
  try {
    const guard = new ApiGuard()
    await Promise.race([lab.run(guard.guard(context)), aborted(signal)])
    context.notAwaited(guard.notAwaited())
  } catch (thrown) {
    if (!signal.aborted) context.failed(thrown)
    error = signal.aborted || thrown instanceof LabStopped || isVerdict(thrown) ? undefined : thrown
  }
  await close()
  context.close()
  return {
    times: context.times,
    withheldMs: Math.round(timeoutClock.withheldMs),
    table: [],
    interrupted: signal.aborted,
    stopped: 0,
    error: error === undefined ? undefined : errorOf(error),
  }
}
