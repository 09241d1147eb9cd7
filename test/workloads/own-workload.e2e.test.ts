import {join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {STORE} from '../helpers/crash-points.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)
const [WORKLOAD, LAB] = ['tally.ts', 'tally-lab.ts'].map(name => join(projectRoot, 'test/labs/user-labs', name))

it("runs a user's workload, and reruns its check only from the given file", async () => {
  // Programs of earlier releases may use the name of a workload that was built in later.
  const env = {TALLY_NAME: 'watch'}
  const run = await home.run(['verify', LAB, ...STORE], {env})
  expect(run.code, run.stdout + run.stderr).toBe(0)
  const recheck = async (...words: string[]) => {
    const {stdout} = await home.run(['report', 'check', '--json', ...words], {env: {...env, TALLY_MISSING: '100'}})
    return JSON.parse(stdout).checks.find(({check}: {check: string}) => check === 'workload-watch')
  }
  expect(await recheck()).toMatchObject({was: 'pass', now: null})
  expect(await recheck('--workload', WORKLOAD)).toMatchObject({was: 'pass', now: 'fail'})
  const renamed = await home.run(['report', 'check', '--workload', WORKLOAD], {env: {TALLY_NAME: 'other'}})
  expect(renamed.code).toBe(2)
})
