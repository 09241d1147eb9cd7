import {clearLine, type Output, whileWaiting} from './progress.ts'

const LINE_WIDTH = 70
/** A longer text gets a line of its own. */
const ITEM_WIDTH = 40

/** The progress of `cluster up`. On a terminal, one line grows: `  n1 started  n2 started  leader elected   0.8 s`. */
export class StartProgress {
  readonly #output: Output
  readonly #print: (text: string) => void
  #latest: string | undefined
  #width = 0

  constructor(output: Output, print: (text: string) => void) {
    this.#output = output
    this.#print = print
  }

  /** Says how far the start has got if it takes long, also in a pipe. */
  during<T>(start: Promise<T>): Promise<T> {
    const awaited = (): string => {
      this.#endLine()
      if (this.#latest === undefined) return 'the first node to start'
      return `all nodes to start and elect leaders (latest: ${this.#latest})`
    }
    return whileWaiting(this.#output, awaited, start)
  }

  add(text: string): void {
    this.#latest = text
    if (!process.stderr.isTTY || this.#output.quiet || this.#output.asJson) return
    clearLine(this.#output)
    if (text.length > ITEM_WIDTH) {
      this.#endLine()
      this.#print(text)
      return
    }
    if (this.#width + 2 + text.length > LINE_WIDTH) this.#endLine()
    process.stderr.write(`  ${text}`)
    this.#width += 2 + text.length
  }

  /** Call it before printing anything else. */
  end(took?: string): void {
    clearLine(this.#output)
    this.#endLine(took)
  }

  #endLine(took?: string): void {
    if (this.#width === 0) return
    process.stderr.write(took ? `${took.padStart(Math.max(took.length + 2, 78 - this.#width))}\n` : '\n')
    this.#width = 0
  }
}
