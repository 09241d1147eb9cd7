// The failures of a run as `explore` counts them.
import {describeCpuShare} from '../../base/units.ts'
import {mayBeSlowness} from '../../checks/timeouts.ts'
import {incidentStepId} from '../../lab/schedule/model.ts'
import {
  type Failure,
  type FailureGroup,
  failuresOf,
  groupFailures,
  isNoRecovery,
  isSevere,
  workloadOf,
} from '../../report/failure-groups.ts'
import {headlineOf} from '../../report/headline.ts'
import type {Report} from '../../report/report.ts'
import {shortened} from './describe.ts'

/** Without the timeouts that a busy machine explains. The wait for a recovery has measured that for itself. */
export function failuresOfRun(report: Report): Failure[] {
  const wasBusy = describeCpuShare(report.tookMs, report.machine.withheldMs ?? 0) !== undefined
  return failuresOf(report.steps).filter(({anomaly}) => !wasBusy || !mayBeSlowness(anomaly) || isNoRecovery(anomaly))
}

/**
 * The groups that may become findings. A frequent failure must not hide a rare timeout, so the timeouts of a group are
 * also one of their own, unless they follow a loss or rapid faults.
 */
export function candidatesIn(failures: readonly Failure[]): FailureGroup[] {
  return groupFailures(failures).flatMap((group): FailureGroup[] => {
    const [first] = group
    const [timeout, ...others] = group.filter(({anomaly}) => anomaly.harm === 'timeout')
    const isApart = timeout && timeout !== first && !isSevere(first) && first.under !== 'rapid faults'
    return isApart ? [group, [timeout, ...others]] : [group]
  })
}

/** Such a group counts only if a second run has it too. */
export function needsRepetition(group: FailureGroup): boolean {
  return group.every(({anomaly}) => mayBeSlowness(anomaly))
}

/** The incident after which it was seen, from 0. Undefined: only at the end of the run. */
export function incidentOf({step}: Failure, {steps}: Report): number | undefined {
  return [...steps.keys()].find(incident => incidentStepId(incident) === step.id)
}

export function describeFailure(failure: Failure): string {
  const workload = workloadOf(failure)
  return workload === undefined
    ? shortened(headlineOf(failure.verdict))
    : `${workload}: ${shortened(failure.anomaly.text)}`
}
