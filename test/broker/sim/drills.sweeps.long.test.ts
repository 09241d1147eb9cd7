import {describe, expect, it} from 'vitest'
import {type BrokerParts, defaultBrokerParts} from '../../../src/broker/server/parts.ts'
import {scenarioNamed} from '../../../src/broker/sim/aimed-scenarios.ts'
import type {Drill} from '../../../src/broker/sim/drills/drill.ts'
import {DEAD_LEADER} from '../../../src/broker/sim/drills/failovers.ts'
import {DRILLS} from '../../../src/broker/sim/drills/index.ts'
import {CATCH_UP, CHEAP_WRITES, SLOW_FOLLOWERS} from '../../../src/broker/sim/drills/writes.ts'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import type {Schedule} from '../../../src/broker/sim/schedule.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {sampled} from '../../helpers/sized.ts'

const scheduleOf = (nodes: number): Schedule =>
  generate({seed: 3, scenario: scenarioNamed('standard'), forMs: 600, nodes})

async function wrongIn(drill: Drill, differs: Partial<Schedule>, parts?: BrokerParts): Promise<string[]> {
  const {violations} = await runSchedule({schedule: {...scheduleOf(3), ...differs}, testCases: [drill], parts})
  return violations.map(({check, text}) => `${check} ${text}`)
}

const slow = sampledTests()

describe('drills', () => {
  slow('sim: a schedule with settings of its own meets no drill', async () => {
    for (let seed = 1; seed <= 4; seed++) {
      const {reached, violations} = await runSchedule({
        schedule: {...scheduleOf(3), seed, settings: {'replica.lag.time.max.ms': 50_000}},
      })
      expect(violations).toEqual([])
      expect(DRILLS.filter(({name}) => reached.has(`at rest: ${name}`))).toEqual([])
    }
  })

  slow('sim: a broker that reads its newest entries from the disk is seen', async () => {
    const parts = {...defaultBrokerParts, group: {...defaultBrokerParts.group, tailBytesMax: () => 1}}
    expect(await wrongIn(CHEAP_WRITES, {}, parts)).toEqual([expect.stringMatching(/^within-budgets .*reads/)])
  })

  slow('sim: a leader that waits for each answer is seen', async () => {
    const wrong = await wrongIn(SLOW_FOLLOWERS, {core: {maxInflightMessages: 1}})
    expect(wrong).toEqual([expect.stringMatching(/^within-budgets .*n\d.* 2\b.* 0\b/)])
  })

  slow('sim: appends that are too large are seen', async () => {
    const wrong = await wrongIn(CATCH_UP, {core: {maxSizePerMessage: 4 * 1024 * 1024}})
    expect(wrong).toEqual([expect.stringMatching(/^within-budgets .*n\d.* 1048576/)])
  })

  it.each([
    [50, []],
    [500, [expect.stringMatching(/^within-budgets .*it happens.* 100\b/)]],
    [Infinity, [expect.stringMatching(/^leader-elected .*5100 ms.*it happens/)]],
  ])('sim: late is inefficient, and only never is a liveness failure (%d ms)', async (afterMs, expected) => {
    const play: Drill['play'] = on => {
      const atMs = on.nowMs + afterMs
      return on.until('it happens', () => on.nowMs >= atMs, 100)
    }
    expect(await wrongIn({name: 'waiting', play}, {})).toEqual(expected)
  })

  slow('sim: nodes that wait five times as long for a leader are seen', async () => {
    const wrong = await wrongIn(DEAD_LEADER, {settings: {timing: 'calm'}})
    expect(wrong).toEqual([expect.stringMatching(/^leader-elected .* 150 ms/)])
  })

  for (const nodes of sampled([3, 5, 9]))
    it(`sim: a correct cluster of ${nodes} nodes passes all of them`, async () => {
      const {reached, violations} = await runSchedule({schedule: scheduleOf(nodes), testCases: DRILLS})
      expect(violations).toEqual([])
      for (const {name} of DRILLS) expect(reached.get(`at rest: ${name}`), name).toBe(1)
    })
})
