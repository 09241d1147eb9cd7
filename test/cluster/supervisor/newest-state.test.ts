import {expect, it, vi} from 'vitest'
import type {ClusterSnapshot} from '../../../src/base/contracts/supervisor-protocol.ts'
import {newestState} from '../../../src/cluster/supervisor/newest-state.ts'

it('a death is told within 20 ms, a log that grows ten times a second, and the last state always', () => {
  vi.useFakeTimers()
  const node = {id: 1, state: 'up', commit: 0}
  const told: string[] = []
  const changed = newestState(
    {once: vi.fn(), writableLength: 0},
    {now: () => ({nodes: [node]}) as ClusterSnapshot, report: () => told.push(`${node.state} ${node.commit}`)},
  )
  const change = (to: Partial<typeof node>, thenMs: number): void => {
    Object.assign(node, to)
    changed()
    vi.advanceTimersByTime(thenMs)
  }
  for (let commit = 1; commit <= 25; commit++) change({commit}, 10)
  expect(told).toEqual(['up 1', 'up 10', 'up 20'])
  change({state: 'killed'}, 20)
  expect(told.at(-1)).toBe('killed 25')
  change({commit: 26}, 1_000)
  expect(told.slice(4)).toEqual(['killed 26'])
})
