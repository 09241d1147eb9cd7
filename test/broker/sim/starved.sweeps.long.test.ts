import {readFileSync} from 'node:fs'
import {describe, expect} from 'vitest'
import {planted, plantOf} from '../../../src/broker/plants/index.ts'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import {STARVED} from '../../../src/broker/sim/scenarios.ts'
import type {Schedule, Scheduled} from '../../../src/broker/sim/schedule.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'

const drawn = generate({seed: 3, scenario: STARVED, forMs: 5_000})

function starving(one: {who?: number; atMs: number; forMs: number; standsMs: number}, list: Scheduled[]): Schedule {
  return {...drawn, list: [...list, {do: 'starve', ...one} as const].sort((a, b) => a.atMs - b.atMs)}
}

const slow = sampledTests()

describe('nodes that starve', () => {
  slow(
    'sim: event loops stand still while consumer groups are joined, committed to and left; in the end all is served',
    async () => {
      const schedule = starving({atMs: 2_000, forMs: 1_500, standsMs: 100}, drawn.list)
      const {history, reached, violations} = await runSchedule({schedule})
      expect(violations).toEqual([])
      expect(reached.get('event loop stood still')).toBeGreaterThan(10)
      const committed = history.filter(o => o.do === 'commit' && o.result === 'ok' && o.group !== 'g')
      expect(committed.length).toBeGreaterThan(5)
    },
  )

  slow(
    'sim: a coordinator that gave up loading its groups is seen in the end (leader-elected): they cannot be joined',
    async () => {
      const plant = plantOf('K36')
      if (!plant) throw new Error('no K36')
      const file = new URL('./regressions/groups-never-loaded.json', import.meta.url)
      const schedule = JSON.parse(readFileSync(file, 'utf8')) as Schedule
      const {violations} = await runSchedule({schedule, parts: planted(plant)})
      expect(violations.map(v => v.check)).toEqual(['leader-elected'])
      expect(violations[0].text).toMatch(/ r \(COORDINATOR_LOAD_IN_PROGRESS\)/)
    },
  )

  slow('sim: a node that starves stands still and runs by turns, and only for as long as it was told', async () => {
    const ran: number[] = []
    await runSchedule({
      schedule: starving({who: 2, atMs: 1_000, forMs: 1_000, standsMs: 300}, []),
      onStep: ({at, owner}) => {
        if (owner?.name === 'n2.1') ran.push(at / 1_000)
      },
    })
    const longest = (fromMs: number, toMs: number): number => {
      const within = ran.filter(at => at > fromMs && at < toMs)
      return Math.max(...within.map((at, i) => at - (within[i - 1] ?? at)))
    }
    const times = [longest(300, 1_000), longest(1_000, 2_300), longest(2_300, 5_000)]
    expect(times.map(ms => (ms > 100 ? 'stood still' : 'ran'))).toEqual(['ran', 'stood still', 'ran'])
    expect(times[1]).toBeLessThan(310)
  })
})
