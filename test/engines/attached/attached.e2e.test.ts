import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, vi} from 'vitest'
import type {AttachedOptions} from '../../../src/base/contracts/attached.ts'
import {ChronikError} from '../../../src/base/errors.ts'
import {SeededRandom} from '../../../src/base/random.ts'
import {attachedConfigs, attachedSpec} from '../../../src/cluster/supervisor/attached/attached.ts'
import {writerHasEnded} from '../../../src/disk/power-loss/undo/completeness.ts'
import {cutPowerOfProgram} from '../../../src/disk/power-loss/undo/undo.ts'
import {commandFor, isHost, runCommand} from '../../../src/engines/attached/command.ts'
import {discover, unresolvable} from '../../../src/engines/attached/discover.ts'
import {attached} from '../../../src/engines/attached/index.ts'
import type {MetadataResponseInit} from '../../../src/protocol/kafka/generated/metadata-response.ts'
import {fakeBroker} from '../../helpers/fake-broker.ts'
import {until} from '../../helpers/nodes.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const dir = tempDir()

/** What a broker may say of itself, and a shell must never take for more than a name. */
const HOSTILE = [
  'k1; touch /tmp/pwned',
  'k1$(id)',
  'k1`id`',
  "k1' 'x",
  'k1"x',
  'k1|x',
  'k1&x',
  'k1\nx',
  'k1 x',
  'k1>x',
  '-oProxyCommand=x',
  '--help',
  '$HOME',
  '~root',
  '{host}',
  '',
  '.',
  '../x',
  'k1\u202e',
  'k'.repeat(254),
]

describe('commands for nodes that the lab did not start', () => {
  it('a name that a broker told is a name of a host, or is refused', () => {
    for (const name of ['k1', 'kafka-0.kafka.svc.cluster.local', '10.0.0.7', 'fe80::1', '::1', 'my_host'])
      expect(isHost(name), name).toBe(true)
    for (const name of HOSTILE) {
      expect(isHost(name), name).toBe(false)
      expect(() => commandFor('ssh {host} x', {node: 1, host: name, port: 9092}), name).toThrow(ChronikError)
    }
  })

  it('places are filled, variables and braces of the shell stay', () => {
    const target = {node: 2, host: 'k2', port: 9_093, dir: "/tmp/it's here"}
    expect(commandFor(`ssh {host} 'kill {node}'; echo $${'{node}'} {a,b} {x} {port}`, target)).toBe(
      `ssh k2 'kill 2'; echo $${'{node}'} {a,b} {x} 9093`,
    )
    expect(commandFor('scp {host}:data {dir}', target)).toBe("scp k2:data '/tmp/it'\\''s here'")
  })

  it('how it ended is told: exit code, both streams, a program that is not there', async () => {
    const o = {cwd: dir, withinMs: 20_000}
    expect(await runCommand('echo out; echo err >&2; exit 3', o)).toMatchObject({code: 3, output: 'out\nerr\n'})
    expect(await runCommand('no-such-program-anywhere', o)).toMatchObject({code: 127})
    expect(await runCommand('kill -9 $$', o)).toMatchObject({code: undefined, why: expect.stringContaining('SIGKILL')})
    expect(await runCommand('true', {...o, cwd: join(dir, 'nowhere')})).toMatchObject({code: undefined})
  })

  it('one that takes too long goes with all that it started; one that leaves a program behind does not wait for it', async () => {
    const file = join(dir, 'pid')
    // The limit passes only once the shell has started its program.
    vi.useFakeTimers({toFake: ['setTimeout', 'clearTimeout']})
    const late = runCommand(`sleep 600 & echo $! > ${file}; wait`, {cwd: dir, withinMs: 120_000})
    await vi.waitFor(() => expect(readFileSync(file, 'utf8')).toContain('\n'), 60_000)
    vi.advanceTimersByTime(120_000)
    vi.useRealTimers()
    expect(await late).toMatchObject({code: undefined, why: expect.stringContaining('120 s')})
    const pid = Number(readFileSync(file, 'utf8'))
    const deadline = Date.now() + 10_000
    while (alive(pid) && Date.now() < deadline) await new Promise(resolve => setTimeout(resolve, 10))
    expect(alive(pid)).toBe(false)
    const left = await runCommand(`sleep 600 & echo $! > ${file}`, {cwd: dir, withinMs: 30_000})
    expect(left.code).toBe(0)
    process.kill(Number(readFileSync(file, 'utf8')), 'SIGKILL')
  })
})

function alive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    // A zombie waits for whoever inherits it.
    return existsSync(`/proc/${pid}/stat`) ? !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8')) : true
  } catch {
    return false
  }
}

const unlessLinux = process.platform === 'linux' ? '' : ' (skipped: needs Linux)'

