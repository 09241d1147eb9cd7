import {describe, expect, it} from 'vitest'
import {canTrace, searched} from './search.ts'

const setup = 'mkdir conf other; echo old > conf/config'
const check = 'v=$(cat conf/config); [ "$v" = new ] || { [ "$v" = old ] && ! grep -q saved; }'
const save = (directory: string): string =>
  `set -e; echo new > conf/t; sync conf/t; mv conf/t conf/config; sync ${directory}; echo saved`
const WRONG_DIRECTORY = {setup, check, run: save('other')}

describe.runIf(canTrace)('the file systems of a search', {timeout: 120_000}, () => {
  it('fails the fsync of a wrong directory, which only XFS loses, unless ext4 is asked for', async () => {
    const {findings} = await searched(WRONG_DIRECTORY)
    expect(findings).toMatchObject([{cause: 'directory-not-synced', fileSystems: ['posix', 'xfs']}])
    expect((await searched(WRONG_DIRECTORY, {fileSystem: 'ext4'})).result).toBe('pass')
  })

  it('repeats that crash in its regression test, which passes with the right directory', async () => {
    const [{selector: only}] = (await searched(WRONG_DIRECTORY)).findings
    expect((await searched(WRONG_DIRECTORY, {only, fileSystem: 'ext4'})).result).toBe('fail')
    expect((await searched({setup, check, run: save('conf')}, {only})).result).toBe('pass')
  })

  it('fails a fix in the wrong directory in the regression test of a finding on ext4', async () => {
    const unsynced = {setup, check, run: save('other').replace('sync other; ', '')}
    const [{selector: only, fileSystems}] = (await searched(unsynced)).findings
    expect([fileSystems, (await searched(WRONG_DIRECTORY, {only})).result]).toEqual([['posix', 'ext4', 'xfs'], 'fail'])
  })

  it('fails a program that survives the zeros of ext4, but not the empty file of XFS', async () => {
    const program = {
      setup: 'echo old > f',
      run: 'set -e; echo new > t; mv t f; sync .',
      check: '[ -s f ]',
    }
    expect((await searched(program)).findings).toMatchObject([{fileSystems: ['posix', 'xfs']}])
    expect((await searched(program, {fileSystem: 'ext4'})).result).toBe('pass')
  })
})
