import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, onTestFinished, vi} from 'vitest'
import type {EngineName} from '../../src/base/contracts/engine.ts'
import type {ClusterSnapshot, NodeReading} from '../../src/base/contracts/supervisor-protocol.ts'
import {runCheck} from '../../src/checks/check.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import type {SupervisorClient} from '../../src/cluster/supervisor/client.ts'
import {contractFor} from '../../src/engines/defined/contract.ts'
import type {Condition, NodeHandle} from '../../src/lab/api.ts'
import {LabCluster} from '../../src/lab/cluster.ts'
import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import {about, disk, group, METADATA, onDisk, reading, report} from '../checks/evidence.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const TOPIC = ['orders/0', 'orders/1']

/** A node that opens one more of its groups with each answer. */
function opensOneByOne(
  o: {deleted?: string; deletedByOthers?: string; copied?: boolean; engine?: EngineName; appliesAt?: number} = {},
) {
  const book = new EvidenceBook(() => performance.now())
  let responses = 0
  const view = {id: 1, state: 'up', incarnation: 'new1'} as ClusterSnapshot['nodes'][number]
  const snapshot = {engine: o.engine ?? 'embedded', group: METADATA, nodes: [view]} as ClusterSnapshot
  const client = {
    ask: async (): Promise<NodeReading[]> => {
      const groups = [METADATA, ...TOPIC].slice(0, ++responses)
      return [
        reading(1, {
          incarnation: 'new1',
          groups: groups.map(name =>
            group({
              group: name,
              role: 'leader',
              serving: true,
              recovery: report({group: name}),
              applied: responses < (o.appliesAt ?? 0) ? 30 : 33,
            }),
          ),
        }),
      ]
    },
  } as unknown as SupervisorClient
  const signal = new AbortController().signal
  const cluster = new LabCluster({client, snapshot, book, runDir: '/', seed: 1, signal, isTemporary: true})
  const {deleted} = o
  const names = [METADATA, ...TOPIC, ...(deleted ? [`${deleted}/0`] : [])]
  const groups = names.map(name => onDisk({group: name}))
  if (o.deletedByOthers) groups.push(onDisk({group: `${o.deletedByOthers}/0`, topicId: '1f'}))
  if (o.copied !== false) book.disk(disk(1, {after: 'old1', groups}))
  if (deleted)
    book.topicOrder({
      do: 'delete',
      name: deleted,
      partitions: 1,
      through: 1,
      atMs: 0,
      endedAtMs: 1,
      result: 'ok',
    })
  book.started({node: 1, incarnation: 'new1', previous: 'old1', orderedAtMs: 0})
  const d8 = () => {
    const check = CHECKS.get('hard-state-recovered')
    return check && runCheck(check, book.evidence, about, '').result
  }
  return {book, cluster, node: cluster.nodes[0], d8, answered: () => responses}
}

