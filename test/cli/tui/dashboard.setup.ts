import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {stripVTControlCharacters} from 'node:util'
import {afterAll, beforeAll, expect} from 'vitest'
import type {JournalEvent} from '../../../src/base/contracts/journal.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {until} from '../../helpers/nodes.ts'
import {PseudoTerminal} from '../../helpers/pseudo-terminal.ts'

const ENTERED = '\u001b[?1049h'
const RESTORED = '\u001b[?25h\u001b[?1049l'
export const home = new Home()
const opened: PseudoTerminal[] = []

export function dashboard(columns = 80, rows = 24, ...args: string[]): PseudoTerminal {
  const terminal = new PseudoTerminal([process.execPath, join(projectRoot, 'bin', 'run.js'), 'dashboard', ...args], {
    columns,
    rows,
    env: home.env,
    cwd: home.dir,
  })
  opened.push(terminal)
  return terminal
}

export async function shows(terminal: PseudoTerminal, text: string | RegExp): Promise<void> {
  const there = () => {
    const shown = stripVTControlCharacters(terminal.output)
    return typeof text === 'string' ? shown.includes(text) : text.test(shown)
  }
  await until(async () => there() || undefined, {what: `the terminal shows ${text}`, withinMs: 30_000})
}

export const status = async () => JSON.parse((await home.ok('cluster', 'status', '--json')).stdout)

/** The last event of a load that has lost nothing. */
export const isCleanEnd = ({data}: JournalEvent): boolean => data?.ended === true && data.missing === 0

export async function journalHas(is: (event: JournalEvent) => unknown, dir = 'default'): Promise<JournalEvent> {
  return until(
    async () =>
      readFileSync(join(home.clusters, dir, 'events.jsonl'), 'utf8')
        .split('\n')
        // Behind the last line break stands nothing, or what is being written.
        .slice(0, -1)
        .map(line => JSON.parse(line) as JournalEvent)
        .find(is),
    {what: `an event ${is}`, withinMs: 40_000},
  )
}

/**
 * Left, and the terminal is as it was: the last thing about the screen is that the other one is shown, with its cursor.
 */
export async function left(terminal: PseudoTerminal): Promise<void> {
  await terminal.ended
  const {output} = terminal
  expect(output).toContain(ENTERED)
  expect(output.lastIndexOf(RESTORED)).toBeGreaterThan(output.lastIndexOf(ENTERED))
  expect(output.slice(output.lastIndexOf(RESTORED))).not.toContain('\u001b[?25l')
  expect(output.slice(output.lastIndexOf(RESTORED))).toMatch(/chronik cluster down/)
}

beforeAll(async () => {
  await home.ok('cluster', 'up', '--new-ports')
}, 60_000)

afterAll(async () => {
  for (const terminal of opened) terminal.kill()
  await home.remove()
}, 60_000)
