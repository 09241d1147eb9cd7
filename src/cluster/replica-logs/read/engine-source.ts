// A log that an engine's `disk` function decodes.
import {relative, resolve} from 'node:path'
import type {DecodedItem, DecodedLog} from '../../../engines/disk-reader.ts'
import type {EntryItem, LogItem, LogSource, Position} from './source.ts'

type Summarised = EntryItem & {summary?: string}

/** Without `entriesFrom`, its items can be iterated once. */
export function engineSource(nodeDir: string, log: DecodedLog): LogSource {
  const decodedFrom = (from?: Position): Iterable<DecodedItem> =>
    log.entriesFrom?.(from && {file: relative(nodeDir, from.file), at: from.at}) ?? log.items
  return {
    kind: 'raft',
    canResume: log.entriesFrom !== undefined,
    stored: log.entriesFrom ? undefined : {commit: log.hardState?.commit},
    *items(from) {
      for (const decoded of decodedFrom(from)) {
        // Records follow all entries, and are not part of the Raft log.
        if (decoded.kind === 'Record') return
        const item = itemOf(decoded, resolve(nodeDir, decoded.file))
        if (item) yield item
      }
    },
    describe: async ({summary, bytes}: Summarised) => summary ?? `${bytes} bytes`,
  }
}

function itemOf(item: DecodedItem, file: string): LogItem | Summarised | undefined {
  switch (item.kind) {
    case 'Entry': {
      const {index, term, commit, summary, at, bytes, overwritten} = item
      return overwritten ? undefined : {kind: 'entries', file, at, bytes, from: index, to: index, term, commit, summary}
    }
    case 'Snapshot':
    case 'SnapshotMarker':
      return {kind: 'snapshot', file, index: item.index, term: item.term}
    case 'HardState':
      return item.commit === undefined ? undefined : {kind: 'commit', commit: item.commit}
    case 'Problem':
      return item.problem === 'torn' || item.problem === 'warning' ? undefined : {kind: 'problem', file, why: item.why}
    default:
      return undefined
  }
}
