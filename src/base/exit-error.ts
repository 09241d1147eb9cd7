import {loggedMessage} from './log-line.ts'

/** Long lines of a node's output are cut, at a place that depends on their numbers. This is well before it. */
const ERROR_CHARACTERS = 150

/** What a program has printed as it exited, without times, paths and numbers. */
export function exitErrorKind(lines: readonly string[]): string {
  // A structured line may be cut within the field that has the error, which then lacks its closing quote.
  return lines
    .map(line => loggedMessage(line.replace(/…$/, '"')))
    .join(' ')
    .replace(/(?<![\w.])\/[^\s"':,]+/g, '*')
    .replace(/\b(0x)?[\da-f]*\d[\da-f]*\b|\d+/g, '*')
    .slice(0, ERROR_CHARACTERS)
}
