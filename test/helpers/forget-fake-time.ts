// Files that share a worker also share `timeoutClock`. A sample from a fake clock would distort all later limits.
import {afterEach, vi} from 'vitest'
import {timeoutClock} from '../../src/base/io/node/timeout-clock.ts'

afterEach(() => {
  if (!vi.isFakeTimers() && !vi.isMockFunction(performance.now)) return
  // The test may have replaced methods of the clock.
  vi.restoreAllMocks()
  timeoutClock.stop()
  const samples = timeoutClock.cpuWaits() as unknown[]
  samples.length = 0
})
