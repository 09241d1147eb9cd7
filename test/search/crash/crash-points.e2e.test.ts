import {existsSync, readdirSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {Home} from '../../helpers/chronik.ts'
import {SCREENED_STORE, verifyIn} from '../../helpers/crash-points.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)
const verify = (...words: string[]) => verifyIn(home, ...words)

describe.runIf(process.platform === 'linux')('crash-points', () => {
  it('names the site of a bug, and writes its disks and a lab', async () => {
    const bug = ['--set', 'mode=manifest-in-place']
    const {code, stdout, out, bugs, coverage} = await verify('crash-points', ...SCREENED_STORE, ...bug, '--fail-fast')
    expect(code, stdout).toBe(1)
    expect(coverage?.screened).toBeGreaterThan(0)
    expect(bugs).toEqual([
      expect.objectContaining({cause: 'rewritten-in-place', file: 'manifest', isPossibleOnExt4: true}),
    ])
    expect(bugs[0]?.code?.[0].frames.slice(0, 2)).toMatchObject([{function: 'create'}, {function: 'list'}])
    const [disks, lab] = readdirSync(join(out, 'crash-states'))
      .sort()
      .map(name => join(out, 'crash-states', name))
    expect(existsSync(join(disks, 'n1/data/manifest'))).toBe(true)
    expect(lab).toBe(join(out, `${bugs[0]?.dir}.ts`))
  })
})
