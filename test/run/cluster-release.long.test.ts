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

/** Loads a topic that somebody else has filled. */
const LOADS = `import {lab} from 'chronik/lab'
export default lab('loads', async ({cluster, load, step, check, note}) => {
  await load.start({topic: 'orders', partitions: 1, groups: 1})
  await load.acknowledged(20, {withinMs: 10_000})
  const node = await cluster.follower('orders/0')
  await node.kill()
  const {records} = await node.disk()
  await node.start()
  await step('read back', async () => {
    const history = await load.stop()
    await check('no-lost-write', 'all-read-back', 'no-duplicate', 'nothing-skipped', 'no-aborted-read', 'group-offsets-kept')
    const foreign = history.operations.flatMap(o => o.records ?? []).filter(r => /^old /.test(r.value))
    check.equal('what was there before is neither read nor evidence', [foreign.length, records.filter(r => /^old /.test(r.value)).length], [0, 0])
  })
})
`

describe('a verification that writes to a topic that was there', {timeout: 120_000}, () => {
  it('judges what it wrote itself, twice, and leaves the topic as it is', async () => {
    const file = join(home.dir, 'loads.ts')
    writeFileSync(file, LOADS)
    await home.ok('topic', 'create', 'orders', '--partitions', '1')
    const lines = Array.from({length: 2_000}, (_, i) => `old ${i}\n`).join('')
    const filled = await home.run(['produce', 'orders'], {input: lines})
    expect(filled.code, filled.stderr).toBe(0)
    for (const _ of [1, 2]) {
      const done = await home.run(['verify', file, '-c', 'default', '--yes'])
      expect(done.code, `${done.stdout}${done.stderr}`).toBe(0)
    }
    expect((await home.ok('topic', 'ls')).stdout).toMatch(/^orders /m)
  })
})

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
  it('gives it back: the supervisor heals the links, starts what was killed', async () => {
    const file = join(home.dir, 'dies.ts')
    writeFileSync(file, DIES)
    const done = await home.run(['verify', file, '-c', 'default', '--yes', '--json'])
    expect([done.code, JSON.parse(done.stdout).error?.code]).toEqual([3, 'CHRONIK_HOST_KILLED'])
    const status = JSON.parse((await home.ok('status', '--json')).stdout)
    expect(status.nodes.map((n: {state: string}) => n.state)).toEqual(['up', 'up', 'up'])
    const events = (await home.ok('events', '--json')).stdout
      .trim()
      .split('\n')
      .map(line => JSON.parse(line))
    expect(events).toContainEqual(
      expect.objectContaining({kind: 'healed', text: expect.stringMatching(/verify dies .*n2/)}),
    )
  })
})
