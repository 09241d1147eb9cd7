import timers from 'node:timers/promises'
import {vi} from 'vitest'

/** Fakes the clock and all timers. vitest leaves `node:timers/promises` real, so that module is redirected too. */
export function useFakeTimers(now: number): void {
  vi.useFakeTimers({now})
  vi.spyOn(timers, 'setTimeout').mockImplementation(
    (ms, _, {signal} = {}) =>
      new Promise((resolve, reject) => {
        signal?.throwIfAborted()
        signal?.addEventListener('abort', () => reject(signal.reason))
        setTimeout(resolve, ms)
      }),
  )
}
