import {verifyLine} from './keys.ts'
import {cells, cutMiddle, fitted, type Line, span} from './lines.ts'
import type {Model} from './model.ts'

export type Format = 'full' | 'usual' | 'compact'

/** The `$` line and its result, or the current prompt. One row in the `full` and `compact` formats, otherwise two. */
export function commandRows(model: Model, width: number, format: Format): Line[] {
  const [first, second] = words(model)
  if (format === 'usual') return [fitted(first(width), width), fitted(second(width), width)]
  if (first(width).every(s => s.text.trim() === '')) return [fitted(second(width), width)]
  const begin = first(Math.floor(width * 0.6))
  const taken = begin.reduce((sum, s) => sum + cells(s.text), 0)
  const gap = format === 'full' ? '    ' : ' '
  return [fitted([...begin, span(gap), ...second(width - taken - gap.length)], width)]
}

type Part = (width: number) => Line

function words(model: Model): [Part, Part] {
  const {typing, question, command} = model
  const fixed =
    (text: string, tone?: 'dim' | 'warn'): Part =>
    width => [span(cutMiddle(text, width), tone)]
  if (typing) {
    const [mark, hint] = {
      command: [':', 'any chronik command · Enter run · Esc back'],
      filter: ['/', 'Enter apply filter (empty shows all) · Esc back'],
      mark: ['mark', 'add a marker to the journal · Enter add · Esc back'],
    }[typing.what]
    return [fixed(` ${mark} ${typing.text}_`), fixed(`   ${hint}`, 'dim')]
  }
  if (question === 'leave')
    return [fixed(` ${model.name} is up.`, 'warn'), fixed(' Enter keep it running · d stop it · Esc back')]
  if (question === 'down')
    return [
      fixed(` $ chronik cluster down${model.clusterFlag}`, 'warn'),
      fixed('   Stops nodes and supervisor; data is kept. Enter confirm · Esc back'),
    ]
  if (question === 'verify')
    return [
      fixed(` $ ${verifyLine(model)}`, 'warn'),
      fixed(`   Kills and restarts every node of ${model.name}. Enter confirm · Esc back`),
    ]
  const result = command.result === '' && command.state === 'running' ? '…' : command.result
  const tone = command.state === 'failed' ? 'bad' : undefined
  return [
    width => (command.line === '' ? [span('')] : [span(cutMiddle(` $ ${command.line}`, width))]),
    width => [span(cutMiddle(`   ${result}`, width), tone)],
  ]
}

const USUAL = [
  ' 1-9 ↑↓ select   K kill  L kill leader  x stop  s start  p pause  H heal all',
  ' v verify  b load on/off  g group  : command  ? keys  q quit (cluster stays up)',
]
const FULL = [
  ' 1-9 ↑↓ select   K kill   L kill leader   x stop   s start   r restart   p pause  P isolate  H heal all   D down',
  ' v verify   e/w/l pane   z zoom   b load on/off   g group   / filter   m mark   : command   ? keys   q quit',
]
const GONE = ' u start cluster   e/w/l pane   : command   ? keys   q quit'
const TOUR = ' n next task  N previous  a retry   : any command  ? all keys  q quit'
const COMPACT = ' K kill  L leader  x stop  s start  p pause  ? keys  q quit'

export function keyRows(model: Model, width: number, format: Format): Line[] {
  if (model.tour) return [fitted([span(TOUR, 'dim')], width)]
  const rows = format === 'compact' ? [COMPACT] : format === 'full' ? FULL : USUAL
  const shown = model.gone ? [GONE, ...rows.slice(1).map(() => '')] : rows
  return shown.map(text => fitted([span(text, 'dim')], width))
}

/** All keys, for `?`. */
export function helpOf(model: Model): ReadonlyArray<[string, string]> {
  return model.tour ? [...HELP.slice(0, -PERSISTENT_ROWS), ...HELP_TOUR] : HELP
}

const HELP_TOUR: ReadonlyArray<[string, string]> = [
  ['Enter  n  N  a', 'next task; skip task; previous task; retry task'],
  ['q  Ctrl-C', 'quit the tour and remove its cluster'],
]
/** The last rows of HELP apply only to clusters that outlive the dashboard. */
const PERSISTENT_ROWS = 2
const HELP: ReadonlyArray<[string, string]> = [
  ['1-9 j k up down', 'select a node, or a check in the verify pane'],
  ['K', 'kill the selected node (SIGKILL)'],
  ['L', 'kill the leader of the current group'],
  ['x  s  r', 'stop (SIGTERM), start or restart the node'],
  ['p  P', 'pause or resume; isolate or reconnect (Enter confirms)'],
  ['H', 'heal all faults (does not start stopped nodes)'],
  ['g', 'show the next Raft group in the table'],
  ['b', 'toggle the workload: 50 writes/s, read back'],
  ['v', 'run verify recovery on this cluster; Enter opens evidence'],
  ['e  w  l  z', 'events, WAL of all nodes, log of the selected node; zoom'],
  ['PgUp PgDn f /', 'scroll; toggle following; filter the pane (Esc clears)'],
  ['m', 'add a marker to the journal'],
  [':', "run a chronik command; show the last command's output"],
  ['D  u', 'stop the cluster (data is kept); start it again'],
  ['q  Ctrl-C', 'quit; the cluster keeps running'],
]
