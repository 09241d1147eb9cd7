// The lists of a log that consists of segments, each of which can be read from any position.
import {relative} from 'node:path'
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import type {DiskList} from '../api.ts'
import {FileWindow} from './file-window.ts'
import {partsFromEnd} from './from-end.ts'
import type {DecodedItem, DecodedLog} from './reader.ts'

export interface Segment {
  /** Absolute. */
  path: string
  /** Relative to the path that was read. */
  file: string
  bytes: number
  isLast: boolean
}

export interface SegmentFormat<Seen> {
  walk(window: FileWindow, from: number): Iterable<Seen>
  itemsOf(pieces: Iterable<Seen>, segment: Segment): Iterable<DecodedItem>
}

type Lists = Required<Pick<DecodedLog, 'segments' | 'entries' | 'entriesFrom' | 'items' | 'hasChecksums'>>

/** `root`: the path that was read. */
export function segmentedLog<Seen extends {seen: string; at: number; bytes: number}>(
  root: string,
  files: ReadonlyArray<{path: string; bytes: number}>,
  format: SegmentFormat<Seen>,
): Lists {
  const segments = files.map(({path, bytes}, i) => ({
    path,
    file: relative(root, path),
    bytes,
    isLast: i === files.length - 1,
  }))
  function* entriesFrom(position?: {file: string; at: number}): Generator<DecodedItem> {
    const first = position ? segments.findIndex(({file}) => file === position.file) : 0
    for (const segment of first < 0 ? [] : segments.slice(first)) {
      const from = segment.file === position?.file ? position.at : 0
      yield* format.itemsOf(format.walk(new FileWindow(linkedFiles, segment.path, segment.bytes), from), segment)
    }
  }
  function* fromEnd(): Generator<Iterable<DecodedItem>> {
    for (const segment of segments.toReversed())
      for (const part of partsFromEnd(linkedFiles, segment, format.walk)) yield format.itemsOf(part, segment)
  }
  const entries: DiskList<DecodedItem> = {[Symbol.iterator]: () => entriesFrom(), fromEnd}
  return {segments, entries, entriesFrom, items: entries, hasChecksums: true}
}
