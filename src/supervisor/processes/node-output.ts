// Selects the lines of a node's output that explain why its process ended.
import {closeSync, copyFileSync, existsSync, fstatSync, mkdirSync, openSync, readSync} from 'node:fs'
import {join} from 'node:path'
import {stripVTControlCharacters} from 'node:util'
import type {NodeId} from '../../base/ids.ts'
import {oneLine} from '../../base/one-line.ts'
import type {OutputExcerpt} from '../../contracts/supervisor-protocol.ts'

/** Go prints the stack of every goroutine after the error. */
const READ_BYTES = 4 * 1024 * 1024
const LINE_MAX = 300
const LAST_LINES = 8
/** An error that is followed by more lines than this, apart from stack frames, is one that the process survived. */
const RECENT_LINES = 60
/** A stack frame of Java, JavaScript or Rust. */
const FRAME = /^\s+(at |\.\.\. \d+ (more|common frames)|\d+: )/
export const EXCEPTION =
  /^(Exception in thread ".*" |Uncaught |Unhandled exception\. )?[\w.$]*(Exception|Error)( \[\w+\])?(:|$)/
export const FATAL_LEVEL =
  /\b(FATAL|FTL|PANIC|CRITICAL)\b|level"?[=:] ?"?(fatal|panic)|^(fatal|Fatal)\b| C \| |^F\d{4} /
const LOGGED_ERROR = /\b(ERROR|ERR|SEVERE)\b|\[error\]|level"?[=:] ?"?error|^(error|Error)\b| E \| |^E\d{4} /

export interface Line {
  at: number
  text: string
}

interface ErrorFormat {
  begins: RegExp
  /** Nothing but a stack dump can follow it, so it need not be recent. */
  isFinal?: true
  /** The first occurrence causes the later ones. By default, the last one counts. */
  isFirstCause?: true
  /** The lines to quote, given those from the match to the end. Default: the match. */
  quote?(lines: Line[]): Line[]
}

/** In order of precedence. */
const FORMATS: readonly ErrorFormat[] = [
  // Go
  {begins: /^(panic|fatal error): /, isFinal: true, isFirstCause: true},
  // Rust. Since 1.73, the message follows the location.
  {begins: /\bpanicked at /, isFirstCause: true, quote: lines => lines.slice(0, lines[0].text.endsWith(':') ? 2 : 1)},
  // Python
  {
    begins: /^Traceback \(most recent call last\):/,
    quote: ([, ...rest]) => rest.filter(({text}) => /^\S/.test(text)).slice(0, 1),
  },
  // Erlang
  {begins: /^BOOT FAILED/, quote: lines => lines.filter(({text}) => /\w/.test(text)).slice(0, 3)},
  {begins: /^(Kernel pid terminated|(Runtime|init) terminating )|\bexception (error|exit|throw): /, isFirstCause: true},
  // C and C++
  {begins: /^terminate called /, quote: lines => lines.slice(0, 2)},
  {begins: /Assertion .*failed|^==\d+==ERROR: |^# +SIG[A-Z]+ \(0x|^Segmentation fault/},
  {begins: FATAL_LEVEL, quote: withCause},
  // Java, JavaScript and .NET
  {begins: EXCEPTION, quote: withCause},
  {begins: LOGGED_ERROR},
]

/** An error, with the exception that follows it and that exception's innermost cause. */
function withCause([first, ...rest]: Line[]): Line[] {
  const exception = rest.slice(0, 1).filter(({text}) => EXCEPTION.test(text))
  return [first, ...exception, ...rest.filter(({text}) => /^\s*(Caused by|\[cause\]): /.test(text)).slice(-1)]
}

/** The error in what a process printed from byte `from` of its log, or else its last lines. */
export function errorExcerpt(logFile: string, from: number): OutputExcerpt {
  const lines = linesOf(logFile, from, READ_BYTES)
  const error = errorIn(lines)
  const quoted = error ?? lines.slice(-LAST_LINES)
  return {
    isError: error !== undefined,
    at: quoted[0]?.at ?? from,
    lines: quoted.map(({text}) => oneLine(text.trim().slice(0, LINE_MAX))),
  }
}

function errorIn(all: Line[]): Line[] | undefined {
  for (const {begins, isFinal, isFirstCause, quote} of FORMATS) {
    const lines = isFinal ? all : all.slice(-RECENT_LINES)
    const matches = ({text}: Line): boolean => begins.test(text)
    const index = isFirstCause ? lines.findIndex(matches) : lines.findLastIndex(matches)
    const quoted = index < 0 ? [] : (quote?.(lines.slice(index)) ?? [lines[index]])
    if (quoted.length > 0) return quoted
  }
  return undefined
}

export function outputLines(logFile: string, from: number): string[] {
  return linesOf(logFile, from, READ_BYTES).map(({text}) => text)
}

export function lastLine(logFile: string, from: number): string | undefined {
  return linesOf(logFile, from, 16_384).at(-1)?.text
}

/** The end of a log, without colours, empty lines and stack frames. */
function linesOf(logFile: string, from: number, bytesMax: number): Line[] {
  return linesWithFrames(logFile, from, bytesMax).filter(({text}) => !FRAME.test(text))
}

export function linesWithFrames(logFile: string, from: number, bytesMax = READ_BYTES): Line[] {
  const {start, bytes} = readEnd(logFile, from, bytesMax)
  const lines: Line[] = []
  for (let at = 0; at < bytes.length; ) {
    const newline = bytes.indexOf('\n', at)
    const end = newline < 0 ? bytes.length : newline
    const text = stripVTControlCharacters(bytes.toString('utf8', at, Math.min(end, at + 4 * LINE_MAX))).trimEnd()
    if (text !== '') lines.push({at: start + at, text})
    at = end + 1
  }
  return lines
}

function readEnd(logFile: string, from: number, bytesMax: number): {start: number; bytes: Buffer} {
  let fd: number | undefined
  try {
    fd = openSync(logFile, 'r')
    const {size} = fstatSync(fd)
    const start = Math.max(from, size - bytesMax)
    const bytes = Buffer.alloc(size - start)
    return {start, bytes: bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, start))}
  } catch {
    // The log has been removed or truncated.
    return {start: from, bytes: Buffer.alloc(0)}
  } finally {
    if (fd !== undefined) closeSync(fd)
  }
}

/** Where the log of a temporary cluster's node is kept. */
export function keptLog(logDir: string, node: NodeId): string {
  return join(logDir, `n${node}.log`)
}

export function keepLogs(logDir: string, nodes: ReadonlyArray<{id: NodeId; logFile: string}>): void {
  mkdirSync(logDir, {recursive: true, mode: 0o700})
  for (const {id, logFile} of nodes) if (existsSync(logFile)) copyFileSync(logFile, keptLog(logDir, id))
}
