import {lineOf} from './keys/menu.ts'
import {cells, fitted, type Line, padded, rule, span, type Tone} from './lines.ts'
import {commandOf, type Field, type Form, type Menu, type MenuItem, matchingItems} from './menu.ts'
import type {Model} from './model.ts'
import {wrapped} from './verify-pane.ts'

const VALUE_CELLS = 14
/** The rows that are reserved for the details, so that the list keeps its height as the selection moves. */
const DETAIL_ROWS = 3

interface View {
  title: string
  rows: Line[]
  at: number
  item: MenuItem | undefined
  note: string
}

/** The list or the form, and below it the command line and a description. Exactly `height` rows. */
export function menuRows(model: Model, menu: Menu, width: number, height: number): Line[] {
  const {title, rows, at, item, note} = menu.form ? formView(menu.form) : listView(menu)
  const paragraph = (text: string, tone?: Tone): Line[] => wrapped(text, width - 2).map(row => [span(` ${row}`, tone)])
  const details = [...(item ? paragraph(`$ ${lineOf(model, item)}`, 'warn') : []), ...paragraph(note)]
  const available = Math.max(1, height - 2 - Math.max(DETAIL_ROWS, details.length))
  const from = Math.max(0, Math.min(at - Math.floor(available / 2), rows.length - available))
  const lines: Line[] = [
    [span(rule(width, title, rows.length > 0 ? `${at + 1} of ${rows.length}` : ''))],
    ...rows.map((row, i) => [span(i === at ? ' > ' : '   ', 'strong'), ...row]).slice(from, from + available),
    [],
    ...details,
  ]
  return Array.from({length: height}, (_, i) => fitted(lines[i] ?? [], width))
}

function listView(menu: Menu): View {
  const items = matchingItems(menu)
  const item = items.at(menu.at)
  const nameCells = widestName(menu.items)
  return {
    title: menu.filter === '' ? menu.name : `${menu.name} /${menu.filter}`,
    rows: items.map(one => itemRow(one, nameCells)),
    at: menu.at,
    item,
    note: item?.whyNot ? `Not available: ${item.whyNot}.` : (item?.summary ?? 'No name matches.'),
  }
}

function itemRow(item: MenuItem, nameCells: number): Line {
  const name = padded(item.name, nameCells)
  if (item.whyNot) return [span(`${name}  n/a: ${item.whyNot}`, 'dim')]
  return [span(`${name}  ${item.kind === 'fault' ? commandOf(item) : item.summary}`)]
}

function formView({item, at}: Form): View {
  const nameCells = widestName(item.fields)
  const rows = item.fields.map((field, i) => [
    span(`${padded(field.name, nameCells)}  ${padded(valueText(field, i === at), VALUE_CELLS)}  `),
    span(field.summary, 'dim'),
  ])
  const warning = item.kind === 'suite' ? ' It may kill and restart every node of this cluster.' : ''
  return {title: item.name, rows, at, item, note: at > 0 ? item.fields[at].summary : item.summary + warning}
}

function valueText({choices, kind, value}: Field, isSelected: boolean): string {
  if (kind === 'switch') return value === '' ? '[ ]' : '[x]'
  if (!isSelected) return value || '-'
  return choices.length > 0 ? `← ${value || '-'} →` : `${value}_`
}

function widestName(named: ReadonlyArray<{name: string}>): number {
  return Math.max(...named.map(({name}) => cells(name)))
}
