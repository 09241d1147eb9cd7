import type {WindowRecord} from '../checks/evidence.ts'
import {noWrites} from '../checks/no-writes.ts'
import {fail, type Judgement, unknown} from '../checks/verdict.ts'

const ADVICE = 'pass mayTimeOut: true if the lab expects this timeout'

interface TimedOutWait {
  window: WindowRecord
  /** A later assertion may be about its count, which was how labs expected a timeout before `mayTimeOut`. */
  mayBeAsserted: boolean
}

/** The waits for acknowledged writes that timed out in the current step, without `mayTimeOut`. */
export class WriteWaits {
  readonly #open: TimedOutWait[] = []

  ended(window: WindowRecord): void {
    if (window.acknowledged < window.wanted) this.#open.push({window, mayBeAsserted: false})
  }

  /** The lab has made an assertion. `compared` is absent for a condition, which may be about any value. */
  asserted(compared?: readonly unknown[]): void {
    for (const wait of this.#open) wait.mayBeAsserted ||= compared?.includes(wait.window.acknowledged) ?? true
  }

  take(): TimedOutWait[] {
    return this.#open.splice(0)
  }
}

/** Never a pass: a number does not show where it came from, so no assertion proves that the lab saw the timeout. */
export function judgeTimeout({window, mayBeAsserted}: TimedOutWait, noMajority: string | undefined): Judgement {
  const seen = `${window.acknowledged} of ${window.wanted} in ${Math.round(window.toMs - window.fromMs)} ms`
  if (noMajority !== undefined && !mayBeAsserted) {
    const lines = [{label: 'hint', text: ADVICE, context: true as const}]
    return fail({
      anomalies: [noWrites(window)],
      expected: `${window.wanted}`,
      seen: `${seen} (${noMajority})`,
      because: noMajority,
      lines,
    })
  }
  const advice = mayBeAsserted ? `warning: an assertion on its result is not enough, so ${ADVICE}` : ADVICE
  return unknown({
    reason: 'not exercised',
    expected: `${window.wanted} acknowledged`,
    seen,
    because: `load.acknowledged timed out; ${advice}`,
  })
}
