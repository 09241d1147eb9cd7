import type {GroupName, Index, Term} from '../../base/ids.ts'
import type {IndexRange, TermRun} from '../../base/term-runs.ts'

/** What the files of one replica hold. Its size depends on the number of terms, not of entries. */
export interface StoredLog {
  topicId?: string
  /** Sorted by index. */
  runs: TermRun[]
  /** The last index that a snapshot covers, or that retention has deleted. */
  snapshot?: Index
  /** The last index that this replica knows to be committed. */
  commit?: Index
  /** The last index that is fsynced. Absent: not tracked. */
  synced?: Index
  /** Why the files could not be read completely. */
  problem?: string
}

/** Entries to which a diagram draws attention. */
export interface Mark extends IndexRange {
  note: string
}

export interface ReplicaLog extends StoredLog {
  name: string
  /** Its role, or the state of its process. */
  status?: string
  /** The term in which it claims to lead. */
  leaderTerm?: Term
  /** The node reported `commit`. A stored commit index may be far older. */
  isCommitCurrent?: boolean
  marks?: Mark[]
  notes?: string[]
}

/** `raft`: indexes and terms. `kafka`: offsets and leader epochs. */
export type LogKind = 'raft' | 'kafka'

/** The replicas of one group at one time. */
export interface GroupLogs {
  group: GroupName
  kind: LogKind
  replicas: ReplicaLog[]
  /** The entries before this index are left out. */
  from?: Index
}

/** `file` is relative to the node's data directory, and `at` is the byte that `wal dump` shows. */
export interface DecodedEntry {
  term: Term
  file: string
  at: number
  bytes: number
  description: string
}

export const VOCABULARY = {
  raft: {index: 'index', term: 'term', commit: 'commit index', snapshot: 'snapshot', firstIndex: 1},
  kafka: {index: 'offset', term: 'epoch', commit: 'high watermark', snapshot: 'snapshot or deleted', firstIndex: 0},
} as const

/** -1 for an empty log. */
export function lastIndexOf({runs, snapshot = -1}: StoredLog): Index {
  return Math.max(runs.at(-1)?.to ?? -1, snapshot)
}

export function firstIndexOf({from, kind, replicas}: GroupLogs): Index {
  return from ?? Math.min(VOCABULARY[kind].firstIndex, ...replicas.flatMap(({runs}) => runs[0]?.from ?? []))
}
