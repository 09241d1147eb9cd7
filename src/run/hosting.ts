// What the suite host needs for any lab, whether it runs on a cluster or on a command.
import {writeSync} from 'node:fs'
import type {CrashProgram} from '../base/contracts/crash-search.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import {parseDuration} from '../base/units.ts'
import {readListedSecrets} from '../cluster/supervisor/files/secrets-file.ts'
import {testCommand} from '../lab/request.ts'
import type {HostLine} from '../lab/run-events.ts'
import {messageInPlace} from '../lab/source-location.ts'
import {LabStopped, type StepRecorder} from '../lab/step-recorder.ts'
import type {SearchHost} from '../search/crash/search.ts'
import {acceptedOf} from './accepted-program.ts'
import type {HostedRun} from './resolved-run.ts'
import type {SecretsLine} from './run-secrets.ts'

export type HostEnd = Omit<Extract<HostLine, {say: 'end'}>, 'say'>

/** The time axis of a run: milliseconds since its host started. Limits are measured with `timeoutClock`. */
export function now(): number {
  return performance.now()
}

/** When a run with a time limit has to end. For the crash search, `--for` counts from the start of the run. */
export function endOfRun({endsAtWallMs, lab, request, startedWallMs}: HostedRun): number | undefined {
  if (endsAtWallMs !== undefined || !lab.isCrashSearch || request.for === undefined) return endsAtWallMs
  return startedWallMs + parseDuration(request.for)
}

/** Connects a search to its run. `recorder` is a function, because a lab's context is built after its search. */
export function searchHostOf(
  run: HostedRun,
  signal: AbortSignal,
  recorder: () => StepRecorder,
  command?: CrashProgram,
): SearchHost {
  const {request, runDir, jobs, shard, failFast, passedSearches} = run
  return {
    signal,
    runDir,
    forMs: request.for === undefined ? undefined : parseDuration(request.for),
    endsAtWallMs: endOfRun(run),
    optionalEndsAtWallMs: run.optionalEndsAtWallMs,
    fileSystem: request.fileSystem,
    allowsDataLoss: request.allowDataLoss,
    sameFileSystem: request.sameFileSystem,
    noShortcuts: request.noShortcuts,
    jobs,
    shard,
    failFast,
    accepted: acceptedOf(run, command),
    passedSearches,
    rerun: suite => testCommand(suite, request, request.seed),
    judged: (...verdict) => recorder().foundElsewhere(...verdict),
    show: (...verdict) => recorder().show(...verdict),
    note: text => recorder().note(text),
    time: (name, ms) => recorder().time(name, ms),
    emit,
  }
}

/** The lab's own failure is already a verdict; only what is no verdict ends the run with an error. */
export function isVerdict(thrown: unknown): boolean {
  const codes = ['CHRONIK_NOT_SEEN', 'CHRONIK_LAB', 'CHRONIK_LOAD_NOT_BEGUN', 'CHRONIK_UNUSABLE']
  return thrown instanceof ChronikError && codes.includes(thrown.code)
}

export function aborted(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => {
    const stop = (): void => reject(new LabStopped('interrupted'))
    if (signal.aborted) stop()
    else signal.addEventListener('abort', stop, {once: true})
  })
}

export function errorOf(thrown: unknown): {code: string; message: string; exitCode: number; next?: string} {
  if (thrown instanceof ChronikError) return thrown.toShape()
  return {code: 'CHRONIK_LAB_FAILED', message: messageInPlace(thrown), exitCode: EXIT.unknown}
}

/** Writes an event. It is synchronous, so that the event is written even if the process exits next. */
export function emit(line: HostLine | SecretsLine): void {
  // The secrets that the event may have are sent before it.
  if (line.say !== 'secrets') readListedSecrets()
  const bytes = Buffer.from(`${JSON.stringify(line)}\n`)
  for (let at = 0; at < bytes.length; ) {
    try {
      at += writeSync(3, bytes, at)
    } catch (error) {
      const {code} = error as NodeJS.ErrnoException
      if (code === 'EAGAIN') continue
      if (code === 'EPIPE' || code === 'EBADF') return
      throw error
    }
  }
}