describe.skipIf(unlessLinux)(`a program that is started behind {lossy}${unlessLinux}`, () => {
  it('loses with its power what it has not synced', async () => {
    const dataDir = tempDir(dir, "it's data ")
    const exec = {start: 'echo record | {lossy} dd of=log'}
    const options: AttachedOptions = {nodes: [{node: 1, host: '127.0.0.1', port: 1, dataDir}], exec, cwd: dataDir}
    const [config] = attachedConfigs(dir, attachedSpec('own', options, true), options)
    await attached.run('start', config, {dir, options: {attached: options}}, {})
    expect(readFileSync(join(dataDir, 'log'), 'utf8')).toBe('record\n')
    expect(await writerHasEnded(config.unsyncedDir ?? '')).toBe(true)
    cutPowerOfProgram(dataDir, config.unsyncedDir ?? '', new SeededRandom(1), {all: true, fileSystem: 'posix'})
    expect(existsSync(join(dataDir, 'log'))).toBe(false)
  })
})

describe('what the brokers of a cluster say of it', () => {
  const asked = async (brokers: MetadataResponseInit['brokers'], apis = [3, 18, 55], clusterId = 'x') => {
    const broker = await fakeBroker({Metadata: () => ({brokers, clusterId}), DescribeQuorum: () => ({})}, apis)
    try {
      return await discover([broker.at], 5_000)
    } finally {
      broker.close()
    }
  }

  it('an old broker is asked in the versions that it has', async () => {
    const broker = await fakeBroker({Metadata: at => ({brokers: [{nodeId: 1, ...at}]})}, undefined, 7)
    expect(await discover([broker.at], 5_000).finally(broker.close)).toEqual({nodes: [{node: 1, ...broker.at}]})
  })

  it('a broker that calls itself by a name which this machine does not know is named', async () => {
    const found = await asked([0, 1].map(nodeId => ({nodeId, host: `kafka-${nodeId}`, port: 9_092})))
    const resolve = (host: string) => (host === 'kafka-0' ? Promise.reject(new Error('ENOTFOUND')) : Promise.resolve())
    expect(await unresolvable(found, resolve)).toEqual([expect.stringMatching(/kafka-0:9092.*advertised\.listeners/)])
  })

  it('nodes in order, and whose rules hold', async () => {
    const brokers = [
      {nodeId: 2, host: 'k2', port: 9_092},
      {nodeId: 1, host: 'k1', port: 9_092},
    ]
    expect(await asked(brokers)).toEqual({
      nodes: [
        {node: 1, host: 'k1', port: 9_092},
        {node: 2, host: 'k2', port: 9_092},
      ],
    })
    expect((await asked(brokers, [3, 18, 55, 64])).runs).toBe('kafka')
    expect((await asked(brokers, [3, 18, 55], '0'.repeat(32))).runs).toBe('embedded')
    expect((await asked(brokers, [3, 18, 64])).runs).toBeUndefined()
  })

  it.each([
    [1, undefined],
    [9, true],
  ])('with broker 1 and voter %i, the controllers are separate: %s', async (voter, separate) => {
    const partitions = [{leaderId: voter, currentVoters: [{replicaId: voter}]}]
    const broker = await fakeBroker(
      {Metadata: at => ({brokers: [{nodeId: 1, ...at}]}), DescribeQuorum: () => ({topics: [{partitions}]})},
      [3, 18, 55, 64],
    )
    const found = await discover([broker.at], 10_000).finally(broker.close)
    expect(found.separateControllers).toBe(separate)
  })

  it('where there is a broker 0, nodes are numbered one above: 0 is nobody', async () => {
    const brokers = [0, 1].map(nodeId => ({nodeId, host: 'k', port: 9_092 + nodeId}))
    expect(await asked(brokers)).toEqual({
      shift: 1,
      nodes: [
        {node: 1, host: 'k', port: 9_092},
        {node: 2, host: 'k', port: 9_093},
      ],
    })
  })

  it('a broker with a hostile name, a number or a port that cannot be is refused in words', async () => {
    for (const host of HOSTILE)
      await expect(asked([{nodeId: 1, host, port: 9_092}]), host).rejects.toThrow(ChronikError)
    await expect(asked([{nodeId: -2, host: 'k', port: 9_092}])).rejects.toThrow(/ -2 /)
    await expect(asked([{nodeId: 1, host: 'k', port: -1}])).rejects.toThrow(/ -1\b/)
    await expect(asked([])).rejects.toThrow(ChronikError)
  })

  it('the next address is asked when one is silent; when all are, each is told', async () => {
    const broker = await fakeBroker({Metadata: () => ({brokers: [{nodeId: 1, host: 'k', port: 1}]})})
    const dead = await fakeBroker({})
    dead.close()
    expect((await discover([dead.at, broker.at], 5_000)).nodes).toHaveLength(1)
    broker.close()
    await expect(discover([dead.at], 5_000)).rejects.toThrow(/127\.0\.0\.1:\d+ .*ECONNREFUSED/)
  })
})

