import type {Readable} from 'node:stream'
import {ByteLines} from '../base/byte-lines.ts'
import type {BatchWriter} from '../client/batches.ts'

/** More than this waits in the pipe. */
const WAITING_BYTES_MAX = 8 << 20
/** Once it is told to finish, what is in the pipe is taken until nothing has come for so long. */
const SILENT_MS = 100
const LAST_INPUT_MS = 2_000

/** Hands the lines of a stream to a writer as they come. */
export class LineInput {
  readonly lines: ByteLines
  readonly #writer: BatchWriter
  readonly #input: Readable
  #lastMs = 0
  #end: () => void = () => undefined
  /** The stream has ended, so that its last line needs no end. */
  #ended = false

  constructor(input: Readable, writer: BatchWriter, lineBytesMax: number) {
    this.#input = input
    this.#writer = writer
    this.lines = new ByteLines(lineBytesMax)
  }

  /** Lines that came and were not sent, one without its end among them. */
  get unsent(): number {
    return this.#writer.unsent + (!this.#ended && this.lines.unended > 0 ? 1 : 0)
  }

  /**
   * Settles when the stream has ended or `finish` was called, a line is too long, or a write failed; nothing is read
   * any more then.
   */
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

  /** No more is waited for than what is on its way. */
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
