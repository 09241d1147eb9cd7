import {cpSync, existsSync, renameSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {onPath} from '../../../src/base/io/node/on-path.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {edit, home, json} from './engine-file.setup.ts'

it('a stored cluster shows its disk, and can be stopped and purged without its engine file', async () => {
  await home.ok('cluster', 'up', '--new-ports', '--engine', './full.ts')
  await home.ok('topic', 'create', 'orders')
  expect((await home.run(['produce', 'orders'], {input: 'hello\n'})).code).toBe(0)
  expect(await json('hardstate')).toMatchObject({disk: {term: 5, vote: 1}, live: {term: 5, vote: 1}, verdict: 'same'})
  expect((await home.ok('wal', 'dump')).stdout).toMatch(/data\/log\n.*\n.* Entry +5 +1 +hello$/m)
  renameSync(join(home.dir, 'full.ts'), join(home.dir, 'gone'))
  expect(await json('cluster', 'status')).toMatchObject({engine: 'full.ts', health: 'HEALTHY'})
  await home.ok('cluster', 'down')
  expect(await home.run(['cluster', 'up'])).toMatchObject({code: 4, stderr: expect.stringContaining('does not exist')})
  await home.ok('cluster', 'purge', '--yes')
  expect(existsSync(join(home.clusters, 'default'))).toBe(false)
})

it('a mistake in state() ends the start, with its line', async () => {
  edit('listen.status}`', 'listen.http.port}`')
  expect((await home.run(['engine', 'check', './full.ts'])).stderr).toMatch(
    /full\.ts:\d+: state\(\) failed: Cannot read/,
  )
})

it('verify recovery compares the polled state with the disk', async () => {
  const args = ['verify', 'recovery', '--engine', './full.ts', '--fail-fast']
  await home.ok(...args)
  const forgetful = await home.run(args, {env: {FORGETS_TERM: '1'}})
  expect(forgetful).toMatchObject({code: 1, stdout: expect.stringMatching(/^FAIL .*the recovered HardState/m)})
})

it('the kfake example installs and passes verify recovery', {timeout: 600_000}, async ({skip}) => {
  skip(!onPath('go'), 'needs Go')
  cpSync(join(projectRoot, 'examples/engines'), home.dir, {recursive: true})
  // Go keeps its module cache in the real home.
  expect(await home.run(['engine', 'install', './kfake.ts'], {env: {HOME: process.env.HOME}})).toMatchObject({code: 0})
  expect((await home.ok('verify', 'recovery', '--engine', './kfake.ts')).stdout).toContain('PASS')
})
