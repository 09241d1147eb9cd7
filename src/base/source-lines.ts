// Source maps are read only when a stack is printed. With --enable-source-maps, every start of a process would parse
// them and keep them in memory.
import {readFileSync} from 'node:fs'
import {SourceMap} from 'node:module'
import {dirname, resolve} from 'node:path'
import {fileURLToPath} from 'node:url'
import {inspect} from 'node:util'

/** `at run (file:///app/dist/cli.mjs:3:1207)`, `at async /app/dist/node.cjs:12:5` */
const FRAME = /^( +at (?:async )?(?:[^/\n]*\()?)((?:file:\/\/)?\/.*?\.[cm]?js):(\d+):(\d+)/gm

const maps = new Map<string, SourceMap>()

/** Replaces the positions in the stack frames of `text` by source positions, where the file has a `.map` beside it. */
export function withSourceLines(text: string): string {
  return text.replace(FRAME, (frame, prefix: string, file: string, line: string, column: string) => {
    try {
      const path = file.startsWith('file:') ? fileURLToPath(file) : file
      const entry = mapOf(path).findEntry(Number(line) - 1, Number(column) - 1)
      if (!('originalSource' in entry)) return frame
      return `${prefix}${resolve(dirname(path), entry.originalSource)}:${entry.originalLine + 1}:${entry.originalColumn + 1}`
    } catch {
      // A missing or damaged map must not hide the error that is being reported.
      return frame
    }
  })
}

/** As `console.error(error)`, with source positions. */
export function printError(error: unknown): void {
  console.error(withSourceLines(inspect(error)))
}

/** An uncaught error ends the process as it does by default, but is printed with source positions. */
export function printUncaughtErrors(): void {
  process.prependListener('uncaughtException', error => {
    // A user's lab may have its own handler.
    if (process.listenerCount('uncaughtException') > 1) return
    printError(error)
    process.exit(1)
  })
}

function mapOf(path: string): SourceMap {
  const map = maps.get(path) ?? new SourceMap(JSON.parse(readFileSync(`${path}.map`, 'utf8')))
  maps.set(path, map)
  return map
}
