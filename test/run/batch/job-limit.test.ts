import {describe, expect, it} from 'vitest'
import {JobLimit} from '../../../src/run/batch/job-limit.ts'

describe('JobLimit', () => {
  it('adds one run at a time while the CPUs have room, up to the maximum', () => {
    const limit = new JobLimit({min: 2, max: 4})
    const limits = [2, 2, 3, 4].map(running => {
      limit.adjust(running, 0.5)
      return limit.current
    })
    expect([limits, limit.fitting]).toEqual([[3, 3, 4, 4], 4])
  })

  it('falls to the minimum under load, and one idle moment does not raise it', () => {
    const limit = new JobLimit({min: 2, max: 9})
    limit.adjust(4, 0.5)
    limit.adjust(5, 10)
    limit.adjust(5, 0)
    expect(limit).toMatchObject({current: 2, fitting: 4})
  })

  it('stays at the minimum if the load is unknown', () => {
    const limit = new JobLimit({min: 2, max: 9})
    limit.adjust(2, undefined)
    expect(limit.current).toBe(2)
  })
})