describe('a node that is watched over the Kafka protocol', () => {
  const WITHIN_MS = 20_000
  /** The first node of a cluster as it was told to the lab, attended. */
  function monitored(told: AttachedOptions) {
    const [config] = attachedConfigs(dir, attachedSpec('x', told), told)
    const cluster = {dir, options: {attached: told}}
    const incarnation = {pid: 0, logFile: '', logFrom: 0, reportState: () => undefined, changed: () => undefined}
    return {monitor: attached.monitor(config, incarnation, cluster), config, cluster}
  }
  const later = <T>(ms: number, response: T): Promise<T> =>
    new Promise(resolve => setTimeout(() => resolve(response), ms))

  it('one that is slow to tell of its quorum, or of anything, is not gone; what it tells late counts', async () => {
    const voters = [{replicaId: 1, logEndOffset: 8}]
    const partitions = [{leaderId: 1, leaderEpoch: 4, highWatermark: 7, currentVoters: voters}]
    const broker = await fakeBroker({
      Metadata: ({host, port}) => later(1_200, {brokers: [{nodeId: 1, host, port}], clusterId: 'x'}),
      DescribeQuorum: () => later(1_600, {topics: [{topicName: '__cluster_metadata', partitions}]}),
    })
    const told = {runs: 'kafka' as const, nodes: [{node: 1, ...broker.at}], exec: {}, cwd: dir}
    const {monitor} = monitored(told)
    let gone: string | undefined
    void monitor.gone.then(why => {
      gone = why
    })
    try {
      expect(await monitor.ready).toMatchObject({ready: {kafkaPort: broker.at.port}})
      await monitor.watch()
      const quorum = await until(async () => (await monitor.ask(WITHIN_MS))?.groups[0], {
        what: 'what it tells of its quorum',
        withinMs: WITHIN_MS,
      })
      expect(quorum).toMatchObject({role: 'leader', leader: 1, term: 4, commit: 6, serving: true})
      expect(gone).toBeUndefined()
      expect(await monitor.ask(100)).toBeUndefined()
    } finally {
      monitor.close()
      broker.close()
    }
  }, 60_000)

  it('one that answers at once is not silent because whoever leads the quorum is', async () => {
    const broker = await fakeBroker({
      Metadata: ({host, port}) => ({brokers: [{nodeId: 1, host, port}]}),
      DescribeQuorum: () => new Promise(() => undefined),
    })
    const silent = await fakeBroker({})
    const nodes = [broker, silent].map(({at}, i) => ({node: i + 1, ...at}))
    const told = {runs: 'kafka' as const, nodes, exec: {}, cwd: dir}
    const [config] = attachedConfigs(dir, attachedSpec('x', told), told)
    const incarnation = {pid: 0, logFile: '', logFrom: 0, reportState: () => undefined, changed: () => undefined}
    const monitor = attached.monitor(config, incarnation, {dir, options: {attached: told}})
    try {
      await monitor.ready
      for (let n = 1; n <= 3; n++) {
        expect(await monitor.ask(800), `question ${n}`).toBeDefined()
        await later(100, undefined)
      }
    } finally {
      monitor.close()
      broker.close()
      silent.close()
    }
  })

  it('a broker 0 is n1, whether it leads, follows, holds a partition, or is killed', async () => {
    const voters = [0, 1].map(replicaId => ({replicaId, logEndOffset: 8}))
    const quorum = {leaderId: 0, leaderEpoch: 4, highWatermark: 7, currentVoters: voters}
    const partitions = [{leaderId: 0, leaderEpoch: 2, replicaNodes: [1, 0], isrNodes: [0]}]
    const broker = await fakeBroker({
      Metadata: ({host, port}) => ({brokers: [{nodeId: 0, host, port}], topics: [{name: 't', partitions}]}),
      DescribeQuorum: () => ({topics: [{topicName: '__cluster_metadata', partitions: [quorum]}]}),
    })
    const nodes = [1, 2].map(node => ({node, ...broker.at}))
    const told = {runs: 'kafka' as const, shift: 1 as const, nodes, exec: {kill: 'echo {node}'}, cwd: dir}
    const {monitor, config, cluster} = monitored(told)
    try {
      await monitor.ready
      const seen = await monitor.ask(WITHIN_MS)
      expect(seen?.groups[0]).toMatchObject({role: 'leader', leader: 1, voters: [1, 2], match: {1: 7, 2: 7}})
      expect(seen?.partitions[0]).toMatchObject({leader: 1, replicas: [2, 1], isr: [1]})
      expect(await attached.run('kill', config, cluster, {})).toMatchObject({code: 0, output: '0\n'})
    } finally {
      monitor.close()
      broker.close()
    }
  })
})
