import {describeGroup, describeQuorum} from '../../base/contracts/describe-quorum.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {oneLine} from '../../base/one-line.ts'
import {formatAge} from '../../base/units.ts'
import {focused} from './focused.ts'
import {type Format, footer} from './footer.ts'
import {header} from './header.ts'
import {helpRows} from './key-help.ts'
import {clock} from './labels.ts'
import {fitted, type Line, rule, type Size, type Span, span} from './lines.ts'
import {menuRows} from './menu-pane.ts'
import type {Model} from './model.ts'
import {nodePane} from './node-pane.ts'
import {nodeTable} from './node-table.ts'
import {rowPaneName} from './pane-state.ts'
import {EMPTY_WORDS, followLabel, paneRows, paneTitle} from './panes.ts'
import {partitionsOf} from './partitions.ts'
import {replicaPane, replicaPaneHeight} from './replica-logs/pane.ts'
import {loadSummary, sidePanes, underSides} from './side-panes.ts'
import {guideRows} from './tour/guide-pane.ts'
import {verifyRows, verifyTitle, wrapped} from './verify-pane.ts'

const LEAST: Size = {columns: 60, rows: 12}
/** The minimum size with the tour's guide above the nodes. */
const LEAST_GUIDED: Size = {columns: 76, rows: 21}
/** From this size, the partitions, load, events, WAL and log are all shown. */
const FULL: Size = {columns: 112, rows: 36}
/** The full layout always has space for this many nodes. More get at most a third of the rows. */
const NODE_ROWS_FULL = 9
/** The rows that the full layout needs below the replica logs. */
const PANE_ROWS_FULL = 20
const EVENT_ROWS_LEAST = 6
/** A menu that would get fewer rows also takes those of the node table. */
const MENU_ROWS_LEAST = 11
const EVENT_ROWS_GUIDED = 3
/** The number of events shown below the checks of `verify`, and the least below the replica logs. */
const EVENTS_BESIDE = 3
/** The state of an open node takes at most this share of the rows, and its output the rest. */
const NODE_STATE_SHARE = 0.6
/** The number of unwritable partitions that are listed by name. */
const NAMED_MAX = 2

function leastFor(model: Model): Size {
  return model.tour ? LEAST_GUIDED : LEAST
}

export function isTooSmall(model: Model, size: Size): boolean {
  const least = leastFor(model)
  return size.columns < least.columns || size.rows < least.rows
}

/** Renders the screen as a pure function of the model. The result is one row shorter than the terminal. */
export function frame(model: Model, size: Size): Line[] {
  const rows = Math.max(1, size.rows - 1)
  const lines = isTooSmall(model, size) ? tooSmall(leastFor(model), size) : drawn(model, size, rows)
  while (lines.length < rows) lines.push([])
  return lines.slice(0, rows)
}

function tooSmall(least: Size, size: Size): Line[] {
  const words = `Needs at least ${least.columns}x${least.rows}; this terminal is ${size.columns}x${size.rows}. Use \`chronik status --watch\` instead.`
  return wrapped(words, Math.max(1, size.columns)).map(text => [span(text)])
}

function formatOf(size: Size): Format {
  if (size.columns >= FULL.columns && size.rows >= FULL.rows) return 'full'
  return size.rows < 20 ? 'compact' : 'usual'
}

export function showsWal(model: Model, size: Size): boolean {
  return model.focus === 'wal' || (formatOf(size) === 'full' && !model.zoomed && model.focus !== 'node')
}

