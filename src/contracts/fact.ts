import type {GroupName, Index, NodeId, Term} from '../base/ids.ts'
import type {NodeEffect} from './action.ts'
import type {Damaged} from './damage.ts'
import type {FaultKind} from './faults.ts'

/** How many nodes have to run so that a group can decide anything. */
interface Quorum {
  quorum: number
  nodes: number
}

/** A HardState as far as it is known, and where it was read. */
export interface HardStateSeen {
  term?: Term
  vote?: NodeId
  commit?: Index
}

/**
 * Something that the supervisor saw while it carried out an order. `facts-in-words.ts` puts it into words for people.
 * Times are in ms since the order. `address` identifies a node whose process the lab does not know.
 */
export type Fact =
  | {fact: 'marked'; text: string}
  /** One of several rounds begins. */
  | {fact: 'round'; number: number; of: number}
  /** Nothing had to be done: the node was in this state already. */
  | {fact: 'already'; node: NodeId; state: string}
  | {fact: 'was leader'; node: NodeId; group: GroupName; term: Term; leadsToo: GroupName[]}
  | {fact: 'gone'; node: NodeId; signal: string; pid?: number; address?: string; afterMs: number}
  | ({fact: 'new leader'; node: NodeId; term: Term; afterMs: number} & Quorum)
  | ({fact: 'no new leader'; group: GroupName; forMs: number} & Quorum)
  | ({fact: 'no quorum'; running: number} & Quorum)
  /** The condition of `--when` is true for these nodes. */
  | {fact: 'condition holds'; when: string; nodes: NodeId[]}
  | {fact: 'died at point'; node: NodeId; point: string; afterMs: number; wasStarted: boolean}
  | ({fact: 'power lost'; node: NodeId; drawnBy: {seed: string} | 'all'} & PowerLost)
  | {fact: 'stopped'; node: NodeId; afterMs: number; forced: boolean}
  | ({fact: 'started'; node: NodeId} & Started)
  | {fact: 'paused' | 'resumed'; node: NodeId; pid?: number; address?: string}
  | {fact: 'not paused'; node: NodeId}
  /** A fault was started; `what` is its description in lists. */
  | {fact: 'fault'; name: string; kind: FaultKind; what: string; forMs?: number}
  /** What shows that the fault before it works, or what was seen instead. */
  | {fact: 'proof'; seen: string}
  | {fact: 'no proof'; seen: string}
  | {fact: 'healed'; name: string; how: string}
  /** The fault was undone, but not everything can be reached again. */
  | {fact: 'released'; name: string; how: string}
  | {fact: 'nothing to heal'}
  /** A wait had run out for that, and went on. */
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
  | {fact: 'member started'; node: NodeId; kafka: string; raft: string; pid?: number}
  | {fact: 'leader leaves'; node: NodeId; group: GroupName}
  | {fact: 'hands over'; node: NodeId; groups: GroupName[]}
  | {fact: 'not handed over'; node: NodeId; why: string}
  | {fact: 'replicas moved'; node: NodeId; groups: GroupName[]}
  | {fact: 'in no group'; node: NodeId; groups: GroupName[]}
  | {fact: 'data put aside'; node: NodeId; to: string; replaced: boolean}
  | {fact: 'empty disk'; node: NodeId; directoryId: string}
  | {fact: 'observer of'; node: NodeId; group: GroupName}
  | {fact: 'voter of'; node: NodeId; groups: GroupName[]}
  | ({fact: 'members changed'; node: NodeId; how: string; group: GroupName; voters: NodeId[]; afterMs: number} & Quorum)

export interface PowerLost {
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

/** How far a started node has come, and what it recovered compared with what was on its disk before. */
export interface Started {
  upMs: number
  /** `follower at term 4`, or what keeps it from being one. */
  is:
    | {now: 'up'; role?: string; term?: Term; caughtUp: boolean; afterMs: number; noQuorum: boolean}
    | {now: 'gone'; state: string; why?: string}
    | {now: 'refused'; why?: string}
    | {now: 'another disk'}
  recovered?: HardStateSeen
  onDisk?: HardStateSeen & {file: string; at: number}
}

/** What a node had of the metadata group when it died, and has no more. */
export type Loss =
  | {lost: 'term'; node: NodeId; term: Term; vote?: NodeId}
  /** Committed entries. `for good`: the node was elected before it had fetched them again. */
  | {lost: 'entries' | 'for good'; node: NodeId; from: number; to: number}

/** The result of an order: what it did to each node, and what was seen meanwhile. */
export interface Outcome {
  did: NodeEffect[]
  facts: Fact[]
}
