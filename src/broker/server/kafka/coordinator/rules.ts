import type {Offset} from '../../../../base/ids.ts'
import type {Partition, PartitionRead, PartitionRefusal} from '../../backend.ts'

/** Decisions of the coordinators that a planted bug may replace. */
export interface CoordinatorRules {
  /** Reads the next part of the log for a new coordinator. Undefined abandons the load for good. */
  loads(log: Partition, offset: Offset, maxBytes: number): Promise<PartitionRead | PartitionRefusal | undefined>
  /** Do offsets that a group commits in a transaction wait for its outcome? */
  offsetsWait: boolean
  /** The outcome in a transaction's markers. `again`: some partitions did not get theirs on the first attempt. */
  outcome(committed: boolean, again: boolean): boolean
  /** Is an open transaction aborted when its time is over? `loaded`: it began under an earlier coordinator. */
  expires(loaded: boolean): boolean
}

export const defaultCoordinatorRules: CoordinatorRules = {
  loads: (log, offset, maxBytes) => log.read(offset, maxBytes),
  offsetsWait: true,
  outcome: committed => committed,
  expires: () => true,
}
