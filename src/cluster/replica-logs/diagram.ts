// The diagram that the dashboard, `wal diff` and the HTML report draw: a row per replica, and a column per index.
import type {Index, Term} from '../../base/ids.ts'
import {type IndexRange, includes, lengthOf, termAt} from '../../base/term-runs.ts'
import {chooseColumns} from './columns.ts'
import {type ComparedReplica, compareReplicas} from './compare.ts'
import {firstIndexOf, type GroupLogs, type LogKind, lastIndexOf, VOCABULARY} from './model.ts'

/** One entry, or several equal ones. */
export interface Cell {
  /** `gap`: an index within the log, or a marked one, that has no entry. `none`: beyond the end of the log. */
  content: 'entry' | 'snapshot' | 'gap' | 'none'
  term?: Term
  isMarked: boolean
  isUnsynced: boolean
  /** Its last index is the replica's commit index. */
  isCommit: boolean
  /** Everything but `isCommit`, such as `4`, `4×120` or `4!*`. */
  text: string
}

export interface Column extends IndexRange {
  /** In characters, including one for the commit marker. */
  width: number
}

export interface Diagram {
  kind: LogKind
  columns: Column[]
  rows: Array<{replica: ComparedReplica; cells: Cell[]}>
  /** Indexes before or after the columns did not fit. */
  omits: {earlier: boolean; later: boolean}
}

export interface DiagramOptions {
  /** For all columns, in characters. */
  width: number
  /** This index gets its own column, with space for brackets. */
  cursor?: Index
}

const EXACT_COUNT_MAX = 9_999

/** Without a cursor, it shows the first marked entry, or else the end of the logs. */
export function diagramOf(logs: GroupLogs, {width, cursor}: DiagramOptions): Diagram {
  const replicas = compareReplicas(logs)
  const sections = sectionsOf(logs, cursor)
  const last = sections.at(-1)?.to ?? -1
  const marked = replicas.flatMap(({marks}) => marks.map(mark => mark.from))
  const focus = cursor ?? Math.min(last, ...marked)
  const ends = replicas.flatMap(replica => [lastIndexOf(replica), replica.commit ?? last, replica.synced ?? last])
  const important =
    cursor === undefined ? {from: Math.min(focus - 1, ...ends), to: last} : {from: cursor - 1, to: cursor + 1}
  const widthOf = (range: IndexRange): number =>
    Math.max(1, ...replicas.map(replica => cellOf(replica, range).text.length)) + (range.from === cursor ? 3 : 1)
  const ranges = chooseColumns(sections, {width, widthOf, focus, important})
  return {
    kind: logs.kind,
    columns: ranges.map(range => ({...range, width: widthOf(range)})),
    rows: replicas.map(replica => ({replica, cells: ranges.map(range => cellOf(replica, range))})),
    omits: {earlier: ranges[0]?.from > sections[0]?.from, later: (ranges.at(-1)?.to ?? last) < last},
  }
}

/** Splits the indexes wherever the cells of some replica change, and around the cursor. */
export function sectionsOf(logs: GroupLogs, cursor?: Index): IndexRange[] {
  const {replicas} = logs
  const marks = replicas.flatMap(replica => replica.marks ?? [])
  const first = firstIndexOf(logs)
  const last = Math.max(-1, ...replicas.map(lastIndexOf), ...marks.map(mark => mark.to))
  const ends = new Set([
    last,
    ...[...replicas.flatMap(replica => replica.runs), ...marks].flatMap(({from, to}) => [from - 1, to]),
    ...replicas.flatMap(({snapshot, commit, synced}) => [snapshot ?? last, commit ?? last, synced ?? last]),
    ...(cursor === undefined ? [] : [cursor - 1, cursor]),
  ])
  const sorted = [...ends].filter(end => end >= first && end <= last).sort((a, b) => a - b)
  return sorted.map((to, i) => ({from: i === 0 ? first : sorted[i - 1] + 1, to}))
}

function cellOf(replica: ComparedReplica, range: IndexRange): Cell {
  const index = range.from
  const isMarked = replica.marks.some(mark => includes(mark, index))
  const stored = termAt(replica.runs, index)
  const content = contentAt(replica, index, stored !== undefined, isMarked)
  const term = content === 'entry' ? stored : undefined
  const isUnsynced = content === 'entry' && index > (replica.synced ?? index)
  const symbol = {entry: String(term), snapshot: 'S', gap: '-', none: ''}[content]
  const text = symbol && `${symbol}${repeats(lengthOf(range))}${isMarked ? '!' : ''}${isUnsynced ? '*' : ''}`
  return {content, term, isMarked, isUnsynced, isCommit: range.to === replica.commit, text}
}

/** Files may keep the entries that a snapshot covers. Those are shown only if they are marked. */
function contentAt(replica: ComparedReplica, index: Index, hasEntry: boolean, isMarked: boolean): Cell['content'] {
  if (index <= (replica.snapshot ?? -1) && !(hasEntry && isMarked)) return 'snapshot'
  if (hasEntry) return 'entry'
  return isMarked || index <= lastIndexOf(replica) ? 'gap' : 'none'
}

function repeats(count: number): string {
  if (count === 1) return ''
  return `×${count <= EXACT_COUNT_MAX ? count : count.toLocaleString('en', {notation: 'compact'})}`
}

/** The symbols that these diagrams use, each with its meaning. */
export function legendOf(diagrams: readonly Diagram[]): Array<[symbol: string, meaning: string]> {
  const words = VOCABULARY[diagrams[0]?.kind ?? 'raft']
  const cells = diagrams.flatMap(({rows}) => rows.flatMap(row => row.cells))
  const symbols: Array<[string, string, (cell: Cell) => boolean]> = [
    ['4×9', `${words.term} 4, 9 times`, cell => cell.content !== 'none'],
    ['│', words.commit, cell => cell.isCommit],
    ['!', 'differs or lost', cell => cell.isMarked],
    ['*', 'not fsynced', cell => cell.isUnsynced],
    ['S', words.snapshot, cell => cell.content === 'snapshot'],
    ['-', 'no entry', cell => cell.content === 'gap'],
  ]
  return symbols.filter(([, , isUsed]) => cells.some(isUsed)).map(([symbol, meaning]) => [symbol, meaning])
}

/** Red is reserved for marked entries. */
const TERM_COLOURS = ['blue', 'cyan', 'yellow', 'magenta', 'green'] as const
export type TermColour = (typeof TERM_COLOURS)[number]

export function colourOf(term: Term): TermColour {
  return TERM_COLOURS[Math.abs(term) % TERM_COLOURS.length]
}
