// Runs `verify session`: it judges what has happened to a cluster since `cluster up`, and changes nothing in it.

import {join} from 'node:path'
import {UsageError} from '../../base/errors.ts'
import {keepLogs} from '../../cluster/output/kept-logs.ts'
import {type Lab, lab} from '../../lab/api.ts'
import {moveTimeAxisTo, SessionClock} from '../../lab/session/clock.ts'
import {sessionStartOf} from '../../lab/session/files.ts'
import {isNamed} from '../../lab/session/record-names.ts'
import {restartTable} from '../../lab/session/restarts.ts'
import {LabStopped} from '../../lab/step-recorder.ts'
import {endFiles} from '../cluster-host/end-files.ts'
import {copyRunningNodes, needsInspection} from '../cluster-host/leave.ts'
import {LabParts} from '../cluster-host/parts.ts'
import {writePlan} from '../cluster-host/plan-file.ts'
import {clusterReport, endLab} from '../cluster-host/run-lab.ts'
import {openCluster} from '../cluster-host/start.ts'
import {summaryOf} from '../cluster-host/summary.ts'
import {aborted, emit, type HostEnd, isVerdict} from '../hosting.ts'
import type {HostedRun} from '../resolved-run.ts'
import {type Session, SessionSteps} from './steps.ts'

const PROVES = 'The faults so far have lost no acknowledged write, and have broken no invariant of Raft.'

/** It moves the time axis of this process, so it must be called before any time is taken. */
export function openSession({cluster: place}: HostedRun): Session {
  if (!place) throw new UsageError('verify session needs a running cluster.')
  const start = sessionStartOf(place)
  moveTimeAxisTo(start)
  return {place, start, clock: new SessionClock(start)}
}

export async function onSession(
  run: HostedRun,
  session: Session,
  signal: AbortSignal,
  times: Record<string, number>,
): Promise<HostEnd> {
  const sessionLab: Lab = lab({name: run.lab.name, proves: PROVES}, () => steps.run())
  emit({say: 'lab', ...sessionLab.about})
  const opened = await openCluster(run, sessionLab, signal, {}, session.clock.now)
  const parts = new LabParts({run, lab: sessionLab, signal, opened, workloads: [], session: {isOwnValue: isNamed}})
  const steps: SessionSteps = new SessionSteps(parts, session)
  writePlan(parts)
  emit({say: 'cluster', cluster: clusterReport(parts)})
  const error = await runSteps(parts)
  // The regression test of a finding repeats them.
  opened.cluster.actions.push(...steps.replayed.actions)
  const counted = await endLab(parts)
  if (needsInspection(parts, counted.loss)) {
    if (steps.hasUserLines && !run.keepAlways) copyOutput(parts)
    else copyRunningNodes(parts)
  }
  opened.client.close()
  const writeError = endFiles(parts, () => writePlan(parts))
  const table = restartTable(steps.replayed.restarts, opened.contract.metadataGroup)
  return {...summaryOf(parts, {times, error: error ?? writeError, counted, left: {stopped: 0}}), table}
}

/** Without the disks, because a report is made to be shared, and the user's lines may be secrets. */
function copyOutput({run, opened: {cluster}}: LabParts): void {
  const nodes = [...cluster.logFiles].map(([id, logFile]) => ({id, logFile}))
  try {
    keepLogs(join(run.runDir, 'nodes'), nodes)
  } catch {
    // A full disk must not cost the verdict.
  }
}

/** Returns the error that has ended the steps, unless a verdict says all about it. */
async function runSteps(parts: LabParts): Promise<unknown> {
  const {context, lab, signal} = parts
  try {
    await Promise.race([lab.run(context), aborted(signal)])
    return undefined
  } catch (thrown) {
    parts.hasEndedEarly = true
    if (!signal.aborted) context.failed(thrown)
    return thrown instanceof LabStopped || isVerdict(thrown) ? undefined : thrown
  }
}
