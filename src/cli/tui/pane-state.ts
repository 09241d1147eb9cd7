import type {Model, Pane} from './model.ts'

/** The focused pane of rows, or the events, which are shown beside the other kinds of pane. */
export function rowPaneName({focus}: Model): keyof Model['panes'] {
  if (focus === 'node') return 'log'
  return focus === 'verify' || focus === 'replicas' ? 'events' : focus
}

export function paneOf(model: Model): Pane {
  return model.panes[rowPaneName(model)]
}

export function withPane(model: Model, change: (pane: Pane) => Pane): Model {
  const name = rowPaneName(model)
  return {...model, panes: {...model.panes, [name]: change(model.panes[name])}}
}

/** The rows that match the pane's filter. */
export function shownRows(pane: Pane): Pane['rows'] {
  if (pane.filter === '') return pane.rows
  const wanted = pane.filter.toLowerCase()
  return pane.rows.filter(row => row.text.toLowerCase().includes(wanted))
}

/** Scrolling up stops following. Only `f` resumes it, even at the end of the pane. */
export function scrolled(model: Model, by: number): Model {
  return withPane(model, pane => {
    const rows = shownRows(pane)
    if (rows.length === 0) return pane
    const bottom = pane.held === undefined ? rows.length - 1 : lastUpTo(rows, pane.held)
    const least = Math.min(rows.length - 1, Math.abs(by) - 1)
    const next = Math.min(rows.length - 1, Math.max(least, bottom + by))
    return {...pane, held: rows[next].number}
  })
}

/** Index of the last row whose number is not above `number`. */
export function lastUpTo(rows: Pane['rows'], number: number): number {
  let at = rows.length - 1
  while (at > 0 && rows[at].number > number) at--
  return at
}
