import {closeSync, openSync, writeSync} from 'node:fs'
import {Recorder} from './recorder.ts'

/**
 * A recorder that also writes `history.jsonl`, two lines per operation. The first is written before the request is
 * sent, so after a crash of the client the operation counts as one with an unknown outcome.
 */
export class HistoryFile extends Recorder {
  readonly #fd: number
  #open = true

  constructor(path: string, now: () => number) {
    super(now)
    this.#fd = openSync(path, 'ax', 0o600)
  }

  close(): void {
    if (this.#open) closeSync(this.#fd)
    this.#open = false
  }

  protected override store(line: object): void {
    if (this.#open) writeSync(this.#fd, `${JSON.stringify(line)}\n`)
  }
}
