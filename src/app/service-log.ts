import {statSync} from 'node:fs'
import {stripVTControlCharacters} from 'node:util'
import {readFileEnd} from '../base/io/node/file-end.ts'
import {oneLine} from '../base/one-line.ts'

const TAIL_BYTES = 1 << 20
const LAST_LINES = 3
const LINE_MAX = 300
/** The parts of a stack trace, or of a printed error object, around its message. */
const AROUND_A_MESSAGE =
  /^\s+(at |from |File "|\/|\w+: |\[cause\]: undefined)|^\s*(\.\.\. \d+ |throw |raise |npm (ERR!|error))|^[\s^~{}[\],*]*$|^Node\.js v|^goroutine |^created by |^[\w./*()-]+\(.*\)$/
/** The message of an exception or a panic. */
const THROWN = /\b([A-Z]\w*)?(Error|Exception)( \[\w+\])?(: |\)?$)|^(panic|fatal error): |panicked at|`Err` value/
const LOGGED_ERROR =
  /(?<![\w.])(err(or)?|fatal|critical|severe|failed|cannot|could not|unable to)\b(?![.\w]|"?[=:] ?(0|null|none|false|<nil>)(\W|$))/i
const MESSAGE_FIELDS = ['level', 'message', 'msg', 'event', 'error', 'err', 'exception']

export function logSize(log: string): number {
  return statSync(log, {throwIfNoEntry: false})?.size ?? 0
}

/** The lines after byte `from` that best explain an exit: the last errors and the last line, or else the last few. */
export function excerptOf(log: string, from = 0): string[] {
  const lines = messagesIn(log, from)
  const errors = [THROWN, LOGGED_ERROR].map(pattern => lines.findLastIndex(line => pattern.test(line)))
  const last = errors.some(at => at >= 0) ? 1 : LAST_LINES
  return lines.filter((_, at) => errors.includes(at) || at >= lines.length - last).map(shown)
}

/** The last error after byte `from`. */
export function lastErrorIn(log: string, from: number): string | undefined {
  const line = messagesIn(log, from).findLast(one => THROWN.test(one) || LOGGED_ERROR.test(one))
  return line && shown(line)
}

function messagesIn(log: string, from: number): string[] {
  return stripVTControlCharacters(tailOf(log, from))
    .split(/[\r\n]+/)
    .map(line => messageOfJson(line).slice(0, 10 * LINE_MAX))
    .filter(line => !AROUND_A_MESSAGE.test(line))
}

/** In a structured log, the message may follow many other fields. */
function messageOfJson(line: string): string {
  if (!line.startsWith('{"')) return line
  try {
    const entry = JSON.parse(line)
    const parts = MESSAGE_FIELDS.map(name => entry[name]?.message ?? entry[name]).filter(
      part => typeof part === 'string',
    )
    return parts.length > 1 ? parts.join(': ') : line
  } catch {
    return line
  }
}

function shown(line: string): string {
  return oneLine(line.trim()).slice(0, LINE_MAX)
}

function tailOf(log: string, from: number): string {
  try {
    return readFileEnd(log, TAIL_BYTES, from).bytes.toString()
  } catch {
    return ''
  }
}
