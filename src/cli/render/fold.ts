// Fits the rows of a dump into a terminal. Without a width, as in a pipe, each row stays one line.
import {wrapWords} from '../../base/wrap.ts'

/** Text that is folded into a narrower column is hard to read. */
const COLUMN_MIN = 24
const NARROW_INDENT = 4

/** Breaks a row between words, and indents its further lines to the column `indent`. */
export function folded(row: string, indent: number, width: number | undefined): string[] {
  if (width === undefined || row.length <= width) return [row]
  const column = width - indent >= COLUMN_MIN ? indent : NARROW_INDENT
  const room = Math.max(1, width - column)
  const lines = wrapWords(row.slice(column), room).flatMap(line => piecesOf(line, room))
  return lines.map((line, at) => (at === 0 ? row.slice(0, column) : ' '.repeat(column)) + line)
}

/** Data without spaces, such as JSON or hex, is broken after a comma if there is one. */
function piecesOf(word: string, room: number): string[] {
  const pieces: string[] = []
  let start = 0
  while (word.length - start > room) {
    const full = word.slice(start, start + room)
    const isInSurrogatePair = room > 1 && /[\ud800-\udbff]$/.test(full)
    const length = full.lastIndexOf(',') + 1 || (isInSurrogatePair ? room - 1 : room)
    pieces.push(full.slice(0, length))
    start += length
  }
  return [...pieces, word.slice(start)]
}
