import {availableParallelism} from 'node:os'
import {expect, it, onTestFinished} from 'vitest'
import {programPath} from '../../../src/base/package-root.ts'
import {CONTROLS} from '../../../src/broker/plants/controls.ts'
import {PLANTS} from '../../../src/broker/plants/index.ts'
import {Pool} from '../../../src/broker/sim/pool.ts'
import {selfTest} from '../../../src/broker/sim/self-test.ts'
import {sized} from '../../helpers/sized.ts'

/** At the large size, these are the options of `chronik sim --self-test`. */
const OPTIONS = {forMs: 8_000, seedsMax: 1_000, controlSeeds: sized({long: 1, large: 50})}

it('the simulator catches every planted bug, passes every control, and has no check that cannot fail', async () => {
  const pool = new Pool(programPath('sim-worker'), availableParallelism())
  onTestFinished(() => pool.close())
  const {plants, controls, vacuous} = await selfTest(pool, OPTIONS, () => {})
  expect([plants.length, controls.length]).toEqual([PLANTS.length, CONTROLS.length])
  expect(plants.filter(plant => !plant.caught)).toEqual([])
  expect(controls.filter(control => control.accused || control.acknowledged === 0)).toEqual([])
  expect(vacuous).toEqual([])
})
