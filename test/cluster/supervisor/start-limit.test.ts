import {describe, expect, it} from 'vitest'
import {startLimitMs} from '../../../src/cluster/supervisor/start-limit.ts'

describe('how long the cluster of a suite may take to start', () => {
  it('is 90 s for every three nodes', () => {
    expect([3, 5, 9].map(nodes => startLimitMs({nodes}))).toEqual([90_000, 180_000, 270_000])
  })

  it('is left to the limit of the run where the user gave one', () => {
    expect(startLimitMs({nodes: 3, typedMs: 600_000})).toBeUndefined()
  })
})
