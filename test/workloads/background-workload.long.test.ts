import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {Home} from '../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)

/** Runs a lab that starts the background clients, runs `body`, and checks the clients. */
async function verify(nodes: number, body: string) {
  const file = join(home.dir, 'crowd.ts')
  writeFileSync(
    file,
    `import {readFileSync, writeFileSync} from 'node:fs'
    import {checkClients, lab, startWithBackground} from 'chronik/lab'
    const options = {name: 'crowd', proves: 'Nothing.', cluster: {nodes: ${nodes}}, damages: true, skipsIdleTime: true}
    export default lab(options, async context => {
      const {cluster, load, check} = context
      await startWithBackground(context)
      ${body}
      await checkClients(context)
    })`,
  )
  const {code, stdout} = await home.run(['verify', file, '--json'])
  const report: Report = JSON.parse(stdout)
  return {code, records: report.records, failed: verdictsOf(report).filter(({result}) => result === 'fail')}
}

describe('a crowd that works on after the steady load', {timeout: 300_000}, () => {
  /** Saves the logs of `groups`, lets the crowd write a batch, and puts those logs back. */
  const restoring = (groups: string): string => `
    const [[node], within] = [cluster.nodes, {withinMs: 20_000}]
    await load.stopTopicClients()
    await node.kill()
    const saved = await node.files.save(${groups})
    await node.start()
    // The first response may be to a retry of a batch that the saved files already have.
    check.that('the crowd writes again', await load.after('record', async () => {}, within))
    check.that('the crowd works on', await load.after('batch', () => node.kill(), within))
    await saved.restore()`

  it('fails the lab when every file is put back', async () => {
    const {code, failed} = await verify(1, restoring('undefined'))
    expect(JSON.stringify(failed)).toContain('crowd-')
    expect(code).toBe(1)
  })

  it('loses nothing when only the log of another group is put back', async () => {
    expect(await verify(1, restoring('[load.group()]'))).toMatchObject({code: 0, failed: []})
  })
})

describe('checkClients', {timeout: 300_000}, () => {
  const KILL = `
    const node = await cluster.follower()
    await node.kill()`

  it('fails a lab in which a node cannot start again', async () => {
    // chronik does not know of this change, so it takes the node for having corrupted its own file.
    const {code, failed} = await verify(
      3,
      `${KILL}
      const file = cluster.snapshot().nodes.find(n => n.id === node.id).dataDir + '/groups.log'
      writeFileSync(file, readFileSync(file).fill('#', 30, 31))`,
    )
    expect(failed.map(({check}) => check)).toContain('no-unexpected-exit')
    expect(code).toBe(1)
  })

  it('checks the history when a node refuses a disk that the lab has damaged', async () => {
    const {code, records} = await verify(3, `${KILL}\nawait node.files.flip('groups.log', 30)`)
    expect(records?.acknowledged).toBeGreaterThan(0)
    // The check of topics needs a response from every node.
    expect([code, records?.lost]).toEqual([3, 0])
  })
})
