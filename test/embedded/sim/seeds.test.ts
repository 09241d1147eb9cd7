import {describe, expect, it} from 'vitest'
import {CONTROLS} from '../../../src/embedded/plants/controls.ts'
import {PLANTS} from '../../../src/embedded/plants/index.ts'
import {runTask} from '../../../src/embedded/sim/task.ts'

/** A seed at which a bug shows, where it is not among the first: the search begins there. */
const FIRST_SEED: Readonly<Record<string, number>> = {
  K01: 3,
  K02: 2,
  K03: 4,
  K06: 3,
  K08: 27,
  K36: 70,
  R01: 8,
  R08: 2,
  R10: 2,
  R15: 75,
  R16: 4,
  T03: 2,
  W08: 8,
  W21: 50,
  W22: 7,
  W23: 57,
  W24: 2,
}

describe('planted bugs and controls', () => {
  for (const {name} of CONTROLS)
    it(`sim: the harmless change ${name} stays green`, async () => {
      const done = await runTask({number: 1, seed: 1, control: name, forMs: 2_000}, () => {})
      expect(done.violations).toEqual([])
      expect(done.acknowledged).toBeGreaterThan(0)
    }, 60_000)

  for (const plant of PLANTS)
    it(`sim: ${plant.id} ${plant.name}, found at the check named for it`, async () => {
      const named = plant.caughtInSim ?? [plant.caughtBy]
      const first = FIRST_SEED[plant.id] ?? 1
      for (let seed = first; seed < first + 40; seed++) {
        const done = await runTask({number: seed, seed, plant: plant.name, forMs: 8_000}, () => {})
        if (done.violations.some(v => named.includes(v.check))) return
      }
      expect.fail(`${plant.id} escaped 40 seeds`)
    }, 240_000)
})
