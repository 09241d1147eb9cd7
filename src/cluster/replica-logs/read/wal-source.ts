// The WAL of the embedded broker and of chronik-server.

import {nodeFiles} from '../../../base/io/node/read-only-files.ts'
import {FileWindow} from '../../../engines/wal/file-window.ts'
import type {GroupPlace} from '../../../engines/wal/group.ts'
import {segmentFiles} from '../../../engines/wal/segments.ts'
import {topicIdOf} from '../../../engines/wal/topic-file.ts'
import {type Seen, walk} from '../../../engines/wal/walk.ts'
import {type LogItem, type LogSource, type Position, startsIn} from './source.ts'

export function walSource({
  dir,
  topic,
  partition,
}: Pick<GroupPlace, 'dir' | 'topic' | 'partition'>): LogSource | undefined {
  const files = segmentFiles(nodeFiles, dir, partition).map(segment => segment.path)
  if (files.length === 0) return undefined
  return {
    kind: 'raft',
    canResume: true,
    stored: {topicId: topicIdOf(nodeFiles, {dir, topic})},
    *items(from) {
      for (const start of startsIn(files, from))
        for (const seen of recordsFrom(start)) {
          const item = itemOf(seen, start.file, start.file === files.at(-1))
          if (item) yield item
        }
    },
    async describe(item) {
      const [seen] = recordsFrom(item)
      return seen?.seen === 'record' ? seen.description : ''
    },
  }
}

function recordsFrom({file, at}: Position): Generator<Seen> {
  return walk(new FileWindow(nodeFiles, file, nodeFiles.stat(file)?.size ?? 0), at)
}

function itemOf(seen: Seen, file: string, isLastFile: boolean): LogItem | undefined {
  if (seen.seen === 'invalid') return seen.end && isLastFile ? undefined : {kind: 'problem', file, why: seen.why}
  const {content, at, bytes} = seen
  switch (content.kind) {
    case 'Entry':
      return {kind: 'entries', file, at, bytes, from: content.index, to: content.index, term: content.term}
    case 'HardState':
      return {kind: 'commit', commit: content.commit}
    case 'SnapshotMarker':
      return {kind: 'snapshot', file, index: content.index, term: content.term, isInstalled: content.installed}
    default:
      return undefined
  }
}
