import type {RaftRule, StoryEvent} from '../../base/contracts/raft-story.ts'
import type {NodeId, Term} from '../../base/ids.ts'
import type {EntryId} from './recording.ts'
import type {Change} from './replica-states.ts'

/** One event that no correct implementation of Raft can produce. */
export interface Violation {
  rule: RaftRule
  node: NodeId
  /** The node's term at that time. */
  term: Term
  atMs: number
  source: StoryEvent['source']
  /** What the node did, beginning with its name. */
  text: string
  /** The entry that it concerns. Absent: it concerns the election of its term. */
  entry?: EntryId
  /** The write that broke the rule. */
  change?: Change
}

/** The fields of a violation by a write. */
export function byWrite(change: Change): Pick<Violation, 'node' | 'term' | 'atMs' | 'source' | 'change'> {
  const {atMs, node, term} = change
  return {node, term, atMs, source: 'disk', change}
}

export function entryWords({index, term}: EntryId): string {
  return `entry ${index} of term ${term}`
}
