import {writeSync} from 'node:fs'

const ENTER = '\u001b[?1049h\u001b[H\u001b[2J\u001b[?25l'
const LEAVE = '\u001b[0m\u001b[?25h\u001b[?1049l'

/**
 * The terminal's alternate screen, on which only changed rows are drawn. ink 6 would either clear the scrollback when a
 * frame is as high as the screen, or draw one row too low (`incrementalRendering`).
 */
export class Screen {
  readonly #stream: NodeJS.WriteStream
  readonly #resized: () => void
  #inside = false
  #shown: string[] = []

  constructor(stream: NodeJS.WriteStream, onResize: () => void) {
    this.#stream = stream
    this.#resized = onResize
  }

  get columns(): number {
    return this.#stream.columns || 80
  }

  get rows(): number {
    return this.#stream.rows || 24
  }

  draw(frame: readonly string[]): void {
    if (!this.#inside) return
    const rows = frame.slice(0, this.rows)
    let changes = ''
    for (let i = 0; i < Math.max(rows.length, this.#shown.length); i++)
      if (rows[i] !== this.#shown[i]) changes += `\u001b[${i + 1};1H\u001b[0m\u001b[2K${rows[i] ?? ''}`
    this.#shown = rows
    if (changes !== '') this.#stream.write(changes)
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
