import type {Index} from '../../../base/ids.ts'
import type {Entry} from '../../../protocol/wal/eraftpb.ts'
import type {SegmentState} from '../../../protocol/wal/sidecar.ts'

/** What a group replicates: a deterministic state machine, which applies the committed entries. */
export interface StateMachine {
  /** Applies committed entries, in order and each one once. The result must depend on the entries alone. */
  apply(entries: readonly Entry[]): void
  /** Called after each turn of the group: role, term, synced or acknowledged indexes may have changed. */
  afterTurn(): void
  /** Digest of the applied state: the same on every replica that has applied the same index. */
  stateHash(): string
  /** The whole applied state: the same on every replica that has applied the same index. */
  snapshot(): Uint8Array
  /** Restores a state that `snapshot` returned, here or on another node. Throws when the bytes are not one. */
  restore(state: Uint8Array): void
  /** The log no longer has the entries up to and including `index`. */
  dropped(index: Index): void
  /**
   * At startup, resumes from the newest of `states`, which come from segment sidecars (GroupLog.keepState). `recovered`
   * is the last index found in the log. Throws on invalid bytes, without changing anything.
   */
  resume?(states: readonly SegmentState[], recovered: Index): void
}
