// The three levels at which something is checked: a task of the plan, an injected error, and one crash state. Each
// shortcut wraps one of these interfaces.

import type {Ending} from '../../../base/contracts/work.ts'
import type {Crash, Task, TaskGroup} from '../plan/task.ts'
import type {CheckOptions, CheckOutcome} from '../subject.ts'
import type {CrashState, Injection, Timeline} from '../trace/timeline.ts'

export interface TaskCheck {
  readonly activity: 'check' | 'screen'
  /** Returns undefined if the task is optional, and this check has nothing to say about it. */
  run(group: TaskGroup, task: Task, isRequired: boolean): Promise<Ending | undefined>
}

/** The group of an error's task, and the key of its item in the ledger if it is required. */
export interface OfGroup {
  group: TaskGroup
  key?: string
}

export interface ErrorCheck {
  run(injection: Injection, purpose: OfGroup): Promise<Ending>
}

export interface CheckRequest extends Omit<CheckOptions, 'wantsTrace'> {
  /** The crash that has left the state. It is absent in a diagnosis. */
  crash?: Crash
  /** Says which second crashes a recovery adds. If it adds any, a pass has the trace of that recovery. */
  secondCrashesOf?(recovery: Timeline): 'required' | 'optional' | undefined
}

/** Starts the program from a state, and checks what it has recovered. */
export type CheckState = (state: CrashState, request: CheckRequest) => Promise<CheckOutcome>