function drawn(model: Model, size: Size, rows: number): Line[] {
  const width = size.columns
  const format = formatOf(size)
  const shown = focused(model)
  const top: Line[] = [header(model, width)]
  if (format !== 'compact') top.push([span(rule(width))])
  if (model.help) return [...top, ...helpRows(model, width, rows - top.length)]
  top.push(...guideRows(model, width))
  const foot: Line[] = [...(format === 'compact' ? [] : [[span(rule(width))]]), ...footer(model, width, format)]
  const available = rows - top.length - foot.length
  if (!shown) return [...top, ...pane(model, width, available, format), ...foot]
  if (model.menu) {
    const nodes = shown.nodes.length
    const table = available - nodes > MENU_ROWS_LEAST ? nodeTable(model, shown, width, nodes) : []
    return [...top, ...table, ...menuRows(model, model.menu, width, available - table.length), ...foot]
  }
  if (model.focus === 'node' && model.snapshot && !model.zoomed) {
    const state = nodePane(model, model.snapshot, width, Math.ceil(available * NODE_STATE_SHARE))
    return [...top, ...state, ...pane(model, width, available - state.length, format), ...foot]
  }
  if (model.zoomed) return [...top, ...pane(model, width, available, format), ...foot]
  if (format === 'full') return [...top, ...full(model, shown, width, available), ...foot]
  // The replica logs also show the roles, so they replace the table where both do not fit.
  if (model.focus === 'replicas' && available < shown.nodes.length + 2 + replicaPaneHeight(model))
    return [...top, groupRow(model, shown, width, format), ...pane(model, width, available - 1, format), ...foot]
  const least = format === 'compact' ? 2 : model.tour ? EVENT_ROWS_GUIDED : EVENT_ROWS_LEAST
  const room = available - 3 - least
  // One row names the nodes that do not fit.
  const nodes = shown.nodes.length <= room ? shown.nodes.length : Math.max(1, room - 1)
  const table = nodeTable(model, shown, width, nodes)
  const middle: Line[] = [...table, groupRow(model, shown, width, format)]
  return [...top, ...middle, ...pane(model, width, available - middle.length, format), ...foot]
}

function groupRow(model: Model, shown: ClusterSnapshot, width: number, format: Format): Line {
  const quorum = describeQuorum(shown)
  const refused = unwritableLabel(model)
  if (model.gone) {
    const text = ` ${describeGroup(shown)}  ${quorum}   as of ${clock(model.asOfMs)}   ${model.tour ? '' : 'u starts it, '}q quits`
    return fitted([span(text, 'dim')], width)
  }
  if (format === 'full') {
    const rest = refused ?? span(`data ${oneLine(model.dir)}`)
    return fitted([span(` ${describeGroup(shown)} (g next)   ${quorum}   `), rest], width)
  }
  const begin = refused ? [span(' '), refused, span('   ')] : [span(` ${describeGroup(shown)}  ${quorum}   `)]
  return fitted([...begin, ...loadSummary(model)], width)
}

/** `cannot write to load/0 load/2 for 3s`. A long list is abbreviated. */
function unwritableLabel(model: Model): Span | undefined {
  const names = Object.keys(model.unwritable)
  if (names.length === 0) return undefined
  const since = Math.min(...Object.values(model.unwritable))
  const more = names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : ''
  const age = formatAge(Math.max(0, model.nowMs - since))
  return span(`cannot write to ${names.slice(0, NAMED_MAX).join(' ')}${more} for ${age}`, 'bad')
}

/** The focused pane with its title, or an overlay in its place. */
function pane(model: Model, width: number, height: number, format: Format): Line[] {
  if (height <= 0) return []
  const over = overlay(model, width, height, format !== 'full')
  if (over) return over
  const wanted = replicaPaneHeight(model)
  const fitsBesideEvents = wanted > 0 && !model.zoomed && format !== 'full' && height - wanted > EVENTS_BESIDE
  if (fitsBesideEvents && rowPaneName(model) === 'events')
    return [...replicaPane(model, width, wanted), ...rowPane(model, width, height - wanted, format)]
  return model.focus === 'replicas' ? replicaPane(model, width, height) : rowPane(model, width, height, format)
}

function rowPane(model: Model, width: number, height: number, format: Format): Line[] {
  const name = rowPaneName(model)
  const shown = model.panes[name]
  const right = followLabel(shown)
  const title = paneTitle(model, name)
  const hints = format === 'full' ? '' : ' ── e events  w WAL  l logs  v verify'
  const long = rule(width, `${title}${hints}`, right)
  const text = long.includes(right) ? long : rule(width, title, right)
  return [[span(text)], ...paneRows(shown, width, height - 1, EMPTY_WORDS[name])]
}

