// A failure before and after its diagnosis.
import type {FileSystemModel} from '../../contracts/power-loss.ts'
import type {CallStack} from '../../contracts/source-lines.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import type {Step} from '../model/step.ts'
import type {Crash, Purpose} from '../plan/task.ts'
import type {Failure, Scope, Subject} from '../subject.ts'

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
  /** Only a lone node shows it. */
  isRepaired?: true
  /** The stacks of Python and Node.js for the steps that it shows. They take the place of those in the trace. */
  stacks?: ReadonlyMap<Step, CallStack>
}
