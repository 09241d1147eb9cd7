import {once} from 'node:events'
import net from 'node:net'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import type {LinkView} from '../../../../src/base/contracts/faults.ts'
import {DEFAULT_SETTINGS, type NodeConfig} from '../../../../src/base/contracts/node-config.ts'
import {probeNonce} from '../../../../src/base/contracts/peer-probe.ts'
import type {NodeReading} from '../../../../src/base/contracts/supervisor-protocol.ts'
import {SeededRandom} from '../../../../src/base/random.ts'
import {encodeFrame, FrameKind, FrameReader} from '../../../../src/broker/server/peers/frame.ts'
import type {Action} from '../../../../src/cluster/faults/catalogue.ts'
import {FaultList} from '../../../../src/cluster/supervisor/faults/list.ts'
import {holdOf, NetworkFaults} from '../../../../src/cluster/supervisor/faults/network.ts'
import {nodeConfigs} from '../../../../src/cluster/supervisor/files/plan.ts'
import {freePorts} from '../../../../src/cluster/supervisor/files/ports.ts'
import type {ClusterSpec} from '../../../../src/cluster/supervisor/files/spec.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import {Links} from '../../../../src/cluster/supervisor/links/links.ts'
import {sized} from '../../../helpers/sized.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const me = {name: 'test', pid: 1}

let dir: string
let links: Links
let faults: FaultList
let network: NetworkFaults
let journal: Journal
let configs: NodeConfig[]
let down: Set<number>
/** What nodes say they have heard of each other: node, whom, how long ago. */
let heard: (node: number) => Record<number, number>
const servers: net.Server[] = []

beforeEach(async () => {
  dir = tempDir()
  down = new Set()
  heard = () => ({})
  const ports = await freePorts(6)
  const spec: ClusterSpec = {
    formatVersion: 1,
    name: 'default',
    clusterId: 'c'.repeat(32),
    engine: 'embedded',
    seed: '1',
    secret: 's',
    createdWallMs: 0,
    nodes: [1, 2, 3].map(id => ({id, directoryId: '', kafkaPort: ports[id - 1], raftPort: ports[id + 2]})),
    settings: DEFAULT_SETTINGS,
  }
  configs = nodeConfigs(dir, spec, dir)
  links = Links.of(configs, new SeededRandom(1)) as Links
  journal = new Journal(dir)
  faults = new FaultList(dir, journal, {expired: () => undefined, changed: () => undefined})
  network = new NetworkFaults({
    links,
    faults,
    nodes: () => [1, 2, 3],
    quietMs: 50,
    proveMs: 300,
    ask: async () => configs.map(c => readingOf(c)),
    isResponsive: node => !down.has(node),
  })
  for (const config of configs) {
    await links.starting(config.node)
    await answering(config)
    await links.up(config.node)
  }
})
afterEach(() => {
  links.close()
  faults.end('the test is over')
  for (const server of servers.splice(0)) server.close()
})

/** As much of a node as answers probes. */
async function answering(config: NodeConfig): Promise<void> {
  const raft = net.createServer(socket => {
    const reader = new FrameReader()
    socket.on('error', () => undefined)
    socket.on('data', bytes => {
      reader.push(bytes, (kind, body) => {
        const nonce = kind === FrameKind.Probe ? probeNonce(config, config.node, body) : undefined
        const response = {nonce, node: config.node, incarnation: 'i'}
        socket.end(encodeFrame(FrameKind.Probe, Buffer.from(JSON.stringify(response))))
      })
    })
  })
  const kafka = net.createServer(socket => {
    socket.on('error', () => undefined)
    socket.on('data', bytes => socket.write(Buffer.concat([Buffer.from([0, 0, 0, 4]), bytes.subarray(8, 12)])))
  })
  servers.push(raft, kafka)
  await new Promise<void>(done => raft.listen(config.raft.port, config.raft.host, done))
  await new Promise<void>(done => kafka.listen(config.kafkaListen?.path, done))
}

function readingOf({node}: NodeConfig): NodeReading {
  const live = {heardMs: heard(node)} as NodeReading['live']
  return {node, source: 'control', pushed: false, incarnation: 'i', monotonicMs: performance.now(), wallMs: 0, live}
}

