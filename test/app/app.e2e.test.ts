import {existsSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it, vi} from 'vitest'
import {startTimeOf} from '../../src/cluster/supervisor/processes/process-id.ts'
import type {Report} from '../../src/report/report.ts'
import {Home, type Outcome, outcome, projectRoot} from '../helpers/chronik.ts'
import {until} from '../helpers/nodes.ts'
import {suiteHostOf} from '../helpers/processes.ts'

// The long tests mostly wait for rebalances and timeouts, each on its own cluster, so two of them run at a time.
const LONG = {tags: 'long', concurrent: true}
vi.setConfig({maxConcurrency: 2})

const home = new Home()
afterAll(() => home.remove(), 60_000)

const verify = (program: readonly string[], ...flags: string[]): Promise<Outcome> =>
  home.run(['verify', 'app', ...flags, '--', ...program], {cwd: projectRoot})
const trial = (program: readonly string[], ...flags: string[]): Promise<Outcome> =>
  verify(program, '--input', 'orders', '--output', 'invoices', ...flags)

/** The results of a report's checks by their titles, those that have no say left out. */
function resultsOf({stdout, stderr}: Outcome): Record<string, string> {
  if (stdout === '') throw new Error(stderr)
  const report = JSON.parse(stdout) as Report
  const checks = report.steps.flatMap(s => s.checks).filter(c => c.result !== 'not applicable')
  return Object.fromEntries(checks.map(c => [c.title, c.result]))
}

describe('programs on trial', {timeout: 400_000}, () => {
  it('a sound one passes, whatever dies', LONG, async () => {
    const flags = ['--duplicates', 'allowed', '--steps', 'broker,crash', '--json']
    const done = await trial(['node', 'examples/sound.js'], ...flags)
    expect([...new Set(Object.values(resultsOf(done)))]).toEqual(['pass'])
    expect(done.code).toBe(0)
  })

  it('a sound one passes without committed offsets, and when its writes fail for good', LONG, async () => {
    const done = await trial(['node', 'examples/sound.js'], '--duplicates', 'allowed', '--steps', 'first,reject,again')
    expect(done.stdout.match(/^PASS/gm)).toHaveLength(3)
  })

  it.each([
    ['commits-first', 'crash', 'every input has its output'],
    ['swallows-errors', 'refuse', 'every input has its output'],
    ['swallows-errors', 'reject', 'every input has its output'],
    ['hangs', 'crash', 'the program goes on'],
    ['reorders', 'leaders', 'outputs in order for each key'],
  ])('%s is caught when the step is %s: %s', LONG, async (name, steps, title) => {
    const flags = ['--duplicates', 'allowed', '--steps', steps, '--within', '15s', '--json']
    const done = await trial(['node', `examples/${name}.js`], ...flags)
    expect(resultsOf(done)).toMatchObject({[title]: 'fail'})
    expect(done.code).toBe(1)
  })

  it.each([
    ['quiet', 'pass'],
    ['crash', 'fail'],
  ])('a count that is kept in memory, after the step %s: %s', LONG, async (steps, result) => {
    const done = await trial(['node', 'test/app/programs/counts.js'], '--ignore', 'at', '--steps', steps, '--json')
    expect(resultsOf(done)).toMatchObject({'final values match a fault-free run': result})
  })

  it.each([
    ['{dir}/outbox', 'pass'],
    ['/dev/null', 'fail'],
  ])('an HTTP service that responds first, with its outbox in %s: %s', LONG, async (outbox, result) => {
    const flags = `--feed http://127.0.0.1:{port} --output events --env OUTBOX=${outbox} --duplicates allowed --steps crash --json`
    const done = await verify(['node', 'test/app/programs/outbox.js', '{port}'], ...flags.split(' '))
    expect(resultsOf(done)).toMatchObject({'every input has its output': result})
  })

  it.each([
    ['retry', 'retried without idempotence'],
    ['crash', 'delivered again'],
  ])('the step %s makes an at-least-once service write a duplicate', LONG, async (steps, cause) => {
    const {stdout} = await trial(['node', 'examples/sound.js'], '--steps', steps)
    expect(stdout).toMatch(/^FAIL.*two outputs/m)
    expect(stdout).toContain(cause)
  })

  it('a service that waits for only some of its writes is caught', LONG, async () => {
    const flags = ['--output', 'audit', '--duplicates', 'allowed', '--steps', 'crash', '--within', '15s']
    const {stdout} = await trial(['node', 'test/app/programs/half-awaited.js'], ...flags)
    expect(stdout).toMatch(/^FAIL .*every input has its output.*\n.*missing from invoices/m)
    expect(stdout).toContain('committed before the output is acknowledged')
  })

  it('an instance that stops consuming is reported, although the other takes over', LONG, async () => {
    const flags = ['--duplicates', 'allowed', '--steps', 'sleep,again', '--within', '15s']
    const {stdout} = await trial(['node', 'test/app/programs/gives-up.js'], ...flags)
    expect(stdout).toMatch(/^FAIL +1\.6 .*is running but has stopped consuming/m)
    expect(stdout).toMatch(/^PASS +2 +no faults again/m)
  })

  it('one that only writes is judged by what it sends', LONG, async () => {
    const flags = ['--output', 'events', '--steps', 'broker,crash', '--json']
    const done = await verify(['node', 'test/app/programs/writes.js'], ...flags)
    expect([...new Set(Object.values(resultsOf(done)))]).toEqual(['pass'])
  })

  it('one that only reads is judged by a command that tells what it has done', LONG, async () => {
    const file = join(home.dir, 'archive.txt')
    writeFileSync(file, '')
    const flags = [
      '--input',
      'orders',
      '--done',
      `cat ${file}`,
      '--duplicates',
      'allowed',
      '--steps',
      'crash',
      '--json',
    ]
    const done = await verify(['node', 'test/app/programs/reads.js', file], ...flags)
    expect(resultsOf(done)).toMatchObject({'every input has its output': 'pass', 'the program goes on': 'pass'})
    expect(done.code).toBe(0)
  })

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
      .filter(line => /^(PASS|FAIL|\?{4}) |^ +cause/.test(line))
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
