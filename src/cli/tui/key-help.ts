// The key hints in the footer, and the list of all keys. Neither is ever truncated.
import {cells, type Line, rule, span} from './lines.ts'
import type {Model} from './model.ts'
import {wrapped} from './verify-pane.ts'

const KEYS_CELLS = 18
const GAP = '  '

/** Most important first: a narrow screen omits the last ones. */
const HINTS = [
  '1-9 ↑↓ select',
  'Enter open',
  'K kill',
  's start',
  'F faults',
  'L kill leader',
  'H heal all',
  'v/V verify',
  'd replica logs',
  'b load on/off',
  'g group',
  ': command',
  'S save lab',
  'x stop',
  'p pause',
  'P isolate',
  'r restart',
  'e/w/l pane',
  'z zoom',
  '/ filter',
  'm mark',
  'D down',
]

const HELP_TOUR: ReadonlyArray<[string, string]> = [
  ['Enter  n  N  a', 'next task; skip task; previous task; retry task'],
  ['q  Ctrl-C', 'quit the tour and remove its cluster'],
]
/** The last rows of HELP apply only to clusters that outlive the dashboard. */
const PERSISTENT_ROWS = 2
const HELP: ReadonlyArray<[string, string]> = [
  ['1-9 j k up down', 'select a node, or a check in the verify pane'],
  ['Enter  Esc', "open the node's state and output, or the check; go back"],
  ['K  L', "kill the selected node, or the group's leader (SIGKILL)"],
  ['x  s  r', 'stop (SIGTERM), start or restart the node'],
  ['p  P', 'pause or resume; isolate or reconnect (Enter confirms)'],
  ['F', 'choose any fault, its target and its parameters'],
  ['H', 'heal all faults (does not start stopped nodes)'],
  ['g  G', 'show the next or previous Raft group or partition'],
  ['d  ← →  [ ]', 'replica logs; select an entry; jump to the next change'],
  ['b', 'toggle the workload: 50 writes/s, read back'],
  ['v  V', 'run verify recovery, or any suite'],
  ['S', 'save the faults so far as a lab in the current directory'],
  ['e  w  l  z', 'events, WAL of all nodes, log of the selected node; zoom'],
  ['PgUp PgDn f /', 'scroll; toggle following; filter the pane (Esc clears)'],
  ['m', 'add a marker to the journal'],
  [':', 'run a chronik command (Tab completes); show the last output'],
  ['D  u', 'stop the cluster (data is kept); start it again'],
  ['q  Ctrl-C', 'quit; the cluster keeps running'],
]

function hintsOf({gone, menu, tour}: Model): {optional: readonly string[]; always: readonly string[]} {
  if (menu?.form) {
    const optional = menu.form.item.fields.length > 0 ? ['↑↓ field', '←→ choose', 'type to edit', 'Ctrl-U clear'] : []
    return {optional, always: ['Enter run', 'Esc back']}
  }
  if (menu) return {optional: ['↑↓ select', 'type to filter'], always: ['Enter choose', 'Esc close']}
  if (tour)
    return {optional: ['n next task', 'N previous', 'a retry', ': any command'], always: ['? all keys', 'q quit']}
  return {
    optional: gone ? ['u start cluster', 'e/w/l pane', ': command', 'S save lab'] : HINTS,
    always: ['? keys', 'q quit'],
  }
}

/** Exactly `height` rows, with as many whole hints as fit. */
export function hintRows(model: Model, width: number, height: number): Line[] {
  const {optional, always} = hintsOf(model)
  const first = (count: number): string[] => packed([...optional.slice(0, count), ...always], width)
  let count = optional.length
  while (count > 0 && first(count).length > height) count--
  const rows = first(count)
  return Array.from({length: height}, (_, i) => [span(rows[i] ?? '', 'dim')])
}

function packed(hints: readonly string[], width: number): string[] {
  const rows: string[] = []
  for (const hint of hints) {
    const last = rows.at(-1)
    if (last && cells(last + GAP + hint) <= width) rows[rows.length - 1] += GAP + hint
    else rows.push(` ${hint}`)
  }
  return rows
}

/** One page of the list of all keys, with its title. */
export function helpRows(model: Model, width: number, height: number): Line[] {
  const entries = model.tour ? [...HELP.slice(0, -PERSISTENT_ROWS), ...HELP_TOUR] : HELP
  const pages: string[][] = [[]]
  for (const [keys, what] of entries) {
    const rows = wrapped(what, width - KEYS_CELLS).map(
      (text, i) => (i === 0 ? ` ${keys}` : '').padEnd(KEYS_CELLS) + text,
    )
    const page = pages[pages.length - 1]
    if (page.length + rows.length < height) page.push(...rows)
    else pages.push(rows)
  }
  const at = model.helpPage % pages.length
  const title =
    pages.length > 1
      ? rule(width, `Keys, ${at + 1} of ${pages.length}`, 'PgDn next page, other keys return')
      : rule(width, 'Keys', 'press any key to return')
  return [title, ...pages[at]].map(text => [span(text)])
}
