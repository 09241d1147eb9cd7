// Files that share a worker also share `timeoutClock`. A sample from a fake clock would distort all later limits.
import {afterEach, vi} from 'vitest'
import {timeoutClock} from '../../src/base/io/node/timeout-clock.ts'

afterEach(() => {
  if (!vi.isFakeTimers() && !vi.isMockFunction(performance.now)) return
  timeoutClock.stop()
  ;(timeoutClock.cpuWaits() as unknown[]).length = 0
})
