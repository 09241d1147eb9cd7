import type {Index, NodeId, Term} from '../../../base/ids.ts'
import {Configurations} from './configurations.ts'

/** An invariant of the whole cluster that does not hold. */
export interface Violation {
  /** The name of a check in docs/checks.md. */
  check: string
  text: string
  /** How many events came before it, and simulated time, µs. */
  event: number
  at: number
}

/**
 * What is known of one group of one topic, over all its replicas and all their processes. Another topic of the same
 * name has its own.
 */
export interface GroupTruth {
  configurations: Configurations
  /** The process that led each term. */
  leaders: Map<Term, string>
  /** The term of each committed entry, by index; and who applied it first. */
  committed: Term[]
  /** The term of that replica when it applied the entry, which was committed in this term or before. */
  committedBy: Term[]
  /** The digest of the state at each applied index. */
  states: Map<Index, {hash: string; by: string}>
  /** By (index, term): the CRC of the record, and the term of the entry before it. */
  entries: Map<string, {crc: number; before: Term | undefined}>
  /** Votes that were sent or synced: by whom, in which term, for whom. */
  votes: Map<string, NodeId>
  /** For each node and disk: the newest term in which it voted for another node, or acknowledged entries of one. */
  promised: Map<string, Term>
  /** Which process asked for votes in which term. */
  asked: Set<string>
  /** For partitions: the highest high watermark that a leader showed in each epoch. */
  highWatermarks: Array<{epoch: Term; offset: number; by: string}>
}

export function newTruth(): GroupTruth {
  return {
    configurations: new Configurations(),
    leaders: new Map(),
    committed: [],
    committedBy: [],
    states: new Map(),
    entries: new Map(),
    votes: new Map(),
    promised: new Map(),
    asked: new Set(),
    highWatermarks: [],
  }
}
