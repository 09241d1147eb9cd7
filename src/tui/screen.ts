import {EventEmitter} from 'node:events'
import {writeSync} from 'node:fs'

const ENTER = '\u001b[?1049h\u001b[H\u001b[2J\u001b[?25l'
const LEAVE = '\u001b[0m\u001b[?25h\u001b[?1049l'

/**
 * The terminal's alternate screen, as a stream to which ink writes whole frames (its `debug` option). Only changed
 * rows reach the terminal. On its own, ink 6 either clears the scrollback when a frame is as high as the screen, or
 * draws one row too low (`incrementalRendering`).
 */
export class Screen extends EventEmitter {
  readonly isTTY = true
  readonly #stream: NodeJS.WriteStream
  readonly #resized: () => void
  #inside = false
  #shown: string[] = []

  constructor(stream: NodeJS.WriteStream, onResize: () => void) {
    super()
    this.#stream = stream
    this.#resized = onResize
  }

  get columns(): number {
    return this.#stream.columns || 80
  }

  get rows(): number {
    return this.#stream.rows || 24
  }

  /** Draws a frame. ink's cursor codes are ignored, because this class writes its own. */
  write(text: string, done?: unknown): boolean {
    if (typeof done === 'function') done()
    if (!this.#inside || text === '' || text.startsWith('\u001b[?')) return true
    const rows = text.split('\n').slice(0, this.rows)
    let changes = ''
    for (let i = 0; i < Math.max(rows.length, this.#shown.length); i++)
      if (rows[i] !== this.#shown[i]) changes += `\u001b[${i + 1};1H\u001b[0m\u001b[2K${rows[i] ?? ''}`
    this.#shown = rows
    return changes === '' ? true : this.#stream.write(changes)
  }

  enter(): void {
    this.#inside = true
    this.#stream.write(ENTER)
    this.#stream.on('resize', this.#resized)
    process.on('exit', this.leave)
  }

  /** Makes the next frame redraw every row. */
  clear(): void {
    this.#shown = []
    if (this.#inside) this.#stream.write('\u001b[0m\u001b[H\u001b[2J')
  }

  /** Restores the terminal. It is synchronous and idempotent, because every exit path calls it. */
  readonly leave = (): void => {
    if (!this.#inside) return
    this.#inside = false
    this.#stream.off('resize', this.#resized)
    process.off('exit', this.leave)
    try {
      if (process.stdin.isTTY) process.stdin.setRawMode(false)
    } catch {
      // The terminal is gone.
    }
    try {
      writeSync((this.#stream as {fd?: number}).fd ?? 1, LEAVE)
    } catch {
      // The terminal is gone.
    }
  }
}
