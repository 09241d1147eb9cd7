// The time that passes for the user. In a test run, `performance.now()`, `Date.now()` and timers skip idle time.
import {TIMER_MS_MAX} from './clock.ts'
import {holdRealTime, skippedMs} from './shared-clock.ts'

/** A timer that has fired early waits at least so long again, or it would fire many times near its end. */
const AGAIN_MS_MIN = 50

/** Monotonic milliseconds. Only differences have a meaning. */
export function realMs(): number {
  return performance.now() - skippedMs()
}

/** Milliseconds since 1970, as in the times of files, rounded down. */
export function realWallMs(): number {
  return Date.now() - Math.ceil(skippedMs())
}

/** Calls `run` after `ms` of real time. Returns a function that cancels the timer. */
export function afterRealMs(ms: number, run: () => void): () => void {
  const dueMs = realMs() + ms
  const wait = (waitMs: number): NodeJS.Timeout => {
    const skippedBeforeMs = skippedMs()
    return setTimeout(
      () => {
        const isEarly = waitMs > TIMER_MS_MAX || skippedMs() > skippedBeforeMs
        const leftMs = dueMs - realMs()
        if (isEarly && leftMs > 0) timer = wait(Math.max(leftMs, AGAIN_MS_MIN))
        else run()
      },
      Math.min(waitMs, TIMER_MS_MAX),
    )
  }
  let timer = wait(ms)
  return () => clearTimeout(timer)
}

/** Calls `run` after each `ms` of real time. Returns a function that cancels the timer. */
export function everyRealMs(ms: number, run: () => void): () => void {
  const due = (): void => {
    cancel = afterRealMs(ms, due)
    run()
  }
  let cancel = afterRealMs(ms, due)
  return () => cancel()
}

/** Keeps real time from `ms` on the cluster's clock until the returned function is called. */
export function holdRealTimeAfter(ms: number): () => void {
  let release = (): void => clearTimeout(timer)
  const hold = (): void => {
    release = holdRealTime()
  }
  const timer = setTimeout(hold, Math.min(ms, TIMER_MS_MAX)).unref()
  return () => release()
}
