import {Writable} from 'node:stream'
import {type Instance, render} from 'ink'
import {createElement} from 'react'
import {App} from './App.tsx'
import type {Line} from './lines.ts'

interface RendererOptions {
  stdin: NodeJS.ReadStream
  colour: boolean
  onKey(key: string): void
}

/**
 * Renders rows with ink, which also reads the keys. ink's cost grows with the number of characters, so it is given only
 * the rows that the previous frame did not have.
 */
export class Renderer {
  readonly #options: RendererOptions
  readonly #ink: Instance
  #output = ''
  #rendered = new Map<string, string>()
  readonly #stream = Object.assign(
    new Writable({
      decodeStrings: false,
      write: (text: string, _, done) => {
        // The screen hides and shows the cursor itself.
        if (!text.startsWith('\u001b[?')) this.#output = text
        done()
      },
    }),
    {columns: 80},
  )

  constructor(options: RendererOptions) {
    this.#options = options
    const stream = this.#stream as unknown as NodeJS.WriteStream
    this.#ink = render(createElement(App, {...options, lines: []}), {
      stdin: options.stdin,
      stdout: stream,
      stderr: stream,
      exitOnCtrlC: false,
      patchConsole: false,
      // Writes each frame whole, and at once.
      debug: true,
    })
  }

  /** Rejects if rendering fails. */
  get exited(): Promise<unknown> {
    return this.#ink.waitUntilExit()
  }

  /** One string per line, with colour codes. */
  render(lines: readonly Line[], columns: number): string[] {
    const keys = lines.map(line => JSON.stringify([columns, line]))
    const fresh = [...keys.keys()].filter(i => !this.#rendered.has(keys[i]))
    if (fresh.length > 0) {
      this.#stream.columns = columns
      this.#ink.rerender(createElement(App, {...this.#options, lines: fresh.map(i => lines[i])}))
      const texts = this.#output.split('\n')
      for (const [row, i] of fresh.entries()) this.#rendered.set(keys[i], texts[row])
    }
    const rows = keys.map(key => this.#rendered.get(key) ?? '')
    this.#rendered = new Map(keys.map((key, i) => [key, rows[i]]))
    return rows
  }

  close(): void {
    this.#ink.unmount()
  }
}
