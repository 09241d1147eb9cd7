import {cpSync, readFileSync, writeFileSync} from 'node:fs'
import net from 'node:net'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {projectRoot} from '../../helpers/chronik.ts'
import {parentOf} from '../../helpers/processes.ts'
import {edit, home, json} from './engine-file.setup.ts'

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

it('restart says in its result and in an event that a node has lost its term', async () => {
  await home.run(['cluster', 'up', '--new-ports', '--engine', './full.ts'], {env: {FORGETS_TERM: '1'}})
  const mismatch = {recovered: {term: 1}, onDisk: {term: 5}, match: {result: 'differs'}}
  expect(await json('restart', '1')).toMatchObject({did: [{node: 1, recovery: mismatch}]})
  const events = (await home.ok('events', '--json')).stdout.trim().split('\n')
  expect(events.map(line => JSON.parse(line).data).filter(data => data?.match)).toMatchObject([mismatch])
})
