import {expect, it} from 'vitest'
import {describeCpuShare} from '../../src/base/units.ts'

it.each([
  {withheldMs: 20, enoughPercent: undefined, isBusy: false},
  {withheldMs: 21, enoughPercent: undefined, isBusy: true},
  {withheldMs: 50, enoughPercent: 50, isBusy: false},
  {withheldMs: 51, enoughPercent: 50, isBusy: true},
])('with $withheldMs % of waiting, the machine is busy: $isBusy', ({withheldMs, enoughPercent, isBusy}) => {
  expect(describeCpuShare(100, withheldMs, enoughPercent) !== undefined).toBe(isBusy)
})
