import {given, WITHHELD_TIMES_MAX} from '../io/node/given-time.ts'
import {after} from './after.ts'

/**
 * The pause of a client between two requests. Like the rate of the producers, it counts only the time in which the run
 * did not wait for a CPU. Otherwise clients would do more in each step the slower the machine is, and slow it down
 * further. Settles at once when `signal` is aborted.
 *
 * `given.after` is for limits: it would count a prolonged pause as a wait that ran out on a busy machine.
 */
export async function rest(ms: number, signal?: AbortSignal): Promise<void> {
  const untilMs = given.now() + ms
  let leftMs = ms
  for (let prolonged = 0; prolonged <= WITHHELD_TIMES_MAX && leftMs >= 1 && !signal?.aborted; prolonged++) {
    await after(leftMs, signal)
    leftMs = untilMs - given.now()
  }
}
