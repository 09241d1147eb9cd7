// A failure before and after its diagnosis.
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import type {CallStack} from '../../../base/contracts/source-lines.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import type {Crash} from '../plan/task.ts'
import type {Failure, Scope, Subject} from '../subject.ts'
import type {Timeline} from '../trace/timeline.ts'

/** A failure that has not been diagnosed. */
export interface Suspect extends Failure, Pick<Crash, 'group' | 'key'> {
  subject: Subject
  scope: Scope
  crash: Crash
}

export interface Finding extends Diagnosis, Pick<Suspect, 'subject' | 'scope'> {
  fileSystems: FileSystemModel[]
  /** The failure may come from changes to mapped files that the trace does not show. */
  isUnconfirmed?: boolean
  /** Only optional work has shown the failure. */
  isOptional?: boolean
  /** Only a lone node shows the failure. In the whole cluster, the other nodes repair the damage. */
  isRepaired?: true
  /** The Python or Node.js stacks of the steps that the finding shows. They replace the native stacks of the trace. */
  stacks?: ReadonlyMap<Step, CallStack>
  /** The run with the injected error has failed by itself, before any recovery. */
  isOfErrorRun?: true
  /** Present if the recovery may be at fault: an operation with which it handles the guilty file. */
  recovery?: {timeline: Timeline; step: Step}
  /**
   * The same bug in a shorter workload, or without a crash. The user sees the example. Regression tests and lists of
   * accepted findings refer to the finding itself, because the finding's workload is the same in every run.
   */
  example?: Finding
}

export function shownOf(finding: Finding): Finding {
  return finding.example ?? finding
}
