import {closeSync, openSync, writeFileSync} from 'node:fs'
import {Recorder} from './recorder.ts'

/**
 * A recorder that also writes `history.jsonl`, two lines per operation. The first is written before the request is
 * sent, so after a crash of the client the operation counts as one with an unknown outcome.
 */
export class HistoryFile extends Recorder {
  readonly #fd: number
  #open = true
  #writeError: unknown

  constructor(path: string, now: () => number) {
    super(now)
    this.#fd = openSync(path, 'ax', 0o600)
  }

  /** Throws if the file is incomplete. */
  close(): void {
    if (this.#open) closeSync(this.#fd)
    this.#open = false
    if (this.#writeError !== undefined) throw this.#writeError
  }

  protected override store(line: object): void {
    if (!this.#open || this.#writeError !== undefined) return
    try {
      writeFileSync(this.#fd, `${JSON.stringify(line)}\n`)
    } catch (error) {
      // The client would take it for an error of its request, and the broker would get the blame.
      this.#writeError = error
    }
  }
}
