import {spawnSync} from 'node:child_process'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {SQLITE, STORE, verifyIn} from '../helpers/crash-points.ts'
import {sized} from '../helpers/sized.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)
const verify = (...words: string[]) => verifyIn(home, ...words)

describe.runIf(process.platform === 'linux')('crash-points', {timeout: 900_000}, () => {
  it.each([
    ['manifest-in-place', 'rewritten-in-place'],
    ['recovery-rewrites', 'rewritten-in-place'],
    ['no-directory-fsync', 'directory-not-synced'],
    ['fsync-error-ignored', 'fsync-error-ignored'],
    ['renamed-before-fsync', 'renamed-before-fsync'],
    ['stale-temporary-file', 'temporary-file-left'],
    ['merge-not-synced', 'not-synced'],
    ['deletes-first', 'deleted-too-early'],
    ['fails-on-zeros', 'incomplete-write'],
    ['torn-tail-kept', 'incomplete-write'],
    ['short-write-ignored', 'error-ignored'],
    ['no-fsync', 'not-synced'],
    ['responds-first', 'acknowledged-before-write'],
  ])('fails a store in mode %s', async (mode, cause) => {
    const words = [...STORE, '--set', `mode=${mode}`]
    const model = mode === 'no-directory-fsync' ? ['--file-system', 'posix'] : []
    const {code, stdout, bugs, out} = await verify('crash-points', ...words, ...model, '--fail-fast')
    expect(code, stdout).toBe(1)
    expect(bugs, stdout).toMatchObject([{cause}])
    if (!sized({long: mode === 'manifest-in-place', large: true})) return
    // The finding's regression test fails with the bug, and only with it.
    const lab = join(out, `${bugs[0]?.dir}.ts`)
    expect(await verify(lab, ...words)).toMatchObject({code: 1, bugs: [{cause}]})
    expect(await verify(lab, ...STORE)).toMatchObject({code: 0})
  })

  it('passes a missing fsync of the directory on ext4', async () => {
    const words = ['--set', 'mode=no-directory-fsync']
    expect(await verify('crash-points', ...STORE, ...words)).toMatchObject({code: 0})
  })

  it.for([
    ['EXTRA', 0],
    ['OFF', 1],
  ])('SQLite with synchronous=%s exits with %i', async ([level, code], {skip}) => {
    skip(spawnSync('python3', ['-c', 'import sqlite3']).status !== 0, 'needs Python with sqlite3')
    expect(await verify('crash-points', ...SQLITE, '--set', `synchronous=${level}`, '--fail-fast')).toMatchObject({
      code,
    })
  })
})
