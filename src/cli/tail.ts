import {closeSync, openSync, readSync, statSync} from 'node:fs'

const WINDOW = 1 << 20

/** A line of a growing file, and its byte position. */
export interface TailLine {
  at: number
  text: string
}

/** Follows a growing file, and yields each line once it is complete. A missing file counts as empty. */
export class Tail {
  readonly #path: string
  #at: number
  #rest = Buffer.alloc(0)

  constructor(path: string, from = 0) {
    this.#path = path
    this.#at = from
  }

  /** The lines that were completed since the last call. */
  *lines(): Generator<TailLine> {
    let fd: number
    try {
      fd = openSync(this.#path, 'r')
    } catch {
      return
    }
    try {
      const window = Buffer.allocUnsafe(WINDOW)
      const size = statSync(this.#path).size
      if (size < this.#at) {
        this.#at = 0
        this.#rest = Buffer.alloc(0)
      }
      for (;;) {
        const n = readSync(fd, window, 0, WINDOW, this.#at)
        if (n === 0) return
        const start = this.#at - this.#rest.length
        this.#at += n
        const bytes = Buffer.concat([this.#rest, window.subarray(0, n)])
        let from = 0
        for (let end = bytes.indexOf(10); end >= 0; end = bytes.indexOf(10, from)) {
          yield {at: start + from, text: bytes.toString('utf8', from, end)}
          from = end + 1
        }
        // An unterminated line is truncated, to bound memory use.
        this.#rest = Buffer.from(bytes.subarray(bytes.length - from > WINDOW ? bytes.length : from))
      }
    } finally {
      closeSync(fd)
    }
  }
}
