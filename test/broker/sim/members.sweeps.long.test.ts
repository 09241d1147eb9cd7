import {describe, expect, it} from 'vitest'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import {savedSchedule} from '../../helpers/saved-schedule.ts'

describe('members that change', () => {
  it('sim: a node that lags gives no new topic to nodes that have left', async () => {
    expect((await runSchedule({schedule: savedSchedule('membership-change')})).violations).toEqual([])
  })
})
