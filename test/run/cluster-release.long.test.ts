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
