import {expect, it} from 'vitest'
import {QuickCalls} from '../../../src/io/node/quick-calls.ts'

it('calls are made at once until one stalls, and then not for twenty times as long as it took', () => {
  let nowMs = 0
  const quick = new QuickCalls(() => nowMs)
  const taking = (ms: number): string | undefined =>
    quick.attempt(() => {
      nowMs += ms
      return 'made'
    })
  expect([taking(0), taking(100), taking(1)]).toEqual(['made', 'made', undefined])
  nowMs = 1_999
  expect(taking(1)).toBeUndefined()
  nowMs = 2_000
  expect([taking(1), taking(1)]).toEqual(['made', 'made'])
})
