import {describeGroup} from '../../base/contracts/describe-quorum.ts'
import type {ClusterSnapshot, NodeView} from '../../base/contracts/supervisor-protocol.ts'
import {formatAge} from '../../base/units.ts'
import {voteWord} from '../../checks/words.ts'
import {ago, roleWord, stateText, stateTone, stateWord} from './labels.ts'
import {cells, cut, fitted, type Line, span} from './lines.ts'
import {HISTORY_LETTERS, type Model} from './model.ts'

interface Column {
  title: string
  /** The padding before the column, and its width. */
  gap: number
  width: number
  right?: boolean
  text(node: NodeView, model: Model): string
}

const HISTORY_TITLE = 'LAST 60 s'
/** The letters of `reduce.ts`. */
const HISTORY_LEGEND = 'L leader  f follower  c candidate  z paused  x down  ? unknown'

const number = (n: number | undefined): string => (n === undefined ? '-' : String(n))

function columnsOf(wide: boolean): Column[] {
  return [
    {title: 'STATE', gap: 2, width: wide ? 14 : 12, text: n => shortState(n, wide ? 14 : 13)},
    {
      title: 'ROLE',
      gap: 1,
      width: wide ? 9 : 10,
      text: (n, m) => ((m.snapshot?.controllers ?? m.snapshot?.addedBrokers) && n.observer ? 'broker' : roleWord(n)),
    },
    {title: 'TERM', gap: 1, width: 4, right: true, text: n => number(n.term)},
    {title: 'VOTE', gap: 1, width: 4, right: true, text: n => voteWord(n.vote) ?? '-'},
    {title: 'COMMIT', gap: 1, width: 6, right: true, text: n => number(n.commit)},
    {title: 'RECORDS', gap: 1, width: 7, right: true, text: n => number(recordsOf(n))},
    {title: 'LAG', gap: 1, width: 3, right: true, text: n => number(n.lag)},
    {title: 'PID', gap: 2, width: 5, right: true, text: n => number(n.pid)},
    {title: 'UP', gap: 2, width: wide ? 7 : 5, text: upText},
    {title: 'RST', gap: 1, width: 3, right: true, text: n => String(n.restarts)},
    {title: 'FAULTS', gap: 2, width: 13, text: n => cut(n.faults.join(', '), 13)},
    {
      title: HISTORY_TITLE,
      gap: 2,
      width: HISTORY_LETTERS,
      text: (n, m) => (m.history[n.id] ?? '').padStart(HISTORY_LETTERS),
    },
  ]
}

/** The committed records in this node's replicas, as it last reported them. */
function recordsOf(node: NodeView): number | undefined {
  const marks = node.live?.partitions.flatMap(p => p.highWatermark ?? []) ?? []
  return marks.length > 0 ? marks.reduce((sum, mark) => sum + mark, 0) : undefined
}

/** `KILLED by verify`, or `KILLED verify` in a narrow column. */
function shortState(node: NodeView, width: number): string {
  const text = stateText(node)
  return cut(cells(text) > width ? text.replace(' by ', ' ') : text, width)
}

/** The order in which columns are dropped on a narrow screen. The others always stay. */
const DROP_ORDER = [HISTORY_TITLE, 'FAULTS', 'RST', 'UP', 'PID', 'RECORDS', 'VOTE']
/** Marker, name and star: ` > n1  * `. */
const NAME_CELLS = 7

function upText(node: NodeView, model: Model): string {
  const since = Math.max(0, model.nowMs - node.sinceWallMs)
  if (node.uptimeMs === undefined) return ago(since)
  return formatAge(node.uptimeMs + Math.max(0, (model.gone?.atMs ?? model.nowMs) - model.asOfMs))
}

function fitting(width: number, {hasOwnClient, nodes}: ClusterSnapshot): Column[] {
  const wide = width >= 90
  const hasRecords = !hasOwnClient || nodes.some(node => recordsOf(node) !== undefined)
  let columns = columnsOf(wide).filter(({title}) => hasRecords || title !== 'RECORDS')
  const taken = (): number => NAME_CELLS + columns.reduce((sum, c) => sum + c.gap + c.width, 0)
  for (const title of DROP_ORDER) {
    if (taken() <= width) break
    columns = columns.filter(c => c.title !== title)
  }
  return columns
}

/**
 * The header and `rows` nodes: all of them, or the leader and those around the selected one. A further row names the
 * others, and explains the history.
 */
