import {describe, expect, it} from 'vitest'
import {runTask} from '../../../src/broker/sim/task.ts'

describe('a compacted topic', () => {
  it('sim: a topic that is compacted all the time keeps the newest value of each key, whatever dies meanwhile', {
    timeout: 300_000,
  }, async () => {
    const done = await runTask({number: 1, seed: 4, scenario: 'keys', forMs: 5_000}, () => {})
    expect(done.violations).toEqual([])
    expect(new Map(done.reached).get('compacted by key')).toBeGreaterThan(10)
  })
})
