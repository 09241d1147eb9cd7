// Draws a diagram for a terminal. Colour only repeats what the characters say.
import type {Index} from '../../base/ids.ts'
import {type Cell, type Column, colourOf, type Diagram, diagramOf, legendOf, type TermColour} from './diagram.ts'
import {type GroupLogs, type ReplicaLog, VOCABULARY} from './model.ts'

export interface TextSpan {
  text: string
  tone?: TermColour | 'bad' | 'dim' | 'strong'
}

export interface TextOptions {
  width: number
  cursor?: {name: string; index: Index}
}

const NAME_MAX = 20
/** As wide as `candidate`, so that the entries do not move when a role changes. */
const STATUS_WIDTH = 9
const NOTES_SHARE = 0.25
/** The two places for `…`, and the spaces around the entries. */
const MARGINS = 4

/** The first line is the axis, and each further one a replica. */
export function drawLogs(logs: GroupLogs, {width, cursor}: TextOptions): {diagram: Diagram; lines: TextSpan[][]} {
  const title = VOCABULARY[logs.kind].index
  const labelWidth = Math.max(title.length, ...logs.replicas.map(replica => labelOf(replica).length))
  const available = width - labelWidth - MARGINS
  const diagram = diagramOf(logs, {width: available - Math.floor(width * NOTES_SHARE), cursor: cursor?.index})
  const {columns, omits} = diagram
  const used = columns.reduce((sum, column) => sum + column.width, 0)
  const rows = diagram.rows.map(({replica, cells}): TextSpan[] => [
    {text: labelOf(replica).padEnd(labelWidth), tone: replica.leaderTerm === undefined ? undefined : 'strong'},
    {text: omits.earlier ? ' …' : '  '},
    ...cells.flatMap((cell, i) => {
      const brackets = cursor?.name === replica.name ? '[]' : '  '
      return cellSpans(cell, columns[i], columns[i].from === cursor?.index ? brackets : '')
    }),
    {text: omits.later ? '… ' : '  '},
    {
      text: notesWithin(replica.notes, available - used),
      tone: replica.problem !== undefined || replica.marks.length > 0 ? 'bad' : undefined,
    },
  ])
  const axis =
    columns.length === 0 ? '(the disk reader finds no log entries)' : axisOf(columns, cursor?.index, available)
  return {diagram, lines: [[{text: `${title.padStart(labelWidth)}  ${axis}`, tone: 'dim'}], ...rows.map(joined)]}
}

export function legendLines(diagrams: readonly Diagram[], width: number): string[] {
  const lines: string[] = []
  for (const item of legendOf(diagrams).map(parts => parts.join(' '))) {
    const longer = `${lines.at(-1)}  ${item}`
    if (lines.length > 0 && longer.length <= width) lines[lines.length - 1] = longer
    else lines.push(item)
  }
  return lines
}

/** The end of a long path is the part that tells replicas apart. */
function labelOf({name, status}: ReplicaLog): string {
  const short = name.length > NAME_MAX ? `…${name.slice(1 - NAME_MAX)}` : name
  return status === undefined ? short : `${short} ${status.padEnd(STATUS_WIDTH)}`
}

function cellSpans(cell: Cell, {width}: Column, brackets: string): TextSpan[] {
  const text = brackets ? `${brackets[0]}${cell.text || ' '}${brackets[1]}` : cell.text
  const plain = cell.term === undefined ? 'dim' : colourOf(cell.term)
  const tone = cell.isMarked ? 'bad' : plain
  return [{text: text.padEnd(width - 1), tone}, cell.isCommit ? {text: '│', tone: 'strong'} : {text: ' ', tone}]
}

/** A label begins above the first character of its column. The last column is labelled first. */
function axisOf(columns: readonly Column[], cursor: Index | undefined, width: number): string {
  let position = 0
  const labels = columns.map(column => {
    const at = position + (column.from === cursor ? 1 : 0)
    position += column.width
    return {at, index: column.from, end: at + String(column.from).length}
  })
  const placed: typeof labels = []
  for (const label of [...labels.filter(({index}) => index === cursor), ...labels.slice(-1), ...labels])
    if (label.end <= width && placed.every(({at, end}) => label.at > end + 2 || label.end + 2 < at)) placed.push(label)
  return placed.sort((a, b) => a.at - b.at).reduce((axis, {at, index}) => `${axis.padEnd(at)}${index}`, '')
}

/** Omits the least important notes. */
function notesWithin(notes: readonly string[], width: number): string {
  const text = notes.join(', ')
  if (text.length <= width) return text
  return notes.length > 1 ? notesWithin(notes.slice(0, -1), width) : `${text.slice(0, Math.max(0, width - 1))}…`
}

/** Merges neighbours of the same tone, which makes a frame cheaper to render. */
function joined(spans: readonly TextSpan[]): TextSpan[] {
  const result: TextSpan[] = []
  for (const span of spans) {
    const last = result.at(-1)
    if (last && last.tone === span.tone) last.text += span.text
    else result.push({...span})
  }
  return result
}
