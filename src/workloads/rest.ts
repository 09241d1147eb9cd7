import {timeoutClock, WITHHELD_TIMES_MAX} from '../base/io/node/timeout-clock.ts'
import {after} from './after.ts'

/**
 * A client's pause between two requests. Like the producers' rate, it excludes time spent waiting for a CPU. Otherwise
 * clients would do more per step on a slower machine, and slow it down further. Resolves at once when `signal` is
 * aborted.
 *
 * `timeoutClock.after` is for timeouts: it would report an extended pause as a wait affected by CPU starvation.
 */
export async function rest(ms: number, signal?: AbortSignal): Promise<void> {
  const timeout = timeoutClock.start(ms)
  let leftMs = ms
  for (let prolonged = 0; prolonged <= WITHHELD_TIMES_MAX && leftMs >= 1 && !signal?.aborted; prolonged++) {
    await after(leftMs, signal)
    leftMs = timeout.leftMs
  }
}
