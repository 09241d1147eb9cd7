import {concat, fromUtf8} from './bytes.ts'

/** Splits a byte stream into lines of at most `max` bytes. */
export class LineReader {
  readonly #line: (line: string) => void
  readonly #max: number
  #rest: Uint8Array[] = []
  #bytes = 0

  constructor(line: (line: string) => void, max: number) {
    this.#line = line
    this.#max = max
  }

  /** Returns false if a line is too long, after which the stream is unusable. The caller may reuse `chunk`. */
  push(chunk: Uint8Array): boolean {
    const from = chunk.lastIndexOf(10) + 1
    if (from > 0) {
      this.#rest.push(chunk.subarray(0, from - 1))
      const lines = fromUtf8(concat(this.#rest)).split('\n')
      this.#rest = []
      this.#bytes = 0
      for (const line of lines) this.#line(line)
    }
    if (from < chunk.length) {
      this.#rest.push(new Uint8Array(chunk.subarray(from)))
      this.#bytes += chunk.length - from
    }
    return this.#bytes <= this.#max
  }
}
