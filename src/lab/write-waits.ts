import type {WindowRecord} from '../judge/evidence.ts'

/**
 * What a lab does with the count that `load.acknowledged` returns. `judged`: it has passed `mayTimeOut`. `kept`: its
 * source uses the result, so an assertion with that number may be about it.
 */
export type CountUse = 'judged' | 'kept' | 'ignored'

/** The waits for acknowledged writes that timed out in the current step, and that no assertion has examined. */
export class WriteWaits {
  #open: Array<{window: WindowRecord; use: CountUse}> = []

  ended(window: WindowRecord, use: CountUse): void {
    if (window.acknowledged < window.wanted && use !== 'judged') this.#open.push({window, use})
  }

  /** The lab has made an assertion that contains some numbers. */
  asserted(contains: (count: number) => boolean): void {
    this.#open = this.#open.filter(({window, use}) => use === 'ignored' || !contains(window.acknowledged))
  }

  take(): WindowRecord[] {
    return this.#open.splice(0).map(({window}) => window)
  }
}
