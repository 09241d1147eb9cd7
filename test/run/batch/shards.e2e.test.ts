import {readdirSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {home, lab, summary} from './shards.setup.ts'

describe('verify --shard', () => {
  it('shards run each lab once, and the merge has the worst result', async () => {
    const labs = [lab('a'), lab('b', {passes: false})]
    const {stdout} = await home.ok('verify', ...labs, '--shard', '1/2', '--out', 'one')
    expect(stdout.trimEnd().split('\n').at(-1)).toMatch(/^PARTIAL/)
    expect(summary('one')).toMatchObject({
      result: 'unknown',
      partial: true,
      open: [{name: '2-b', reason: 'other shard'}],
    })
    expect((await home.run(['verify', ...labs, '--shard', '2/2', '--out', 'two'])).code).toBe(1)
    expect(['one', 'two'].map(dir => readdirSync(join(home.dir, dir, 'runs')))).toEqual([['1-a'], ['2-b']])

    const partial = await home.run(['report', 'merge', 'one', '--out', 'merged'])
    expect(partial).toMatchObject({code: 3, stdout: expect.stringContaining('UNKNOWN  2-b (shard 2/2)')})
    const merged = await home.run(['report', 'merge', 'two', 'one', '--out', 'merged', '--json'])
    expect(merged.code).toBe(1)
    expect(JSON.parse(merged.stdout)).toEqual(summary('merged'))
    expect(summary('merged').runs.map(run => run.result)).toEqual(['pass', 'fail'])
  })

  it.each([
    ['verify all --jobs 2 -c mine', '--jobs'],
    ['verify rerun-failed --shard 1/2', 'rerun-failed'],
    ['report merge one', '--out'],
    ['report merge one --out merged', ' one'],
  ])('refuses %s', async (line, message) => {
    expect(await home.run(line.split(' '))).toMatchObject({code: 2, stderr: expect.stringContaining(message)})
  })
})
