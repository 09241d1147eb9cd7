// Bugs that show only if every required state and error is really checked.

import {readFileSync, symlinkSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, vi} from 'vitest'
import type {CrashCommand} from '../../../../../src/base/contracts/crash-search.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace, searched} from './search.ts'

const FILE = {setup: 'echo old > f', check: 'v=$(cat f); [ "$v" = new ] || { [ "$v" = old ] && ! grep -q saved; }'}
const COMMIT = 'sync t && mv t f && sync . && echo saved'
const ERRORS = {only: {fault: 'error'}} as const
const put = (page: number, text: string) => `printf ${text} | dd of=db bs=4096 seek=${page} conv=notrunc status=none`
const openOf = ({coverage}: Awaited<ReturnType<typeof searched>>) =>
  coverage?.work?.flatMap(item => (item.result === 'open' ? `${item.kind} ${item.reason}` : []))

describe.runIf(canTrace)('a command', () => {
  it('fails if its commit flag can overtake its data, behind other writes', async () => {
    const {causes} = await searched({
      setup: 'head -c 16384 /dev/zero | tr "\\0" 0 > db',
      run: [put(3, 'x'), put(2, 'y'), put(1, 'new'), put(0, '1'), 'sync db'].join(' && '),
      check: '[ "$(head -c 1 db)" = 0 ] || grep -q new db',
    })
    expect(causes).toEqual(['not-synced db'])
  })

  it('fails if it trusts the two ends of a record', async () => {
    const {causes} = await searched({
      setup: 'head -c 1536 /dev/zero | tr "\\0" a > db; tr a b < db > next',
      run: 'dd if=next of=db bs=1536 conv=notrunc,fsync status=none',
      check: '! grep -q "^b.*a.*b$" db',
    })
    expect(causes).toEqual(['rewritten-in-place db'])
  })

  it.each([
    [
      'destroys the old data and reports the error',
      `echo new > t; ok=$?; ${COMMIT.replace('echo', '[ $ok = 0 ] && echo')}`,
    ],
    ['crashes, and leaves the old data', `ulimit -c 0; echo new > t || kill -SEGV $$; ${COMMIT}`],
    ['waits before it ignores it', `echo new > t || { sleep 1.5; : > t; }; ${COMMIT}`],
  ])('fails if, after an error, it %s', async (_, run) => {
    expect((await searched({...FILE, run}, {only: {...ERRORS.only, call: 'write'}})).result).toBe('fail')
  })

  it('fails if it ignores an error of mv, which first tries a rename that does not replace', async () => {
    const run = 'echo new > t && sync t || exit 1; mv t f; sync . && echo saved'
    expect((await searched({...FILE, run}, {only: {...ERRORS.only, call: 'rename'}})).result).toBe('fail')
  })

  describe('with a call that fails by itself', () => {
    const REMOVAL = {setup: 'mkdir d && touch d/x', check: '! grep -q removed || [ ! -e d ]'}
    const withErrorIn = (call: string, command: CrashCommand) => searched(command, {only: {...ERRORS.only, call}})

    it.each([
      [';', 'fail'],
      ['&&', 'pass'],
    ])('gets the error in the later rmdir that works: `rmdir d %s` must %s', async (then, result) => {
      const run = `rmdir d; rm d/x || exit 1; rmdir d ${then} sync . && echo removed`
      expect((await withErrorIn('rmdir', {...REMOVAL, run})).result).toBe(result)
    })

    it('is unknown if further such calls take the error in a new run', async () => {
      // Each run makes one more of them.
      const log = join(tempDir(), 'runs')
      const attempts = `echo 1 >> ${log}; for n in $(cat ${log}); do rmdir d; done`
      const run = `${attempts}; rm d/x || exit 1; rmdir d; sync . && echo removed`
      expect(openOf(await withErrorIn('rmdir', {...REMOVAL, run}))).toContain('error not reached')
    })
  })

  it('fails if it ignores an error of a hard link that replaces a symbolic one', async () => {
    const run = 'ln -s f l && rm l || exit 1; ln f l; sync . && echo linked'
    const command = {setup: 'echo old > f', run, check: '! grep -q linked || [ -e l ]'}
    expect((await searched(command, {only: {...ERRORS.only, call: 'link'}})).result).toBe('fail')
  })

  it.each([
    ['echo new > $t && sync $t', 'pass'],
    ['echo old > $t && sync $t && printf new | dd of=$t conv=notrunc status=none', 'unknown'],
    ['echo newer > $t && sync $t && truncate -s 3 $t', 'unknown'],
  ])('that moves a file in from elsewhere on its file system after `%s` is %s', async (prepare, result) => {
    const run = `t=${tempDir()}/t; ${prepare} && mv $t f && sync . && echo saved`
    expect((await searched({...FILE, run}, {sameFileSystem: true})).result).toBe(result)
  })

  it('passes if it aborts after an error, and is unknown if it hangs', async () => {
    const after = (reaction: string) =>
      searched(
        {...FILE, timeoutMs: 500, run: `ulimit -c 0; echo new > t && ${COMMIT} || ${reaction}`},
        {only: {...ERRORS.only, call: 'create'}},
      )
    expect((await after('kill -ABRT $$')).result).toBe('pass')
    expect(openOf(await after('sleep 600'))).toEqual(['error no verdict'])
  })

  it('includes its background work, and is unknown if that does not end', async () => {
    const later = (work: string, timeoutMs: number) =>
      searched({...FILE, timeoutMs, run: `echo new > t && ${COMMIT} && { ${work} & }`}, {only: {fault: 'kill'}})
    expect((await later('{ sleep 0.3; echo new > f; }', 5_000)).causes).toEqual(['rewritten-in-place f'])
    expect(openOf(await later('sleep 600', 300))).toEqual(['trace inexact trace'])
  })

  it('is not hindered by a directory on PATH that cannot be searched', async () => {
    const loop = join(tempDir(), 'loop')
    symlinkSync(loop, loop)
    vi.stubEnv('PATH', `${loop}:${process.env.PATH}`)
    expect((await searched({...FILE, run: `echo new > t && ${COMMIT}`})).result).toBe('pass')
  })

  it('checks equal disks with equal output once, also with several workers', async () => {
    const log = join(tempDir(), 'checks')
    // A check that meets an injected read error logs nothing.
    const check = `if [ -e t ] && bytes=$(od -An -tx1 f t); then echo "$(cat | tr -d '\\n') f t $(echo $bytes)" >> ${log}; fi`
    const {coverage} = await searched(
      {...FILE, run: `echo new > t && ${COMMIT}`, check},
      {jobs: 2, fileSystem: 'posix'},
    )
    const lines = readFileSync(log, 'utf8').split('\n')
    // The tests of the check, before and after the search, repeat other disks than those with an unfinished save.
    const unfinished = lines.filter(line => line.startsWith(' f t '))
    expect(unfinished.length).toBeGreaterThan(1)
    expect([coverage?.extent, unfinished]).toEqual(['every state', [...new Set(unfinished)]])
  })

  describe('in a regression test', () => {
    const labOf = async (command: CrashCommand) => (await searched(command, {failFast: false})).findings[0].selector
    const IN_PLACE = {...FILE, run: 'echo new > f && sync f && echo saved'}

    it.each([
      ['moves the file away first', 'echo new > t && sync t && mv f away && mv t f && sync . && echo saved', 'fail'],
      ['deletes the file first', 'echo new > t && sync t && rm f && mv t f && sync . && echo saved', 'fail'],
      ['never touches the file', 'echo new > other && sync other', 'unknown'],
    ])('that %s is no fix', async (_, run, result) => {
      expect((await searched({...FILE, run}, {only: await labOf(IN_PLACE)})).result).toBe(result)
    })

    it('fails for a bug that the original had too, and for a new one at an old operation', async () => {
      const both = {setup: 'echo old | tee f > g', check: '[ -s f ] && grep -q "^[on]" g'}
      const [inPlace, replaced] = ['echo new > f && sync f', 'echo new > t && sync t && mv t f']
      const other = (sync: string) => `echo new > u && ${sync} mv u g`
      const resultAfter = async (before: string, after: string) => {
        const only = await labOf({...both, run: `${inPlace} && ${other(before)}`})
        const {result, verdicts} = await searched({...both, run: `${replaced} && ${other(after)}`}, {only})
        return [result, verdicts.filter(one => one.warning).length]
      }
      expect(await resultAfter('', '')).toEqual(['fail', 0])
      expect(await resultAfter('sync u &&', '')).toEqual(['fail', 0])
      expect(await resultAfter('', 'sync u &&')).toEqual(['pass', 0])
    })
  })
})
