import type {Index, NodeId, Term} from '../ids.ts'

/** The known fields of a HardState, and where it was read. */
export interface HardStateSeen {
  term?: Term
  vote?: NodeId
  /** For a vote that chronik cannot map to a node. */
  voteId?: string
  commit?: Index
}

/** How the state of a restarted node compares with its disk. `not exact`: it may have changed since the recovery. */
export interface RecoveryMatch {
  result: 'same' | 'not exact' | 'differs'
  /** The difference, or what was not compared. */
  why?: string
}

/** What a started node has recovered of the metadata group, and what its disk held before the start. */
export interface NodeRecovery {
  recovered?: HardStateSeen
  onDisk?: HardStateSeen & {file: string; at: number}
  /** Present with `recovered` and `onDisk`. */
  match?: RecoveryMatch
  /** The error of the engine's disk reader. */
  diskError?: string
}
