import {chmodSync, copyFileSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it, vi} from 'vitest'
import {DEFAULT_SETTINGS, type NodeConfig} from '../../../src/base/contracts/node-config.ts'
import {newSpec} from '../../../src/cluster/supervisor/files/plan.ts'
import {freePorts} from '../../../src/cluster/supervisor/files/ports.ts'
import {ProcessHandle} from '../../../src/cluster/supervisor/processes/process-handle.ts'
import {ProcessList} from '../../../src/cluster/supervisor/processes/process-list.ts'
import {chronikServer} from '../../../src/engines/built-in.ts'
import {configFile, fileArgs, flagArgs, generationIn} from '../../../src/engines/chronik-server/command-line.ts'
import {nodeOf} from '../../../src/engines/defined/node.ts'
import {readRecovery} from '../../../src/engines/recorded.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {fakeBroker} from '../../helpers/fake-broker.ts'
import {until} from '../../helpers/nodes.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const fake = join(projectRoot, 'test/servers/fake-chronik-server.mjs')
const recovered = join(projectRoot, 'test/fixtures/chronik-server/after/node2/recovery.log')
let dir: string
let handle: ProcessHandle | undefined

beforeEach(() => {
  dir = tempDir()
})
afterEach(async () => {
  if (handle?.running) {
    handle.signal('SIGKILL', 'killed', 'the test')
    await handle.exited
  }
  handle = undefined
})

const engineNode = (node: NodeConfig) => nodeOf(chronikServer.definition!, node, {dir, options: {}})

function config(kafka = 39_112): NodeConfig {
  const at = (port: number) => ({host: '127.0.0.1', port})
  return {
    formatVersion: 1,
    clusterId: '0'.repeat(32),
    node: 2,
    dataDir: join(dir, 'node2'),
    kafka: at(kafka),
    raft: at(kafka + 100),
    secret: '',
    controlPath: '',
    peers: [
      {node: 1, raft: at(39_192), kafka: at(39_092)},
      {node: 3, raft: at(39_232), kafka: at(39_132)},
    ],
    voters: [1, 2, 3],
    exitOnStdinEnd: true,
    settings: DEFAULT_SETTINGS,
  }
}

/** The stand-in on this port. */
function serverOn(port: number, changes: string[] = []): ProcessHandle {
  return new ProcessHandle(
    dir,
    config(port),
    {engine: chronikServer, cluster: {dir, options: {binary: fake}}},
    new ProcessList(dir),
    {
      changed: () => undefined,
      group: c => changes.push(`${c.role} ${c.term}`),
      starting: async () => undefined,
      ready: async () => undefined,
      ran: () => undefined,
      noticed: () => undefined,
      vanished: () => undefined,
      exited: () => undefined,
      flooded: () => undefined,
    },
  )
}

describe('chronik-server: both generations of its command line', () => {
  it('are told apart by the commands that --help lists', () => {
    expect(generationIn('Commands:\n  raft-cluster  Several nodes\n  help          Print\n')).toBe('raft-cluster')
    expect(generationIn('Commands:\n  start    Start the server\n  version\n')).toBe('start')
    const neither = generationIn('Options:\n  --restart  again\n  a program that can start things')
    expect(['raft-cluster', 'start']).not.toContain(neither)
  })

  it('2.5.0 is told everything in flags; peers are the other nodes', () => {
    expect(flagArgs(engineNode(config())).join(' ')).toBe(
      `--bind-addr 127.0.0.1 --kafka-port 39112 --admin-port 39114 --metrics-port 39115 --advertised-addr 127.0.0.1 --node-id 2 --data-dir ${dir}/node2/data raft-cluster --raft-addr 127.0.0.1:39212 --peers 1@127.0.0.1:39192,3@127.0.0.1:39232 --bootstrap`,
    )
  })

  it('a newer one reads a file; its peers are all nodes', () => {
    expect(configFile(engineNode(config()))).toBe(`enabled = true
node_id = 2
data_dir = ${JSON.stringify(`${dir}/node2/data`)}
replication_factor = 3
min_insync_replicas = 2

[bind]
kafka = "127.0.0.1:39112"
wal = "127.0.0.1:39122"
raft = "127.0.0.1:39212"

[advertise]
kafka = "127.0.0.1:39112"
wal = "127.0.0.1:39122"
raft = "127.0.0.1:39212"

[[peers]]
id = 1
kafka = "127.0.0.1:39092"
wal = "127.0.0.1:39102"
raft = "127.0.0.1:39192"

[[peers]]
id = 2
kafka = "127.0.0.1:39112"
wal = "127.0.0.1:39122"
raft = "127.0.0.1:39212"

[[peers]]
id = 3
kafka = "127.0.0.1:39132"
wal = "127.0.0.1:39142"
raft = "127.0.0.1:39232"
`)
  })

  it('a newer one listens behind its doors, and sends everybody to them', () => {
    const node = engineNode({...config(), doors: chronikServer.ports.doors})
    expect(configFile(node)).toContain('[bind]\nkafka = "127.0.0.1:39113"\nwal = "127.0.0.1:39123"')
    expect(configFile(node)).toContain('[advertise]\nkafka = "127.0.0.1:39112"\nwal = "127.0.0.1:39122"')
    expect(fileArgs(node).join(' ')).toContain('--advertise 127.0.0.1:39112')
  })

  it('without a program, and with one that is none: said with what is missing', async () => {
    expect(await chronikServer.availability({})).toMatchObject({
      available: false,
      missing: expect.stringMatching(/--binary.*CHRONIK_SERVER/),
    })
    expect(await chronikServer.availability({binary: join(dir, 'none')})).toMatchObject({available: false})
    const other = join(dir, 'other')
    writeFileSync(other, '#!/bin/sh\necho "usage: other"\n', {mode: 0o700})
    expect(await chronikServer.availability({binary: other})).toMatchObject({available: false})
    chmodSync(fake, 0o755)
    expect(await chronikServer.availability({binary: fake})).toMatchObject({
      available: true,
      found: expect.stringContaining('raft-cluster'),
    })
  })

  it('2.5.0 takes the others to replicate ten ports above their Kafka ports, and these a hundred below Raft', async () => {
    const {spec} = await newSpec({name: 'c', engine: 'chronik-server', nodes: 9, newPorts: true})
    expect(new Set(spec.nodes.map(n => n.raftPort - n.kafkaPort))).toEqual(new Set([100]))
    const all = spec.nodes.flatMap(n => [
      n.raftPort,
      ...chronikServer.ports.more.concat(0).map(above => n.kafkaPort + above),
    ])
    expect(new Set(all).size).toBe(9 * 8)
  })
})

