// Runs a lab on a cluster: a temporary one, or an existing one that the user has named.

import type {Lab} from '../../lab/api.ts'
import {loadTracedWorkloads} from '../../search/crash/subjects/cluster/cluster-search.ts'
import {emit, type HostEnd} from '../hosting.ts'
import type {HostedRun} from '../resolved-run.ts'
import {endFiles} from './end-files.ts'
import {leaveCluster} from './leave.ts'
import {LabParts} from './parts.ts'
import {writePlan} from './plan-file.ts'
import {endLab, runLab} from './run-lab.ts'
import {openCluster} from './start.ts'
import {summaryOf} from './summary.ts'

/** It enters its durations into `times` as they are known, so that the caller has them even after an error. */
export async function onCluster(
  run: HostedRun,
  lab: Lab,
  signal: AbortSignal,
  times: Record<string, number>,
): Promise<HostEnd> {
  const workloads = await loadTracedWorkloads(run.request.workload)
  const opened = await openCluster(run, lab, signal, times)
  const parts = new LabParts({run, lab, signal, opened, workloads})
  const error = await runLab(parts)
  emit({say: 'progress', text: run.cluster ? 'restoring the cluster' : 'stopping the cluster'})
  const counted = await endLab(parts)
  const left = await leaveCluster(parts, counted.loss)
  const writeError = endFiles(parts, () => writePlan(parts))
  Object.assign(times, parts.context.times)
  return summaryOf(parts, {times, error: error ?? writeError, counted, left})
}
