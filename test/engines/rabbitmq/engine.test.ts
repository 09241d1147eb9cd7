import {once} from 'node:events'
import {cpSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {type AddressInfo, createServer} from 'node:net'
import {dirname, join} from 'node:path'
import {afterAll, describe, expect, it, onTestFinished} from 'vitest'
import {rabbitmq} from '../../../src/engines/built-in.ts'
import {serverConfig, validateSettings} from '../../../src/engines/rabbitmq/config.ts'
import {readDataDirectory} from '../../../src/engines/rabbitmq/disk/index.ts'
import {findServer} from '../../../src/engines/rabbitmq/program.ts'
import {isReady, metadataState} from '../../../src/engines/rabbitmq/state.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {assumeNoUsers} from '../remedies/no-users.ts'

assumeNoUsers()

const home = new Home()
afterAll(() => home.remove())
const newDir = () => tempDir(home.dir)

describe('the disk reader', () => {
  const FIXTURE = join(projectRoot, 'test/fixtures/rabbitmq')
  const WAL = '0000000000000002.wal'
  const SEGMENT = '2F_ORD9PFG2D9QT4A1/0000000000000001.segment'
  const SNAPSHOT = '2F_BIGWV4Q0G3PKC1I/snapshots/0000000000000001_000000000000138C/snapshot.dat'
  const flip = (at: number) => (bytes: Buffer) => bytes.fill(bytes[at] ^ 0x40, at, at + 1)
  const cut = (at: number) => (bytes: Buffer) => bytes.subarray(0, at)

  it('joins the segments of a queue with its part of the WAL', () => {
    const [big, orders] = readDataDirectory(FIXTURE).partitions ?? []
    const entries = [...(orders.entries ?? [])]
    expect(entries).toMatchObject([0, 1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 2].map((term, index) => ({index, term})))
    expect(entries[11]).toMatchObject({summary: 'enqueue "é1"', at: 606})
    expect(orders).toMatchObject({topic: 'orders', hardState: {term: 2, vote: 'n1@localhost'}})
    expect([...(big.snapshots ?? [])]).toMatchObject([{index: 0x138c, term: 1}])
  })

  function changed(name: string, change: (bytes: Buffer) => Buffer) {
    const dir = newDir()
    cpSync(FIXTURE, dir, {recursive: true})
    const file = join(dir, 'quorum/n1@localhost', name)
    writeFileSync(file, change(readFileSync(file)))
    return readDataDirectory(dir).partitions?.flatMap(log => [...(log.snapshots ?? []), ...(log.entries ?? [])]) ?? []
  }

  it('marks the entries that a repeated index replaces', () => {
    const items = changed(WAL, bytes => Buffer.concat([bytes, bytes.subarray(606, 848)]))
    expect(items.filter(item => 'overwritten' in item && item.overwritten)).toMatchObject([{at: 606}, {index: 12}])
  })

  it.each([
    ['zeros after the WAL', WAL, (bytes: Buffer) => Buffer.concat([bytes, Buffer.alloc(99)]), []],
    ['an incomplete last record', WAL, cut(900), ['torn']],
    ['a flipped bit in a record', WAL, flip(500), ['corrupt']],
    ["a flipped bit in a record's length", WAL, flip(371), ['corrupt']],
    ['a flipped bit in the version', WAL, flip(4), ['corrupt']],
    ['another WAL version', WAL, (bytes: Buffer) => bytes.fill(2, 4), ['undecoded']],
    ['an empty WAL', WAL, cut(0), ['corrupt']],
    ['a flipped bit in a segment', SEGMENT, flip(9_000), ['corrupt']],
    ['a truncated segment', SEGMENT, cut(9_000), ['corrupt']],
    ['a flipped bit in a snapshot', SNAPSHOT, flip(300), ['corrupt']],
  ])('classifies %s', (_, name, damage, problems) => {
    const items = changed(name, damage)
    expect([...new Set(items.flatMap(item => ('problem' in item ? item.problem : [])))]).toEqual(problems)
  })
})

describe('the state of a node', () => {
  const call = {signal: new AbortController().signal}
  async function nodeThatReports(member: object, isRunning = false) {
    const members = [{name: 'rabbitmq_metadata', states: [], replicas: ['a', 'b'], ...member}]
    const agent = createServer(socket => socket.end(JSON.stringify({isRunning, members}))).listen(0, '127.0.0.1')
    onTestFinished(() => void agent.close())
    await once(agent, 'listening')
    return {id: 'a', members: [{}, {}], peers: [{}], listen: {agent: agent.address() as AddressInfo}} as never
  }

  it.each([
    [{states: ['leader', 'leader']}, 'leader'],
    [{states: ['leader', 'follower']}, 'follower'],
    [{states: ['pre_vote', 'leader']}, 'pre-candidate'],
    [{states: ['receive_snapshot', 'follower']}, 'follower'],
  ])('%j is a %s', async (member, role) => {
    expect(await metadataState(await nodeThatReports(member), call)).toMatchObject({role})
  })

  it('is unknown until it has joined the others', async () => {
    await expect(metadataState(await nodeThatReports({replicas: ['a']}), call)).rejects.toThrow()
  })

  it.each([
    [null, false, true],
    ['b', false, false],
    ['b', true, true],
  ])('with leader %s and running %s, ready is %s', async (leader, isRunning, ready) => {
    expect(await isReady(await nodeThatReports({leader}, isRunning), call)).toBe(ready)
  })
})

describe('an installation', () => {
  function installed(release: string): string {
    const dir = newDir()
    for (const file of ['bin/erlc', 'bin/rabbitmq-server', 'lib/rabbitmq/sbin/rabbitmq-server']) {
      mkdirSync(dirname(join(dir, file)), {recursive: true})
      writeFileSync(join(dir, file), '', {mode: 0o700})
    }
    mkdirSync(join(dir, `lib/rabbitmq/plugins/rabbit-${release}`), {recursive: true})
    return join(dir, 'bin/rabbitmq-server')
  }

  it('is found behind its wrapper', () => {
    const binary = installed('4.2.5')
    const script = join(binary, '../../lib/rabbitmq/sbin/rabbitmq-server')
    expect(findServer({binary})).toEqual({script, release: '4.2.5', erlangDir: dirname(binary)})
  })

  it('is unavailable if it is too old, or another program', async () => {
    for (const binary of [installed('3.13.7'), '/bin/sh'])
      expect(await rabbitmq.availability({binary})).toMatchObject({available: false})
  })

  it.each([
    ['listeners.tcp.2', '5672'],
    ['heartbeat', '1\nlisteners.tcp.2 = 5672'],
  ])('refuses a further listener through %s', (name, value) => {
    expect(() => validateSettings({[name]: value})).toThrow(expect.objectContaining({exitCode: 2}))
  })
})

it.each([
  ['4.2.9', {}, []],
  ['4.3.1', {}, ['200']],
  ['4.3.1', {'quorum_queue.wal_max_entries': '7'}, ['7']],
])('RabbitMQ %s with %j gets quorum_queue.wal_max_entries %j', (release, given, values) => {
  const node = {listen: {}, members: [], options: {properties: {'raft.wal_max_entries': '200', ...given}}}
  const lines = serverConfig(node as never, release).matchAll(/^quorum_queue.wal_max_entries = (.*)/gm)
  expect([...lines].map(([, value]) => value)).toEqual(values)
})
