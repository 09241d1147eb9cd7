import {describe, expect, it} from 'vitest'
import {LoadDuration} from '../../src/cli/load-duration.ts'
import {FakeClock} from '../helpers/fake-clock.ts'

const HOUR_MS = 3_600_000

interface Times {
  startedMs?: number
  endedMs?: number
}

/** When a load begins to write and when it ends, within an hour, if its setup takes `setupMs`. */
async function timesOf({forMs, setupMs}: {forMs?: number; setupMs: number}): Promise<Times> {
  const clock = new FakeClock()
  const zeroMs = clock.monotonicMs()
  const times: Times = {}
  const duration = new LoadDuration(clock, forMs)
  const setup = new Promise<void>(resolve => clock.after(setupMs, resolve))
  void duration.startAfter(setup).then(() => {
    times.startedMs = clock.monotonicMs() - zeroMs
  })
  void duration.elapsed.then(() => {
    times.endedMs = clock.monotonicMs() - zeroMs
  })
  await clock.advance(HOUR_MS)
  return times
}

describe('load --for', () => {
  it('writes for the whole time after a setup that took longer than that', async () => {
    expect(await timesOf({forMs: 1_000, setupMs: 4_000})).toEqual({startedMs: 4_000, endedMs: 5_000})
  })

  it("is not ended by the setup's time limit once the setup is done", async () => {
    expect(await timesOf({forMs: 8_000, setupMs: 9_000})).toEqual({startedMs: 9_000, endedMs: 17_000})
  })

  it.each([
    {forMs: 1_000, endedMs: 10_000},
    {forMs: 60_000, endedMs: 60_000},
  ])('of $forMs ms gives up on a setup that hangs after $endedMs ms', async ({forMs, endedMs}) => {
    expect(await timesOf({forMs, setupMs: 2 * HOUR_MS})).toEqual({startedMs: endedMs, endedMs})
  })

  it('sets no limit if it is absent', async () => {
    expect(await timesOf({setupMs: 60_000})).toEqual({startedMs: 60_000})
  })

  it('leaves no timer that would delay the exit after a failed setup', async () => {
    const clock = new FakeClock()
    const duration = new LoadDuration(clock, 1_000)
    const failure = new Error('no topic')
    await expect(duration.startAfter(Promise.reject(failure))).rejects.toBe(failure)
    duration.cancel()
    expect(clock.timers).toBe(0)
  })
})
