import {beforeEach, describe, expect, it, vi} from 'vitest'
import {rest} from '../../src/workloads/rest.ts'
import {fakeTime} from '../helpers/fake-time.ts'
import {useFakeTimers} from './fake-timers.ts'

/** How long a rest of 200 ms takes on the wall when the machine gives the run this share of its time. */
async function tookMs(share: number, signal?: AbortSignal): Promise<number> {
  fakeTime(Date.now, share)
  const ended = rest(200, signal).then(() => Date.now())
  await vi.runAllTimersAsync()
  return ended
}

describe('the rest of a client', () => {
  beforeEach(() => {
    useFakeTimers(0)
  })

  it.each([
    ['as long as asked on a quiet machine', 1, 200],
    ['twice as long with half of the CPU time', 0.5, 400],
    ['ten times as long at most', 0, 2_000],
  ])('lasts %s', async (_, share, ms) => {
    expect(await tookMs(share)).toBeCloseTo(ms, -1)
  })

  it('ends when the load is stopped', async () => {
    const stop = new AbortController()
    setTimeout(() => stop.abort(), 250)
    expect(await tookMs(0.1, stop.signal)).toBe(250)
  })
})
