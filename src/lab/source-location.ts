import {basename, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {messageOf} from '../base/errors.ts'
import {packageRoot} from '../base/package-root.ts'

/** `at run (file:///home/me/my-lab.ts:12:5)`, `at async /home/me/my-lab.ts:12:5` */
const CALL = /^ +at (?:.*? \()?(?:async )?((?:file:\/\/)?\/.*?):(\d+):\d+\)?$/gm
/** Calls that a stack has room for: chronik's own may stand before those of a lab. */
const CALLS_MAX = 50

/** Where the lab gave the order that ended with this error: its own stack begins inside chronik. */
const places = new WeakMap<object, string>()

/**
 * ` (my-lab.ts:12)`: the line of a lab that an error came from, or from which chronik was called just now. Nothing when
 * no lab has to do with it.
 */
export function inPlace(error: unknown = new Error()): string {
  if (!(error instanceof Error)) return ''
  const known = places.get(error)
  if (known !== undefined) return known
  for (const [, name, line] of `${error.stack}`.matchAll(CALL)) {
    const file = name.startsWith('file:') ? fileURLToPath(name) : name
    if (isLab(file)) return ` (${basename(file)}:${line})`
  }
  return ''
}

export function messageInPlace(error: unknown): string {
  const message = messageOf(error)
  const place = inPlace(error)
  return message.includes(place) ? message : `${message}${place}`
}

/** The error as it is; from here on its place is known, if its own stack does not tell it. */
export function placed(error: unknown, place: string): unknown {
  if (error instanceof Error && inPlace(error) === '') places.set(error, place)
  return error
}

/** Errors show the lab's lines from here on. */
export function showPlaces(): void {
  Error.stackTraceLimit = CALLS_MAX
}

/** Anything but chronik itself and packages; the built-in suites are labs too. */
function isLab(file: string): boolean {
  const own = (...folders: string[]): boolean => file.startsWith(`${join(packageRoot(), ...folders)}/`)
  if (own('dist', 'labs')) return true
  return !own('dist') && !own('src') && !file.includes('/node_modules/')
}
