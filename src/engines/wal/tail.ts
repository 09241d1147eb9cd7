import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import {FileWindow} from './file-window.ts'

/** A log up to this size is read in full, which also verifies it. */
const SHORT_BYTES = 8 * 1024 * 1024
const FIRST_BYTES = 1024 * 1024
const GROWTH = 8

interface Segment {
  path: string
  bytes: number
}

interface TailQuery<S> {
  count: number
  /** Reads a file from any position. The bytes before the first valid record or batch are `invalid`. */
  walk(window: FileWindow, from: number): Iterable<S>
  isWanted(seen: S): boolean
}

export interface Tail<S> {
  pieces: Array<{seen: S; file: string}>
  readBytes: number
  allBytes: number
}

/**
 * The last records or batches of a long log, found by reading ever more of its end. Undefined if the log must be read
 * from its start, because it is short or its end is invalid. Only such a read can distinguish damage from a payload
 * that looks like a record.
 */
export function readTail<S extends {seen: string; at: number}>(
  files: ReadOnlyFiles,
  segments: readonly Segment[],
  {count, walk, isWanted}: TailQuery<S>,
): Tail<S> | undefined {
  const allBytes = segments.reduce((sum, {bytes}) => sum + bytes, 0)
  if (allBytes <= SHORT_BYTES || count === 0) return undefined
  for (let readBytes = FIRST_BYTES; readBytes < allBytes / 2; readBytes *= GROWTH) {
    const pieces: Tail<S>['pieces'] = []
    for (const {path, bytes, from} of after(segments, allBytes - readBytes))
      for (const seen of walk(new FileWindow(files, path, bytes), from)) {
        if (seen.seen !== 'invalid') {
          if (isWanted(seen)) pieces.push({seen, file: path})
        } else if (from === 0 || seen.at > from) return undefined
      }
    if (pieces.length >= count) return {pieces: pieces.slice(-count), readBytes, allBytes}
  }
  return undefined
}

/** The segments after the first `skippedBytes` of the log. */
function* after(segments: readonly Segment[], skippedBytes: number): Generator<Segment & {from: number}> {
  let from = skippedBytes
  for (const segment of segments) {
    if (from < segment.bytes) yield {...segment, from}
    from = Math.max(0, from - segment.bytes)
  }
}
