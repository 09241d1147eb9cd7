import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, vi} from 'vitest'
import type {Report} from '../../src/report/report.ts'
import type {Outcome} from '../helpers/chronik.ts'
import {home, trial, verify} from './app.setup.ts'

// These tests mostly wait for rebalances and timeouts, each on its own cluster, so two of them run at a time.
vi.setConfig({maxConcurrency: 2})

/** The results of a report's checks by their titles, those that have no say left out. */
function resultsOf({stdout, stderr}: Outcome): Record<string, string> {
  if (stdout === '') throw new Error(stderr)
  const report = JSON.parse(stdout) as Report
  const checks = report.steps.flatMap(s => s.checks).filter(c => c.result !== 'not applicable')
  return Object.fromEntries(checks.map(c => [c.title, c.result]))
}

describe('programs on trial', {timeout: 400_000, concurrent: true}, () => {
  it('a sound one passes, whatever dies', async () => {
    const flags = ['--duplicates', 'allowed', '--steps', 'broker,crash', '--json']
    const done = await trial(['node', 'examples/sound.js'], ...flags)
    expect([...new Set(Object.values(resultsOf(done)))]).toEqual(['pass'])
    expect(done.code).toBe(0)
  })

  it('a sound one passes without committed offsets, and when its writes fail for good', async () => {
    const done = await trial(['node', 'examples/sound.js'], '--duplicates', 'allowed', '--steps', 'first,reject,again')
    expect(done.stdout.match(/^PASS +\d/gm)).toHaveLength(3)
  })

  it.each([
    ['commits-first', 'crash', 'every input has its output'],
    ['swallows-errors', 'refuse', 'every input has its output'],
    ['swallows-errors', 'reject', 'every input has its output'],
    ['hangs', 'crash', 'the program goes on'],
    ['reorders', 'leaders', 'outputs in order for each key'],
  ])('%s is caught when the step is %s: %s', async (name, steps, title) => {
    const flags = ['--duplicates', 'allowed', '--steps', steps, '--within', '15s', '--json']
    const done = await trial(['node', `examples/${name}.js`], ...flags)
    expect(resultsOf(done)).toMatchObject({[title]: 'fail'})
    expect(done.code).toBe(1)
  })

  it.each([
    ['quiet', 'pass'],
    ['crash', 'fail'],
  ])('a count that is kept in memory, after the step %s: %s', async (steps, result) => {
    const done = await trial(['node', 'test/app/programs/counts.js'], '--ignore', 'at', '--steps', steps, '--json')
    expect(resultsOf(done)).toMatchObject({'final values match a fault-free run': result})
  })

  it.each([
    ['{dir}/outbox', 'pass'],
    ['/dev/null', 'fail'],
  ])('an HTTP service that responds first, with its outbox in %s: %s', async (outbox, result) => {
    const flags = `--feed http://127.0.0.1:{port} --output events --env OUTBOX=${outbox} --duplicates allowed --steps crash --json`
    const done = await verify(['node', 'test/app/programs/outbox.js', '{port}'], ...flags.split(' '))
    expect(resultsOf(done)).toMatchObject({'every input has its output': result})
  })

  it.each([
    ['retry', 'retried without idempotence'],
    ['crash', 'delivered again'],
  ])('the step %s makes an at-least-once service write a duplicate', async (steps, cause) => {
    const {stdout} = await trial(['node', 'examples/sound.js'], '--steps', steps)
    expect(stdout).toMatch(/^FAIL.*two outputs/m)
    expect(stdout).toContain(cause)
  })

  it('a service that waits for only some of its writes is caught', async () => {
    const flags = ['--output', 'audit', '--duplicates', 'allowed', '--steps', 'crash', '--within', '15s']
    const {stdout} = await trial(['node', 'test/app/programs/half-awaited.js'], ...flags)
    expect(stdout).toMatch(/^FAIL .*every input has its output.*\n.*missing from invoices/m)
    expect(stdout).toContain('committed before the output is acknowledged')
  })

  it('an instance that stops consuming is reported, although the other takes over', async () => {
    const flags = ['--duplicates', 'allowed', '--steps', 'sleep,again', '--within', '15s']
    const {stdout} = await trial(['node', 'test/app/programs/gives-up.js'], ...flags)
    expect(stdout).toMatch(/^FAIL +1\.6 .*is running but has stopped consuming/m)
    expect(stdout).toMatch(/^PASS +2 +no faults again/m)
  })

  it('one that only writes is judged by what it sends', async () => {
    const flags = ['--output', 'events', '--steps', 'broker,crash', '--json']
    const done = await verify(['node', 'test/app/programs/writes.js'], ...flags)
    expect([...new Set(Object.values(resultsOf(done)))]).toEqual(['pass'])
  })

  it('one that only reads is judged by a command that tells what it has done', async () => {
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
})
