import {cpSync, existsSync, readFileSync, renameSync} from 'node:fs'
import net from 'node:net'
import {join} from 'node:path'
import {expect} from 'vitest'
import {onPath} from '../../../src/base/io/node/on-path.ts'
import {verdictsOf} from '../../../src/report/report.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {parentOf} from '../../helpers/processes.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {edit, home, json} from './engine-file.setup.ts'

const slow = sampledTests()

slow('a stored cluster shows its disk, and can be stopped and purged without its engine file', async () => {
  await home.ok('cluster', 'up', '--new-ports', '--engine', './full.ts')
  await home.ok('topic', 'create', 'orders')
  expect((await home.run(['produce', 'orders'], {input: 'hello\n'})).code).toBe(0)
  expect(await json('hardstate')).toMatchObject({disk: {term: 5, vote: 1}, live: {term: 5, vote: 1}, verdict: 'same'})
  expect((await home.ok('wal', 'dump')).stdout).toMatch(/data\/log\n.*\n.* Entry +5 +1 +hello$/m)
  renameSync(join(home.dir, 'full.ts'), join(home.dir, 'gone'))
  expect(await json('cluster', 'status')).toMatchObject({engine: 'full.ts', health: 'HEALTHY'})
  await home.ok('cluster', 'down')
  expect(await home.run(['cluster', 'up'])).toMatchObject({code: 4, stderr: expect.stringContaining('full.ts')})
  await home.ok('cluster', 'purge', '--yes')
  expect(existsSync(join(home.clusters, 'default'))).toBe(false)
})

slow('a mistake in state() ends the start, with its line', async () => {
  edit('listen.status}`', 'listen.http.port}`')
  expect((await home.run(['engine', 'check', './full.ts'])).stderr).toMatch(/full\.ts:\d+: state\(\).*Cannot read/)
})

slow('verify recovery compares the polled state with the disk', async () => {
  const args = ['verify', 'recovery', '--engine', './full.ts', '--fail-fast', '--json']
  await home.ok(...args)
  const forgetful = await home.run(args, {env: {FORGETS_TERM: '1'}})
  const failed = verdictsOf(JSON.parse(forgetful.stdout)).flatMap(({check, result}) => (result === 'fail' ? check : []))
  expect([forgetful.code, failed]).toEqual([1, expect.arrayContaining(['hard-state-recovered'])])
})

slow(
  'the kfake example installs and passes verify recovery',
  async ({skip}) => {
    skip(!onPath('go'), 'needs Go')
    cpSync(join(projectRoot, 'examples/engines'), home.dir, {recursive: true})
    // Go keeps its module cache in the real home.
    expect(await home.run(['engine', 'install', './kfake.ts'], {env: {HOME: process.env.HOME}})).toMatchObject({
      code: 0,
    })
    expect((await home.ok('verify', 'recovery', '--engine', './kfake.ts')).stdout).toContain('PASS')
  },
  600_000,
)

slow(
  'shows a connection that bypasses the proxy, and ends a paused child of a wrapper with the supervisor',
  async () => {
    const [{pid}] = (await json('cluster', 'up', '--new-ports', '--engine', './full.ts')).nodes
    const {client: port} = JSON.parse(readFileSync(join(home.clusters, 'default/node1.conf'), 'utf8'))
    const direct = net
      .connect(port, '127.0.0.1')
      .on('error', () => undefined)
      .resume()
    if (process.platform === 'linux') expect((await home.run(['link', 'ls'])).stdout).toContain('bypassed')
    await home.ok('pause', '1')
    expect(direct.closed).toBe(false)
    process.kill(parentOf(pid), 'SIGKILL')
    await expect.poll(() => direct.closed, {timeout: 30_000}).toBe(true)
  },
)

slow('partitions nodes that connect to the bound ports of their peers, and names their UDP port', async ({skip}) => {
  skip(process.platform !== 'linux', 'Linux only')
  cpSync(join(projectRoot, 'test/servers/direct-peers'), home.dir, {recursive: true})
  await home.ok('cluster', 'up', '--new-ports', '--nodes', '2', '--engine', './engine.ts')
  const log = (): string => readFileSync(join(home.clusters, 'default/node1.log'), 'utf8')
  await expect.poll(log, {timeout: 30_000}).toContain('answered')
  await home.ok('partition', '2')
  expect(await json('fault', 'ls')).toMatchObject({state: 'in force', udp: ['gossip']})
  expect(log()).not.toContain('closed')
  // Healing closes the connections that have lost data.
  await home.ok('heal')
  await expect.poll(log, {timeout: 30_000}).toContain('closed')
})

slow('restart says in its result and in an event that a node has lost its term', async () => {
  await home.run(['cluster', 'up', '--new-ports', '--engine', './full.ts'], {env: {FORGETS_TERM: '1'}})
  const mismatch = {recovered: {term: 1}, onDisk: {term: 5}, match: {result: 'differs'}}
  expect(await json('restart', '1')).toMatchObject({did: [{node: 1, recovery: mismatch}]})
  const events = (await home.ok('events', '--json')).stdout.trim().split('\n')
  expect(events.map(line => JSON.parse(line).data).filter(data => data?.match)).toMatchObject([mismatch])
})
