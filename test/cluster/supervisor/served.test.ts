import {describe, expect, it} from 'vitest'
import type {GroupState, RefusedGroup} from '../../../src/base/contracts/node-state.ts'
import type {NodeHandle} from '../../../src/cluster/supervisor/processes/node-handle.ts'
import {getsLeader, unserved} from '../../../src/cluster/supervisor/served.ts'

const METADATA = '__raft_metadata/0'

/** Three nodes with the topic `orders`, of which n1 leads the metadata; `serving`: partition → the node that serves it. */
class Cluster {
  readonly serving = new Map<string, number>()
  readonly refused = new Map<number, RefusedGroup[]>()
  readonly #looks = new Set<() => void>()
  /** What nodes answer of partitions, one after the other. */
  answers: Array<Array<{topic: string; partition: number; leader: number}>> = []
  topics = [{name: 'orders', partitions: 3}]
  commit = 7
  metadataLeader: number | undefined = 1
  faults = {all: (): unknown[] => []}
  metadataGroup = METADATA
  spec = {engine: 'embedded'}
  nodes = [1, 2, 3].map(id => this.#node(id))

  leader = (group: string) => {
    const id = group === METADATA ? this.metadataLeader : this.serving.get(group)
    return id === undefined ? undefined : {node: this.nodes[id - 1], term: 1}
  }

  until = <T>(fact: () => T | undefined, withinMs: number): Promise<T | undefined> =>
    new Promise(resolve => {
      const look = (): void => {
        const found = fact()
        if (found !== undefined) resolve(found)
      }
      this.#looks.add(look)
      setTimeout(() => resolve(undefined), withinMs)
      look()
    })

  serves(group: string, node: number): void {
    this.serving.set(group, node)
    for (const look of this.#looks) look()
  }

  dies(node: number): void {
    Object.assign(this.nodes[node - 1], {running: false})
    for (const look of this.#looks) look()
  }

  #node(id: number): NodeHandle {
    const {refused, serving} = this
    const metadata = () => ({group: METADATA, serving: id === 1, commit: this.commit, applied: this.commit})
    return {
      config: {node: id},
      state: 'up',
      running: true,
      get live() {
        return {refused: refused.get(id) ?? []}
      },
      group: (group: string) =>
        group === METADATA
          ? metadata()
          : ({voters: [1, 2, 3], serving: serving.get(group) === id} as unknown as GroupState),
      ask: async () => ({live: {groups: [metadata()], topics: this.topics, partitions: this.answers.shift()}}),
    } as unknown as NodeHandle
  }
}

const wait = (cluster: Cluster, withinMs: number) =>
  unserved(cluster as unknown as Parameters<typeof unserved>[0], withinMs)

describe('the first leader of the metadata', () => {
  const waitForLeader = (cluster: Cluster) =>
    getsLeader(cluster as unknown as Parameters<typeof getsLeader>[0], 600_000)

  it('is waited for as long as a quorum runs', async () => {
    const cluster = new Cluster()
    cluster.metadataLeader = undefined
    const waiting = waitForLeader(cluster)
    cluster.dies(3)
    await new Promise(setImmediate)
    cluster.metadataLeader = 1
    cluster.serves(METADATA, 1)
    expect(await waiting).toBe(true)
  })

  it('is not waited for any longer when a majority has died', async () => {
    const cluster = new Cluster()
    cluster.metadataLeader = undefined
    const waiting = waitForLeader(cluster)
    for (const node of [2, 3]) cluster.dies(node)
    expect(await waiting).toBe(false)
  })

  it("is not waited for when the engine's state function is wrong for every node", async () => {
    const cluster = new Cluster()
    cluster.metadataLeader = undefined
    for (const node of cluster.nodes) node.stateError = {message: 'term must be a number', isMistake: true}
    expect(await waitForLeader(cluster)).toBe(false)
  })
})

describe('partitions without a leader', () => {
  it('are not waited for any longer when every node has died', async () => {
    const cluster = new Cluster()
    const waiting = wait(cluster, 600_000)
    for (const node of [1, 2, 3]) cluster.dies(node)
    expect(await waiting).toEqual(['orders/0', 'orders/1', 'orders/2'])
  })

  it('are waited for until each is served', async () => {
    const cluster = new Cluster()
    let isOver = false
    const waiting = wait(cluster, 60_000).finally(() => {
      isOver = true
    })
    for (const [group, node] of [
      ['orders/1', 2],
      ['orders/2', 3],
    ] as const) {
      cluster.serves(group, node)
      await new Promise(setImmediate)
      expect(isOver).toBe(false)
    }
    cluster.serves('orders/0', 1)
    expect(await waiting).toEqual([])
  })

  it('are not waited for any longer when somebody deletes their topic', async () => {
    const cluster = new Cluster()
    cluster.topics = [...cluster.topics, {name: 'passing', partitions: 1}]
    const waiting = wait(cluster, 2_000)
    await new Promise(setImmediate)
    cluster.topics = cluster.topics.slice(0, 1)
    cluster.commit++
    for (const group of ['orders/0', 'orders/1', 'orders/2']) cluster.serves(group, 1)
    expect(await waiting).toEqual([])
  })

  it('are asked for where topics are no Raft groups', async () => {
    const cluster = new Cluster()
    cluster.spec = {engine: 'kafka'}
    cluster.answers = [0, 2].map(leader => [{topic: 'orders', partition: 0, leader}])
    expect(await wait(cluster, 60_000)).toEqual([])
    expect(cluster.answers).toEqual([])
  })

  it('are not asked for any longer when every node has died', async () => {
    const cluster = new Cluster()
    cluster.spec = {engine: 'kafka'}
    cluster.answers = [0, 0].map(leader => [{topic: 'orders', partition: 0, leader}])
    const waiting = wait(cluster, 600_000)
    for (const node of [1, 2, 3]) cluster.dies(node)
    expect(await waiting).toEqual(['orders/0'])
    expect(cluster.answers).toHaveLength(1)
  })

  it('are named when their time is over', async () => {
    const cluster = new Cluster()
    cluster.serves('orders/2', 1)
    expect(await wait(cluster, 20)).toEqual(['orders/0', 'orders/1'])
  })

  it('are not waited for when their logs are refused, or something is in force that may keep them so', async () => {
    const cluster = new Cluster()
    for (const group of ['orders/0', 'orders/2']) cluster.serves(group, 1)
    for (const node of [1, 2]) cluster.refused.set(node, [{group: 'orders/1', file: '', at: 0, why: 'damaged'}])
    expect(await wait(cluster, 60_000)).toEqual([])
    cluster.refused.clear()
    cluster.faults.all = () => [{}]
    expect(await wait(cluster, 60_000)).toEqual([])
  })
})
