import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {verify} from './background-workload.setup.ts'

describe('a crowd that works on after the steady load', {timeout: 300_000}, () => {
  it('fails the lab when every file is put back', async () => {
    const {code, stdout} = await verify('undefined')
    expect(stdout).toMatch(/^FAIL .*crowd-/ms)
    expect(code).toBe(1)
  })
})

/** A lab that kills a follower, and runs `corrupt` on its files. */
const labThatCorrupts = (corrupt: string): string => `
import {readFileSync, writeFileSync} from 'node:fs'
import {checkClients, lab, startWithBackground} from 'chronik/lab'
export default lab({name: 'no-start', proves: 'Nothing.', cluster: {nodes: 3}, damages: true}, async context => {
  await startWithBackground(context)
  const node = await context.cluster.follower()
  await node.kill()
  const file = context.cluster.snapshot().nodes.find(n => n.id === node.id).dataDir + '/groups.log'
  ${corrupt}
  await checkClients(context)
})
`

it.for([
  {
    title: 'fails a lab in which a node cannot start again',
    // chronik does not know of this change, so it takes the node for having corrupted its own file.
    corrupt: "writeFileSync(file, readFileSync(file).fill('#', 30, 31))",
    output: /^FAIL .*no node exits unexpectedly/m,
    code: 1,
  },
  {
    title: 'checks the history when a node refuses a disk that the lab has damaged',
    corrupt: "await node.files.flip('groups.log', 30)",
    output: /^DATA +\d+ acknowledged: 0 lost/m,
    // The check of topics needs a response from every node.
    code: 3,
  },
])('checkClients $title', {timeout: 300_000}, async ({code, corrupt, output}, {onTestFinished}) => {
  const home = new Home()
  onTestFinished(() => home.remove(), 60_000)
  const file = join(home.dir, 'no-start.ts')
  writeFileSync(file, labThatCorrupts(corrupt))
  expect(await home.run(['verify', file])).toMatchObject({code, stdout: expect.stringMatching(output)})
})
