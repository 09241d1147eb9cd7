import {expect, it, onTestFinished} from 'vitest'
import type {SelfTest} from '../../src/run/self-test.ts'
import {SELF_TEST_CASES} from '../../src/run/self-test-plan.ts'
import {Home} from '../helpers/chronik.ts'

it('verify self-test catches every planted bug', {timeout: 40 * 60_000}, async () => {
  const home = new Home()
  onTestFinished(() => home.remove())
  const {code, stdout, stderr} = await home.run(['verify', 'self-test', '--only', 'plants', '--json'])
  expect(stdout, stderr).not.toBe('')
  const {plants, vacuous}: SelfTest = JSON.parse(stdout)
  expect({escaped: plants.filter(plant => !plant.caught), vacuous}).toEqual({escaped: [], vacuous: []})
  expect(plants.map(({plant}) => plant)).toEqual(SELF_TEST_CASES.map(({plant}) => plant))
  expect(code, stderr).toBe(0)
})
