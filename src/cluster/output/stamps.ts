// The file `node1.log.times` says when the bytes of `node1.log` arrived. Each of its lines is a stamp, `END WALL_MS`.
// The log itself has only what the program wrote, so monitors and the positions in evidence do not depend on stamps.

import {Tail} from '../../base/io/node/tail.ts'

/** The bytes of the log between the previous stamp and the position `end` arrived at `wallMs`. */
export interface Stamp {
  end: number
  wallMs: number
}

/** The `wallMs` of bytes that were in the log before its first stamp. */
export const NOT_CAPTURED = 0

export function stampsFileOf(logFile: string): string {
  return `${logFile}.times`
}

export function encodeStamp({end, wallMs}: Stamp): string {
  return `${end} ${wallMs}\n`
}

/** Follows the stamps of one log. */
export class Stamps {
  readonly #tail: Tail
  #stamps: Stamp[] = []

  constructor(logFile: string) {
    this.#tail = new Tail(stampsFileOf(logFile))
  }

  /** False for a log that no supervisor has stamped. */
  get exist(): boolean {
    return this.#stamps.length > 0
  }

  readNew(): void {
    for (const {at, text} of this.#tail.lines()) {
      if (at === 0) this.#stamps = []
      const fields = /^(\d+) (\d{1,15})$/.exec(text)
      // A full disk has cut this stamp short.
      if (!fields) continue
      const end = Number(fields[1])
      // The log was cut while its node was down.
      while ((this.#stamps.at(-1)?.end ?? 0) > end) this.#stamps.pop()
      this.#stamps.push({end, wallMs: Number(fields[2])})
    }
  }

  /** The stamp of the byte at this position. */
  of(at: number): Stamp | undefined {
    let low = 0
    let high = this.#stamps.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#stamps[middle].end > at) high = middle
      else low = middle + 1
    }
    return this.#stamps[low]
  }
}
