// A pass names what it has not tested.

import {spawnSync} from 'node:child_process'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import type {CrashCommand} from '../../../../../src/base/contracts/crash-search.ts'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace, searched} from './search.ts'

const setup = 'echo old >f'
const EITHER = 'grep -qx -e old -e new f'
const STRICT = 'v=$(cat f); [ "$v" = new ] || { [ "$v" = old ] && ! grep -q saved; }'
const replace = (temporary = 't') => `echo new >${temporary} && sync ${temporary} && mv ${temporary} f && sync .`
const SAVE = `${replace()} && echo saved`

const python = spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], {encoding: 'utf8'}).stdout?.trim()
const inPython = (script: string) => `${shellWord(python)} -S -c ${shellWord(script)}`

async function limitsOf(command: CrashCommand, options: Parameters<typeof searched>[1] = {}) {
  const {result, coverage} = await searched(command, options)
  return {result, limits: coverage?.limits?.map(({id}) => id) ?? [], extent: coverage?.extent}
}

describe.runIf(canTrace)('the limits of a pass', {timeout: 120_000}, () => {
  it.each<[string, CrashCommand, string[]]>([
    ['a check that requires what was acknowledged', {setup, run: SAVE, check: STRICT}, []],
    ['a check that ignores acknowledgements', {setup, run: SAVE, check: EITHER}, ['durability']],
    ['a run without any fsync', {setup, run: 'echo a >g && echo saved', check: EITHER}, ['durability']],
    ['a run that prints nothing', {setup, run: replace(), check: STRICT}, ['durability']],
    ['a run that prints only on standard error', {setup, run: `${SAVE} >&2`, check: STRICT}, ['durability']],
    [
      'a run that undoes its acknowledged change',
      {
        setup,
        run: 'touch g && sync g . && echo added && echo removing && rm g',
        check: `${EITHER} && { [ "$(tail -n 1)" != added ] || [ -e g ]; }`,
      },
      [],
    ],
  ])('%s', async (_, command, limits) => {
    expect(await limitsOf(command)).toEqual({result: 'pass', limits, extent: 'every state'})
  })

  it('a check that may accept any loss', async () => {
    const found = await limitsOf({run: 'echo a >f', check: 'true'}, {allowsDataLoss: true})
    expect(found).toMatchObject({result: 'pass', limits: ['durability']})
  })

  it('a file outside the directory', async () => {
    const run = `echo a >${join(tempDir(), 'index')}; ${SAVE}`
    expect(await limitsOf({setup, run, check: STRICT})).toMatchObject({result: 'pass', limits: ['outside-files']})
  })

  it.runIf(python)('writes through a mapping, between which no crash falls', async () => {
    const script = "import mmap, os; m = mmap.mmap(os.open('f', os.O_RDWR), 0); m[:3] = b'new'; m.flush()"
    const found = await limitsOf({setup, run: `${inPython(script)} && echo saved`, check: STRICT})
    expect(found).toEqual({result: 'pass', limits: ['mapped-writes'], extent: 'each kind of state'})
  })
})

describe.runIf(canTrace)('a file that is moved into the directory', {timeout: 120_000}, () => {
  const fromElsewhere = replace('"$TMPDIR/t"')

  it.each<[string, CrashCommand]>([
    ['the run', {setup, run: `${fromElsewhere} && echo saved`, check: STRICT}],
    ['an error handler', {setup, run: `{ ${replace()} || { ${fromElsewhere}; }; } && echo saved`, check: STRICT}],
    ['a recovery', {setup, run: SAVE, check: `if [ -e t ]; then touch "$TMPDIR/u" && mv "$TMPDIR/u" t; fi; ${STRICT}`}],
  ])('by %s makes the result unknown, unless it comes from the same file system', async (_, command) => {
    const results = [await searched(command), await searched(command, {sameFileSystem: true})]
    expect(results.map(({result}) => result)).toEqual(['unknown', 'pass'])
  })

  it.runIf(python)('is not one that was created there without a name', async () => {
    const script = `import os
fd = os.open('.', os.O_TMPFILE | os.O_WRONLY); os.write(fd, b'new') == 3 or os._exit(1); os.fsync(fd)
os.link(f'/proc/self/fd/{fd}', 't', dst_dir_fd=os.open('.', os.O_RDONLY))`
    const run = `${inPython(script)} && mv t f && sync . && echo saved`
    expect((await searched({setup, run, check: STRICT}, {only: {fault: 'kill'}})).result).toBe('pass')
  })
})
