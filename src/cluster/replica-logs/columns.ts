// Chooses the columns of a diagram. A section is a range of indexes in which no replica changes, so all of it, or its
// middle, can be collapsed into one column.
import type {Index} from '../../base/ids.ts'
import {type IndexRange, lengthOf} from '../../base/term-runs.ts'

/** Single entries at each end of an important section, before any space goes to other sections. */
const CONTEXT_PREFERRED = 3

export interface ColumnOptions {
  width: number
  widthOf(column: IndexRange): number
  /** Always shown. */
  focus: Index
  /** Shown as far as it fits, and in more detail than the rest. */
  important: IndexRange
}

/** Returns consecutive ranges. They omit the sections furthest from the focus if the width requires that. */
export function chooseColumns(all: readonly IndexRange[], options: ColumnOptions): IndexRange[] {
  const {width, widthOf, important} = options
  const total = (columns: readonly IndexRange[]): number => columns.reduce((sum, column) => sum + widthOf(column), 0)
  const isImportant = ({from, to}: IndexRange): boolean => from <= important.to && to >= important.from
  const columnsOf = (sections: readonly IndexRange[], context: number): IndexRange[] =>
    sections.flatMap(section => split(section, isImportant(section) ? context : 0, widthOf))
  const fits = (sections: readonly IndexRange[], context: number): boolean =>
    total(columnsOf(sections, context)) <= width

  const nearest = nearestFirst(all, options.focus, width)
  const first = nearest.filter(isImportant)
  const candidates = [...first, ...nearest.filter(section => !isImportant(section))]
  let context = CONTEXT_PREFERRED
  while (context > 0 && !fits(first, context)) context--
  let used = 0
  const shown = candidates.filter((section, i) => {
    used += total(columnsOf([section], context))
    return i === 0 || used <= width
  })
  shown.sort((a, b) => a.from - b.from)
  const uncollapsed = shown.reduce((sum, section) => sum + lengthOf(section) * widthOf(single(section.from)), 0)
  if (uncollapsed <= width) return shown.flatMap(singles)
  while (context < width / 4 && fits(shown, context + 1)) context++
  return columnsOf(shown, context)
}

/** Up to `limit` sections on each side of the focus, sorted by their distance from it. */
function nearestFirst(sections: readonly IndexRange[], focus: Index, limit: number): IndexRange[] {
  const centre = Math.max(
    0,
    sections.findLastIndex(({from}) => from <= focus),
  )
  const found = [sections[centre]]
  for (let distance = 1; distance <= limit; distance++)
    found.push(sections[centre - distance], sections[centre + distance])
  return found.filter(Boolean)
}

/** `context` single entries at each end, and one column for the rest if that is narrower. */
function split(section: IndexRange, context: number, widthOf: ColumnOptions['widthOf']): IndexRange[] {
  const {from, to} = section
  const middle = {from: from + context, to: to - context}
  if (lengthOf(middle) < 2 || lengthOf(middle) * widthOf(single(from)) <= widthOf(middle)) return singles(section)
  return [...singles({from, to: middle.from - 1}), middle, ...singles({from: middle.to + 1, to})]
}

function single(index: Index): IndexRange {
  return {from: index, to: index}
}

function singles(range: IndexRange): IndexRange[] {
  return Array.from({length: lengthOf(range)}, (_, i) => single(range.from + i))
}
