import type {NodeId} from '../ids.ts'
import type {OperationAtCrash} from './crash-search.ts'

/** `index` counts back from the kill: -1 is the last operation. `unsynced`: by the rules of POSIX. */
export type OperationAtKill = Omit<OperationAtCrash, 'outcome' | 'isCause'> & {
  outcome: 'durable' | 'unsynced' | 'failed'
}

/** The last file operations of a process that a lab has killed. */
export interface KillTrace {
  node: NodeId
  fault: 'kill' | 'power loss'
  /** The number of the lab's step. Absent: it happened outside of steps. */
  step?: number
  operations: OperationAtKill[]
}
