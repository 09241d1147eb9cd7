import {spawnSync} from 'node:child_process'
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {Home} from '../../helpers/chronik.ts'
import {SQLITE, STORE, verifyIn} from '../../helpers/crash-points.ts'
import {expectServerFails, SERVER_MISTAKES} from '../../helpers/planted/server.ts'
import {sampled, sized} from '../../helpers/sized.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)
const verify = (...words: string[]) => verifyIn(home, ...words)

describe.runIf(process.platform === 'linux')('crash-points', {timeout: 900_000}, () => {
  it('passes a correct server', async () => {
    const {code, stdout, out} = await verify('crash-points', ...STORE)
    expect(code, stdout).toBe(0)
    expect(JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))).toMatchObject({result: 'pass', open: []})
  })

  it.each(sampled(SERVER_MISTAKES))('fails a store in mode %s', async (mode, cause) => {
    const words = [...STORE, '--set', `mode=${mode}`]
    const {bugs, out} = await expectServerFails(home, mode, cause)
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

  it.for(
    sampled<[string, number]>([
      ['EXTRA', 0],
      ['OFF', 1],
    ]),
  )('SQLite with synchronous=%s exits with %i', async ([level, code], {skip}) => {
    skip(spawnSync('python3', ['-c', 'import sqlite3']).status !== 0, 'needs Python with sqlite3')
    expect(await verify('crash-points', ...SQLITE, '--set', `synchronous=${level}`, '--fail-fast')).toMatchObject({
      code,
    })
  })
})
