import {vi} from 'vitest'
import {timeoutClock} from '../../src/base/io/node/timeout-clock.ts'

/** Makes `now` the monotonic clock for this test, on a machine that gives the run `cpuShare` of its time. */
export function fakeTime(now: () => number, cpuShare = 1): void {
  vi.spyOn(performance, 'now').mockImplementation(now)
  vi.spyOn(timeoutClock, 'countedSince').mockImplementation(sinceMs => (now() - sinceMs) * cpuShare)
}
