import type {Clock} from '../../io/ports.ts'

/** Calls that wait for a fact. Whoever changes something lets all of them check again. */
export class Waits {
  readonly #clock: Clock
  readonly #waiting = new Set<() => void>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  recheck(): void {
    for (const look of [...this.#waiting]) look()
  }

  /** Settles to true when the fact holds, at once if it does now; to false when the time is over. */
  until(fact: () => boolean, withinMs: number): Promise<boolean> {
    if (withinMs <= 0 || fact()) return Promise.resolve(fact())
    return new Promise(resolve => {
      const end = (): void => {
        timer.cancel()
        this.#waiting.delete(look)
        resolve(fact())
      }
      const look = (): void => {
        if (fact()) end()
      }
      const timer = this.#clock.after(withinMs, end)
      this.#waiting.add(look)
    })
  }
}
