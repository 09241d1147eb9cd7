// What the suite host needs for any lab, whether it runs on a cluster or on a command.
import {writeSync} from 'node:fs'
import {ChronikError, EXIT} from '../base/errors.ts'
import {echoRedactor} from '../base/secrets.ts'
import {parseDuration} from '../base/units.ts'
import type {SearchHost} from '../crash/search.ts'
import {type LabRun, LabStopped} from '../lab/lab-run.ts'
import {messageInPlace} from '../lab/source-location.ts'
import {rerunCommand} from '../report/request.ts'
import type {HostLine} from '../report/run-events.ts'
import {secretsOf} from './redaction.ts'
import type {HostedRun} from './resolved-run.ts'

export type HostEnd = Omit<Extract<HostLine, {say: 'end'}>, 'say'>

/** A finding's lab has its own size, length and commands, and fails for its bug even if that is accepted. */
const SET_BY_LAB = {
  for: undefined,
  strict: undefined,
  nodes: undefined,
  setup: undefined,
  run: undefined,
  check: undefined,
  adapter: undefined,
  commandTimeout: undefined,
  accepted: undefined,
}

export function searchHostOf(run: HostedRun, signal: AbortSignal, context: () => LabRun): Omit<SearchHost, 'known'> {
  const {request, runDir, endsAtWallMs, jobs, shard, failFast, accepted} = run
  return {
    signal,
    runDir,
    forMs: request.for === undefined ? undefined : parseDuration(request.for),
    endsAtWallMs,
    fileSystem: request.fileSystem,
    jobs,
    shard,
    failFast,
    accepted,
    rerun: suite => rerunCommand({...request, suite, ...SET_BY_LAB}),
    redact: echoRedactor(secretsOf(run, process.env)),
    judged: (title, judgement) => context().foundElsewhere(title, judgement),
    note: text => context().note(text),
    time: (name, ms) => context().time(name, ms),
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

/** Synchronous, so that an event is written even if the process exits next. */
export function emit(line: HostLine): void {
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
