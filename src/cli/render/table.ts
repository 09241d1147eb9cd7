import {visibleLength, wrapWords} from '../../base/wrap.ts'

/** The cells of a row, or a note on the previous row. Notes hold commands, so they are never wrapped. */
export type Row = readonly string[] | string

const GAP = '  '
/** Text that is wrapped into a narrower column is hard to read. */
const WRAPPED_MIN = 12

interface Column {
  index: number
  width: number
  min: number
}

/**
 * Lays out a table in `width` columns by wrapping its widest cells. Columns that still do not fit continue in a second
 * table, which repeats the first column. With an infinite width, each row is one line.
 */
export function table(rows: readonly Row[], right: ReadonlySet<number>, width: number): string {
  const sections = split(measure(rows), width)
  return sections
    .map(section => shrink(section, width))
    .map((section, n) =>
      rows
        .flatMap(row => {
          if (typeof row !== 'string') return rowLines(row, section, right)
          return n === sections.length - 1 ? noteLine(row, section, width) : []
        })
        .join('\n'),
    )
    .join('\n\n')
}

/** The width that a table takes if no cell is wrapped. */
export function naturalWidth(rows: readonly Row[], gap = GAP.length): number {
  return measure(rows).reduce((sum, {width}) => sum + gap + width, -gap)
}

/** A table with one space between its columns, whose cells are not wrapped. */
export function denseTable(rows: ReadonlyArray<readonly string[]>, right: ReadonlySet<number>): string {
  const columns = measure(rows)
  return rows.flatMap(row => rowLines(row, columns, right, ' ')).join('\n')
}

function measure(rows: readonly Row[]): Column[] {
  const columns: Column[] = []
  for (const row of rows) {
    if (typeof row === 'string') continue
    for (const [index, cell] of row.entries()) {
      const {width = 0, min = 0} = columns[index] ?? {}
      const length = visibleLength(cell)
      const word = cell.split(' ').reduce((longest, text) => Math.max(longest, visibleLength(text)), WRAPPED_MIN)
      columns[index] = {index, width: Math.max(width, length), min: Math.max(min, Math.min(length, word))}
    }
  }
  return columns
}

function total(columns: readonly Column[], size: 'width' | 'min'): number {
  return columns.reduce((sum, column) => sum + GAP.length + column[size], -GAP.length)
}

function split(columns: readonly Column[], width: number): Column[][] {
  const sections = [columns.slice(0, 2)]
  for (const column of columns.slice(2)) {
    const last = sections[sections.length - 1]
    if (total([...last, column], 'min') <= width) last.push(column)
    else sections.push([columns[0], column])
  }
  return sections
}

function shrink(section: readonly Column[], width: number): Column[] {
  const columns = section.map(column => ({...column}))
  while (total(columns, 'width') > width) {
    const [widest] = columns.filter(column => column.width > column.min).sort((a, b) => b.width - a.width)
    if (!widest) break
    widest.width--
  }
  return columns
}

function rowLines(row: readonly string[], columns: readonly Column[], right: ReadonlySet<number>, gap = GAP): string[] {
  const cells = columns.map(({index, width}) => wrapWords(row[index] ?? '', width))
  return Array.from({length: Math.max(...cells.map(lines => lines.length))}, (_, line) =>
    columns
      .map(({index, width}, i) => {
        const text = cells[i][line] ?? ''
        const padding = ' '.repeat(Math.max(0, width - visibleLength(text)))
        return right.has(index) ? padding + text : text + padding
      })
      .join(gap)
      .trimEnd(),
  )
}

/** Aligned with the last column if it fits there. */
function noteLine(note: string, columns: readonly Column[], width: number): string {
  const indent = total(columns.slice(0, -1), 'width') + GAP.length
  return (indent + note.length <= width ? ' '.repeat(indent) : GAP) + note
}
