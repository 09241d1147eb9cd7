import {spawnSync} from 'node:child_process'
import {existsSync, rmSync, statSync} from 'node:fs'
import net from 'node:net'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it, vi} from 'vitest'
import {DEFAULT_SETTINGS} from '../../../src/base/contracts/node-config.ts'
import {SeededRandom} from '../../../src/base/random.ts'
import {SupervisorClient} from '../../../src/cluster/supervisor/client.ts'
import {Controller} from '../../../src/cluster/supervisor/controller.ts'
import type {ClusterSpec} from '../../../src/cluster/supervisor/files/spec.ts'
import {Journal} from '../../../src/cluster/supervisor/journal.ts'
import type {NodeHandle} from '../../../src/cluster/supervisor/processes/node-handle.ts'
import {Server} from '../../../src/cluster/supervisor/server.ts'
import {embedded} from '../../../src/engines/built-in.ts'
import {until} from '../../helpers/nodes.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const spec: ClusterSpec = {
  formatVersion: 1,
  name: 'default',
  clusterId: '0'.repeat(32),
  engine: 'embedded',
  seed: '1',
  secret: '',
  createdWallMs: 0,
  nodes: [],
  settings: DEFAULT_SETTINGS,
}
const me = {name: 'test', pid: process.pid}

let dir: string
let path: string
let server: Server
const clients: net.Socket[] = []

beforeEach(() => {
  dir = tempDir()
  path = join(dir, 'supervisor.sock')
})
afterEach(() => {
  for (const client of clients.splice(0)) client.destroy()
  server.close()
})

async function listening(o: {requestMs?: number} = {}): Promise<Controller> {
  const controller = new Controller(
    spec,
    dir,
    [],
    {engine: embedded, cluster: {dir, options: {}}},
    new Journal(dir),
    new SeededRandom(1),
  )
  server = new Server(controller, {ended: () => undefined, said: () => undefined, left: () => undefined}, o)
  await server.listen(path)
  return controller
}

interface Talk {
  socket: net.Socket
  lines: string[]
  closed: Promise<void>
}

function talk(): Promise<Talk> {
  return new Promise((resolve, reject) => {
    const socket = net.connect(path)
    clients.push(socket)
    const lines: string[] = []
    let rest = ''
    const closed = new Promise<void>(done => socket.on('close', () => done()))
    socket.setEncoding('utf8').on('data', (text: string) => {
      const all = (rest + text).split('\n')
      rest = all.pop() ?? ''
      lines.push(...all)
    })
    socket.on('error', reject)
    socket.on('connect', () => {
      socket.removeListener('error', reject)
      socket.on('error', () => undefined)
      resolve({socket, lines, closed})
    })
  })
}

const lineOf = (t: Talk, n: number) =>
  until(async () => (t.lines[n] === undefined ? undefined : JSON.parse(t.lines[n])), {
    what: `line ${n}`,
    withinMs: 5_000,
  })

