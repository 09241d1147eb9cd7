import {existsSync, readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import type {SummaryReport} from '../../../src/report/report.ts'
import {Home, outcome} from '../../helpers/chronik.ts'

let home: Home
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

/** Writes a lab that announces its start with a file, and waits until the lab `waitsFor` has started. */
function lab(name: string, {passes = true, waitsFor = name} = {}): string {
  const marker = (of: string): string => JSON.stringify(join(home.dir, `${of}.started`))
  writeFileSync(
    join(home.dir, `${name}.mjs`),
    `import {existsSync, writeFileSync} from 'node:fs'
    import {lab} from 'chronik/lab'
    export default lab({name: '${name}', proves: 'it runs', cluster: {nodes: 1}}, async ({check, cluster, step}) => {
      await step('wait', async () => {
        writeFileSync(${marker(name)}, '')
        await cluster.until(() => existsSync(${marker(waitsFor)}), {withinMs: 60_000})
        check.that('it passes', ${passes}, {expected: 'true', seen: '${passes}'})
      })
    })`,
  )
  return `./${name}.mjs`
}

const summary = (dir: string): SummaryReport => JSON.parse(readFileSync(join(home.dir, dir, 'report.json'), 'utf8'))

describe('verify --jobs and --shard', () => {
  it('two labs that wait for each other pass, and their output is not interleaved', async () => {
    const {stdout} = await home.ok('verify', lab('a', {waitsFor: 'b'}), lab('b', {waitsFor: 'a'}), '--jobs', '2')
    expect(stdout).toMatch(
      /^([ab] on a temporary.*\nPASS.*\n(time .*\n)?report .*\nPASS: \d+ passed.*\n){2}PASS: 2 runs: 2 passed, 0 failed, 0 unknown\n$/,
    )
  })

  it('Ctrl-C interrupts every running lab, and starts no other', async () => {
    const labs = ['a', 'b', 'c'].map(name => lab(name, {waitsFor: 'nothing'}))
    const child = home.start(['verify', ...labs, '-j', '2', '--out', 'out'])
    const ended = outcome(child)
    const started = (): string[] => ['a', 'b', 'c'].filter(name => existsSync(join(home.dir, `${name}.started`)))
    await expect.poll(started, {timeout: 60_000}).toEqual(['a', 'b'])
    child.kill('SIGINT')
    expect((await ended).code).toBe(130)
    expect(summary('out')).toMatchObject({
      result: 'unknown',
      runs: [{exitCode: 130}, {exitCode: 130}],
      missing: ['3-c'],
    })
  })

  it('shards run each lab once, and the merge has the worst result', async () => {
    const labs = [lab('a'), lab('b', {passes: false}), lab('c')]
    const {stdout} = await home.ok('verify', ...labs, '--shard', '1/2', '--out', 'one')
    expect(stdout.trimEnd().split('\n').at(-1)).toMatch(/^PARTIAL/)
    expect(summary('one')).toMatchObject({
      result: 'unknown',
      partial: true,
      open: [{name: '2-b', reason: 'other shard'}],
    })
    expect((await home.run(['verify', ...labs, '--shard', '2/2', '--out', 'two'])).code).toBe(1)
    expect(['one', 'two'].map(dir => readdirSync(join(home.dir, dir, 'runs')))).toEqual([['1-a', '3-c'], ['2-b']])

    const partial = await home.run(['report', 'merge', 'one', '--out', 'merged'])
    expect(partial).toMatchObject({code: 3, stdout: expect.stringContaining('UNKNOWN  2-b (shard 2/2)')})
    const merged = await home.run(['report', 'merge', 'two', 'one', '--out', 'merged', '--json'])
    expect(merged.code).toBe(1)
    expect(JSON.parse(merged.stdout)).toEqual(summary('merged'))
    expect(summary('merged').runs.map(run => run.result)).toEqual(['pass', 'fail', 'pass'])
  })

  it.each([
    ['verify all --jobs 2 -c mine', 'one run at a time'],
    ['verify rerun-failed --shard 1/2', 'cannot be sharded'],
    ['report merge one', 'and --out DIR'],
    ['report merge one --out merged', 'No folder one'],
  ])('refuses %s', async (line, message) => {
    expect(await home.run(line.split(' '))).toMatchObject({code: 2, stderr: expect.stringContaining(message)})
  })
})