describe('a node that opens its groups one after the other', () => {
  const first =
    (node: NodeHandle): Condition<true> =>
    ({readings}) =>
      readings.some(r => r.node === node.id && r.live?.groups.some(g => g.group === TOPIC[0])) || undefined

  it('waited for by one of its groups: hard-state-recovered is unknown, for nothing is told of the others yet', async () => {
    const {cluster, node, d8} = opensOneByOne()
    await cluster.until(first(node), {withinMs: 5_000})
    expect(d8()).toBe('unknown')
  })

  it('waited for until it is `opened`: every group of the copy is told of, and hard-state-recovered can judge', async () => {
    const {cluster, node, d8, answered} = opensOneByOne()
    const live = await cluster.until(node.opened, {withinMs: 5_000})
    expect(live.groups.map(g => g.group)).toEqual([METADATA, ...TOPIC])
    expect([answered(), d8()]).toEqual([3, 'pass'])
  })

  it('is not `caughtUp` before: when all were dead nobody has opened a topic yet, and hard-state-recovered must not accuse it', async () => {
    const {cluster, node, d8, answered} = opensOneByOne()
    await cluster.until(node.caughtUp, {withinMs: 5_000})
    expect([answered(), d8()]).toEqual([3, 'pass'])
  })

  it('is not `caughtUp` before it has applied what was committed: it knows no topic sooner', async () => {
    const {cluster, node, answered} = opensOneByOne({appliesAt: 5})
    await cluster.until(node.caughtUp, {withinMs: 5_000})
    expect(answered()).toBe(5)
  })

  it('`opened` waits for no group of a topic that was deleted meanwhile', async () => {
    const {cluster, node} = opensOneByOne({deleted: 'gone'})
    expect((await cluster.until(node.opened, {withinMs: 5_000})).groups).toHaveLength(3)
  })

  it('neither waits for a topic that somebody else has deleted meanwhile, and hard-state-recovered does not accuse the node', async () => {
    const {cluster, node, d8} = opensOneByOne({deletedByOthers: 'mine'})
    expect((await cluster.until(node.opened, {withinMs: 1_000})).groups).toHaveLength(3)
    await cluster.until(node.caughtUp, {withinMs: 1_000})
    expect(d8()).toBe('unknown')
  })

  it('where topics are no groups, neither waits for one: nothing will ever be told of them', async () => {
    const {cluster, node, answered} = opensOneByOne({engine: 'kafka'})
    await cluster.until(node.opened, {withinMs: 5_000})
    await cluster.until(node.caughtUp, {withinMs: 5_000})
    expect(answered()).toBe(2)
  })

  it('`opened` without a copy says what comes first', () => {
    const {node} = opensOneByOne({copied: false})
    expect(() => node.opened).toThrow(
      expect.objectContaining({code: 'CHRONIK_LAB', message: expect.stringContaining('n1.disk()')}),
    )
  })
})

describe('the follower that a lab is given', () => {
  /** Whom twenty seeds draw, where n1 leads and clients are given these addresses. */
  async function drawn(bootstrap: string[], up = [1, 2, 3]): Promise<number[]> {
    const nodes = [1, 2, 3].map(id => ({id, state: up.includes(id) ? 'up' : 'killed', kafka: {host: 'h', port: id}}))
    const snapshot = {engine: 'embedded', group: METADATA, nodes, bootstrap} as ClusterSnapshot
    const leads = group({role: 'leader', serving: true, voters: [1, 2, 3]})
    const client = {ask: async () => [reading(1, {groups: [leads]})]} as unknown as SupervisorClient
    const {signal} = new AbortController()
    const found = new Set<number>()
    for (let seed = 1; seed <= 20; seed++) {
      const book = new EvidenceBook(() => performance.now())
      found.add(
        (await new LabCluster({client, snapshot, book, runDir: '/', seed, signal, isTemporary: true}).follower()).id,
      )
    }
    return [...found].sort()
  }

  it('is any, where clients know all nodes', async () => {
    expect(await drawn(['h:1', 'h:2', 'h:3'])).toEqual([2, 3])
  })

  it('is not the only node that clients know, unless there is no other', async () => {
    expect(await drawn(['h:2'])).toEqual([3])
    expect(await drawn(['h:2'], [1, 2])).toEqual([2])
  })
})

it('a start of all nodes waits only for those that did not run before', async () => {
  const nodes = [1, 2].map(id => ({id, state: 'up', incarnation: `old${id}`}))
  const snapshot = {engine: 'embedded', group: METADATA, nodes} as ClusterSnapshot
  const asked = new Set<number>()
  const client = {
    act: async () => ({
      did: [
        {node: 1, outcome: 'unchanged', effect: 'already up'},
        {node: 2, effect: 'started'},
      ],
    }),
    snapshot: async () => snapshot,
    ask: async (ids: number[]) => {
      for (const id of ids) asked.add(id)
      return ids.map(id => reading(id, {incarnation: id === 1 ? 'old1' : 'new2'}))
    },
  } as unknown as SupervisorClient
  const book = new EvidenceBook(() => performance.now())
  const {signal} = new AbortController()
  await new LabCluster({client, snapshot, book, runDir: '/', seed: 1, signal, isTemporary: true}).start({role: 'all'})
  expect(book.evidence.starts).toMatchObject([{node: 2, incarnation: 'new2'}])
  expect([...asked]).toEqual([2])
})

