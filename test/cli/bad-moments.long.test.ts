// Commands on a cluster that cannot serve them. Each says so in its own words, and suggests a real command.
import {existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync} from 'node:fs'
import {createServer} from 'node:net'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, onTestFinished} from 'vitest'
import {Home, type Outcome} from '../helpers/chronik.ts'
import {until} from '../helpers/nodes.ts'
import {sampledTests} from '../helpers/sampled-tests.ts'
import {expectReal} from './hints.ts'

const slow = sampledTests()
let home: Home
beforeEach(async () => {
  home = new Home()
  await home.ok('cluster', 'up', '--new-ports')
})
afterEach(() => home.remove())

async function run(...args: string[]): Promise<Outcome> {
  const done = await home.run(args)
  expect(done.stderr).not.toMatch(/kafkajs|KafkaJS|Warning|DEP0|oclif|"level":|\n\s+at |›|Trace:/)
  expectReal(done.stderr)
  return done
}

const refusal = (code: number, value: string | RegExp) => ({code, stderr: expect.stringMatching(value)})
const status = async () => JSON.parse((await run('status', '--json')).stdout)

slow('up again changes nothing, and refuses other settings', async () => {
  const pids = async () => (await status()).nodes.map((node: {pid: number}) => node.pid)
  const before = await pids()
  expect((await run('cluster', 'up')).code).toBe(0)
  expect(await run('cluster', 'up', '-n', '5')).toMatchObject(refusal(5, 'chronik cluster up -c five -n 5'))
  expect(await pids()).toEqual(before)
})

slow('--repeat kills that many times and starts again each time; others may look meanwhile', async () => {
  const repeating = run('kill', '--leader', '--for', '200ms', '--repeat', '2')
  expect((await run('status', '--json')).code).toBe(0)
  expect(await repeating).toMatchObject({code: 0})
  const events = (await run('events', '--json')).stdout.split('\n').flatMap(line => (line ? JSON.parse(line) : []))
  const kills = events.filter(({kind, data}) => kind === 'fault' && data?.action === 'kill')
  expect(kills).toMatchObject([{data: {was: 'leader'}}, {data: {was: 'leader'}}])
  expect((await status()).nodes).toMatchObject([{state: 'up'}, {state: 'up'}, {state: 'up'}])
})

slow('kill --leader without one suggests a start', async () => {
  await run('kill', '2', '3')
  // A leader steps down when it has heard of no quorum for an election timeout.
  await until(async () => !(await status()).leader || undefined, {what: 'nobody leads', withinMs: 10_000})
  expect(await run('kill', '--leader')).toMatchObject(refusal(5, /n2 n3.*chronik start\n$/))
  expect((await status()).health).toBe('NO QUORUM')
})

slow('a damaged WAL is refused with its place, and is left as it is', async () => {
  await run('cluster', 'down')
  expect(await run('kill', '1')).toMatchObject(refusal(5, /chronik cluster up\n$/))
  const wal = join(home.clusters, 'default/node2/wal/__meta/__raft_metadata/0/wal_0_0.log')
  const bytes = readFileSync(wal)
  bytes[600] ^= 0xff
  writeFileSync(wal, bytes)
  expect(await run('cluster', 'up')).toMatchObject(refusal(4, /wal_0_0\.log@\d+ .*chronik repair 2\n$/))
  expect(statSync(wal).size).toBe(bytes.length)
  const {stdout} = await run('status')
  expect(stdout).toContain('refused')
  expect(stdout.split('\n').filter(line => line.length > 80 && /^n\d {2}/.test(line))).toEqual([])
})

slow('a port that is taken meanwhile is named with its owner', async () => {
  const [{kafkaPort}] = JSON.parse(readFileSync(join(home.clusters, 'default/cluster.json'), 'utf8')).nodes
  await run('cluster', 'down')
  const server = createServer()
  onTestFinished(() => void server.close())
  await new Promise<void>(done => server.listen(kafkaPort, '127.0.0.1', done))
  expect(await run('cluster', 'up')).toMatchObject(refusal(4, `${kafkaPort} .* ${process.pid} .*--new-ports`))
  await new Promise(done => server.close(done))
  expect((await run('cluster', 'up')).code).toBe(0)
})

slow('purge needs a confirmation, spares the working directory, and keeps what is not its own', async () => {
  const dir = join(home.clusters, 'default')
  expect(await run('cluster', 'purge')).toMatchObject(refusal(2, /[KM]B .*\/clusters\/default.*--yes/))
  expect((await home.run(['cluster', 'purge', '--yes'], {cwd: dir})).code).toBe(2)
  mkdirSync(join(dir, 'node9'))
  writeFileSync(join(dir, 'node9/mine'), 'x')
  expect(await run('cluster', 'purge', '--yes')).toMatchObject({code: 0, stderr: expect.stringContaining('node9')})
  expect(readdirSync(dir)).toEqual(['node9'])
})

slow('a filter is a pattern, and never a program', async () => {
  const told = join(home.dir, 'told')
  for (const grep of [`(function(){require('fs').writeFileSync('${told}','')})()`, `\${process.exit(9)}`])
    expect([0, 2]).toContain((await run('logs', '--grep', grep)).code)
  expect(existsSync(told)).toBe(false)
  expect(await run('logs', '--grep', '(')).toMatchObject(refusal(2, /^--grep: /))
})
