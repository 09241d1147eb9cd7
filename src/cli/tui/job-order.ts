/**
 * Starts jobs in the order of their keys. A fault that runs as a child process needs time to reach the supervisor, and
 * a later key would overtake it. So the next job waits until the supervisor has the fault, but not until it has ended.
 */
export class JobOrder {
  readonly #waiting: Array<() => Child | undefined> = []
  /** The child that the supervisor has not heard from yet. */
  #starting: Child | undefined

  /** `start` returns the child that later jobs must not overtake. */
  add(start: () => Child | undefined): void {
    this.#waiting.push(start)
    this.#proceed()
  }

  /** Takes the text of each journal event. Those of an action name the process that asked for it. */
  journalled(text: string): void {
    if (this.#starting && text.includes(`(pid ${this.#starting.pid})`)) this.#arrived(this.#starting)
  }

  /** Drops the jobs that have not started. */
  clear(): void {
    this.#waiting.length = 0
  }

  #proceed(): void {
    while (!this.#starting && this.#waiting.length > 0) {
      const child = this.#waiting.shift()?.()
      this.#starting = child
      const arrived = (): void => this.#arrived(child)
      child?.done.then(arrived, arrived)
    }
  }

  #arrived(child: Child | undefined): void {
    if (this.#starting !== child) return
    this.#starting = undefined
    this.#proceed()
  }
}

interface Child {
  pid: number | undefined
  done: Promise<unknown>
}