export function nodeTable(model: Model, shown: ClusterSnapshot, width: number, rows: number): Line[] {
  const columns = fitting(width, shown)
  const head = placed('   NODE', columns, c => c.title)
  const nodes = inView(shown, model.selected, rows)
  return [
    fitted([span(head, 'dim')], width),
    ...nodes.map(node => {
      const name = ` ${node.id === model.selected ? '>' : ' '} ${`n${node.id}`.padEnd(4)}${node.id === shown.leader && !model.gone ? '*' : ' '}`
      const row = placed(name.padEnd(NAME_CELLS), columns, c => c.text(node, model))
      return fitted([span(row, model.gone ? 'dim' : stateTone(node))], width)
    }),
    ...noteRows(
      shown.nodes.filter(node => !nodes.includes(node)),
      columns,
      width,
    ),
  ]
}

const GROUP_COLUMNS = ['ROLE', 'TERM', 'VOTE', 'COMMIT', 'LAG']
const GROUP_CELLS_MAX = 40

/** One node in each of its groups, in at most `rows` rows. The last of them says how many groups do not fit. */
export function groupTable(
  model: Model,
  replicas: ReadonlyArray<[shown: ClusterSnapshot, node: NodeView]>,
  width: number,
  rows: number,
): Line[] {
  if (replicas.length === 0 || rows < 2) return []
  const columns = columnsOf(false).filter(({title}) => GROUP_COLUMNS.includes(title))
  const listed = replicas.slice(0, replicas.length < rows ? undefined : Math.max(1, rows - 2))
  const nameOf = (shown: ClusterSnapshot): string => describeGroup(shown).replace(/^group /, '')
  const names = ['GROUP', ...listed.map(([shown]) => nameOf(shown))].map(name => `   ${cut(name, GROUP_CELLS_MAX)}`)
  const nameCells = Math.max(...names.map(cells)) + 1
  const head = placed(names[0], columns, c => c.title, nameCells)
  const body = listed.map(([, node], at) => {
    const row = placed(names[at + 1], columns, c => c.text(node, model), nameCells)
    return span(row, stateTone(node))
  })
  const more = replicas.length - listed.length
  const note = more > 0 ? [span(`   ${more} more; g puts the next group first`, 'dim')] : []
  return [span(head, 'dim'), ...body, ...note].map(row => fitted([row], width))
}

function noteRows(hidden: readonly NodeView[], columns: readonly Column[], width: number): Line[] {
  const hasHistory = columns.some(column => column.title === HISTORY_TITLE)
  if (hidden.length === 0 && !hasHistory) return []
  const down = hidden.filter(node => node.state !== 'up')
  const states = down.length > 0 ? down.map(node => `n${node.id} ${stateWord(node)}`).join(', ') : 'all up'
  const more = hidden.length > 0 ? `   ${hidden.length} more (↑↓): ${states}` : ''
  const gap = width - 1 - cells(more) - cells(HISTORY_LEGEND)
  const legend = hasHistory && gap > 1 ? [span(' '.repeat(gap) + HISTORY_LEGEND, 'dim')] : []
  return [fitted([span(more, down.length > 0 ? 'bad' : 'dim'), ...legend], width)]
}

/** Aligns each text with its column. One that is too long shifts the following ones. */
function placed(name: string, columns: readonly Column[], text: (c: Column) => string, nameCells = NAME_CELLS): string {
  let row = name
  let at = nameCells
  for (const column of columns) {
    at += column.gap
    const cell = text(column)
    const start = column.right ? at + column.width - cells(cell) : at
    const taken = cells(row)
    row += ' '.repeat(Math.max(taken === 0 ? 0 : 1, start - taken)) + cell
    at += column.width
  }
  return row.trimEnd()
}

function inView(shown: ClusterSnapshot, selected: number, rows: number): NodeView[] {
  const {nodes} = shown
  if (nodes.length <= rows) return nodes
  const leader = nodes.find(n => n.id === shown.leader)
  const others = nodes.filter(n => n !== leader)
  const available = rows - (leader ? 1 : 0)
  if (available <= 0) return nodes.filter(n => n.id === selected).slice(0, rows)
  const at = others.findIndex(n => n.id === selected)
  const from = Math.min(Math.max(0, at - Math.floor(available / 2)), others.length - available)
  return [...(leader ? [leader] : []), ...others.slice(from, from + available)]
}
