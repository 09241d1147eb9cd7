/** Admits callers in arrival order. They wait while the gate is closed. */
export class Gate {
  readonly #shut: () => boolean
  #waiting: Array<() => void> = []

  constructor(shut: () => boolean) {
    this.#shut = shut
  }

  enter<T>(run: () => Promise<T>): Promise<T> {
    if (this.#waiting.length === 0 && !this.#shut()) return run()
    return new Promise(resolve => this.#waiting.push(() => resolve(run())))
  }

  /** Call when the gate may be open. */
  admitWaiting(): void {
    while (this.#waiting.length > 0 && !this.#shut()) this.#waiting.shift()?.()
  }
}
