/** Lets the workers of a search wait for each other. One that has no job may get one from the job of another. */
export class WorkerPool {
  #workers = 0
  #waiting: Array<(hasWork: boolean) => void> = []

  join(): void {
    this.#workers++
  }

  leave(): void {
    this.#workers--
    this.wake()
  }

  /** False: no other worker is busy, so no job will come. */
  async waitForWork(): Promise<boolean> {
    if (this.#waiting.length + 1 < this.#workers) return new Promise(resolve => this.#waiting.push(resolve))
    for (const resolve of this.#waiting.splice(0)) resolve(false)
    return false
  }

  wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve(true)
  }
}
