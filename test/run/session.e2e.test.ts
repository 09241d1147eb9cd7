import {existsSync, readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {gunzipSync} from 'node:zlib'
import {expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {home, json, nodeStates} from './session.setup.ts'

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

it('fails a session that has lost a line of produce, and copies the line nowhere', async () => {
  await home.ok('cluster', 'up', '-n', '1', '--disk', 'lossy', '--plant', 'failed-sync-tried-again')
  await home.ok('topic', 'create', 'orders', '--partitions', '1')
  await home.run(['produce', 'orders'], {input: 'hunter2-kept\n'})
  await home.ok('disk', 'eio', '1', '--on', 'sync', '--once')
  await home.run(['produce', 'orders'], {input: 'hunter2-lost\n'})
  await home.ok('kill', '1', '--power-loss', '--lose-all')
  await home.ok('heal', '--start')
  const out = join(home.dir, 'run')
  const report = await json<Report>('verify', 'session', '--out', out)
  expect(report).toMatchObject({exitCode: 1, records: {acknowledged: 2, lost: 1}})
  expect(report.steps[1].result).toBe('fail')
  const files = [out, join(home.clusters, 'default', 'session')]
    .flatMap(dir => readdirSync(dir, {recursive: true, withFileTypes: true}))
    .flatMap(entry => (entry.isFile() ? join(entry.parentPath, entry.name) : []))
  const contentOf = (file: string): Buffer =>
    file.endsWith('.gz') ? gunzipSync(readFileSync(file)) : readFileSync(file)
  expect(files.filter(file => contentOf(file).includes('hunter2'))).toEqual([])
})
