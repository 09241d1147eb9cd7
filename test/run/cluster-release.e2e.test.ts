import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

let home: Home
beforeAll(async () => {
  home = new Home()
  await home.ok('cluster', 'up', '--new-ports')
}, 60_000)
afterAll(() => home.remove(), 60_000)

/** Kills n2, cuts n3 off, and dies as by want of memory. */
const DIES = `import {lab} from 'chronik/lab'
export default lab('dies', async ({cluster}) => {
  await cluster.node(2).kill()
  await cluster.node(3).isolate()
  process.kill(process.pid, 'SIGKILL')
  await new Promise(() => undefined)
})
`

describe('a verification that dies on a cluster of somebody’s own', {timeout: 120_000}, () => {
  it('gives it back: the supervisor heals the links, starts what was killed, and the run says so', async () => {
    const file = join(home.dir, 'dies.ts')
    writeFileSync(file, DIES)
    const done = await home.run(['verify', file, '-c', 'default', '--yes'])
    expect(done.stderr).toMatch(/received SIGKILL before the lab ended/)
    expect(done.stderr).toMatch(/default was restored by its supervisor: all nodes are up and no fault is active/)
    expect(done.code).toBe(3)
    const status = JSON.parse((await home.ok('status', '--json')).stdout)
    expect(status.nodes.map((n: {state: string}) => n.state)).toEqual(['up', 'up', 'up'])
    expect((await home.ok('events')).stdout).toMatch(/verify dies exited without releasing the cluster: .*n2/)
  })
})
