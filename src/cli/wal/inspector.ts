import type {ExitCode} from '../../base/errors.ts'
import type {GroupName, Index, NodeId, Term} from '../../base/ids.ts'
import type {TermRun} from '../../base/term-runs.ts'
import type {NextStep} from '../../engines/api.ts'
import type {DiffVerdict} from '../../engines/wal/diff.ts'
import type {DumpOutput} from './dump-output.ts'
import type {Selection} from './selection.ts'

/**
 * The reader of one file format. It returns data; verify.ts, diff.ts and hardstate.ts print that data and choose the
 * exit code. Text may come from the disk, and is sanitised when it is printed. A new format needs no inspector of its
 * own: engine/ adapts any `disk` function.
 */
export interface Inspector {
  checkFiles(inspection: Inspection): Promise<CheckedFile[]>
  /** One source per log that has at least two replicas, and the names of the other logs. */
  replicaSets(inspection: Inspection): Promise<{sets: Array<Source<Comparison[]>>; single: string[]}>
  storedStates(inspection: Inspection): Array<Source<StoredState>>
  /** Implements `hardstate --history`. If an inspector lacks this method, the current state is shown. */
  stateHistory?(inspection: Inspection): Iterable<StateRecord>
  /** The records of each format have their own fields, so this method lays out its own rows. */
  dump(inspection: Inspection, options: DumpOptions, output: DumpOutput): Promise<ExitCode>
}

/** What the user asked to inspect, and where the output goes. */
export interface Inspection {
  /** Nodes and paths. Empty: every node of the cluster. */
  targets: readonly string[]
  /** Nodes that the arguments include, but that have no files to read. */
  absent?: readonly Absent[]
  cluster: string
  dir: string
  /** From `--topic` and `--partition`. */
  group: GroupName | undefined
  asJson: boolean
  colour?: boolean
  out(text: string): void
  json(value: unknown): void
  /** Adds the flag that selects this cluster to a suggested command. */
  hint?(command: string): string
}

export interface Absent {
  name: string
  node?: NodeId
  path: string
  why: 'is empty' | 'has no log' | 'is missing' | 'cannot be read'
}

export interface DumpOptions {
  selection: Selection
  /** `--kind`, as it was typed. */
  kind?: string
  at?: number
  tail?: number
  hex: boolean
  raw: boolean
  follow: boolean
  decoder?: string
  openTransactions: boolean
}

export interface LiveState {
  term: Term
  /** The vote and the commit index are absent if the node does not report them. */
  vote?: NodeId
  commit?: Index
}

/** A result that is read again if a concurrent write may explain it (`readSettled`). */
export interface Source<Result> {
  read(): Result | Promise<Result>
  /** Returns a value that changes whenever the files change, or undefined if changes cannot be observed. */
  version(): string | undefined
}

/** From best to worst. docs/inspect.md defines them. */
export const VERDICTS = [
  'OK',
  'IGNORED',
  'LEFT OVER',
  'open',
  'NOT CHECKED',
  'AMBIGUOUS',
  'WARNING',
  'TORN',
  'UNKNOWN',
  'UNREADABLE',
  'CORRUPT',
] as const
export type Verdict = (typeof VERDICTS)[number]

export interface CheckedFile {
  /** The node or path that holds the file. */
  label: string
  /** The directory of that node, or the file that was named. */
  root: string
  log?: string
  name: string
  /** Absent for a directory. */
  bytes?: number
  /** For example `['3 batches', '8 records']`. */
  content: string[]
  /** Indexes or offsets. */
  range?: {first?: number; last?: number}
  verdict: Verdict
  findings: FileFinding[]
  /** With the verdict NOT CHECKED: the file may hold data that clients have written. */
  holdsData?: boolean
  /** If the file is OK, `wal verify --all` counts the file, but does not list it. */
  isAuxiliary?: boolean
  /**
   * What this file means for the next start of its node. Among the files of one node, the prediction with the lowest
   * rank counts.
   */
  nextStart?: Prediction & {rank: number}
  /** Why there is no `nextStart`. The default reason is that only a part of the node's directory was given. */
  whyUndecided?: string
  /** The remedies for this file. The remedies for all files of one node are printed at the end, each once. */
  nextSteps?: readonly NextStep[]
  /** The row of `--json`. `file` is an absolute path. */
  json: {file?: string} & Record<string, unknown>
}

export interface Prediction {
  /** Null if the files do not determine whether the node will start. */
  willStart: boolean | null
  /** A sentence for the summary of the node. */
  text: string
}

export interface FileFinding {
  why: string
  /** Absent if the finding is about the whole file. */
  at?: number
  bytes?: number
  torn?: boolean
  /** Further lines, such as what the broker will do about the damage. */
  notes?: string[]
}

/** Two replicas of one log. */
export interface Comparison {
  log: string
  unit: 'entries' | 'records'
  /** The name of the records' numbers. By default, records are numbered by offset. */
  numbering?: 'sequence'
  sides: Side[]
  verdict: DiffVerdict
  /** The range in which the contents of the replicas are equal. */
  same?: {from: number; to: number}
  /** In place of `same`, if contents are missing: the range in which nothing else differs. */
  sameWithoutContents?: {from: number; to: number}
  /** Some indexes or offsets of that range are on only one of the two replicas. */
  hasGaps?: boolean
  /** The first index or offset that differs. */
  at?: number
  /** Why the comparison is incomplete, apart from damage. */
  caveat?: string
  /** False if the two replicas need no common range, because another comparison covers them. */
  needsOverlap?: boolean
  /** The fields of `--json` that only this format has. */
  json: object
}

export interface Side {
  label: string
  /** Both ends included. An empty log has `last` below `first`. */
  first: number
  last: number
  /** The last index or offset that is known to be committed. */
  commit?: number
  /** For the diagram. Absent for records without terms. */
  runs?: TermRun[]
  snapshot?: number
  topicId?: string
  /** The first place that could not be read. */
  damage?: string
  /** What this replica has at the first difference, and where. */
  differing?: string
  json: object
}

/** One HardState record of a log. */
export interface StateRecord {
  node?: NodeId
  group?: GroupName
  term: Term
  vote: NodeId
  /** In place of `vote`, for a node that chronik did not name. */
  voteId?: string | number
  commit?: Index
  file: string
  at: number
}

/** The term, vote and commit index on one disk. */
export interface StoredState {
  label: string
  node?: NodeId
  group?: GroupName
  /** `vote` is 0 for none. */
  state?: {term: Term; vote: NodeId; commit?: Index; file: string; at: number}
  problem?: {verdict: 'CORRUPT' | 'UNREADABLE' | 'UNKNOWN'; why: string}
  /** A live commit index above the stored one is `ahead`, not `same`. */
  reportsAhead?: boolean
  /** Replaces the default text of the state and of the live state, and adds a note. */
  text?: {state: string; live?(live: LiveState): string; note?: string}
  /** `disk`, and the fields of `--json` that only this format has. */
  json: object
}
