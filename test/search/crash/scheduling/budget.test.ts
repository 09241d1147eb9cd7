import {expect, it} from 'vitest'
import {Budget} from '../../../../src/search/crash/scheduling/budget.ts'

it.each([
  [500, [true, true]],
  [800, [true, false]],
  [1_100, [false, false]],
])('after %i of 1,000 ms, of which 750 are for optional work too, it allows %j', (elapsedMs, allowed) => {
  const budget = new Budget({forMs: 1_000, optionalForMs: 750, optional: 'all'}, elapsedMs, () => 0)
  expect([budget.allows('required'), budget.allows('optional')]).toEqual(allowed)
})
