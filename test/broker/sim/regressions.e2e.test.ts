import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {programPath} from '../../../src/base/package-root.ts'
import {Pool} from '../../../src/broker/sim/pool.ts'
import type {Schedule} from '../../../src/broker/sim/schedule.ts'

const folder = join(import.meta.dirname, 'regressions')

// The built simulator is faster than its source under Vitest. After a change to the source, run `npm run build`.
const pool = new Pool(programPath('sim-worker'), 1)
afterAll(() => pool.close())

/** Schedules under which the broker once did something wrong, as small as `chronik sim --shrink` made them. */
describe('regressions', () => {
  for (const name of readdirSync(folder).filter(f => f.endsWith('.json')))
    it(`sim: ${name.slice(0, -5)}, no invariant is broken any more`, async () => {
      const schedule = JSON.parse(readFileSync(join(folder, name), 'utf8')) as Schedule
      expect((await pool.run({schedule})).violations).toEqual([])
    }, 60_000)
})
