import {terminalColumns} from '../terminal.ts'
import {folded} from './fold.ts'

const CHUNK = 64 * 1024

/** Writes many lines to stdout in chunks. It yields between them, so that a closed pipe (`| head`) is noticed. */
export class Printer {
  #held: string[] = []
  #size = 0

  line(text: string): Promise<void> | undefined {
    this.#held.push(text, '\n')
    this.#size += text.length + 1
    return this.#size >= CHUNK ? this.flush() : undefined
  }

  /** Like `line`, but on a terminal it is broken between words, and continues at the column `indent`. */
  row(text: string, indent = 0): Promise<void> | undefined {
    return this.line(folded(text, indent, terminalColumns()).join('\n'))
  }

  /** A path is never broken, so that it can be copied. If it does not fit after the title, it gets its own line. */
  heading(title: string, path: string): Promise<void> | undefined {
    const line = `${title}  ${path}`
    return this.line(line.length > (terminalColumns() ?? Infinity) ? `${title}\n${path}` : line)
  }

  async flush(): Promise<void> {
    if (this.#size === 0) return
    const text = this.#held.join('')
    this.#held = []
    this.#size = 0
    // Unlike the event `drain`, this callback also comes if the reader has closed the pipe.
    await new Promise(done => process.stdout.write(text, done))
    await new Promise(done => setImmediate(done))
  }
}
