import {existsSync, mkdirSync, readFileSync, statSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it, vi} from 'vitest'
import type {NodeHandle} from '../../../../src/cluster/supervisor/processes/node-handle.ts'
import {isAlive, type ProcessId, startTimeOf} from '../../../../src/cluster/supervisor/processes/process-id.ts'
import {endLeftOvers, listedProcesses, ProcessList} from '../../../../src/cluster/supervisor/processes/process-list.ts'
import {diedStarting} from '../../../../src/cluster/supervisor/processes/started.ts'
import {until} from '../../../helpers/nodes.ts'
import {READY, scripted, scriptedConfig} from '../../../helpers/scripted-node.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const NOT_READY = {failed: {code: 'CHRONIK_NODE_SILENT'}}

let dir: string
let handle: NodeHandle | undefined
const flooded: number[] = []

beforeEach(() => {
  dir = tempDir()
  flooded.length = 0
})
afterEach(async () => {
  if (handle?.running) {
    await handle.resume()
    handle.signal('SIGKILL', 'killed', 'the test')
    await handle.exited
  }
  handle = undefined
})

function running(program: string, o: Parameters<typeof scripted>[2] = {}): NodeHandle {
  handle = scripted(dir, program, {...o, flooded: bytes => flooded.push(bytes)})
  return handle
}