describe('chronik-server: one life of a node', () => {
  it('is ready when its Kafka port answers; what it recovered and its role are those of its log, and are marked so', async () => {
    chmodSync(fake, 0o755)
    copyFileSync(recovered, join(dir, 'recovery.log'))
    mkdirSync(join(dir, 'node2'))
    vi.stubEnv('HOME', dir)
    const [port] = await freePorts(1)
    const changes: string[] = []
    handle = serverOn(port, changes)
    expect('ready' in (await handle.start())).toBe(true)
    await until(async () => (handle?.group('__raft_metadata/0')?.role === 'leader' ? true : undefined), {
      what: 'a leader',
      withinMs: 60_000,
    })
    expect(changes.at(-1)).toBe('leader 2')
    const reading = await handle.ask()
    expect(reading).toMatchObject({source: 'log', live: {groups: [{role: 'leader', term: 2, vote: 1, commit: 0}]}})
    const log = readFileSync(join(dir, 'node2.log'))
    const line = (at: number): string => log.toString('utf8', at, log.indexOf(10, at))
    expect(reading.told?.hardState).toMatchObject({term: 1, vote: 1, commit: 0})
    expect(line(reading.told?.hardState?.at ?? 0)).toMatch(/Recovered HardState: term=1, vote=1, commit=0/)
    expect(reading.told?.entries).toMatchObject({entries: 43, firstIndex: 1, lastIndex: 23})
    expect(reading.told?.leaderships.map(l => line(l.at))).toEqual([expect.stringMatching(/became leader at term 2/)])
    expect(log.toString()).toContain('RUST_LOG=error,raft=info')
  })

  it('one that was restarted and waits for a leader has started, though its Kafka port is closed', async () => {
    chmodSync(fake, 0o755)
    copyFileSync(recovered, join(dir, 'recovery.log'))
    writeFileSync(join(dir, 'leaderless'), '')
    mkdirSync(join(dir, 'node2'))
    vi.stubEnv('HOME', dir)
    const [port] = await freePorts(1)
    handle = serverOn(port)
    expect('ready' in (await handle.start())).toBe(true)
    expect((await handle.ask()).live?.groups).toMatchObject([{role: 'follower', serving: false}])
  })

  it('one that crashes at its start has told what it recovered first', async () => {
    chmodSync(fake, 0o755)
    copyFileSync(recovered, join(dir, 'recovery.log'))
    writeFileSync(join(dir, 'crashes'), '')
    mkdirSync(join(dir, 'node2'))
    vi.stubEnv('HOME', dir)
    const [port] = await freePorts(1)
    handle = serverOn(port)
    expect('failed' in (await handle.start())).toBe(true)
    const reading = await handle.ask()
    expect(reading).toMatchObject({
      why: expect.stringContaining('CRASHED'),
      told: {hardState: {term: 1, vote: 1, commit: 0}},
    })
    expect(reading.incarnation).not.toBe('')
  })

  it('one that finds no HardState in its log begins at term 0, without a vote', () => {
    const log = 'Starting Raft WAL recovery from "data"\nNo HardState recovered - starting with default\n'
    expect(readRecovery(Buffer.from(log), 'n')?.hardState).toMatchObject({term: 0, vote: 0, commit: 0})
  })

  it('only the last recovery of a log counts, colours or not', () => {
    const plain = readFileSync(recovered, 'utf8')
    const coloured = plain.replace(
      /^(\S+) +INFO ([\w:]+):/gm,
      '\u001b[2m$1\u001b[0m \u001b[32m INFO\u001b[0m \u001b[2m$2\u001b[0m:',
    )
    const told = readRecovery(Buffer.from(`${plain}noise\n${coloured}`), 'n')
    expect(told).toMatchObject({recoveries: 2, hardState: {term: 1, vote: 1, commit: 0}, entries: {entries: 43}})
    expect(told?.began.at).toBe(Buffer.byteLength(plain) + 6)
    expect(readRecovery(Buffer.from('nothing\n'), 'n')).toBeUndefined()
  })
})

it('a server that takes its time for an answer is ready all the same', async () => {
  const broker = await fakeBroker({
    Metadata: async ({host, port}) => {
      await new Promise(resolve => setTimeout(resolve, 700))
      return {brokers: [{nodeId: 2, host, port}], topics: []}
    },
  })
  const incarnation = {pid: 0, logFile: join(dir, 'none.log'), logFrom: 0}
  const monitor = chronikServer.monitor(
    config(broker.at.port),
    {
      ...incarnation,
      reportState: () => undefined,
      changed: () => undefined,
    },
    {dir, options: {}},
  )
  expect(await monitor.ready).toMatchObject({ready: {kafkaPort: broker.at.port}})
  monitor.close()
  broker.close()
})
