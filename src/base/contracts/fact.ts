import type {GroupName, Index, NodeId, Term} from '../ids.ts'
import type {NodeEffect} from './action.ts'
import type {Damaged} from './damage.ts'
import type {FaultKind} from './faults.ts'
import type {NodeRecovery} from './node-recovery.ts'
import type {Possibility} from './power-loss.ts'

/** How many nodes a group needs to commit. */
interface Quorum {
  quorum: number
  nodes: number
}

/**
 * An observation of the supervisor during an action. `describe-facts.ts` formats it. Times are in ms since the request.
 * `address` identifies a node whose pid is not known.
 */
export type Fact =
  | {fact: 'marked'; text: string}
  /** One of several rounds begins. */
  | {fact: 'round'; number: number; of: number}
  /** Nothing had to be done: the node was in this state already. */
  | {fact: 'already'; node: NodeId; state: string}
  /** `label`: how the group is shown, if not by its name. */
  | {fact: 'was leader'; node: NodeId; group: GroupName; label?: string; term: Term; leadsToo: GroupName[]}
  | {fact: 'gone'; node: NodeId; signal: string; pid?: number; address?: string; afterMs: number}
  | ({fact: 'new leader'; node: NodeId; term: Term; afterMs: number} & Quorum)
  | ({fact: 'no new leader'; group: GroupName; label?: string; forMs: number} & Quorum)
  | ({fact: 'no quorum'; running: number} & Quorum)
  /** The condition of `--when` is true for these nodes. */
  | {fact: 'condition holds'; when: string; nodes: NodeId[]}
  /** `operation`: the file operation that matched the point, such as `before fsync 1.log`. */
  | {fact: 'died at point'; node: NodeId; point: string; operation?: string; afterMs: number; wasStarted: boolean}
  | ({fact: 'power lost'; node: NodeId; drawnBy: {seed: string} | 'all'} & PowerLost)
  | {fact: 'stopped'; node: NodeId; afterMs: number; forced: boolean}
  | ({fact: 'started'; node: NodeId} & Started)
  | {fact: 'paused' | 'resumed'; node: NodeId; pid?: number; address?: string}
  | {fact: 'not paused'; node: NodeId}
  /** A fault was started; `what` is its description in lists. */
  | {fact: 'fault'; name: string; kind: FaultKind; what: string; forMs?: number}
  /** The evidence that the preceding fault works, or what was observed instead. */
  | {fact: 'proof'; seen: string}
  | {fact: 'no proof'; seen: string}
  | {fact: 'healed'; name: string; how: string}
  /** The fault was removed, but some links are still unreachable. */
  | {fact: 'released'; name: string; how: string}
  | {fact: 'nothing to heal'}
  /** A heal does not start these nodes. */
  | {fact: 'still down'; nodes: NodeId[]}
  /** A timeout was extended because the machine was busy. */
  | {fact: 'busy'; words: string}
  /** Progress of an action that takes long. It is not part of the result. */
  | {fact: 'waiting'; for: string; afterMs: number}
  | ({fact: 'loss'} & Loss)
  | {fact: 'unserved'; groups: GroupName[]}
  | {fact: 'damaged'; node: NodeId; damage: Damaged}
  /** `changed`: why the file was left as it is. */
  | {fact: 'damage undone'; node: NodeId; damage: Pick<Damaged, 'how' | 'file' | 'at' | 'kept'>; changed?: string}
  | RepairFact
  | MembersFact

export type RepairFact =
  | {fact: 'nothing to repair'; node: NodeId; running: boolean}
  | {fact: 'listing renewed'; node: NodeId; at: number; why: string; groups: number; lost: number; kept: string}
  | {fact: 'deleted groups unlisted'; node: NodeId; groups: GroupName[]; kept: string}
  | {fact: 'started after repair'; node: NodeId}
  /** `damage`: why the group was moved aside, if its log is damaged. */
  | {fact: 'moved aside'; node: NodeId; group: GroupName; damage?: {file: string; at: number; why: string}; to: string}
  | {fact: 'rebuilt'; node: NodeId; group: GroupName; synced: Index; term: Term}
  | {fact: 'still rebuilding'; node: NodeId; group: GroupName; afterMs: number}

export type MembersFact =
  | {fact: 'member started'; node: NodeId; kafka: string; raft?: string; pid?: number}
  | {fact: 'leader leaves'; node: NodeId; group: GroupName}
  | {fact: 'hands over'; node: NodeId; groups: GroupName[]; to?: NodeId}
  | {fact: 'not handed over'; node: NodeId; why: string}
  | {fact: 'replicas moved'; node: NodeId; groups: GroupName[]}
  | {fact: 'replicas received'; node: NodeId; groups: GroupName[]}
  | {fact: 'in no group'; node: NodeId; groups: GroupName[]}
  | {fact: 'data put aside'; node: NodeId; to: string; replaced: boolean}
  | {fact: 'empty disk'; node: NodeId; directoryId: string}
  | {fact: 'observer of'; node: NodeId; group: GroupName}
  | {fact: 'voter of'; node: NodeId; groups: GroupName[]}
  | ({fact: 'members changed'; node: NodeId; how: string; group: GroupName; voters: NodeId[]; afterMs: number} & Quorum)

export interface PowerLost extends Possibility {
  unsyncedBytes: number
  unsyncedNames: number
  lost: Array<{
    path: string
    at: number
    bytes: number
    preallocated?: number
    ageMs?: number
    what: 'bytes' | 'truncation' | 'name' | 'removal' | 'replacement'
  }>
}

/** The progress of a started node, and its recovered state next to the one on its disk before the start. */
export interface Started extends NodeRecovery {
  upMs: number
  /** `follower at term 4`, or the reason why it is not one. */
  is:
    | {now: 'up'; role?: string; term?: Term; caughtUp: boolean; afterMs: number; noQuorum: boolean}
    | {now: 'gone'; state: string; why?: string}
    | {now: 'refused'; why?: string}
    | {now: 'another disk'}
}

/** State of the metadata group that a node had when it died, and did not recover. */
export type Loss =
  | {lost: 'term'; node: NodeId; term: Term; vote?: NodeId}
  /** Committed entries. `for good`: the node was elected before it had fetched them again. */
  | {lost: 'entries' | 'for good'; node: NodeId; from: number; to: number}

/** The result of an action: its effect on each node, and what was observed meanwhile. */
export interface ActionOutcome {
  did: NodeEffect[]
  facts: Fact[]
}