describe("the supervisor's socket", () => {
  it('nobody else can open it, from its first moment on', async () => {
    const before = process.umask(0o000)
    try {
      await listening()
    } finally {
      process.umask(before)
    }
    expect(statSync(path).mode & 0o777).toBe(0o600)
  })

  it('a line above 1 MB costs the sender its connection and nobody else anything', async () => {
    await listening()
    const bad = await talk()
    const good = await SupervisorClient.connect(path, me)
    bad.socket.write(`{"id":1,"call":"hold","why":"${'x'.repeat(1_048_600)}`)
    await bad.closed
    expect((await good.snapshot()).cluster).toBe('default')
    good.close()
  })

  it('what is no request gets an error by its number, or loses its connection', async () => {
    await listening()
    const odd = await talk()
    odd.socket.write('{"id":3,"call":"act","action":{"do":"kill","who":{"nodes":[-1]}}}\n{"id":4,"call":"snapshot"}\n')
    expect(await lineOf(odd, 0)).toEqual({
      id: 3,
      error: {code: 'CHRONIK_PROTOCOL', message: expect.stringMatching(/kill.*who/), exitCode: 5},
    })
    expect((await lineOf(odd, 1)).ok.cluster).toBe('default')
    odd.socket.write('GET / HTTP/1.1\r\n')
    await odd.closed
  })

  it('one client more than there may be is turned away; when one leaves, the next is served', async () => {
    await listening()
    const all = await Promise.all(Array.from({length: 64}, () => talk()))
    const [first] = all
    const more = await talk()
    await more.closed
    first.socket.write('{"id":1,"call":"snapshot"}\n')
    expect((await lineOf(first, 0)).id).toBe(1)
    first.socket.destroy()
    await until(
      async () => {
        const again = await talk()
        again.socket.write('{"id":1,"call":"release"}\n')
        await Promise.race([again.closed, lineOf(again, 0)])
        return again.lines.length > 0 ? true : undefined
      },
      {what: 'a place', withinMs: 5_000},
    )
  })

  it('a request that never ends is answered with that, and the next one is served', async () => {
    const controller = await listening({requestMs: 50})
    controller.ask = () => new Promise(() => undefined)
    const client = await talk()
    client.socket.write('{"id":1,"call":"ask"}\n{"id":2,"call":"release"}\n')
    expect(await lineOf(client, 0)).toEqual({id: 2, ok: {}})
    expect(await lineOf(client, 1)).toMatchObject({id: 1, error: {code: 'CHRONIK_TIMEOUT', exitCode: 3}})
  })

  it('a rolling restart may take as long as its nodes do, one after the other', async () => {
    const controller = await listening({requestMs: 50})
    const snapshot = controller.snapshot()
    controller.snapshot = () => snapshot
    controller.nodes.push({} as NodeHandle)
    controller.act = async () => {
      await new Promise(resolve => setTimeout(resolve, 200))
      return {did: [], facts: []}
    }
    const client = await talk()
    client.socket.write('{"id":1,"call":"act","action":{"do":"restart","rolling":true,"who":{"role":"all"}}}\n')
    expect(await lineOf(client, 0)).toEqual({id: 1, ok: {did: [], facts: []}})
  })

  it('who asks more than is ever open is refused, not queued without end', async () => {
    const controller = await listening()
    controller.ask = () => new Promise(() => undefined)
    const client = await talk()
    for (let id = 1; id <= 1_001; id++) client.socket.write(`{"id":${id},"call":"ask"}\n`)
    expect(await lineOf(client, 0)).toMatchObject({
      id: 1_001,
      error: {message: expect.stringContaining('1000')},
    })
  })

  /** A state that has another version after each change. */
  async function changing(more: object = {}) {
    const controller = await listening()
    let told = (): void => undefined
    const state = {
      version: 0,
      change(): void {
        state.version++
        told()
      },
    }
    controller.onChange = run => {
      told = run
      return () => undefined
    }
    controller.snapshot = () => ({nodes: [], version: state.version, ...more}) as never
    return state
  }

  it('a client that does not read is told the newest state later, not every one there was, and is kept', async () => {
    const state = await changing({filler: 'x'.repeat(1 << 20)})
    const slow = await talk()
    slow.socket.write('{"id":1,"call":"subscribe"}\n')
    await until(async () => slow.lines.length > 0, {what: 'it is subscribed', withinMs: 20_000})
    slow.socket.pause()
    while (state.version < 500) state.change()
    slow.socket.resume()
    const last = `{"changed":{"nodes":[],"version":${state.version},`
    await until(async () => slow.lines.some(l => l.startsWith(last)), {what: 'the newest is told', withinMs: 20_000})
    expect(slow.lines.length).toBeLessThan(50)
  })

  it('changes that follow each other at once are told as one or two states, and the last one is', async () => {
    const state = await changing()
    const client = await talk()
    client.socket.write('{"id":1,"call":"subscribe"}\n')
    await until(async () => client.lines.length > 0, {what: 'it is subscribed', withinMs: 20_000})
    const before = client.lines.length
    while (state.version < 100) state.change()
    await until(async () => client.lines.at(-1) === '{"changed":{"nodes":[],"version":100}}', {
      what: 'the last state',
      withinMs: 20_000,
    })
    expect(client.lines.length - before).toBeLessThanOrEqual(2)
  })

  it('who held the cluster and dies leaves nothing in force: faults are healed and dead nodes started, once', async () => {
    const controller = await listening()
    const act = vi.spyOn(controller, 'act')
    const good = await SupervisorClient.connect(path, me)
    await good.hold('verify recovery')
    await good.release()
    good.close()
    await good.closed
    const killed = await SupervisorClient.connect(path, me)
    await killed.hold('verify recovery')
    killed.close()
    await until(async () => (act.mock.calls.length > 0 && !controller.heldBy ? true : undefined), {
      what: 'a cluster that nobody holds',
      withinMs: 5_000,
    })
    expect(act.mock.calls.map(([action]) => action)).toEqual([{do: 'heal', start: true}])
    expect(controller.journal.from(1).map(e => e.text)).toEqual([expect.stringContaining('verify recovery')])
  })

  it('a supervisor that listens and does not answer is told as such, exit 70', async () => {
    await listening()
    server.close()
    rmSync(path, {force: true})
    const silent = net.createServer(socket => socket.resume())
    await new Promise<void>(done => silent.listen(path, done))
    await expect(SupervisorClient.connect(path, me, {timeoutMs: 50})).rejects.toMatchObject({
      code: 'CHRONIK_SUPERVISOR_SILENT',
      exitCode: 70,
    })
    await new Promise(done => silent.close(done))
    expect(existsSync(path)).toBe(false)
  })

  it('a supervisor that is killed just before the connection is reported as gone, exit 5', async () => {
    await listening()
    server.close()
    rmSync(path, {force: true})
    const listenAndDie = "net.createServer().listen(process.argv[1], () => process.kill(process.pid, 'SIGKILL'))"
    spawnSync(process.execPath, ['--eval', listenAndDie, path])
    await expect(SupervisorClient.connect(path, me)).rejects.toMatchObject({
      code: 'CHRONIK_SUPERVISOR_GONE',
      exitCode: 5,
    })
  })
})
