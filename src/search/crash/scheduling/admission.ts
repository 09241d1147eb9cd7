/**
 * Limits how many workers are busy at once. A worker cannot be stopped, because it alone has its traces. So if there
 * are more workers than the CPUs can serve, they take turns, in the order in which they have asked.
 */
export class Admission {
  #limit = Infinity
  #busy = 0
  readonly #queue: Array<() => void> = []

  get limit(): number {
    return this.#limit
  }

  /** A lower limit interrupts no worker. */
  set limit(limit: number) {
    this.#limit = limit
    this.#admit()
  }

  /** Waits until the worker may be busy. It must call `leave` afterwards. */
  enter(): Promise<void> {
    return new Promise(resolve => {
      this.#queue.push(resolve)
      this.#admit()
    })
  }

  leave(): void {
    this.#busy--
    this.#admit()
  }

  #admit(): void {
    while (this.#busy < this.#limit && this.#queue.length > 0) {
      this.#busy++
      this.#queue.shift()?.()
    }
  }
}