it.for<[{isr: number[]; highWatermark: number} | undefined, boolean]>([
  [{isr: [1, 2], highWatermark: 7}, true],
  [{isr: [1, 2], highWatermark: 6}, false],
  [{isr: [1], highWatermark: 7}, false],
  [undefined, false],
])('a replica without Raft state and with %j has caught up: %s', async ([own, isCaughtUp]) => {
  const partition = {topic: 't', partition: 0, leader: 1, epoch: 1, replicas: [1, 2], isr: [1, 2], highWatermark: 7}
  const leads = {role: 'leader' as const, serving: true, leader: 1, voters: [1, 2]}
  const readings = [
    reading(1, {groups: [group(leads), group({...leads, group: 't/0'})], partitions: [partition]}),
    reading(2, {groups: [group({role: 'follower', leader: 1})], partitions: own ? [{...partition, ...own}] : []}),
  ]
  const nodes = [1, 2].map(id => ({id, state: 'up'}))
  const snapshot = {engine: 'nats', group: METADATA, nodes} as ClusterSnapshot
  const client = {ask: async () => readings} as unknown as SupervisorClient
  const book = new EvidenceBook(() => performance.now())
  const {signal} = new AbortController()
  const cluster = new LabCluster({client, snapshot, book, runDir: '/', seed: 1, signal, isTemporary: true})
  expect((await cluster.seen(cluster.node(2).caughtUp, {withinMs: 0})) !== undefined).toBe(isCaughtUp)
})

function skipWaits(): void {
  vi.useFakeTimers().setTimerTickMode('nextTimerAsync')
  onTestFinished(() => void vi.useRealTimers())
}

describe('a foreign broker', () => {
  const leads = [group({role: 'leader', serving: true, leader: 1})]
  function clusterOf(live: Parameters<typeof reading>[1], parts: object = {}, runDir = '/') {
    const book = new EvidenceBook(() => performance.now())
    const snapshot = {engine: 'kafka', group: METADATA, nodes: [{id: 1, state: 'up'}], ...parts} as ClusterSnapshot
    const client = {ask: async () => [reading(1, live)]} as unknown as SupervisorClient
    const {signal} = new AbortController()
    return {book, cluster: new LabCluster({client, snapshot, book, runDir, seed: 1, signal, isTemporary: true})}
  }

  it('has caught up only when it is known to be in the ISR of its partitions', async () => {
    const caughtUp = async (live: Parameters<typeof reading>[1]) => {
      const {cluster} = clusterOf({groups: leads, ...live})
      return (await cluster.seen(cluster.node(1).caughtUp, {withinMs: 0})) !== undefined
    }
    const partition = {topic: 't', partition: 0, leader: 2, epoch: 1, replicas: [1, 2]}
    expect(await caughtUp({partitions: [{...partition, isr: [1, 2]}]})).toBe(true)
    expect(await caughtUp({partitions: [{...partition, isr: [2]}]})).toBe(false)
    expect(await caughtUp({partitions: [], topicsUnknown: true})).toBe(false)
  })

  it('that does not respond has unknown topics, not none', async () => {
    skipWaits()
    const {book, cluster} = clusterOf({topics: [], topicsUnknown: true}, {health: 'HEALTHY'})
    await cluster.topics()
    expect([book.evidence.metadata, await cluster.isTopicMissing('t')]).toEqual([[], false])
    expect(await clusterOf({topics: []}, {health: 'HEALTHY'}).cluster.isTopicMissing('t')).toBe(true)
  })

  it('without a leader is unusable before the first fault, and fails after it', async () => {
    skipWaits()
    const {book, cluster} = clusterOf({})
    await expect(cluster.leader()).rejects.toMatchObject({code: 'CHRONIK_UNUSABLE', exitCode: 3})
    book.beforeAction({do: 'kill', who: {nodes: [2]}})
    await expect(cluster.leader()).rejects.toMatchObject({code: 'CHRONIK_NOT_SEEN'})
  })

  it('with files in an unknown format gives no evidence of an empty disk', async () => {
    const dir = tempDir()
    const dataDir = join(dir, 'data')
    mkdirSync(dataDir)
    writeFileSync(join(dataDir, 'log'), 'its own format')
    const {book, cluster} = clusterOf(
      {},
      {engine: 'attached', attached: {files: [1], logs: []}, nodes: [{id: 1, state: 'killed', dataDir}]},
      dir,
    )
    await cluster.nodeDisks.markStart()
    await cluster.disks()
    expect([book.evidence.disks, cluster.nodeDisks.hasUnknownFiles]).toEqual([[], true])
  })
})

