// The evidence for Raft's rules: what each write has changed on the disks of a Raft group.
import type {GroupName, Index, NodeId, Term} from '../../base/ids.ts'
import type {TermRun} from '../../base/term-runs.ts'

/** An index and a term identify an entry. */
export interface EntryId {
  index: Index
  term: Term
}

/** What a replica would recover from its disk after a kill. */
export interface StoredState {
  term: Term
  /** 0: none. `UNNAMED_VOTE`: it may be for any node. */
  vote: NodeId
  /** The terms of the newest entries. Nothing is known about the entries before them. */
  runs: TermRun[]
  /** The last index that a snapshot covers, or 0. */
  snapshot: Index
}

/** A file operation that has changed a replica's stored state. */
export interface LogWrite extends Omit<StoredState, 'runs'> {
  node: NodeId
  /** When it had completed. Nothing that depends on it can have happened earlier. */
  atMs: number
  /** It removed the entries from this index on. */
  removesFrom?: Index
  /** The log begins anew, as after a snapshot. */
  replacesLog?: true
  adds?: TermRun[]
  /** It is the first change since the node was started. */
  isAfterStart?: true
  /** The id of its call stack. */
  stack?: string
}

/** A client's write that was acknowledged, with the entries that hold its value. */
export interface Acknowledgement {
  atMs: number
  /** Absent: the client chose the node. */
  node?: NodeId
  /** Its number among the evidence's `calls`, or else in its `history`. */
  call?: number
  operation?: number
  /** `put a = 1` */
  request: string
  /** A retry may have several. */
  entries: EntryId[]
}

/** A period in which every change of every voter's stored state is known. The voters stay the same. */
export interface LogRecording {
  group: GroupName
  fromMs: number
  toMs: number
  /** The state of each voter at the beginning. Empty if the voters could not be followed; the period is then empty. */
  first: Array<StoredState & {node: NodeId}>
  /** Those of each node are in the order of their times. */
  writes: LogWrite[]
  /** Those that were sent and acknowledged within the period. */
  acknowledgements: Acknowledgement[]
  /** The time of the faults after `toMs`, whose writes were not read. */
  unreadMs: number
  /** It is empty because of the faults themselves, such as a power loss or a change of the voters. */
  isDiscarded?: true
}
