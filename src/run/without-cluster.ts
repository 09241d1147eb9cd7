// Runs a lab or a search for which the suite host starts no cluster.

import {SeededRandom} from '../base/random.ts'
import type {Lab} from '../lab/api.ts'
import {ApiGuard} from '../lab/api-guard.ts'
import {LabWithoutCluster, type LabWithoutClusterOptions} from '../lab/lab-without-cluster.ts'
import {LabStopped, type StepRecorder, type StepRecorderOptions} from '../lab/step-recorder.ts'
import {aborted, emit, errorOf, type HostEnd, isVerdict, now} from './hosting.ts'
import type {HostedRun} from './resolved-run.ts'

export function recorderOptionsOf(run: HostedRun, lab: Lab, signal: AbortSignal): StepRecorderOptions {
  return {title: lab.about.name, again: '', failFast: run.failFast ?? false, signal, now, emit}
}

export function contextWithoutCluster(
  run: HostedRun,
  lab: Lab,
  signal: AbortSignal,
  parts: Pick<LabWithoutClusterOptions, 'reason' | 'crashStates' | 'restarts'>,
): LabWithoutCluster {
  const seed = new SeededRandom(run.request.seed).u32()
  return new LabWithoutCluster({...recorderOptionsOf(run, lab, signal), seed, ...parts})
}

/** Runs a lab's code, with its calls validated. An interruption does not wait for that code. */
export async function runGuarded(lab: Lab, context: LabWithoutCluster): Promise<void> {
  const guard = new ApiGuard()
  await Promise.race([lab.run(guard.guard(context)), aborted(context.signal)])
  context.notAwaited(guard.notAwaited())
}

/** Runs `work`, which adds its steps to `recorder`, and returns the last event. `close` removes what it has started. */
export async function runWithoutCluster(
  recorder: StepRecorder,
  work: () => Promise<void>,
  close: () => Promise<void>,
): Promise<HostEnd> {
  const {signal} = recorder
  let error: unknown
  try {
    await work()
  } catch (thrown) {
    if (!signal.aborted) recorder.failed(thrown)
    error = signal.aborted || thrown instanceof LabStopped || isVerdict(thrown) ? undefined : thrown
  }
  await close()
  recorder.close()
  return {
    times: recorder.times,
    table: [],
    interrupted: signal.aborted,
    stopped: 0,
    error: error === undefined ? undefined : errorOf(error),
  }
}
