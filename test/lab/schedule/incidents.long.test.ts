import {statSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {verdictsOf} from '../../../src/report/report.ts'
import {folder, home} from '../labs.setup.ts'

// The lab ends n1 by itself after the first step, so chronik takes that exit for a crash.
const LAB = `import {appendFileSync} from 'node:fs'
import {lab} from 'chronik/lab'

export default lab('a node exits during an incident', async ({cluster, incident, load, step}) => {
  await load.start({partitions: 1})
  const wait = {afterMs: 500, do: 'wait'}
  const listener = {
    step({step}) {
      if (step === 0) process.kill(cluster.snapshot().nodes[0].pid, 'SIGKILL')
      appendFileSync('steps', '.')
    },
  }
  await step('incident', () => incident(Array(40).fill(wait), listener))
})
`

it('an unexpected exit ends the incident, and fails the run', {timeout: 180_000}, async () => {
  const cwd = folder('exit')
  writeFileSync(join(cwd, 'exit.mjs'), LAB)
  const {code, stdout} = await home.run(['verify', './exit.mjs', '--no-shortcuts', '--json'], {cwd})
  const failed = verdictsOf(JSON.parse(stdout)).filter(({result}) => result === 'fail')
  expect({code, failed: failed.map(({check}) => check)}).toEqual({code: 1, failed: ['no-unexpected-exit']})
  expect(statSync(join(cwd, 'steps')).size).toBeLessThan(40)
})
