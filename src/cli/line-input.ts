import type {Readable} from 'node:stream'
import {ByteLines} from '../base/byte-lines.ts'
import type {BatchWriter} from '../protocol/client/batches.ts'

/** Reading pauses while more than this is buffered. */
const WAITING_BYTES_MAX = 8 << 20
/** After `finish`, reading continues until the input has been idle for this long. */
const SILENT_MS = 100
const LAST_INPUT_MS = 2_000

/** Passes the lines of a stream to a writer as they arrive. */
export class LineInput {
  readonly lines: ByteLines
  readonly #writer: BatchWriter
  readonly #input: Readable
  #lastMs = 0
  #end: () => void = () => undefined
  /** The stream has ended, so its last line needs no line feed. */
  #ended = false

  constructor(input: Readable, writer: BatchWriter, lineBytesMax: number) {
    this.#input = input
    this.#writer = writer
    this.lines = new ByteLines(lineBytesMax)
  }

  /** The number of lines that were read but not sent, including an incomplete one. */
  get unsent(): number {
    return this.#writer.unsent + (!this.#ended && this.lines.unended > 0 ? 1 : 0)
  }

  /** Reads until the stream ends, `finish` is called, a line is too long, or a write fails. */
  async read(): Promise<void> {
    const input = this.#input
    try {
      await new Promise<void>((end, refuse) => {
        this.#end = end
        input.on('data', (chunk: Uint8Array) => {
          try {
            this.#take(this.lines.push(chunk))
          } catch (error) {
            refuse(error)
          }
        })
        input.on('end', () => {
          this.#ended = true
          end()
        })
        input.on('error', refuse)
      })
      if (this.#ended) this.#writer.add(this.lines.end())
    } finally {
      input.destroy()
    }
  }

  /** Stops reading once the pending input has been consumed. */
  finish(): void {
    const sinceMs = performance.now()
    this.#lastMs = sinceMs
    const looks = setInterval(() => {
      const now = performance.now()
      if (now - sinceMs < LAST_INPUT_MS && (this.#input.isPaused() || now - this.#lastMs < SILENT_MS)) return
      clearInterval(looks)
      this.#end()
    }, SILENT_MS / 4)
  }

  #take(values: Uint8Array[]): void {
    this.#lastMs = performance.now()
    this.#writer.add(values)
    if (this.lines.over || this.#writer.failed) this.#end()
    if (this.#writer.waitingBytes <= WAITING_BYTES_MAX || this.#input.isPaused()) return
    this.#input.pause()
    void this.#writer.settled().then(() => {
      this.#lastMs = performance.now()
      this.#input.resume()
      if (this.#writer.failed) this.#end()
    })
  }
}
