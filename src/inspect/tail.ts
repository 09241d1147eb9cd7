import type {ReadOnlyFiles} from '../io/ports.ts'
import {FileWindow} from './file-window.ts'

/** A log that is no longer than this is read whole, which says more about it. */
const SHORT_BYTES = 8 * 1024 * 1024
const FIRST_BYTES = 1024 * 1024
const GROWTH = 8

interface Segment {
  path: string
  bytes: number
}

interface Sought<S> {
  count: number
  /** Reads a file from any byte on: what lies before the next sound piece is `unsound`. */
  walk(window: FileWindow, from: number): Iterable<S>
  isWanted(seen: S): boolean
}

export interface Tail<S> {
  pieces: Array<{seen: S; file: string}>
  readBytes: number
  allBytes: number
}

/**
 * The last records or batches of a long log, found by reading more and more of its end. Undefined when the log has to
 * be read from its beginning: it is short, or its end is not sound. Only a reader that comes from the beginning can
 * tell damage from a value that looks like a piece of a log.
 */
export function readTail<S extends {seen: string; at: number}>(
  files: ReadOnlyFiles,
  segments: readonly Segment[],
  {count, walk, isWanted}: Sought<S>,
): Tail<S> | undefined {
  const allBytes = segments.reduce((sum, {bytes}) => sum + bytes, 0)
  if (allBytes <= SHORT_BYTES || count === 0) return undefined
  for (let readBytes = FIRST_BYTES; readBytes < allBytes / 2; readBytes *= GROWTH) {
    const pieces: Tail<S>['pieces'] = []
    for (const {path, bytes, from} of after(segments, allBytes - readBytes))
      for (const seen of walk(new FileWindow(files, path, bytes), from)) {
        if (seen.seen !== 'unsound') {
          if (isWanted(seen)) pieces.push({seen, file: path})
        } else if (from === 0 || seen.at > from) return undefined
      }
    if (pieces.length >= count) return {pieces: pieces.slice(-count), readBytes, allBytes}
  }
  return undefined
}

/** What is left of the segments without the first bytes of the log. */
function* after(segments: readonly Segment[], skippedBytes: number): Generator<Segment & {from: number}> {
  let from = skippedBytes
  for (const segment of segments) {
    if (from < segment.bytes) yield {...segment, from}
    from = Math.max(0, from - segment.bytes)
  }
}