/** `1>2` for each link on which nothing passes. */
async function shut(): Promise<string[]> {
  const views: LinkView[] = await links.probe()
  expect(views).toHaveLength(9)
  return views
    .filter(v => v.seen !== 'passes')
    .map(v => `${v.from === 'clients' ? 'c' : v.from}>${v.to}${v.seen === 'cut' ? '' : v.seen}`)
    .sort()
}

const partition = (more: Omit<Extract<Action, {do: 'partition'}>, 'do'>, chosen: number[] = []) =>
  network.partition({do: 'partition', ...more}, chosen, me)

describe('single links', () => {
  it.each<Omit<Extract<Action, {do: 'partition'}>, 'do'>>([
    {links: [[1, 1]]},
    {links: [[1, 4]]},
    {links: [[1, 2]], groups: [[1]]},
  ])('%j is refused, and cuts nothing', async action => {
    await expect(partition(action)).rejects.toMatchObject({exitCode: 2})
    expect(faults.all()).toEqual([])
  })

  it('are cut and healed without probes, which could not have confirmed that', async () => {
    heard = () => ({1: 0})
    const {did} = await partition({links: [[1, 2]], skipProbes: true})
    expect(did.map(({outcome}) => outcome)).toEqual(['applied', 'applied'])
    expect(await shut()).toEqual(['1>2'])
    const [fault] = faults.all()
    await network.heal(fault, holdOf(fault))
    expect(await shut()).toEqual([])
  })

  it.each([
    [true, [true, false]],
    [false, [false, false]],
  ])('with reset %s, the idle connections over a cut link and another one are closed: %j', async (reset, closed) => {
    const accepted = new Map<number, net.Socket>()
    for (const peer of configs[0].peers) {
      const connected = once(servers[2 * (peer.node - 1)], 'connection')
      net.connect(peer.raft).on('error', () => undefined)
      accepted.set(peer.node, (await connected)[0])
    }
    await partition({links: [[1, 2]], reset})
    await expect.poll(() => [...accepted.values()].map(socket => socket.closed)).toEqual(closed)
  })
})

describe('partitions, on links that are really probed', () => {
  const cases: Array<[string, Omit<Extract<Action, {do: 'partition'}>, 'do'>, number[], string[]]> = [
    ['a node from all others', {}, [1], ['1>2', '1>3', '2>1', '3>1']],
    ['what comes to it', {oneWay: 'in'}, [1], ['2>1', '3>1']],
    ['what it sends', {oneWay: 'out'}, [1], ['1>2', '1>3']],
    ['its clients too', {clients: true}, [1], ['1>2', '1>3', '2>1', '3>1', 'c>1']],
    ['what it sends, to clients too', {oneWay: 'out', clients: true}, [1], ['1>2', '1>3', 'c>1']],
    ['two together', {}, [1, 2], ['1>3', '2>3', '3>1', '3>2']],
    ['groups', {groups: [[1, 2], [3]]}, [], ['1>3', '2>3', '3>1', '3>2']],
    ['a group, and the rest is one', {groups: [[2]], clients: true}, [], ['1>2', '2>1', '2>3', '3>2', 'c>1', 'c>3']],
    [
      'single directions',
      {
        links: [
          [1, 2],
          [3, 1],
        ],
      },
      [],
      ['1>2', '3>1'],
    ],
    ['everybody alone', {groups: [[1], [2], [3]]}, [], ['1>2', '1>3', '2>1', '2>3', '3>1', '3>2']],
  ]

  it.each(
    sized({ci: cases.filter(([, action]) => action.clients), long: cases}),
  )('%s', async (_what, action, chosen, wanted) => {
    const done = await partition(action, chosen)
    expect(done.facts[1].fact).toBe('proof')
    expect(await shut()).toEqual(wanted)
    const [fault] = faults.all()
    expect(await network.heal(fault, holdOf(fault))).toMatchObject({fact: 'healed'})
    expect(await shut()).toEqual([])
    expect(faults.all()).toEqual([])
  })

  it('two partitions: what both hold stays cut until the last is healed', async () => {
    await partition({}, [1])
    await partition({oneWay: 'in'}, [2])
    const [first, second] = faults.all()
    await network.heal(first, holdOf(first))
    expect(await shut()).toEqual(['1>2', '3>2'])
    await network.heal(second, holdOf(second))
    expect(await shut()).toEqual([])
  })

  it('what still hears a node behind the cut is told, and the partition is not seen in force', async () => {
    heard = (node): Record<number, number> => (node === 2 ? {1: 0} : {})
    const done = await partition({}, [1])
    expect(done.facts[1]).toEqual({fact: 'no proof', seen: expect.stringMatching(/n2.*n1/)})
    expect(faults.all()[0].state).toBe('not seen')
    expect(done.did[0]).toMatchObject({outcome: 'unconfirmed', why: faults.all()[0].proof})
  })

  it('a node that is dead is cut off all the same, and found so when it comes back', async () => {
    down.add(3)
    links.down(3)
    await partition({}, [3])
    expect(faults.all()[0].state).toBe('in force')
    down.delete(3)
    await links.starting(3)
    await links.up(3)
    expect(await shut()).toEqual(['1>3', '2>3', '3>1', '3>2'])
  })

  it.each<[string, Omit<Extract<Action, {do: 'partition'}>, 'do'>, number[], string]>([
    ['an unknown node', {groups: [[1, 4], [2]]}, [], 'n4'],
    ['a node in two groups', {groups: [[1], [1, 2]]}, [], 'n1'],
    ['a single group', {}, [1, 2, 3], ''],
    ['one way between three groups', {groups: [[1], [2], [3]], oneWay: 'in'}, [], '--one-way'],
  ])('refused: %s', async (_, action, chosen, named) => {
    await expect(partition(action, chosen)).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringContaining(named),
    })
    expect(await shut()).toEqual([])
    expect(journal.number).toBe(0)
  })
})

