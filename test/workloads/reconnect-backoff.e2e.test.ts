import {expect, it} from 'vitest'
import {ReconnectBackoff} from '../../src/workloads/clients/reconnect-backoff.ts'

it('the interval between connections grows with the outage up to a limit, and ends with it', () => {
  const backoff = new ReconnectBackoff()
  expect([0, 100, 100, 10_000, 10_100].map(nowMs => backoff.delayMs(nowMs))).toEqual([0, 0, 20, 0, 400])
  backoff.reset()
  expect(backoff.delayMs(10_500)).toBe(0)
})