/** The last command's full result, or the checks of `verify`. `beside` also shows the latest events. */
function overlay(model: Model, width: number, height: number, beside: boolean): Line[] | undefined {
  const body = (title: string, right: string, lines: Line[], rows = height): Line[] => {
    const taken: Line[] = lines.slice(0, rows - 1).map(line => fitted(line, width))
    while (taken.length < rows - 1) taken.push([])
    return [[span(rule(width, title, right))], ...taken]
  }
  if (model.typing?.what === 'command' && model.command.line !== '') {
    const {line, result, full = [result]} = model.command
    const text = [...wrapped(`$ ${line}`, width - 4), ...full.flatMap(row => wrapped(row, width - 4))]
    return body(
      'Output of the last command',
      '',
      text.map(row => [span(`   ${row}`)]),
    )
  }
  if (model.focus === 'verify' && model.verify) {
    const {left, right} = verifyTitle(model.verify)
    // Keep the run's faults visible.
    const events = beside && !model.verify.open && height >= 2 * (EVENTS_BESIDE + 1) ? EVENTS_BESIDE + 1 : 0
    const upper = body(left, right, verifyRows(model.verify, width, height - events - 1), height - events)
    if (events === 0) return upper
    const title = span(rule(width, paneTitle(model, 'events')))
    return [...upper, [title], ...paneRows(model.panes.events, width, EVENTS_BESIDE, EMPTY_WORDS.events)]
  }
  return undefined
}

/**
 * The full layout: nodes, replica logs, partitions beside load, events, WAL and log. Spare rows go to the panes that
 * need them most.
 */
function full(model: Model, shown: ClusterSnapshot, width: number, available: number): Line[] {
  const nodes = Math.min(shown.nodes.length, Math.max(NODE_ROWS_FULL, Math.floor(available / 3)))
  const table = [...nodeTable(model, shown, width, nodes), groupRow(model, shown, width, 'full')]
  const wanted = replicaPaneHeight(model)
  const hasSpace = available - table.length - wanted >= PANE_ROWS_FULL
  if (hasSpace && ['events', 'replicas'].includes(model.focus)) table.push(...replicaPane(model, width, wanted))
  else if (model.focus === 'replicas') return [...table, ...pane(model, width, available - table.length, 'usual')]
  // Four titles, and four rows of partitions.
  const over = available - table.length - 4 - 4
  const more = Math.max(0, Math.min(Math.floor((over - 20) / 4), 8, partitionsOf(shown).length - 3))
  const left = over - more
  const log = Math.max(3, Math.floor(left * 0.15))
  const wal = Math.round((left - log) * 0.47)
  const events = left - log - wal
  const {panes} = model
  const upper: Line[] = [
    ...table,
    ...sidePanes(model, shown, width, 4 + more),
    [span(underSides(paneTitle(model, 'events'), followLabel(panes.events), width))],
    ...paneRows(panes.events, width, events, EMPTY_WORDS.events),
  ]
  const lower = wal + log + 2
  const over_ = overlay(model, width, lower, false)
  if (over_) return [...upper, ...over_]
  if (model.focus === 'output') return [...upper, ...pane(model, width, lower, 'full')]
  const walTitle = `${paneTitle(model, 'wal')} ── all nodes, ${shown.group} ── / filters`
  return [
    ...upper,
    [span(rule(width, walTitle, followLabel(panes.wal)))],
    ...paneRows(panes.wal, width, wal, EMPTY_WORDS.wal),
    [span(rule(width, paneTitle(model, 'log'), panes.log.held === undefined ? '' : followLabel(panes.log)))],
    ...paneRows(panes.log, width, log, EMPTY_WORDS.log),
  ]
}

/** How many rows PgUp and PgDn move. */
export function pageOf(size: Size): number {
  return Math.max(1, Math.floor((size.rows - 1) / 3))
}
