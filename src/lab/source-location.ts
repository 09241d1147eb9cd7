import {basename, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {messageOf} from '../base/errors.ts'
import {packageRoot} from '../base/package-root.ts'

/** `at run (file:///home/me/my-lab.ts:12:5)`, `at async /home/me/my-lab.ts:12:5` */
const CALL = /^ +at (?:.*? \()?(?:async )?((?:file:\/\/)?\/.*?):(\d+):\d+\)?$/gm
/** The stack trace limit. chronik's own frames may come before those of the lab. */
const CALLS_MAX = 50

/** The lab's line for each error whose own stack begins inside chronik. */
const places = new WeakMap<object, string>()

/**
 * ` (my-lab.ts:12)`: the line of the lab that raised an error, or that made the current call. Empty if there is none.
 */
export function inPlace(error: unknown = new Error()): string {
  if (!(error instanceof Error)) return ''
  const known = places.get(error)
  if (known !== undefined) return known
  const line = labLine(error)
  return line === undefined ? '' : ` (${line})`
}

/** `my-lab.ts:12` */
export function labLine(error = new Error()): string | undefined {
  const call = callOfLab(error)
  return call && `${basename(call.file)}:${call.line}`
}

/** The innermost frame that belongs to a lab. */
function callOfLab({stack}: Error): {file: string; line: number} | undefined {
  for (const [, name, line] of `${stack}`.matchAll(CALL))
    if (isLab(pathOf(name))) return {file: pathOf(name), line: Number(line)}
  return undefined
}

function pathOf(name: string): string {
  return name.startsWith('file:') ? fileURLToPath(name) : name
}

export function messageInPlace(error: unknown): string {
  const message = messageOf(error)
  const place = inPlace(error)
  return message.includes(place) ? message : `${message}${place}`
}

/** Records the lab's line for an error whose stack lacks it, and returns the error. */
export function placed(error: unknown, place: string): unknown {
  if (error instanceof Error && inPlace(error) === '') places.set(error, place)
  return error
}

/** Enables source maps and long stack traces, so that errors show the lab's lines. */
export function enableSourceLocations(): void {
  Error.stackTraceLimit = CALLS_MAX
}

/** Anything but packages and chronik itself, which includes the built-in suites. */
function isLab(file: string): boolean {
  const own = (folder: string): boolean => file.startsWith(`${join(packageRoot(), folder)}/`)
  return !own('dist') && !own('src') && !file.includes('/node_modules/')
}
