import {expect, it} from 'vitest'
import {largeBytes} from '../../src/workloads/large-records.ts'

it('makes an early record large, and ever fewer later ones', () => {
  const numbers = Array.from({length: 1_000}, (_, n) => n).filter(n => largeBytes(n, {below: () => 0}) !== undefined)
  expect(numbers).toEqual([4, 32, 108, 256, 500, 864])
})
