// Recognises the bugs that docs/findings.md lists. That marks a finding, and never changes its verdict.
import type {KnownFinding} from '../../../base/contracts/crash-search.ts'
import {pathMatcher} from '../../../disk/tracer/sites.ts'
import {firstRunOf} from '../diagnosis/same-faults.ts'
import type {Timeline} from '../trace/timeline.ts'
import type {Finding} from './finding.ts'

export function knownAs(
  {state, culprit, violation}: Finding,
  table: readonly KnownFinding[],
): KnownFinding | undefined {
  const matches = ({causes, file, during, workload, anomalies}: KnownFinding): boolean =>
    (!causes || causes.includes(culprit?.cause ?? '')) &&
    (!file || (culprit !== undefined && pathMatcher(file)(culprit.step.operation))) &&
    (!during || (culprit !== undefined && state.timeline.phaseOf(culprit.step) === during)) &&
    (!workload || workload === violation.workload) &&
    (!anomalies || violation.anomalies?.every(kind => anomalies.includes(kind)) === true)
  return table.find(known => matches(known) && writes(firstRunOf(state.timeline), known.programWrites))
}

function writes({disks}: Timeline, pattern: string): boolean {
  const matches = pathMatcher(pattern)
  return [...disks.values()].some(({steps}) => steps.some(({operation}) => matches(operation)))
}
