import type {Index, Term} from '../../../base/ids.ts'
import type {TermRun} from '../../../base/term-runs.ts'
import type {LogKind, StoredLog} from '../model.ts'

/** `file` is absolute. */
export interface Position {
  file: string
  at: number
}

/** An entry, or a Kafka batch. */
export interface EntryItem extends Position, TermRun {
  kind: 'entries'
  bytes: number
  commit?: Index
}

export type LogItem =
  | EntryItem
  | {kind: 'commit'; commit: Index}
  /** `isInstalled`: it came from a leader, and replaces the whole log. */
  | {kind: 'snapshot'; file: string; index: Index; term: Term; isInstalled?: boolean}
  /** An incomplete last write is not a problem: it may be in progress. */
  | {kind: 'problem'; file: string; why: string}

/** The current files of one replica, in any format. */
export interface LogSource {
  kind: LogKind
  /** False: `items` ignores `from`. */
  canResume: boolean
  /** In file order, from the position of an earlier entry on. */
  items(from?: Position): Iterable<LogItem>
  /** What files beside the log say. */
  stored?: Pick<StoredLog, 'snapshot' | 'commit' | 'topicId'>
  /** The decoded entry, on one line. It is not sanitised. */
  describe(item: EntryItem, index: Index): Promise<string>
}

/** Where to begin in each file. Empty if the file of `from` is gone. */
export function startsIn(files: readonly string[], from: Position | undefined): Position[] {
  const first = from ? files.indexOf(from.file) : 0
  return first < 0 ? [] : files.slice(first).map(file => ({file, at: file === from?.file ? from.at : 0}))
}
