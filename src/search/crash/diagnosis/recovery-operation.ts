// Finds the operation with which a recovery that fails handles the guilty file. Its stack shows the recovery's code.
import type {Finding} from '../finding/finding.ts'

/** Without a cause, the fault may be on either side. */
function mayBeFaultOfRecovery({cause, isOfErrorRun}: Finding): boolean {
  return cause ? cause.fault !== undefined : !isOfErrorRun
}

/** Returns the finding unchanged if its fault is the writer's, or if the recovery makes no operation on that file. */
export async function withRecoveryOperation(finding: Finding): Promise<Finding> {
  const {culprit, state, subject} = finding
  if (!culprit || !mayBeFaultOfRecovery(finding) || !subject.traceRecovery) return finding
  const timeline = await subject.traceRecovery(state)
  const {inode, operation} = culprit.step
  const name = operation.to || operation.path
  // A recovery that only reads the file leaves no trace. Its next ordinary write says nothing about its code.
  const step = timeline
    .ownSteps(state.node)
    .filter(one => timeline.phaseOf(one) === timeline.phases[0].name)
    .find(one => one.inode === inode || one.operation.path === name || one.operation.to === name)
  return step ? {...finding, recovery: {timeline, step}} : finding
}
