import {describe, expect, it} from 'vitest'
import {scenarioNamed} from '../../../src/broker/sim/aimed-scenarios.ts'
import {DRILLS} from '../../../src/broker/sim/drills/index.ts'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import type {Schedule} from '../../../src/broker/sim/schedule.ts'

const scheduleOf = (nodes: number): Schedule =>
  generate({seed: 3, scenario: scenarioNamed('standard'), forMs: 600, nodes})

describe('drills', () => {
  for (const nodes of [3, 5, 9])
    it(`sim: a correct cluster of ${nodes} nodes passes all of them`, async () => {
      const {reached, violations} = await runSchedule({schedule: scheduleOf(nodes), testCases: DRILLS})
      expect(violations).toEqual([])
      for (const {name} of DRILLS) expect(reached.get(`at rest: ${name}`), name).toBe(1)
    })
})
