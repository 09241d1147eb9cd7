// How a Raft cluster came to a failure: the rule that a node broke, and the events that matter.
import type {GroupName, Index, NodeId, Term} from '../ids.ts'
import type {TermRun} from '../term-runs.ts'
import type {SourceExcerpt, SourceLines} from './source-lines.ts'

/** The rules of Raft that the nodes' disks can show, each as a sentence. */
export const RAFT_RULES = {
  'recover-term-and-vote': 'a node restarts with the term and the vote that it has stored',
  'term-never-decreases': 'the stored term never decreases',
  'one-vote-per-term': 'a node keeps one vote for the whole term',
  'vote-for-current-log':
    'a node votes only for a log that is as up to date as its own, by last term and then by index',
  'majority-of-votes': 'a node leads only with the votes of a majority in its own term',
  'leader-append-only': 'a leader never removes an entry from its log',
  'truncate-at-conflict': 'a follower truncates its log only at a conflict with its leader',
  'log-matching': 'an entry has the same predecessors in every log',
  'commit-on-majority': 'a leader commits only what a majority has stored',
  'commit-in-own-term': 'a leader commits by counting replicas only for an entry of its own term',
  'acknowledge-own-entry': 'a write is acknowledged only if its own entry is committed',
  'leader-completeness': 'a new leader has every committed entry',
  'state-machine-safety': 'all nodes commit the same entry at an index',
} as const

export type RaftRule = keyof typeof RAFT_RULES

/** The kind of anomaly of a write that breaks one of these rules. It explains the other failures of its run. */
export const BROKEN_RULE = 'broken-rule'

export interface StoryEvent {
  /** On the run's time axis. */
  atMs: number
  /** `disk`: a node wrote it. `state`: a node reported it. `output`: a node printed it. */
  source: 'disk' | 'state' | 'client' | 'fault' | 'output'
  /** Absent for a fault, and for a request whose node is not known. */
  node?: NodeId
  text: string
  /** The rule that this event breaks. */
  breaks?: RaftRule
}

/** The end of each replica's log at one moment. */
export interface StoryLogs {
  atMs: number
  caption: string
  /** The first index that is shown. */
  from: Index
  replicas: Array<{node: NodeId; term: Term; isLeader: boolean; runs: TermRun[]; snapshot?: Index}>
}

export interface RaftStory {
  group: GroupName
  /** The first rule that was broken. Absent: the story explains the failure of another check. */
  broken?: {rule: RaftRule; node: NodeId; term: Term; atMs: number; stack?: string}
  /** The entry that it is about. */
  entry?: {index: Index; term: Term}
  /** In the order of their times. */
  events: StoryEvent[]
  logs: StoryLogs[]
  /** Where the program made the write that broke the rule. */
  code?: SourceLines & {excerpts: SourceExcerpt[]}
}
