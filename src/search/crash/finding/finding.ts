// A failure before and after its diagnosis.
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import type {CallStack} from '../../../base/contracts/source-lines.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import type {Crash, Purpose} from '../plan/task.ts'
import type {Failure, Scope, Subject} from '../subject.ts'
import type {Timeline} from '../trace/timeline.ts'

/** A failure that has not been diagnosed. */
export interface Suspect extends Failure, Purpose {
  subject: Subject
  scope: Scope
  crash: Crash
}

export interface Finding extends Diagnosis, Pick<Suspect, 'subject' | 'scope'> {
  fileSystems: FileSystemModel[]
  /** It may come from changes to mapped files that the trace does not show. */
  isUnconfirmed?: boolean
  /** Only optional work has shown it. */
  isOptional?: boolean
  /** Only a lone node shows it. */
  isRepaired?: true
  /** The stacks of Python and Node.js for the steps that it shows. They take the place of those in the trace. */
  stacks?: ReadonlyMap<Step, CallStack>
  /** The run with the injected error has failed by itself, before any recovery. */
  isOfErrorRun?: true
  /** If the recovery is at fault: its first operation on the guilty file. */
  recovery?: {timeline: Timeline; step: Step}
  /**
   * The same bug in a shorter workload, or without a crash. The user sees this one. Regression tests and lists of
   * accepted findings refer to the finding itself, because its workload is the same in every run.
   */
  example?: Finding
}

export function shownOf(finding: Finding): Finding {
  return finding.example ?? finding
}
