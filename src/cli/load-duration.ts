import type {Cancellable, Clock} from '../base/io/ports.ts'

/** With a shorter --for, the creation of the topics still gets this long. */
const SETUP_MS = 10_000

/**
 * The time limit of `chronik load --for`. It counts from the end of the setup, because creating the topics can take
 * longer than a short load.
 */
export class LoadDuration {
  /** Resolves when the setup or the load has used up its time. Without --for, it never resolves. */
  readonly elapsed: Promise<void>
  readonly #clock: Clock
  readonly #forMs: number | undefined
  #end: () => void = () => undefined
  #timer: Cancellable | undefined

  constructor(clock: Clock, forMs: number | undefined) {
    this.#clock = clock
    this.#forMs = forMs
    this.elapsed = new Promise(resolve => {
      this.#end = resolve
    })
  }

  /** Waits for the setup, but not beyond its own time limit, and then starts the time of the load. */
  async startAfter(setup: Promise<unknown>): Promise<void> {
    if (this.#forMs !== undefined) this.#endAfter(Math.max(this.#forMs, SETUP_MS))
    await Promise.race([setup, this.elapsed])
    if (this.#forMs !== undefined) this.#endAfter(this.#forMs)
  }

  cancel(): void {
    this.#timer?.cancel()
  }

  #endAfter(ms: number): void {
    this.cancel()
    this.#timer = this.#clock.after(ms, this.#end)
  }
}
