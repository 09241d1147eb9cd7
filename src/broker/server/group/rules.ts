import type {NodeId, Term} from '../../../base/ids.ts'
import type {Clock} from '../../../base/io/ports.ts'
import type {HardState} from '../../../protocol/wal/eraftpb.ts'
import {createRawNode} from '../../raft/raw-node.ts'
import type {Message, RaftOptions, RawNode} from '../../raft/types.ts'

/** How a leader measures the time since it heard from a quorum. */
export interface QuorumContact {
  /** The clock for that, in ms. */
  nowMs(clock: Clock): number
  /** Does a leader step down without a quorum? */
  required(): boolean
}

/** Decisions about a group and its messages that a planted bug may replace. */
export interface GroupRules {
  /** May a message that came with a unit of the log be delivered before that unit is synced? `node` is this node. */
  beforeSync(message: Message, node: NodeId): boolean
  /** The HardState that is stored. */
  stored(hardState: HardState, node: NodeId): HardState
  /** Has a leader of `term` applied enough to serve clients? */
  mayLead(appliedTerm: Term, term: Term): boolean
  contact: QuorumContact
  /** Resolves when a new group may act: when its line in groups.log is synced. */
  listed(add: () => Promise<void>): Promise<void>
  /** The state that is stored in a snapshot. */
  snapshotOf(state: Uint8Array): Uint8Array
  /** The options of the Raft core: sizes, ticks, random numbers. */
  core(options: RaftOptions): RaftOptions
  /** Creates the Raft core. The simulator's also checks each step. */
  member(options: RaftOptions): RawNode
  /** The usual memory for the newest entries of all logs of a node; older ones are read from the disk. */
  tailBytesMax(): number
}

export const defaultGroupRules: GroupRules = {
  beforeSync: () => false,
  stored: hardState => hardState,
  mayLead: (appliedTerm, term) => appliedTerm === term,
  contact: {nowMs: clock => clock.monotonicMs(), required: () => true},
  listed: add => add(),
  snapshotOf: state => state,
  core: options => options,
  member: createRawNode,
  tailBytesMax: () => 2 * 1024 * 1024,
}
