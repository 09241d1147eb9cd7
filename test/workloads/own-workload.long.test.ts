import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {verdictsOf} from '../../src/report/report.ts'
import type {StoredVerdict} from '../../src/report/stored-form.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {STORE} from '../helpers/crash-points.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)
const WORKLOAD = join(projectRoot, 'test/labs/user-labs/tally.ts')

it.runIf(process.platform === 'linux')("traces a user's workload, and checks it after a crash", async () => {
  const words = ['crash-points', ...STORE, '--workload', WORKLOAD, '--fail-fast']
  const lab = join(home.dir, 'tally-crashes.ts')
  writeFileSync(
    lab,
    `import {lab} from 'chronik/lab'
    export default lab({name: 'crashes', proves: 'It counts.', damages: true}, t => t.crashStates.check({script: 'tally'}))`,
  )
  const run = await home.run(['verify', lab, ...words.slice(1), '--json'], {env: {TALLY_MISSING: '100'}})
  expect(run.code, run.stderr).toBe(1)
  expect(verdictsOf<StoredVerdict>(JSON.parse(run.stdout)).flatMap(one => one.crash?.selector ?? [])).toMatchObject([
    {script: 'tally'},
  ])
  expect((await home.run(['verify', ...words], {env: {TALLY_NAME: 'vote'}})).code).toBe(2)
})
