import type {Clock} from '../../base/io/ports.ts'

/** Callers that wait for a condition. Call `recheck` after any change. */
export class Waits {
  readonly #clock: Clock
  readonly #waiting = new Set<() => void>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  recheck(): void {
    for (const check of [...this.#waiting]) check()
  }

  /** Resolves to true when the condition holds, possibly at once; to false on timeout. */
  until(fact: () => boolean, withinMs: number): Promise<boolean> {
    if (withinMs <= 0 || fact()) return Promise.resolve(fact())
    return new Promise(resolve => {
      const end = (): void => {
        timer.cancel()
        this.#waiting.delete(check)
        resolve(fact())
      }
      const check = (): void => {
        if (fact()) end()
      }
      const timer = this.#clock.after(withinMs, end)
      this.#waiting.add(check)
    })
  }
}
