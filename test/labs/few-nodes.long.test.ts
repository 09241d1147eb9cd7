import {afterAll, beforeAll, expect, it} from 'vitest'
import type {Report} from '../../src/report/report.ts'
import {Home} from '../helpers/chronik.ts'

let home: Home
beforeAll(() => {
  home = new Home()
})
afterAll(async () => {
  await home.remove()
})

it('recovery passes on one node, without the steps that need a failover', async () => {
  const done = await home.run(['verify', 'recovery', '-n', '1', '--json'])
  expect(done.code, done.stdout).toBe(0)
  const {steps}: Report = JSON.parse(done.stdout)
  const skipped = steps.filter(({checks}) => checks.every(({lacks}) => lacks === 'peers'))
  expect(skipped.map(({number}) => number)).toEqual([1, 2, 5, 6])
  expect(steps.filter(({result}) => result === 'pass').map(({number}) => number)).toEqual([3, 4, 7, 8, 9, 10])
})
