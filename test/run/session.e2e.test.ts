import {existsSync} from 'node:fs'
import {join} from 'node:path'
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
