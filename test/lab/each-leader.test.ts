import {describe, expect, it} from 'vitest'
import {type EachLeaderContext, eachLeader, type TransferResult} from '../../src/lab/each-leader.ts'
import {fakeTime} from '../helpers/fake-time.ts'

const FAILOVER_MS = 1_000

/** One partition on n1 to n3, which n1 leads. A failed transfer takes a whole failover timeout. */
class Partition {
  leader = 1
  epoch = 1
  replicas = [1, 2, 3]
  down: number[] = []
  nowMs = 0
  resultOfTransfer = (_node: number): TransferResult => 'done'

  elect(node: number): void {
    if (node !== this.leader) this.epoch++
    this.leader = node
  }

  context(): EachLeaderContext {
    fakeTime(() => this.nowMs)
    const readings = () => {
      const {leader, epoch, replicas} = this
      const partitions = [{topic: 't', partition: 0, leader, epoch, replicas}]
      return [1, 2, 3, 4].map(node => ({node, live: {groups: [], partitions}}))
    }
    const cluster = {
      snapshot: () => ({nodes: [1, 2, 3, 4].map(id => ({id, state: this.down.includes(id) ? 'killed' : 'up'}))}),
      seen: async (condition: (state: unknown) => unknown) => condition({readings: readings()}) || undefined,
    }
    return {
      cluster: cluster as unknown as EachLeaderContext['cluster'],
      group: 't/0',
      failoverTimeoutMs: FAILOVER_MS,
      signal: new AbortController().signal,
      transferTo: async node => {
        const result = this.resultOfTransfer(node)
        if (result === 'done') this.elect(node)
        this.nowMs += result === 'failed' ? FAILOVER_MS : FAILOVER_MS / 2
        return result
      },
    }
  }

  /** `read` gets the node, and how often it has been yielded before. */
  async visit(read = (_node: number, _earlier: number): unknown => undefined) {
    const yielded: number[] = []
    const unread: number[] = []
    for await (const node of eachLeader(this.context(), one => unread.push(one))) {
      read(node, yielded.filter(one => one === node).length)
      yielded.push(node)
    }
    return {yielded, unread}
  }
}

describe('making each replica the leader', () => {
  it('yields each one once, apart from those that are down', async () => {
    const partition = new Partition()
    partition.down = [2]
    expect(await partition.visit()).toEqual({yielded: [1, 3], unread: []})
  })

  it.each([
    ['has moved away', [3]],
    ['has moved away and returned', [3, 2]],
  ])('yields a replica again if its leadership %s during the read', async (_, elected) => {
    const partition = new Partition()
    const read = (node: number, earlier: number) => {
      if (node === 2 && earlier === 0) for (const next of elected) partition.elect(next)
    }
    expect(await partition.visit(read)).toEqual({yielded: [1, 2, 2, 3], unread: []})
  })

  it('reports a replica that gives up the leadership during every read', async () => {
    const partition = new Partition()
    const {unread} = await partition.visit(node => node === 2 && partition.elect(1))
    expect(unread).toEqual([2])
  })

  it.each([
    [1, {yielded: [1, 2, 3], unread: []}],
    [2, {yielded: [1, 3], unread: [2]}],
  ])('gives a replica the time of two failovers, of which it misses %i', async (misses, outcome) => {
    const partition = new Partition()
    let attempts = 0
    partition.resultOfTransfer = node => (node === 2 && attempts++ < misses ? 'failed' : 'done')
    expect(await partition.visit()).toEqual(outcome)
  })

  it('reports none if the brokers cannot move leaders', async () => {
    const partition = new Partition()
    partition.resultOfTransfer = node => (node === partition.leader ? 'done' : 'unsupported')
    expect(await partition.visit()).toEqual({yielded: [1], unread: []})
  })

  it('follows a change of the replicas that the nodes report late', async () => {
    const partition = new Partition()
    partition.resultOfTransfer = node => {
      if (node !== 2) return 'done'
      partition.replicas = [1, 3, 4]
      return 'failed'
    }
    expect(await partition.visit()).toEqual({yielded: [1, 3, 4], unread: []})
  })

  it('makes one attempt for each replica if the caller does not require them', async () => {
    const partition = new Partition()
    const attempts: number[] = []
    partition.resultOfTransfer = node => (attempts.push(node) === 2 ? 'failed' : 'done')
    const yielded = []
    for await (const node of eachLeader(partition.context())) yielded.push(node)
    expect({attempts, yielded}).toEqual({attempts: [1, 2, 3], yielded: [1, 3]})
  })
})
