import {readFileSync} from 'node:fs'
import {join} from 'node:path'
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

it('a suite that needs more nodes says so at once, and fails nothing', async () => {
  const done = await home.run(['verify', 'network', '-n', '1'])
  expect(done.code).toBe(3)
  expect(done.stdout).toMatch(/^n\/a +1 +network /m)
  const report = JSON.parse(readFileSync(join(home.runs, 'latest', 'report.json'), 'utf8')) as Report
  expect(report).toMatchObject({result: 'unknown', counts: {passed: 0, failed: 0, unknown: 0, notApplicable: 1}})
  expect(report.steps).toMatchObject([{result: 'not applicable', checks: [{result: 'not applicable', lacks: 'peers'}]}])
  expect(report.cluster, 'no cluster was started for it').toBeUndefined()
})
