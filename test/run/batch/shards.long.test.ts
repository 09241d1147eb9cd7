import {existsSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {outcome} from '../../helpers/chronik.ts'
import {home, lab, summary} from './shards.setup.ts'

describe('verify --jobs', () => {
  it('two labs that wait for each other pass, and their output is not interleaved', async () => {
    const {stdout} = await home.ok('verify', lab('a', {waitsFor: 'b'}), lab('b', {waitsFor: 'a'}), '--jobs', '2')
    // Each run has its first line, its step and its result.
    const firstWords = stdout.match(/^([ab] |PASS:?)/gm)?.map(word => (word.startsWith('PASS') ? word : 'run'))
    expect(firstWords).toEqual(['run', 'PASS', 'PASS:', 'run', 'PASS', 'PASS:', 'PASS:'])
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
})
