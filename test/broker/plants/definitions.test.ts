import {describe, expect, it} from 'vitest'
import {PLANTS} from '../../../src/broker/plants/index.ts'
import {ALL_SCENARIOS} from '../../../src/broker/sim/aimed-scenarios.ts'
import {SIM_CHECKS} from '../../../src/broker/sim/checks.ts'
import {namedFor} from '../../../src/broker/sim/task.ts'

describe('planted bugs', () => {
  it('plants: every scenario and check that one names exists', () => {
    for (const plant of PLANTS) {
      for (const name of plant.scenarios)
        expect(
          ALL_SCENARIOS.map(s => s.name),
          plant.id,
        ).toContain(name)
      for (const id of namedFor(plant))
        expect(
          SIM_CHECKS.map(c => c.id),
          plant.id,
        ).toContain(id)
    }
  })
})
