// An engine file that selects the reader with one line.
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {consul} from '../../../scripts/toolchains.ts'
import type {Report} from '../../../src/report/report.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'

const DISK_CHECKS = [
  'hard-state-recovered',
  'entries-recovered',
  'records-valid',
  'log-without-holes',
  'hard-state-fits-log',
  'one-vote-per-term',
  'acknowledged-on-quorum',
  'logs-match',
]
const home = new Home()
afterAll(() => home.remove())

it('Consul passes the disk checks of verify recovery', {timeout: 900_000}, async () => {
  const engine = join(projectRoot, 'test/servers/consul/engine.ts')
  const {code, stdout} = await home.run(['verify', 'recovery', '--engine', engine], {env: await consul()})
  expect(code, stdout).toBe(0)
  const {steps}: Report = JSON.parse(readFileSync(join(home.runs, 'latest/report.json'), 'utf8'))
  const passed = steps.flatMap(step => step.checks).filter(({result}) => result === 'pass')
  expect(passed.map(({check}) => check)).toEqual(expect.arrayContaining(DISK_CHECKS))
})
