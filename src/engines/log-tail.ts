import {closeSync, fstatSync, openSync, readSync} from 'node:fs'
import {type Line, logLines} from './log-lines.ts'

const READ_BYTES = 1 << 20

/** `readNew` calls back for each complete line that a program has appended to its log, with the line's position. */
export class LogTail {
  readonly #path: string
  readonly #take: (line: Line) => void
  #at: number

  constructor(path: string, from: number, take: (line: Line) => void) {
    this.#path = path
    this.#at = from
    this.#take = take
  }

  readNew(): void {
    let fd: number
    try {
      fd = openSync(this.#path, 'r')
    } catch {
      return
    }
    try {
      const {size} = fstatSync(fd)
      // The log had grown too long and was emptied.
      if (size < this.#at) this.#at = 0
      while (this.#at < size) {
        const bytes = Buffer.alloc(Math.min(READ_BYTES, size - this.#at))
        const got = bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, this.#at))
        const end = got.lastIndexOf('\n') + 1
        // The end of the line has not been written yet. A line that is longer than the limit is skipped.
        if (end === 0 && got.length < READ_BYTES) return
        const whole = end === 0 ? got : got.subarray(0, end)
        const from = this.#at
        this.#at += whole.length
        for (const line of logLines(whole, 'utf-8')) this.#take({...line, at: line.at + from})
      }
    } finally {
      closeSync(fd)
    }
  }
}
