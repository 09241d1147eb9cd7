// Finds the operation with which a recovery that fails handles the guilty file. Its stack shows the recovery's code.
import type {Step} from '../../../disk/power-loss/states/step.ts'
import type {Finding} from '../finding/finding.ts'
import {errorsAt} from '../plan/injections.ts'

/** Without a cause, the fault may be on either side. */
function mayBeFaultOfRecovery({cause, isOfErrorRun}: Finding): boolean {
  return cause ? cause.fault !== undefined : !isOfErrorRun
}

/** Returns the finding unchanged if its fault is the writer's, or if no operation of the recovery is related. */
export async function withRecoveryOperation(finding: Finding): Promise<Finding> {
  const {culprit, state, subject, violation} = finding
  if (!culprit || !mayBeFaultOfRecovery(finding) || !subject.traceRecovery) return finding
  const timeline = await subject.traceRecovery(state)
  const {inode, operation} = culprit.step
  const name = operation.to || operation.path
  // The next ordinary write says nothing about the code of the recovery.
  const isOfRecovery = (one: Step): boolean => timeline.phaseOf(one) === timeline.phases[0].name
  const hasName = (one: Step): boolean => one.operation.path === name || one.operation.to === name
  const change = timeline.ownSteps(state.node).find(one => isOfRecovery(one) && (one.inode === inode || hasName(one)))
  if (change) return {...finding, recovery: {timeline, step: change}}
  const reads = timeline.disk(state.node).reads.filter(isOfRecovery)
  // A recovery that gives up has usually just read what it refuses.
  const read = reads.findLast(hasName) ?? (violation.harm === 'exit' ? reads.at(-1) : undefined)
  // The tracer records the stack of a read only if it fails that read, so the recovery is repeated with an error.
  const [error] = read ? errorsAt(timeline, {node: state.node, step: read}) : []
  const replay = error && (await subject.replay(error))
  if (!replay || !('timeline' in replay) || !replay.timeline.failedStep) return finding
  return {...finding, recovery: {timeline: replay.timeline, step: replay.timeline.failedStep.step}}
}
