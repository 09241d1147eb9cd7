// A log on a disk, as the model of the replicas' logs needs it.
import {relative, resolve} from 'node:path'
import type {Index, Term} from '../../../base/ids.ts'
import type {TermRun} from '../../../base/term-runs.ts'
import {describeAt} from '../../../engines/disk/items.ts'
import type {DecodedHardState, DecodedItem, DecodedLog} from '../../../engines/disk/reader.ts'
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
  /** The reader's item, for `describe`. */
  decoded?: DecodedItem
}

export type LogItem =
  | EntryItem
  | {kind: 'HardState'; hardState: DecodedHardState}
  /** `isInstalled`: it came from a leader, and replaces the whole log. */
  | {kind: 'snapshot'; file: string; index: Index; term: Term; isInstalled?: boolean}
  /** An incomplete last write is not a problem: it may be in progress. */
  | {kind: 'problem'; file: string; why: string}

/** The current files of one replica. */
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

/** Without `entriesFrom`, its items can be iterated once. `part` then takes the place of all items. */
export function sourceOf(nodeDir: string, log: DecodedLog, part?: Iterable<DecodedItem>): LogSource {
  const decodedFrom = (from?: Position): Iterable<DecodedItem> =>
    log.entriesFrom?.(from && {file: relative(nodeDir, from.file), at: from.at}) ?? part ?? log.items
  // `entriesFrom` gives the commit indexes of the HardStates among its items.
  const stored = log.entriesFrom ? log.checkpoint : {commit: log.hardState?.commit}
  const paths = new Map<string, string>()
  return {
    kind: log.hasOffsets ? 'kafka' : 'raft',
    canResume: log.entriesFrom !== undefined,
    stored: {...stored, topicId: log.id},
    *items(from) {
      for (const decoded of decodedFrom(from)) {
        // Records follow all entries, and are not part of the Raft log.
        if (decoded.kind === 'Record') return
        const path = paths.get(decoded.file) ?? resolve(nodeDir, decoded.file)
        paths.set(decoded.file, path)
        const item = itemOf(decoded, path)
        if (item) yield item
      }
    },
    describe: async ({decoded}, index) => (decoded ? describeAt(decoded, index) : ''),
  }
}

function itemOf(item: DecodedItem, file: string): LogItem | undefined {
  switch (item.kind) {
    case 'Entry': {
      const {index: from, lastIndex: to = from, term, commit, at, bytes, overwritten} = item
      return overwritten ? undefined : {kind: 'entries', file, at, bytes, from, to, term, commit, decoded: item}
    }
    case 'Snapshot':
    case 'SnapshotMarker':
      return {kind: 'snapshot', file, index: item.index, term: item.term, isInstalled: item.isInstalled}
    case 'HardState':
      return {kind: 'HardState', hardState: item}
    case 'Problem':
      return item.problem === 'torn' || item.problem === 'warning' ? undefined : {kind: 'problem', file, why: item.why}
    default:
      return undefined
  }
}
