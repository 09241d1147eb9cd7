import {describe, expect, it} from 'vitest'
import type {LabContext, NodeHandle} from '../../src/lab/api.ts'
import {whileLeader} from '../../src/lab/damage/serve.ts'

const GROUP = 'orders/0'
const REPORTS = {
  'a Raft group': (term: number) => ({groups: [{group: GROUP, serving: true, term}], partitions: []}),
  'a Kafka partition': (epoch: number) => ({
    groups: [],
    partitions: [{topic: 'orders', partition: 0, leader: 1, epoch}],
  }),
}

describe.each(Object.entries(REPORTS))('a read from the leader of %s', (_, reportIn) => {
  /** @param interruptions During so many reads, n1 loses the leadership and is elected again. */
  async function outcomeWith(interruptions: number): Promise<{isRead: boolean; reads: number}> {
    let term = 1
    let reads = 0
    const state = () => ({snapshot: {nodes: []}, readings: [{node: 1, live: {refused: [], ...reportIn(term)}}]})
    const context = {
      cluster: {failoverTimeoutMs: 1, seen: async (condition: (seen: unknown) => unknown) => condition(state())},
      logs: {transferLeadership: async () => true},
    }
    const isRead = await whileLeader(context as unknown as LabContext, {id: 1} as NodeHandle, GROUP, async () => {
      reads++
      if (reads <= interruptions) term += 2
    })
    return {isRead, reads}
  }

  it('counts if the node has led in one term throughout', async () => {
    expect(await outcomeWith(0)).toEqual({isRead: true, reads: 1})
  })

  it('is repeated if the node has lost and regained the leadership meanwhile', async () => {
    expect(await outcomeWith(1)).toEqual({isRead: true, reads: 2})
  })

  it('does not count if the node never leads for a whole read', async () => {
    expect(await outcomeWith(Infinity)).toMatchObject({isRead: false})
  })
})
