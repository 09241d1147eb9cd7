import {fitted, type Line, rule, span} from '../lines.ts'
import type {Model, Tour} from '../model.ts'
import {wrapped} from '../verify-pane.ts'
import {seenIn} from './seen.ts'
import {TASKS} from './tasks.ts'

const WIDE = 112
/** The height below the title. It is fixed, so that the table does not move. */
const ROWS = 6
const ROWS_WIDE = 5

/** The task's instructions, or its explanation once it is complete. */
export function guideRows(model: Model, width: number): Line[] {
  const {tour} = model
  if (!tour) return []
  const last = tour.at === TASKS.length - 1
  const height = (width >= WIDE ? ROWS_WIDE : ROWS) - 1
  const title = `Task ${tour.at + 1} of ${TASKS.length} ── ${TASKS[tour.at].title}`
  const rows = textOf(model, tour, width - 2).slice(0, height)
  while (rows.length < height) rows.push([])
  const skips = tour.state !== 'done' && !last && !model.gone
  return [
    [span(rule(width, title, skips ? 'n skips it' : ''), 'strong')],
    ...rows.map(row => fitted(row, width)),
    fitted(tour.state === 'done' && !model.gone ? nextOf(tour, last) : [], width),
  ]
}

function nextOf(tour: Tour, last: boolean): Line {
  if (last) return [span(' q', 'strong'), span('  ends the tour')]
  return [span(' Enter', 'strong'), span(`  next: ${TASKS[tour.at + 1].title}`)]
}

function textOf(model: Model, tour: Tour, width: number): Line[] {
  const task = TASKS[tour.at]
  const rows = (text: string): Line[] => wrapped(text, width).map(row => [span(` ${row}`)])
  if (model.gone)
    return rows(`The tour's cluster has stopped. Press q, then resume with "chronik tour --from ${tour.at + 1}".`)
  if (tour.state === 'done') {
    const [first, ...rest] = wrapped(`Done. ${tour.explanation}`, width)
    return [[span(' Done.', 'good'), span(first.slice('Done.'.length))], ...rest.map(row => [span(` ${row}`)])]
  }
  const seen = seenIn(model)
  if (tour.state !== 'asked' || !seen) {
    const hint = model.command.state === 'failed' ? 'That failed; press "a" to retry.' : ''
    return rows(`Preparing the cluster for this task with the command shown below. ${hint}`)
  }
  const instead = task.instead?.(seen)
  return [
    ...rows(task.ask),
    [span(' type  '), span(task.type(seen.was), 'strong')],
    ...wrapped(instead ?? '', width).map((row): Line => [span(` ${row}`, 'warn')]),
  ]
}
