import {closeSync, fstatSync, openSync, readSync} from 'node:fs'

const READ_BYTES = 1 << 20
/** The rest of a longer line is dropped, to bound memory use. */
const LINE_BYTES_MAX = 1 << 20
const NO_BYTES = Buffer.alloc(0)

/** A line of a growing file, and its byte position. */
export interface TailLine {
  at: number
  text: string
}

/**
 * Follows a growing file, and yields each line once it is complete. A missing file counts as empty, and one that has
 * become shorter is read from its beginning.
 */
export class Tail {
  readonly #path: string
  #readTo: number
  /** The position and the first bytes of the line that is not complete yet. */
  #lineAt: number
  #lineStart: Buffer = NO_BYTES

  constructor(path: string, from = 0) {
    this.#path = path
    this.#readTo = from
    this.#lineAt = from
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
      const {size} = fstatSync(fd)
      if (size < this.#readTo) {
        this.#readTo = 0
        this.#beginLine(0)
      }
      const window = Buffer.allocUnsafe(Math.min(READ_BYTES, size - this.#readTo))
      while (this.#readTo < size) {
        const count = readSync(fd, window, 0, Math.min(window.length, size - this.#readTo), this.#readTo)
        if (count === 0) return
        yield* this.#split(window.subarray(0, count))
      }
    } finally {
      closeSync(fd)
    }
  }

  /** The bytes after the last complete line that `lines` has yielded. */
  unfinished(): TailLine | undefined {
    return this.#lineStart.length === 0 ? undefined : {at: this.#lineAt, text: this.#lineStart.toString()}
  }

  *#split(bytes: Buffer): Generator<TailLine> {
    const start = this.#readTo
    let from = 0
    for (let end = bytes.indexOf(10); end >= 0; end = bytes.indexOf(10, from)) {
      const whole = this.#lineStart.length === 0
      const text = whole ? bytes.toString('utf8', from, end) : this.#continued(bytes.subarray(from, end)).toString()
      const at = this.#lineAt
      from = end + 1
      this.#readTo = start + from
      this.#beginLine(this.#readTo)
      yield {at, text}
    }
    this.#lineStart = this.#continued(bytes.subarray(from))
    this.#readTo = start + bytes.length
  }

  #continued(bytes: Buffer): Buffer {
    return Buffer.concat([this.#lineStart, bytes], Math.min(LINE_BYTES_MAX, this.#lineStart.length + bytes.length))
  }

  #beginLine(at: number): void {
    this.#lineAt = at
    this.#lineStart = NO_BYTES
  }
}