describe("a node's process", () => {
  it('gets a list of words and no shell, no secret in them, and of the environment only what is listed', async () => {
    const odd = join(dir, 'a b;$(touch x)')
    mkdirSync(odd)
    vi.stubEnv('CHRONIK_TEST_TOKEN', 'secret')
    const node = running(
      `fs.writeFileSync(process.cwd() + '/told.json', JSON.stringify({argv: process.argv, exec: process.execArgv, env: process.env}))\n${READY}`,
      {dir: odd},
    )
    expect('ready' in (await node.start())).toBe(true)
    const told = JSON.parse(readFileSync(join(odd, 'told.json'), 'utf8'))
    expect(told.argv).toEqual([process.execPath, join(dir, 'program.mjs'), join(odd, 'node1.conf')])
    expect(JSON.stringify(told)).not.toContain('secret of the peers')
    const ofMalloc = ['MALLOC_ARENA_MAX', 'MALLOC_MMAP_THRESHOLD_', 'MALLOC_TRIM_THRESHOLD_']
    const allowed = [
      'PATH',
      'HOME',
      'TMPDIR',
      'TZ',
      'LANG',
      'LC_ALL',
      'CHRONIK_TEST_RUN',
      'CHRONIK_NODE_CLOCK',
      ...ofMalloc,
    ]
    expect(Object.keys(told.env).filter(name => !allowed.includes(name) && !name.startsWith('__'))).toEqual([])
    // The configuration has the secret: nobody else may read it.
    expect(statSync(join(odd, 'node1.conf')).mode & 0o777).toBe(0o600)
    expect(existsSync(join(odd, 'x'))).toBe(false)
  })

  it('a flood without an end of line goes past the supervisor into a file that is emptied, and that is told', async () => {
    const node = running(
      `${READY}\nconst noise = Buffer.alloc(65536, 0x80)\nsetInterval(() => { for (let i = 0; i < 16; i++) fs.writeSync(1, noise) }, 5)`,
      {logBytesMax: 300_000},
    )
    await node.start()
    await until(async () => (flooded.length > 1 ? true : undefined), {what: 'two cuts', withinMs: 20_000})
    expect(flooded[0]).toBeGreaterThan(300_000)
    expect(node.logFrom).toBe(0)
    expect(node.state).toBe('up')
  })

  it('a first word that never ends, or is no word, is a failed start', async () => {
    const endless = running(`fs.writeSync(3, 'x'.repeat(66000)); setInterval(() => undefined, 1000)`)
    expect(await endless.start()).toMatchObject(NOT_READY)
    const binary = running(`fs.writeSync(3, Buffer.from([0xff, 0xfe, 0, 10])); setInterval(() => undefined, 1000)`)
    expect(await binary.start()).toMatchObject(NOT_READY)
    expect(binary.state).toBe('killed')
  })

  it('is asked to end, and ended when it does not; one that ends by itself was not forced', async () => {
    const willing = running(READY)
    await willing.start()
    expect(await willing.stop('by the test')).toEqual({forced: false})
    expect([willing.state, willing.detail]).toEqual(['stopped', 'by the test'])
    const deaf = running(`process.on('SIGTERM', () => undefined); ${READY}`, {graceMs: 100})
    await deaf.start()
    await deaf.pause()
    expect(await deaf.stop('by the test')).toEqual({forced: true})
    expect([deaf.state, deaf.detail]).toEqual(['killed', expect.stringMatching(/^by the test.*SIGTERM/)])
  })

  it('one that lives and never says that it is ready keeps nobody waiting for ever', async () => {
    const silent = running('setInterval(() => undefined, 1000)', {readyMs: 100})
    expect(await silent.start()).toMatchObject(NOT_READY)
    expect(silent).toMatchObject({running: false, state: 'killed', failure: {notStarted: expect.any(String)}})
    expect(diedStarting(silent).message).not.toContain('CRASHED')
  })

  it('one that reports a failed start has crashed only if it exits by itself', async () => {
    const report = `fs.writeSync(3, JSON.stringify({failed: {code: 'X', message: 'no', exitCode: 4}}) + '\\n')`
    const staying = running(report)
    await staying.start()
    expect(staying).toMatchObject({state: 'killed', failure: {notStarted: 'no'}})
    const exiting = running(`${report}; process.exit(4)`)
    await exiting.start()
    expect(exiting).toMatchObject({state: 'CRASHED', detail: 'exit 4', failure: {notStarted: undefined}})
  })

  it('one that is killed on request during its start has not failed', async () => {
    const node = running('')
    const starting = node.start()
    await until(async () => (node.running ? true : undefined), {what: 'the process', withinMs: 5_000})
    await node.end('kill', 'by the test')
    expect(await starting).toHaveProperty('failed')
    expect(node).toMatchObject({state: 'stopped', failure: undefined})
    expect(diedStarting(node).message).not.toContain('CRASHED')
  })

  it('a runtime error during a graceful stop is a crash', async () => {
    const node = running(`process.on('SIGTERM', () => null.close()); ${READY}`)
    await node.start()
    await node.stop('by the test')
    expect([node.state, node.failure?.crashed]).toEqual(['CRASHED', true])
  })

  it('one that cannot be started is a failed start', async () => {
    const launch = async () => ({command: join(dir, 'nothing'), args: [], guarded: false})
    expect(await running('', {launch}).start()).toMatchObject({failed: {message: expect.stringContaining('ENOENT')}})
    expect(handle?.running).toBe(false)
  })

  it('a launcher script dies with the program that it has started', async () => {
    const ready = JSON.stringify({ready: {pid: 1, incarnation: 'i', kafkaPort: 1, raftPort: 2, controlPath: 'c'}})
    const script = `sleep 600 & echo $! > program.pid; echo '${ready}' >&3; wait`
    const node = running('', {
      launch: async () => ({command: '/bin/sh', args: ['-c', script], guarded: false, launcher: true}),
    })
    await node.start()
    const pid = Number(readFileSync(join(dir, 'program.pid'), 'utf8'))
    const program = {pid, startTime: startTimeOf(pid) as string}
    expect(isAlive(program)).toBe(true)
    expect(node.signal('SIGKILL', 'killed', 'the test')).toBe(true)
    await node.exited
    await until(async () => (isAlive(program) ? undefined : true), {what: 'the program is gone', withinMs: 5_000})
  })

  it('a launcher script is asked to end with the program that it has started', async () => {
    const ready = JSON.stringify({ready: {pid: 1, incarnation: 'i', kafkaPort: 1, raftPort: 2, controlPath: 'c'}})
    const script = `sleep 600 & echo $! > program.pid; echo '${ready}' >&3; wait`
    const launch = async () => ({command: '/bin/sh', args: ['-c', script], guarded: false, launcher: true})
    const node = running('', {launch})
    await node.start()
    const pid = Number(readFileSync(join(dir, 'program.pid'), 'utf8'))
    const program = {pid, startTime: startTimeOf(pid) as string}
    await node.stop('by the test')
    await until(async () => (isAlive(program) ? undefined : true), {what: 'the program is gone', withinMs: 5_000})
  })

  it('what it printed last is read from its end, however much there is', async () => {
    const node = running(`fs.writeSync(1, 'x'.repeat(100000) + '\\none\\ntwo\\n'); process.exit(70)`)
    expect(await node.start()).toMatchObject({failed: {message: 'exit 70'}})
    expect(node.failure).toMatchObject({log: node.logFile, output: {isError: false}})
    expect(node.failure?.output.lines.slice(-2)).toEqual(['one', 'two'])
    expect(node.endedAfterMs).toBeGreaterThan(0)
  })
})

