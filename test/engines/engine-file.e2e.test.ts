import {cpSync, existsSync, readFileSync, renameSync, writeFileSync} from 'node:fs'
import net from 'node:net'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, it} from 'vitest'
import {onPath} from '../../src/base/io/node/on-path.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {parentOf} from '../helpers/processes.ts'

let home: Home
beforeEach(() => {
  home = new Home()
  cpSync(join(projectRoot, 'test/servers/raft'), home.dir, {recursive: true})
})
afterEach(() => home.remove())

const json = async (...args: string[]) => JSON.parse((await home.ok(...args, '--json')).stdout)

function edit(from: string, to: string): void {
  const file = join(home.dir, 'full.ts')
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to))
}

it('engine new writes a file that loads, and overwrites nothing', async () => {
  await home.ok('engine', 'new', 'mine')
  expect((await home.run(['engine', 'new', 'mine'])).code).toBe(2)
  // One node fails while the others are never ready.
  writeFileSync(
    join(home.dir, 'mine'),
    '#!/bin/sh\n[ "$2" = 2 ] || exec cat\necho "fatal: bad flag $3"; seq 20; exit 7',
    {
      mode: 0o700,
    },
  )
  const {code, stderr} = await home.run(['engine', 'check', './mine.ts'])
  expect(code).toBe(4)
  const [, log] =
    /n2 .*exit 7.*\((\S+)@0\):\n {2}fatal: bad flag --data-dir\nCommand: \S+\/mine --id 2 /.exec(stderr) ?? []
  expect(log, stderr).toBeDefined()
  expect(readFileSync(log, 'utf8')).toContain('bad flag')
})

it('engine check tries every part', async () => {
  edit("damage: ['log']", "damage: ['*.blk']")
  const {code, stdout} = await home.run(['engine', 'check', './full.ts', '--json'])
  const parts = Object.fromEntries(JSON.parse(stdout).parts.map((p: {part: string}) => [p.part, p]))
  for (const part of ['client', 'proxies', 'state', 'pause', 'restart', 'disk'])
    expect(parts[part]).toMatchObject({result: 'ok'})
  expect(parts.damage).toMatchObject({result: 'fail', detail: 'no file matches data/*.blk'})
  expect(code).toBe(1)
})

it('a stored cluster shows its disk, and can be stopped and purged without its engine file', {
  tags: 'long',
}, async () => {
  await home.ok('cluster', 'up', '--new-ports', '--engine', './full.ts')
  await home.ok('topic', 'create', 'orders')
  expect((await home.run(['produce', 'orders'], {input: 'hello\n'})).code).toBe(0)
  expect(await json('hardstate')).toMatchObject({disk: {term: 5, vote: 1}, live: {term: 5, vote: 1}, verdict: 'same'})
  expect((await home.ok('wal', 'dump')).stdout).toContain('data/log\n  @0  Entry  index 1 term 5  hello')
  renameSync(join(home.dir, 'full.ts'), join(home.dir, 'gone'))
  expect(await json('cluster', 'status')).toMatchObject({engine: 'full.ts', health: 'HEALTHY'})
  await home.ok('cluster', 'down')
  expect(await home.run(['cluster', 'up'])).toMatchObject({code: 4, stderr: expect.stringContaining('does not exist')})
  await home.ok('cluster', 'purge', '--yes')
  expect(existsSync(join(home.clusters, 'default'))).toBe(false)
})

it('shows a connection that bypasses the proxy, and ends a paused child of a wrapper with the supervisor', async () => {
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
})

it('partitions nodes that connect to the bound ports of their peers, and names their UDP port', async ({skip}) => {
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

it('a mistake in state() ends the start, with its line', {tags: 'long'}, async () => {
  edit('listen.status}`', 'listen.http.port}`')
  expect((await home.run(['engine', 'check', './full.ts'])).stderr).toMatch(
    /full\.ts:\d+: state\(\) failed: Cannot read/,
  )
})

it('verify recovery compares the polled state with the disk', {tags: 'long'}, async () => {
  const args = ['verify', 'recovery', '--engine', './full.ts', '--fail-fast']
  await home.ok(...args)
  const forgetful = await home.run(args, {env: {FORGETS_TERM: '1'}})
  expect(forgetful).toMatchObject({code: 1, stdout: expect.stringMatching(/^FAIL .*the recovered HardState/m)})
})

it('the kfake example installs and passes verify recovery', {tags: 'long', timeout: 600_000}, async ({skip}) => {
  skip(!onPath('go'), 'needs Go')
  cpSync(join(projectRoot, 'examples/engines'), home.dir, {recursive: true})
  // Go keeps its module cache in the real home.
  expect(await home.run(['engine', 'install', './kfake.ts'], {env: {HOME: process.env.HOME}})).toMatchObject({code: 0})
  expect((await home.ok('verify', 'recovery', '--engine', './kfake.ts')).stdout).toContain('PASS')
})