describe('an engine with its own protocol, no Raft state and no disk reader', () => {
  function smallest(traffic = async (): Promise<unknown[]> => []) {
    const contract = contractFor({
      command: () => [],
      durability: {acknowledged: 'fsynced'},
      client: () => expect.unreachable(),
    })
    const nodes = [1, 2, 3].map(id => ({id, state: 'up', faults: [] as string[]}))
    const snapshot = {
      engineFile: {contract},
      group: contract.metadataGroup,
      health: 'HEALTHY',
      nodes,
    } as ClusterSnapshot
    const client = {
      ask: async (ids: number[]) => ids.map(id => reading(id, {groups: [], topics: [], partitions: []})),
      act: async ({who}: {who: {nodes: number[]}}) => ({did: who.nodes.map(node => ({node, effect: 'killed'}))}),
      snapshot: async () => snapshot,
      traffic,
    } as unknown as SupervisorClient
    const book = new EvidenceBook(() => performance.now())
    const {signal} = new AbortController()
    return new LabCluster({client, snapshot, book, runDir: '/', seed: 1, signal, isTemporary: true})
  }

  it('gets the faults for its leader on each node in turn', async () => {
    const cluster = smallest()
    const victim = async () => (await cluster.kill({role: 'leader'})).did[0].node
    expect([await victim(), await victim(), await victim(), await victim()]).toEqual([1, 2, 3, 1])
    expect([await cluster.showsLeader(), cluster.has('leader')]).toEqual([false, false])
  })

  it('gets them on the node that its traffic shows to lead', async () => {
    let bytes = 0
    const cluster = smallest(async () => [1, 3].map(to => ({from: 2, to, bytes: ++bytes})))
    const victim = async () => (await cluster.kill({role: 'leader'})).did[0].node
    expect([await victim(), await victim(), await cluster.showsLeader()]).toEqual([2, 2, true])
  })

  it('is not waited for, and its empty topic list is no evidence of a missing topic', async () => {
    const cluster = smallest()
    await cluster.until(cluster.node(1).caughtUp, {withinMs: 0})
    await cluster.until(cluster.node(1).opened, {withinMs: 0})
    expect(await cluster.replicas('t/0')).toHaveLength(3)
    expect(await cluster.isTopicMissing('t')).toBe(false)
  })
})

it('a wait for the effect of a bypassed partition is unknown, not a timeout', async () => {
  const {cluster} = opensOneByOne()
  cluster.snapshot().faults = [{kind: 'partition', bypassed: true}] as never
  expect(await cluster.seen(() => true, {withinMs: 1})).toBe(true)
  expect(await cluster.seen(() => false, {withinMs: 0})).toBeUndefined()
  await expect(cluster.seen(() => false, {withinMs: 3_600_000})).rejects.toMatchObject({code: 'CHRONIK_NO_EFFECT'})
})

it.each([
  {nodes: [1], state: 'up', calls: ['ask', 'act']},
  {nodes: [1], state: 'paused', calls: ['act']},
  {nodes: [1, 2, 3], state: 'up', calls: ['act']},
])('before a kill, it reads only a single node that can respond: $nodes $state', async ({nodes, state, calls}) => {
  const snapshot = {engine: 'embedded', group: METADATA, nodes: nodes.map(id => ({id, state}))} as ClusterSnapshot
  const made: string[] = []
  const client = {
    ask: async () => made.push('ask') && [reading(1, {})],
    act: async () => made.push('act') && {did: []},
    snapshot: async () => snapshot,
  } as unknown as SupervisorClient
  const [book, {signal}] = [new EvidenceBook(() => performance.now()), new AbortController()]
  await new LabCluster({client, snapshot, book, runDir: '/', seed: 1, signal, isTemporary: true}).kill({nodes: [1]})
  expect(made).toEqual(calls)
})

it('records that the lab has waited for a restarted node', async () => {
  const {book, cluster, node} = opensOneByOne()
  const {caughtUp} = node
  expect(book.evidence.starts[0].awaitedAtMs).toBeUndefined()
  expect(await cluster.seen(caughtUp, {withinMs: 0})).toBeUndefined()
  expect(book.evidence.starts[0].awaitedAtMs).toBeGreaterThan(0)
})
