import {expect, it, onTestFinished} from 'vitest'
import {CONTROLS} from '../../src/broker/plants/controls.ts'
import type {SelfTest} from '../../src/run/self-test.ts'
import {CONTROL, placesOf, SELF_TEST_CASES} from '../../src/run/self-test-plan.ts'
import {Home} from '../helpers/chronik.ts'

it('verify self-test passes every control', {timeout: 40 * 60_000}, async () => {
  const home = new Home()
  onTestFinished(() => home.remove())
  const {code, stdout, stderr} = await home.run(['verify', 'self-test', '--only', 'controls', '--json'])
  expect(stdout, stderr).not.toBe('')
  const {controls}: SelfTest = JSON.parse(stdout)
  expect(controls.filter(control => control.result !== 'pass')).toEqual([])
  // The unmodified broker runs wherever a bug is tested, and each harmless change runs once.
  expect(controls).toHaveLength(placesOf([CONTROL, ...SELF_TEST_CASES]).length + CONTROLS.length)
  expect(code, stderr).toBe(0)
})
