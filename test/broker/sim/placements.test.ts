import {describe, expect, it} from 'vitest'
import {forgottenRequests, type PlacementRequest, surplusReplicas} from '../../../src/broker/sim/placements.ts'

describe('orders that are forgotten', () => {
  const about = {client: 'c1', topic: 't'}
  const move = (replicas: number[] | null, givenAtMs: number, acknowledgedAtMs?: number): PlacementRequest => ({
    request: {...about, do: 'reassign', partition: 0, replicas},
    givenAtMs,
    acknowledgedAtMs,
  })
  const forgotten = (given: PlacementRequest[], ...replicas: number[][]): string[] => [
    ...forgottenRequests(given, () => replicas),
  ]

  it('sim: the last acknowledged move has to be in force', () => {
    const given = [move([1], 0, 1), move([2, 3], 2, 3)]
    expect(forgotten(given, [2, 3])).toEqual([])
    expect(forgotten(given, [1])).toEqual([expect.stringMatching(/t\/0.* 1.* 2 3/)])
  })

  it('sim: a move that overlaps it, one without an answer, and a cancellation may have come after it', () => {
    expect(forgotten([move([1], 0, 5), move([2], 2, 3)], [1])).toEqual([])
    expect(forgotten([move([1], 0), move([2], 2, 3)], [1])).toEqual([])
    expect(forgotten([move([2], 0, 1), move(null, 2, 3)], [1])).toEqual([])
  })

  it('sim: acknowledged partitions have to exist', () => {
    const request = {...about, do: 'add-partitions', count: 2} as const
    expect(forgotten([{request, givenAtMs: 0}], [1])).toEqual([])
    expect(forgotten([{request, givenAtMs: 0, acknowledgedAtMs: 1}], [1])).toEqual([expect.stringMatching(/^t .*1.*2/)])
  })
})

it('sim: a partition may have more replicas than at first only when they were ordered', () => {
  const topic = {name: 'orders', born: [[1]], replicas: [[1, 2]]}
  expect([...surplusReplicas([topic])]).toEqual([expect.stringMatching(/orders\/0.*2.*1/)])
  expect([...surplusReplicas([{...topic, sizes: [[0, 2]]}])]).toEqual([])
})