describe('shaped links', () => {
  it('that direction alone is slow, and seen to be', async () => {
    const done = await network.shape({do: 'link', from: 1, to: 2, shape: {latencyMs: 80}}, [], me)
    expect(done.facts[1]).toEqual({fact: 'proof', seen: expect.stringMatching(/\d+ ms/)})
    const views = await links.probe()
    // How long the others take is this machine's affair.
    expect(views.filter(v => v.faults.length > 0).map(v => `${v.from}>${v.to} ${v.faults}`)).toEqual([
      `1>2 ${faults.all()[0].name}`,
    ])
    expect(views.find(v => v.from === 1 && v.to === 2)?.ms).toBeGreaterThanOrEqual(80)
  })

  it('a latency of an hour is not waited for', async () => {
    const done = await network.shape({do: 'link', from: 1, to: 2, shape: {latencyMs: 3_600_000}}, [], me)
    expect(done.facts[1].fact).toBe('proof')
  })

  it('of a node alone, every link is slow in both directions', async () => {
    const done = await network.shape({do: 'link', who: {nodes: [2]}, shape: {latencyMs: 40}}, [2], me)
    expect(done).toMatchObject({
      facts: [{fact: 'fault', what: expect.stringContaining('n2 <-> n1 n3')}, {fact: 'proof'}],
      did: [{node: 2}],
    })
    const slow = (await links.probe()).filter(v => v.faults.length > 0)
    expect(slow.map(v => `${v.from}>${v.to}`).sort()).toEqual(['1>2', '2>1', '2>3', '3>2'])
    expect(slow.every(v => (v.ms ?? 0) >= 40)).toBe(true)
  })

  it('one that loses everything is cut as far as anybody can see', async () => {
    const [view] = await Promise.all([network.shape({do: 'link', from: 2, to: 3, shape: {lossPercent: 100}}, [], me)])
    expect(view.facts[1].fact).toBe('proof')
  })

  it.each([
    [1, 1],
    [9, 1],
  ])('refused: from n%i to n%i', async (from, to) => {
    await expect(network.shape({do: 'link', from, to, shape: {latencyMs: 1}}, [], me)).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringContaining(`n${from}`),
    })
  })
})

describe('a cluster without links', () => {
  it('says why there is nothing to cut: its engine cannot, or somebody wanted them direct', async () => {
    const without = (noLinks?: string) =>
      new NetworkFaults({
        links: undefined,
        ...(noLinks === undefined ? {} : {noLinks}),
        faults,
        nodes: () => [1, 2, 3],
        quietMs: 50,
        ask: async () => [],
        isResponsive: () => true,
      }).partition({do: 'partition', who: {nodes: [1]}}, [1], me)
    await expect(without('n/a here: this engine.')).rejects.toMatchObject({
      code: 'CHRONIK_NOT_APPLICABLE',
      message: 'n/a here: this engine.',
      next: undefined,
    })
    await expect(without()).rejects.toMatchObject({message: expect.stringContaining('--set links=direct')})
  })
})
