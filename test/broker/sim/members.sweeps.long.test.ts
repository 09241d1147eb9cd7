import {describe, expect} from 'vitest'
import {METADATA_GROUP} from '../../../src/base/ids.ts'
import {planted, plantOf} from '../../../src/broker/plants/index.ts'
import {scenarioNamed} from '../../../src/broker/sim/aimed-scenarios.ts'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import {MEMBERS} from '../../../src/broker/sim/scenarios.ts'
import {isOperation, type Schedule, type Scheduled} from '../../../src/broker/sim/schedule.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {savedSchedule} from '../../helpers/saved-schedule.ts'

const leader = {leaderOf: METADATA_GROUP}

/**
 * Clients that write and read all the time; a node more, the leader dies, the one that leads then is removed, and
 * another gets an empty disk.
 */
function changes(): Schedule {
  const drawn = generate({seed: 5, scenario: MEMBERS, forMs: 9_000})
  const list: Scheduled[] = [
    ...drawn.list.filter(one => isOperation(one)),
    {atMs: 1_500, do: 'members', what: 'add', who: 1},
    {atMs: 1_600, do: 'kill', who: leader, downMs: 400},
    {atMs: 3_500, do: 'members', what: 'remove', who: leader},
    {atMs: 3_700, do: 'isolate', who: {leaderOf: 'orders/0'}, forMs: 500},
    {atMs: 6_000, do: 'members', what: 'replace', who: {leaderOf: 'orders/1'}},
  ]
  return {...drawn, list: list.sort((a, b) => a.atMs - b.atMs)}
}

const slow = sampledTests()

describe('members that change', () => {
  slow('sim: a leader that half of its members elected is seen (elected-by-majority), whoever else leads', async () => {
    const plant = plantOf('R12')
    const schedule = generate({seed: 1, scenario: scenarioNamed('halves'), forMs: 4_000})
    const parts = plant ? {parts: planted(plant)} : {}
    const {violations} = await runSchedule({
      schedule,
      ...parts,
      stopAt: v => v.check === 'elected-by-majority',
      eventsMax: 100_000,
    })
    expect(violations.find(v => v.check === 'elected-by-majority')?.text).toMatch(/\D \d \d \D+1 2 3 4$/)
    expect((await runSchedule({schedule})).violations).toEqual([])
  })

  slow(
    'sim: a node is added, the leader removed, another replaced, with deaths between: nothing is lost, and all end equal',
    async () => {
      const result = await runSchedule({schedule: changes()})
      expect(result.violations).toEqual([])
      for (const what of ['add', 'remove', 'replace']) expect(result.reached.get(`members ${what}`), what).toBe(1)
      expect(result.acknowledged).toBeGreaterThan(20)
    },
  )

  slow('sim: a leader that is taken out and leads on is seen (same-members)', async () => {
    const plant = plantOf('M05')
    const {violations} = await runSchedule({schedule: changes(), ...(plant ? {parts: planted(plant)} : {})})
    expect(violations.map(v => v.check)).toEqual(['same-members'])
  })

  slow('sim: a node that lags gives no new topic to nodes that have left', async () => {
    expect((await runSchedule({schedule: savedSchedule('membership-change')})).violations).toEqual([])
  })
})
