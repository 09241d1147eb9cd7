// The suite host: loads one lab, and chooses what it runs on.
import {UsageError} from '../base/errors.ts'
import {everyRealMs} from '../base/io/node/real-time.ts'
import {skippedMs, whyRealTime} from '../base/io/node/shared-clock.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import type {Lab} from '../lab/api.ts'
import {onCluster} from './cluster-host/host.ts'
import {reportTooFewNodes, whyTooSmall} from './cluster-host/size.ts'
import {commandOf, onCommand, searchCommand} from './command-host.ts'
import {emit, errorOf, type HostEnd} from './hosting.ts'
import {loadLab} from './load-lab.ts'
import {type HostedRun, withSeed} from './resolved-run.ts'
import {onOwnServers} from './restart-host.ts'
import {onSession, openSession} from './session/host.ts'
import {withBrokerSettings} from './temporary-cluster.ts'

const TIMES_REPORT_MS = 1_000

/** Runs one lab to its end, and writes its events to file descriptor 3. Never rejects. */
export async function runSuite(run: HostedRun, signal: AbortSignal): Promise<void> {
  const stopReporting = everyRealMs(TIMES_REPORT_MS, reportTimes)
  const times: Record<string, number> = {}
  let end: HostEnd
  try {
    const session = run.lab.isSession && openSession(run)
    timeoutClock.record()
    end = session ? await onSession(run, session, signal, times) : await runLabFile(run, signal, times)
  } catch (thrown) {
    end = {...emptyEnd(times), error: errorOf(thrown)}
  }
  stopReporting()
  reportTimes()
  emit({say: 'end', ...end, interrupted: end.interrupted || signal.aborted})
}

async function runLabFile(run: HostedRun, signal: AbortSignal, times: Record<string, number>): Promise<HostEnd> {
  const lab = await loadLab(run.lab.path)
  const seed = run.isSeedDrawn ? lab.about.seed : undefined
  emit({say: 'lab', ...lab.about, seed})
  requireSuitableFlags(run, lab)
  return onSuitableHost(await withBrokerSettings(withSeed(run, seed), lab), lab, signal, times)
}

function reportTimes(): void {
  const withheldMs = Math.round(timeoutClock.withheldMs)
  emit({say: 'clock', withheldMs, skippedMs: Math.round(skippedMs()), whyRealTime: whyRealTime()})
}

function requireSuitableFlags(run: HostedRun, {about}: Lab): void {
  if (run.cluster && about.damages)
    throw new UsageError(`${about.name} damages files, so it needs a temporary cluster: omit -c`)
  if (run.request.brief && !about.hasBriefForm) throw new UsageError(`${about.name} has no brief form: omit --brief`)
}

async function onSuitableHost(
  run: HostedRun,
  lab: Lab,
  signal: AbortSignal,
  times: Record<string, number>,
): Promise<HostEnd> {
  const command = commandOf(run, lab)
  if (command && run.lab.isCrashSearch) return searchCommand(run, lab, command, signal)
  if (command) return onCommand(run, lab, command, signal)
  if (lab.about.needs?.includes('generated-calls') && !run.cluster) return onOwnServers(run, lab, signal)
  const tooSmall = await whyTooSmall(run, lab)
  if (!tooSmall) return onCluster(run, lab, signal, times)
  reportTooFewNodes(lab.about.name, tooSmall)
  return emptyEnd(times)
}

/** The end of a run that has no results of its lab. */
function emptyEnd(times: Record<string, number>): HostEnd {
  return {times, table: [], interrupted: false, stopped: 0}
}
