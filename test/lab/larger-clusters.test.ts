import {describe, expect, it} from 'vitest'
import type {GroupState} from '../../src/base/contracts/node-state.ts'
import type {ClusterSnapshot, NodeReading} from '../../src/base/contracts/supervisor-protocol.ts'
import type {SupervisorClient} from '../../src/cluster/supervisor/client.ts'
import {LabCluster} from '../../src/lab/cluster.ts'
import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import {disk, group, METADATA, onDisk, reading} from '../checks/evidence.ts'

const NODES = [1, 2, 3, 4, 5]
const PATIENT = {withinMs: 5_000}
const NOW = {withinMs: 0}

/** Five nodes; a topic of one partition, `orders/0`, on some of them. What each tells of it can be changed. */
function five(orders: Record<number, Partial<GroupState>>) {
  let asked = 0
  const told = (node: number): GroupState[] => [
    group({voters: NODES, role: node === 1 ? 'leader' : 'follower', serving: node === 1}),
    ...(orders[node] ? [group({group: 'orders/0', voters: [2, 3, 4], leader: 2, ...orders[node]})] : []),
  ]
  const client = {
    ask: async (nodes: number[]): Promise<NodeReading[]> => {
      asked++
      return nodes.map(n => reading(n, {groups: told(n)}))
    },
  } as unknown as SupervisorClient
  const book = new EvidenceBook(() => performance.now())
  const cluster = new LabCluster({
    client,
    snapshot: {
      engine: 'embedded',
      group: METADATA,
      nodes: NODES.map(id => ({id, state: 'up', incarnation: `new${id}`})),
      bootstrap: NODES.map(id => `localhost:${9_091 + id}`),
    } as ClusterSnapshot,
    book,
    runDir: '/',
    seed: 1,
    signal: new AbortController().signal,
    isTemporary: true,
  })
  return {cluster, book, orders, asked: () => asked}
}

const leads = {role: 'leader', serving: true} as const

describe('a node of a cluster with more nodes than a topic has replicas', () => {
  it('is caught up with what it is a replica of, and without the rest', async () => {
    const {cluster} = five({2: leads, 3: {}, 4: {synced: 9}})
    for (const id of [1, 2, 3, 5]) expect(await cluster.seen(cluster.node(id).caughtUp, NOW), `n${id}`).toBeDefined()
    expect(await cluster.seen(cluster.node(4).caughtUp, NOW)).toBeUndefined()
  })

  it('is not caught up before it has opened a group that the others count it in', async () => {
    const {cluster, orders} = five({2: leads, 3: {}})
    const {caughtUp} = cluster.node(4)
    expect(await cluster.seen(caughtUp, NOW)).toBeUndefined()
    orders[4] = {}
    expect(await cluster.seen(caughtUp, NOW)).toBeDefined()
  })

  it('needs not open what its disk held, when that was moved to others meanwhile', async () => {
    const {cluster, book} = five({2: leads, 3: {}, 4: {}})
    book.disk(disk(5, {groups: [onDisk(), onDisk({group: 'orders/0'})]}))
    expect(await cluster.seen(cluster.node(5).opened, NOW)).toBeDefined()
    expect(await cluster.seen(cluster.node(5).caughtUp, NOW)).toBeDefined()
  })

  it('is a follower of a group only as one of its replicas', async () => {
    const {cluster} = five({2: leads, 3: {}, 4: {}})
    expect((await cluster.replicas('orders/0')).map(n => n.id)).toEqual([2, 3, 4])
    expect((await cluster.replicas()).map(n => n.id)).toEqual(NODES)
    const drawn = new Set<number>()
    for (let n = 0; n < 20; n++) drawn.add((await cluster.follower('orders/0')).id)
    expect([...drawn].sort()).toEqual([3, 4])
  })

  it('follows a group also as an observer, which is no member of it', async () => {
    const {cluster} = five({2: leads, 3: {}, 4: {}, 5: {}})
    expect((await cluster.replicas('orders/0')).map(n => n.id)).toEqual([2, 3, 4, 5])
  })

  it('is waited for with all others by one question at a time', async () => {
    const {cluster, asked} = five({2: leads, 3: {}, 4: {}})
    await Promise.all(cluster.nodes.map(n => cluster.until(n.caughtUp, PATIENT)))
    expect(asked()).toBeLessThanOrEqual(2)
  })
})
