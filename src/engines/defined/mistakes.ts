// Errors of an engine file, each with the line that caused it.
import {readFileSync} from 'node:fs'
import {basename} from 'node:path'
import {pathToFileURL} from 'node:url'
import {ChronikError, EXIT, messageOf} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'

const MISTAKE = 'CHRONIK_ENGINE_FILE'

/** Is the engine file itself wrong, as opposed to a broker that does not respond? */
export function isMistake(error: unknown): boolean {
  return error instanceof ChronikError && error.code === MISTAKE
}

/** `part`: the property of the definition that is wrong. */
export function mistakeIn(file: string, part: string | undefined, message: string, thrown?: unknown): ChronikError {
  return new ChronikError(MISTAKE, EXIT.usage, `${placeOf(file, part, thrown)}: ${oneLine(message)}`)
}

/** Wraps what a function of the definition has thrown. */
export function thrownBy(file: string, part: string, thrown: unknown): ChronikError {
  const cause = thrown instanceof Error && thrown.cause !== undefined ? ` (${messageOf(thrown.cause)})` : ''
  const message = `${part}() failed: ${messageOf(thrown)}${cause}`
  // fetch() reports a refused connection as a TypeError with a cause.
  if (thrown instanceof ReferenceError || (thrown instanceof TypeError && cause === ''))
    return mistakeIn(file, part, message, thrown)
  const place = placeOf(file, part, thrown)
  return new ChronikError('CHRONIK_ENGINE_FAILED', EXIT.environment, `${place}: ${oneLine(message)}`)
}

/** `mine.ts:12`: from the stack, or else the line on which `part` is defined. */
function placeOf(file: string, part: string | undefined, thrown: unknown): string {
  const stack = thrown instanceof Error ? `${thrown.stack}`.replaceAll(pathToFileURL(file).href, file) : ''
  const line = Number.parseInt(stack.split(`${file}:`)[1], 10) || lineOf(file, part)
  return oneLine(line ? `${basename(file)}:${line}` : basename(file))
}

function lineOf(file: string, part: string | undefined): number | undefined {
  if (part === undefined) return undefined
  try {
    const lines = readFileSync(file, 'utf8').split('\n')
    const code = lines.map(line => line.replace(/^\s*(\/\/|\/?\*).*/, ''))
    const start = code.findIndex(line => /\bdefineEngine\s*[(<]/.test(line))
    const key = new RegExp(`(^|[{,]|async)\\s*['"]?${part.replace(/\W/g, '.')}['"]?\\s*[:(,]`)
    return code.findIndex((line, at) => at >= start && key.test(line)) + 1 || start + 1
  } catch {
    // The file has been removed since it was loaded.
    return undefined
  }
}
