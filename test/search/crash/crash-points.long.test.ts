import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import type {SummaryReport} from '../../../src/report/report.ts'
import {Home} from '../../helpers/chronik.ts'
import {STORE} from '../../helpers/crash-points.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)

describe.runIf(process.platform === 'linux')('crash-points', () => {
  it('ends verify all at the first failure, and says what it has reached', async () => {
    const out = join(home.dir, 'all')
    const words = ['all', ...STORE, '--set', 'mode=no-fsync', '--for', '5m', '--fail-fast', '--out', out]
    const {code, stdout} = await home.run(['verify', ...words])
    const summary: SummaryReport = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
    expect([code, summary.result, summary.missing], stdout).toEqual([1, 'fail', undefined])
    const rows = new Set(summary.reach?.map(({of, isReached}) => `${of} ${isReached}`))
    expect([...rows]).toEqual(expect.arrayContaining(['faults false', 'suites true', 'suites false']))
  })
})
