// Draws a diagram of replica logs as a table.
import {
  type Cell,
  type Column,
  colourOf,
  type Diagram,
  diagramOf,
  legendOf,
} from '../../cluster/replica-logs/diagram.ts'
import {type GroupLogs, VOCABULARY} from '../../cluster/replica-logs/model.ts'
import {text} from './escape.ts'

/** In characters. Two figures fit side by side on a desktop, and one on a phone. */
const WIDTH = 36

export interface LogFigure {
  caption: string
  logs: GroupLogs
}

/** The figures side by side, with one legend. */
export function logFigures(figures: readonly LogFigure[]): string {
  const diagrams = figures.map(({logs}) => diagramOf(logs, {width: WIDTH}))
  const drawn = figures.map(
    ({caption, logs}, i) =>
      `<figure><figcaption><code>${text(logs.group)}</code> ${text(caption)}</figcaption>${tableOf(diagrams[i])}</figure>`,
  )
  const legend = legendOf(diagrams).map(([symbol, meaning]) => `<li><code>${symbol}</code> ${meaning}</li>`)
  return `<div class="replica-logs">${drawn.join('')}</div><ul class="facts">${legend.join('')}</ul>`
}

function tableOf({kind, columns, rows, omits}: Diagram): string {
  if (columns.length === 0) return '<p class="hint">The disk reader found no log entries.</p>'
  const [earlier, later] = [omits.earlier, omits.later].map(isOmitted => `<td>${isOmitted ? '…' : ''}</td>`)
  const head = `<tr><th>${VOCABULARY[kind].index}</th><td></td>${axisOf(columns)}<td></td></tr>`
  const body = rows.map(({replica: {name, status = '', notes, marks}, cells}) => {
    const entries = cells.map((cell, i) => cellOf(cell, columns[i])).join('')
    const note = `<tr class="notes${marks.length > 0 ? ' bad' : ''}"><td colspan="${columns.length + 3}">${text(notes.join(', '))}</td></tr>`
    return `<tr><th scope="row">${text(name)} <small>${text(status)}</small></th>${earlier}${entries}${later}</tr>${notes.length > 0 ? note : ''}`
  })
  return `<div class="scroll" tabindex="0"><table><thead>${head}</thead><tbody>${body.join('')}</tbody></table></div>`
}

/** A label spans as many columns as it needs. */
function axisOf(columns: readonly Column[]): string {
  const labels: Array<{index: string; span: number; width: number}> = []
  for (const {from, width} of columns) {
    const last = labels.at(-1)
    if (last && last.width <= last.index.length) Object.assign(last, {span: last.span + 1, width: last.width + width})
    else labels.push({index: String(from), span: 1, width})
  }
  return labels
    .map(({index, span, width}) => `<th scope="col" colspan="${span}">${width >= index.length ? text(index) : ''}</th>`)
    .join('')
}

function cellOf(cell: Cell, {from, to}: Column): string {
  const classes = [
    cell.term === undefined ? cell.content : colourOf(cell.term),
    cell.isMarked && 'marked',
    cell.isCommit && 'commit',
  ]
  const title = from === to ? from : `${from} to ${to}`
  return `<td class="${classes.filter(Boolean).join(' ')}" title="${text(title)}">${text(cell.text)}</td>`
}
