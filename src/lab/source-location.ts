import {readFileSync} from 'node:fs'
import {basename, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {messageOf} from '../base/errors.ts'
import {packageRoot} from '../base/package-root.ts'
import {withSourceLines} from '../base/source-lines.ts'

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
  for (const [frame, name] of `${stack}`.matchAll(CALL)) {
    if (!isLab(pathOf(name))) continue
    // Built-in suites are bundled.
    const [[, file, line]] = withSourceLines(frame).matchAll(CALL)
    return {file: pathOf(file), line: Number(line)}
  }
  return undefined
}

function pathOf(name: string): string {
  return name.startsWith('file:') ? fileURLToPath(name) : name
}

/** A statement that only awaits a call, alone or among others: what comes before the method's name. */
const ONLY_AWAITS = /^\s*(?:(?:if|for|while) ?\(.*\)|else)?\s*(?:await|void)?\s*(?:Promise\.\w+\(\s*\[.*)?[\w.]*$/s
/** A line that the next one continues. */
const CONTINUED = /[=(,[?:+&|>]\s*$/

/**
 * Does the lab's source discard the result of `load.acknowledged`, in the call that made this error? A number cannot
 * show where it came from. True if the source cannot be read.
 */
export function isResultDiscarded(call: Error): boolean {
  const place = callOfLab(call)
  try {
    if (!place) return true
    const lines = readFileSync(place.file, 'utf8').split('\n').slice(0, place.line)
    const code = lines.map(line => line.replace(/(^|\s)\/\/.*/, ''))
    let statement = (code.pop() ?? '').split('acknowledged(')[0]
    while (CONTINUED.test(code.at(-1) ?? '')) statement = `${code.pop()}\n${statement}`
    return ONLY_AWAITS.test(statement.replace(/^.*(?:;|(?:=>|\)|else|try) ?\{)/s, ''))
  } catch {
    return true
  }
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
