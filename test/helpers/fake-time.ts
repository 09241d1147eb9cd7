import {vi} from 'vitest'
import {timeoutClock} from '../../src/base/io/node/timeout-clock.ts'

/** Makes `now` the monotonic clock for this test, on a machine that gives the run `cpuShare` of its time. */
export function fakeTime(now: () => number, cpuShare = 1): void {
  vi.spyOn(performance, 'now').mockImplementation(now)
  vi.spyOn(timeoutClock, 'countedSince').mockImplementation(sinceMs => (now() - sinceMs) * cpuShare)
}

/**
 * A clock for this test that advances by 1 ms whenever it is read, or a limit is polled. `performance.now()` does not
 * advance it, because the timers of the worker call that too.
 */
export function steppingTime(): () => number {
  let ms = 0
  const now = () => ++ms
  fakeTime(now)
  vi.spyOn(performance, 'now').mockImplementation(() => ms)
  return now
}
