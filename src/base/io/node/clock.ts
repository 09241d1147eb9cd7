import type {Cancellable, Clock} from '../ports.ts'

/** The longest delay that `setTimeout` supports. It treats a longer one as 1 ms. */
export const TIMER_MS_MAX = 2_147_483_647

export const nodeClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  after(ms: number, run: () => void): Cancellable {
    let timer: NodeJS.Timeout
    const wait = (leftMs: number): void => {
      if (leftMs > TIMER_MS_MAX) timer = setTimeout(() => wait(leftMs - TIMER_MS_MAX), TIMER_MS_MAX)
      else timer = setTimeout(run, leftMs)
    }
    wait(ms)
    return {cancel: () => clearTimeout(timer)}
  },
  soon(run: () => void): void {
    setImmediate(run)
  },
}
