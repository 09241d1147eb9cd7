// Reads the segments of a log from their end, for formats whose records can be found from any position.
import type {ReadOnlyFiles} from '../../base/io/ports.ts'
import {FileWindow} from './file-window.ts'

const FIRST_BYTES = 64 * 1024
const GROWTH = 4
/** A part is held in memory, so parts stop growing at this size, unless a single record is larger. */
const PART_BYTES_MAX = 4 * 1024 * 1024

interface Piece {
  seen: string
  at: number
  bytes: number
}

/** Reads a file from any position. The bytes before the first valid record or batch are `invalid`. */
type Walk<Seen> = (window: FileWindow, from: number) => Iterable<Seen>

/**
 * The records of a file in consecutive parts, the last part first. Once invalid bytes turn up, the rest is read from
 * the start of the file, because only such a read can distinguish damage from a payload that looks like a record.
 */
export function* partsFromEnd<Seen extends Piece>(
  files: ReadOnlyFiles,
  {path, bytes}: {path: string; bytes: number},
  walk: Walk<Seen>,
): Generator<Iterable<Seen>> {
  let end = bytes
  for (let length = FIRST_BYTES; length < end; ) {
    const from = end - length
    const found = [...walk(new FileWindow(files, path, end), from)]
    const part = found[0]?.seen === 'invalid' ? found.slice(1) : found
    if (part.some(({seen}) => seen === 'invalid')) break
    if (part.length > 0) {
      yield part
      end = part[0].at
    }
    if (part.length === 0 || length < PART_BYTES_MAX) length *= GROWTH
  }
  if (end > 0) yield before(end, () => walk(new FileWindow(files, path, bytes), 0))
}

function* before<Seen extends Piece>(end: number, walk: () => Iterable<Seen>): Generator<Seen> {
  for (const seen of walk()) {
    if (seen.at >= end) return
    yield seen
  }
}
