import {existsSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {home, json, nodeStates} from './session.setup.ts'

const FAILING_LAB = `
import {lab} from 'chronik/lab'
export default lab('failing', async ({cluster, check, step}) => {
  await step('fails', async () => {
    await cluster.node(3).kill()
    check.that('it holds', false)
  })
  await step('would start n3', () => cluster.node(3).start())
})
`

it('fails a session that has lost acknowledged writes, and opens its run after the cluster is gone', async () => {
  await home.ok('cluster', 'up', '-n', '1', '--plant', 'drop-newest-entries')
  await home.ok('load', '--for', '1s', '--rate', '500/s')
  await home.ok('kill', '1')
  await home.ok('start')
  const report = await json<Report>('verify', 'session')
  expect(report).toMatchObject({result: 'fail', exitCode: 1, loss: {permitted: false}})
  const {stdout: events} = await home.ok('events', '--json')
  const {stdout: logs} = await home.ok('logs', '1', '--grep', 'became leader')
  await home.ok('cluster', 'purge', '--yes')
  expect(events).toContain((await home.ok('events', 'latest', '--json')).stdout.split('\n').at(-2))
  expect((await home.ok('logs', report.run, '1', '--grep', 'became leader')).stdout).toBe(logs)
  expect(await json('hardstate', 'latest')).toMatchObject({node: 1, disk: {term: 2}, live: null})
})

it("saves a session's finding as a test that fails only with the bug, and accepts it", async () => {
  await home.ok('cluster', 'up', '-n', '1', '--plant', 'ignore-hardstate')
  await home.ok('load', '--for', '500ms')
  await home.ok('kill', '1')
  await home.run(['start'])
  const [{number}] = verdictsOf(await json<Report>('verify', 'session')).filter(({finding}) => finding)
  await home.ok('finding', 'save', number)
  await home.ok('finding', 'accept', number, '--reason', 'planted')
  const accepted = await json<Report>('verify', 'session', '--accepted', 'chronik-accepted.json')
  expect(accepted.counts).toMatchObject({failed: 0})
  await home.ok('cluster', 'purge', '--yes')
  rmSync(join(home.dir, 'chronik-accepted.json'))
  expect(await home.run(['verify', 'crash-tests', '--plant', 'ignore-hardstate'])).toMatchObject({code: 1})
  await home.ok('verify', 'crash-tests')
})

it('leaves the cluster of a failed rerun up as it was, and only on request', async () => {
  writeFileSync(join(home.dir, 'failing.ts'), FAILING_LAB)
  expect(await home.run(['verify', './failing.ts'])).toMatchObject({code: 1})
  expect(existsSync(home.clusters)).toBe(false)
  const rerun = ['verify', 'rerun-failed', '--keep-cluster', 'debug']
  expect(await home.run(rerun)).toMatchObject({code: 1, stderr: expect.stringContaining('cluster purge -c debug')})
  expect(await nodeStates('-c', 'debug')).toEqual(['up', 'up', 'killed'])
  const spec = readFileSync(join(home.clusters, 'debug', 'cluster.json'))
  expect(await home.run(rerun)).toMatchObject({code: 5})
  await home.ok('start', '-c', 'debug')
  await home.ok('cluster', 'down', '-c', 'debug')
  expect(readFileSync(join(home.clusters, 'debug', 'cluster.json'))).toEqual(spec)
})