describe('what a node answers', () => {
  it('an answer stays as it came, whatever the node tells after it; a hash of the state is good for its own index only, and members for theirs', async () => {
    const state = JSON.stringify({
      incarnation: 'i',
      refused: [],
      groups: [
        {
          group: '__raft_metadata/0',
          applied: 5,
          commit: 5,
          stateHash: 'aa',
          voters: [1],
          votersOutgoing: [2],
          recovery: {},
        },
      ],
    })
    const node = running(
      `import net from 'node:net'
       net.createServer(socket => socket.on('data', data => {
         for (const line of String(data).split('\\n').filter(Boolean))
           socket.write(JSON.stringify({id: JSON.parse(line).id, ok: ${state}}) + '\\n' +
             JSON.stringify({change: {group: '__raft_metadata/0', applied: 9, commit: 9, members: {voters: [1]}}}) + '\\n')
       })).listen(${JSON.stringify(scriptedConfig(dir).controlPath)}, () => { ${READY} })`,
    )
    await node.start()
    const {live} = await node.ask()
    expect(live?.groups[0]).toMatchObject({applied: 5, stateHash: 'aa'})
    await until(async () => (node.group('__raft_metadata/0')?.applied === 9 ? true : undefined), {
      what: 'the change',
      withinMs: 5_000,
    })
    expect(live?.groups[0]).toMatchObject({applied: 5, stateHash: 'aa'})
    expect(node.group('__raft_metadata/0')?.stateHash).toBeUndefined()
    expect(node.group('__raft_metadata/0')).toMatchObject({voters: [1], votersOutgoing: undefined})
  })

  it('a log that is refused after the start is in its state, and so is the end of that', async () => {
    const refused = JSON.stringify([{group: 't/0', file: 'wal/t/0/wal_0_0.log', at: 5, why: 'no sound record'}])
    const node = running(
      `import net from 'node:net'
       let asked = 0
       net.createServer(socket => socket.on('data', data => {
         const {id} = JSON.parse(data)
         const live = {incarnation: 'i', groups: [], refused: ++asked === 2 ? ${refused} : []}
         socket.write(JSON.stringify({id, ok: live}) + '\\n')
       })).listen(${JSON.stringify(scriptedConfig(dir).controlPath)}, () => { ${READY} })`,
    )
    await node.start()
    expect(node.state).toBe('up')
    await node.ask()
    expect([node.state, node.detail]).toEqual(['refused', 'wal_0_0.log@5'])
    await node.ask()
    expect([node.state, node.detail]).toEqual(['up', undefined])
  })
})

describe('the line to a node', () => {
  it('is opened again when the node ends it and lives on', async () => {
    const node = running(
      `import net from 'node:net'
       let dialled = 0
       net.createServer(socket => {
         const life = ++dialled
         socket.on('data', data => {
           const group = {group: '__raft_metadata/0', applied: life, commit: life, voters: [1]}
           const {id} = JSON.parse(String(data).split('\\n')[0])
           socket.write(JSON.stringify({id, ok: {incarnation: 'i', refused: [], groups: [group]}}) + '\\n')
           if (life === 1) socket.end()
         })
       }).listen(${JSON.stringify(scriptedConfig(dir).controlPath)}, () => { ${READY} })`,
    )
    await node.start()
    await until(async () => (node.group('__raft_metadata/0')?.applied === 2 ? true : undefined), {
      what: 'the second picture',
      withinMs: 5_000,
    })
    expect((await node.ask()).live?.groups[0]).toMatchObject({applied: 2})
  })
})

describe('the list of processes', () => {
  it('names each by pid and start time while it runs, and none when it is gone', async () => {
    const node = running(READY)
    await node.start()
    expect(listedProcesses(dir)).toEqual([{node: 1, ...(node.id as ProcessId)}])
    node.signal('SIGKILL', 'killed', 'the test')
    await node.exited
    expect(listedProcesses(dir)).toEqual([])
  })

  it('the intent to start one is there before the process is', () => {
    new ProcessList(dir).intend(2)
    expect(listedProcesses(dir)).toEqual([{node: 2}])
  })

  it('a paused one that was left is ended; what has its number since then is not', async () => {
    const node = running(READY)
    await node.start()
    const id = node.id as ProcessId
    await node.pause()
    const other = {node: 2, pid: process.pid, startTime: `${id.startTime}0`}
    writeFileSync(join(dir, 'processes.json'), JSON.stringify([{node: 1, ...id}, other, {node: 3}, null, 'x']))
    expect(await endLeftOvers(dir)).toEqual([{node: 1, ...id}])
    expect(isAlive(id)).toBe(false)
    expect(existsSync(join(dir, 'processes.json'))).toBe(false)
    await node.exited
  })

  it('a list that is damaged ends nobody', async () => {
    writeFileSync(join(dir, 'processes.json'), '[{"node":1,"pid":')
    expect(await endLeftOvers(dir)).toEqual([])
  })
})
