import type {NodeId} from '../../base/ids.ts'
import type {Call} from '../evidence.ts'
import type {Period} from './timeline.ts'

type Completed = Pick<Call, 'endedAtMs'>

/** A write of a workload that the broker no longer has. Only a fault between the two calls can permit that. */
export interface LostWrite {
  /** The call that acknowledged it, or else the first that saw it. */
  write: Completed
  /** The last call that saw it, if that is a later one. */
  lastSeenBy?: Pick<Call, 'invokedAtMs'>
  /** The first call that missed it. */
  missedBy: Completed
  /** The topic, queue or bucket, and the partition if it is not 0. Only faults on its replicas count. */
  topic?: string
  partition?: number
  /** It was not a record, but a change of a topic or of the state of a consumer. */
  of?: 'metadata' | 'consumer'
  /** For a workload that moves replicas itself, and accepts a single copy. */
  placements?: readonly Placement[]
}

/** In this period, these nodes may have had the only copies of a topic. */
export interface Placement extends Period {
  nodes: readonly NodeId[]
  /** They had copied all earlier records by this time. */
  copiedByMs: number
}
