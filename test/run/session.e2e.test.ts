import {existsSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {Home} from '../helpers/chronik.ts'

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

let home: Home
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

async function json<T>(...args: string[]): Promise<T> {
  return JSON.parse((await home.run([...args, '--json'])).stdout)
}

async function nodeStates(...flags: string[]): Promise<string[]> {
  return (await json<{nodes: Array<{state: string}>}>('status', ...flags)).nodes.map(({state}) => state)
}

it('judges a session without changing it, and passes only once its faults have ended', async () => {
  await home.ok('cluster', 'up')
  expect(await json('verify', 'session')).toMatchObject({result: 'unknown', exitCode: 3, counts: {unknown: 2}})
  await home.ok('load', '--for', '500ms')
  await home.run(['produce', 'load'], {input: 'foreign\nforeign\n'})
  await home.ok('kill', '--leader')
  expect(await json('verify', 'session')).toMatchObject({result: 'unknown', counts: {unknown: 1}})
  expect((await nodeStates()).sort()).toEqual(['killed', 'up', 'up'])
  await home.ok('start')
  const report = await json<Report>('verify', 'session')
  expect(report).toMatchObject({result: 'pass', exitCode: 0, table: [{match: {result: 'same'}}]})
  expect(report.steps[0].atMs).toBe(0)
  const passed = verdictsOf(report).flatMap(({check, result}) => (result === 'pass' ? check : []))
  expect(passed).toEqual(expect.arrayContaining(['no-lost-write', 'replicas-agree', 'leader-has-committed']))
  await home.ok('report', 'check')
  await home.ok('cluster', 'purge', '--yes')
  expect(existsSync(join(home.clusters, 'default'))).toBe(false)
})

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
