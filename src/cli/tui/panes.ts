import {cells, fitted, type Line, span} from './lines.ts'
import type {Model, Pane} from './model.ts'
import {lastUpTo, shownRows} from './pane-state.ts'
import {wrapped} from './verify-pane.ts'

/** The column at which an event's text begins. Wrapped lines are indented to it. */
const HANGING = 24

/**
 * `height` rows of a pane: the newest, or those up to the scroll position. Spare rows are used to wrap long lines,
 * newest first.
 */
export function paneRows(pane: Pane, width: number, height: number, empty: string): Line[] {
  const rows = shownRows(pane)
  const bottom = pane.held === undefined ? rows.length - 1 : lastUpTo(rows, pane.held)
  const from = Math.max(0, bottom - height + 1)
  let free = height - (bottom + 1 - from)
  const lines: Line[] = []
  for (const row of rows.slice(from, bottom + 1).reverse()) {
    const whole = cells(row.text) > width && free > 0 && width > 2 * HANGING ? hanging(row.text, width) : [row.text]
    const texts = whole.length - 1 <= free ? whole : [row.text]
    free -= texts.length - 1
    lines.unshift(...texts.map(text => fitted([span(text, row.tone)], width)))
  }
  if (rows.length === 0 && height > 0)
    lines.push(
      fitted(
        [span(pane.filter === '' ? ` ${empty}` : ` no matches for "${pane.filter}"; Esc clears the filter`, 'dim')],
        width,
      ),
    )
  while (lines.length < height) lines.push([])
  return lines.slice(0, height)
}

/** Wraps a text with a hanging indent. */
function hanging(text: string, width: number): string[] {
  const begin = text.length - text.trimStart().length
  const [first] = wrapped(text.trimStart(), width - begin)
  const rest = text.slice(begin + first.length).trimStart()
  return [' '.repeat(begin) + first, ...wrapped(rest, width - HANGING).map(row => ' '.repeat(HANGING) + row)]
}

/** The right end of a title: whether the pane is following, and how many rows have arrived since it stopped. */
export function followLabel(pane: Pane): string {
  if (pane.held === undefined) return 'following, f pauses'
  const held = pane.held
  const fresh = shownRows(pane).filter(row => row.number > held).length
  return fresh > 0 ? `+${fresh} new, f follows` : 'paused, f follows'
}

export function paneTitle(model: Model, name: 'events' | 'wal' | 'log' | 'output'): string {
  const words = {events: 'Events', wal: 'WAL', log: `Log n${model.selected}`, output: 'Output'}[name]
  const {filter} = model.panes[name]
  return filter === '' ? words : `${words} /${filter}`
}

export const EMPTY_WORDS = {
  events: 'no events yet',
  wal: 'no records yet',
  log: 'no log lines yet',
  output: 'no output yet',
} as const
