import {readdirSync, readFileSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {stripVTControlCharacters} from 'node:util'
import {afterAll, describe, expect, it} from 'vitest'
import {TASKS} from '../../../src/cli/tui/tour/tasks.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {until} from '../../helpers/nodes.ts'
import {hasPseudoTerminal, PseudoTerminal} from '../../helpers/pseudo-terminal.ts'

const home = new Home()
const opened: PseudoTerminal[] = []

afterAll(async () => {
  for (const terminal of opened) terminal.kill()
  await home.remove()
}, 60_000)

function tour(...args: string[]): PseudoTerminal {
  const argv = [process.execPath, join(projectRoot, 'bin', 'run.js'), 'tour', ...args]
  const terminal = new PseudoTerminal(argv, {columns: 80, rows: 24, env: home.env, cwd: home.dir})
  opened.push(terminal)
  return terminal
}

/** Folders of clusters that belong to a tour. */
function clusters(): string[] {
  return readdirSync(tmpdir()).filter(name => {
    if (!name.startsWith('chronik-scratch-')) return false
    try {
      return (JSON.parse(readFileSync(join(tmpdir(), name, 'cluster.json'), 'utf8')) as {name: string}).name === 'tour'
    } catch {
      return false
    }
  })
}

describe('tour', {timeout: 120_000}, () => {
  it('in a pseudo-terminal: kill the leader, read the votes, cut the power; Ctrl-C leaves nothing', async ({skip}) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    const before = clusters()
    const terminal = tour('--from', '3')
    const shows = (text: string | RegExp): Promise<unknown> =>
      until(async () => stripVTControlCharacters(terminal.output).match(text) ?? undefined, {
        what: `it shows ${text}`,
        withinMs: 60_000,
      })
    // The guide names the next task once the current one is done.
    const isDone = (task: number) => shows(TASKS[task].title)
    await shows('type  L')
    terminal.type('L')
    await isDone(3)
    terminal.type('\r')
    await shows(':hardstate')
    terminal.type(':hardstate\r')
    await isDone(4)
    // Five tasks on: the dead node has to be started first, which the guide does.
    terminal.type('nnnnn')
    await shows(':kill --all --power-loss')
    await shows(/\d\*/)
    terminal.type(':kill --all --power-loss --lose-all\r')
    await isDone(9)
    terminal.type('\u0003')
    await terminal.ended
    expect(terminal.output).toMatch(/\b3\D+11\b.*tour --from 10/s)
    expect(clusters().filter(name => !before.includes(name))).toEqual([])
  })
})
