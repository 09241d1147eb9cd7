import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {startTimeOf} from '../../src/cluster/supervisor/processes/process-id.ts'
import {outcome, projectRoot} from '../helpers/chronik.ts'
import {until} from '../helpers/nodes.ts'
import {suiteHostOf} from '../helpers/processes.ts'
import {home, trial} from './app.setup.ts'

describe('programs on trial', {timeout: 400_000}, () => {
  it('one that never connects is not judged, and the user is told how it gets the address', async () => {
    const done = await trial(['sh', '-c', 'echo no broker here; exit 7'])
    expect(done.code).toBe(3)
    expect(done.stderr).toMatch(/ended with exit 7: no broker here/)
    expect(done.stdout).not.toContain('ended with exit 7')
  })

  it('kill -9 of all of chronik ends the program, too', async () => {
    const file = join(home.dir, 'pids')
    // Were it left, it would end by itself a minute later.
    const script = "fs.appendFileSync(process.argv[1], process.pid + ' '); setTimeout(() => {}, 60_000)"
    const program = ['node', '-e', script, file]
    const child = home.start(['verify', 'app', '--input', 'orders', '--output', 'invoices', '--', ...program])
    const ended = outcome(child)
    await until(async () => existsSync(file), {what: 'the program runs', withinMs: 60_000})
    process.kill(suiteHostOf(child), 'SIGKILL')
    child.kill('SIGKILL')
    await ended
    const pids = readFileSync(file, 'utf8').trim().split(' ').map(Number)
    await until(async () => pids.every(pid => startTimeOf(pid) === undefined), {
      what: 'the program is gone',
      withinMs: 15_000,
    })
  })
})

describe('docs/app.md', {timeout: 400_000}, () => {
  const text = readFileSync(join(projectRoot, 'docs', 'app.md'), 'utf8')
  const turns = [...text.matchAll(/^\$ chronik (.*?)\n([\s\S]*?)(?=^\$ |^```)/gm)].map(([, typed, printed]) => [
    typed,
    printed,
  ])
  /** Each step or check with its result, and the causes: which records it met differs from run to run. */
  const telling = (printed: string): string[] =>
    printed
      .split('\n')
      .filter(line => /^(PASS|FAIL|UNKNOWN) |^ +cause/.test(line))
      .map(line =>
        line
          .replace(/\d[\d,.]*/g, '0')
          .slice(0, 44)
          .trimEnd(),
      )

  it.each(turns)('chronik %s prints what stands there', async (typed, printed) => {
    const done = await home.run(typed.split(' '), {cwd: projectRoot})
    expect(telling(done.stdout)).toEqual(telling(printed))
    expect(telling(printed).length).toBeGreaterThan(0)
  })
})
