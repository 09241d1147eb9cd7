// What the `wal` commands find out about files and replicas. Its text may come from the disk, and is not sanitised.
import type {NodeId} from '../../base/ids.ts'
import type {TermRun} from '../../base/term-runs.ts'
import type {DiskProblem, NextStep} from '../api.ts'

/** A node that has no files to read. */
export interface Absent {
  name: string
  node?: NodeId
  path: string
  why: 'is empty' | 'has no log' | 'is missing' | 'cannot be read'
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

export function bySeverity(a: Verdict, b: Verdict): number {
  return VERDICTS.indexOf(a) - VERDICTS.indexOf(b)
}

/**
 * Raises the verdict of a torn write or a warning if acknowledged data is affected, so that the command does not exit
 * 0.
 */
export function withLoss(verdict: Verdict, loss: DiskProblem['loss']): Verdict {
  if (loss === undefined) return verdict
  const least = loss === 'known' ? 'CORRUPT' : 'UNKNOWN'
  return bySeverity(verdict, least) > 0 ? verdict : least
}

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

/**
 * How two replicas compare.
 * - `same`: equal at every index, with the same end.
 * - `behind`: one ends earlier.
 * - `tail`: they differ only above the commit index of one of them. The next leader overwrites such entries.
 * - `DIVERGED`: they differ at an index that both know to be committed, or at the same index and term.
 * - `apart`: they have no index in common.
 */
export type DiffVerdict = 'same' | 'behind' | 'tail' | 'DIVERGED' | 'apart'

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
  /** Where this replica has the first difference. `note` says what else the reader knows about it. */
  differing?: {file: string; at: number; note?: string}
  json: object
}

/** Every pair is compared, because two replicas can diverge beyond the end of a third. */
export function pairsOf<T>(replicas: readonly T[]): Array<[T, T]> {
  return replicas.flatMap((a, i) => replicas.slice(i + 1).map((b): [T, T] => [a, b]))
}

/** A node that was down while a topic was deleted and recreated still has the old topic. */
export function differentTopics(a: string | undefined, b: string | undefined): string | undefined {
  return a && b && a !== b ? `different topics, with IDs ${a} and ${b}` : undefined
}
