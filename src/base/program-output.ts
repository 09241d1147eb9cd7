// Finds a program's own error message and traceback in the program's output.
import {stripVTControlCharacters} from 'node:util'
import {isStructured, loggedMessage, loggedStack} from './log-line.ts'
import {oneLine} from './one-line.ts'
import {knownSecrets} from './redaction/known-secrets.ts'
import {areFrames, GOROUTINE} from './stack-frames.ts'

/** Only this much of a line is read. */
export const LINE_READ_MAX = 4_000
const LINE_SHOWN_MAX = 300
const LAST_LINES = 8
const TRACEBACK_LINES = 60
/** An error that is followed by more lines than this, apart from stack frames, is one that the process survived. */
const RECENT_LINES = 60
/** How many lines a message may have before its frames begin. */
const MESSAGE_LINES = 12

export const EXCEPTION =
  /^(Exception in thread ".*" |Uncaught |Unhandled exception\. )?[\w.$]*(Exception|Error)( \[\w+\])?(:|$)/
export const FATAL_LEVEL =
  /\b(FATAL|FTL|PANIC|CRITICAL)\b|level"?[=:] ?"?(fatal|panic)|^(fatal|Fatal)\b| C \| |^F\d{4} /
const LOGGED_ERROR = /\b(ERROR|ERR|SEVERE)\b|\[error\]|level"?[=:] ?"?error|^(error|Error)\b| E \| |^E\d{4} /
/** Node.js prints an error without a stack in brackets. */
const BRACKETED_ERROR = /^\[(\w*Error\b.*)\]( \{)?$/
const LOGGED_BY_ERLANG = /^\d{4}-\d\d-\d\d \S+ \[\w+\] <[\d.]+>/
const CAUSE = /^\s*(Caused by|\[cause\]): /
const PYTHON_TRACEBACK = /^Traceback \(most recent call last\):/
const PYTHON_CHAIN = /^(During handling of the above exception|The above exception was the direct cause)/

/** What a program has printed about its failure. The text has no secrets, and is safe for a terminal. */
export interface Explanation {
  /** A few lines, without stack frames. */
  output: string[]
  /** The program's own error message, on one line. */
  error?: string
  /** The whole traceback or panic, if the error has frames. The middle of a long traceback is left out. */
  traceback?: string[]
}

export interface Excerpt extends Explanation {
  /** True if `output` holds an error. Otherwise `output` holds the program's last lines. */
  isError: boolean
  /** The index of the excerpt's first line. */
  index: number
}

interface Output {
  lines: readonly string[]
  isFrame: readonly boolean[]
}

/** An error, by the indexes of its lines. */
interface Found {
  /** The lines that say what went wrong. */
  quoted: number[]
  message: string
  /** The range of all lines of the error, including the frames. `to` is exclusive. */
  from: number
  to: number
}

interface ErrorFormat {
  begins: RegExp
  /** The error ends the process, and only a stack dump follows. So the error counts however many lines follow it. */
  isFinal?: true
  /** The first such error causes the later errors, so the first one counts. By default, the last error counts. */
  isFirstCause?: true
  /** Reads the error whose line `at` matches `begins`. Returns undefined if the error is cut short. */
  read(output: Output, at: number): Found | undefined
}

/** In order of precedence. */
const FORMATS: readonly ErrorFormat[] = [
  {begins: /^(panic|fatal error): /, isFinal: true, isFirstCause: true, read: goPanic},
  {begins: /\bpanicked at /, isFirstCause: true, read: rustPanic},
  {begins: PYTHON_TRACEBACK, read: pythonException},
  // Erlang
  {begins: /^BOOT FAILED/, read: erlangBootFailure},
  {
    begins: /^(Kernel pid terminated|(Runtime|init) terminating )|\bexception (error|exit|throw): /,
    isFirstCause: true,
    read: linesWithWords(1),
  },
  // C and C++
  {begins: /^terminate called /, read: linesWithWords(2)},
  {begins: /Assertion .*failed|^==\d+==ERROR: |^# +SIG[A-Z]+ \(0x|^Segmentation fault/, read: linesWithWords(1)},
  {begins: FATAL_LEVEL, read: loggedError},
  // Java, JavaScript and .NET
  {begins: new RegExp(`${EXCEPTION.source}|${BRACKETED_ERROR.source}`), read: thrownException},
  {begins: LOGGED_ERROR, read: loggedError},
]

/** Splits output into lines without colours and without empty lines, as the other functions expect. */
export function linesOf(text: string): string[] {
  const lines = text.split('\n').map(line => stripVTControlCharacters(line.slice(0, LINE_READ_MAX)).trimEnd())
  return lines.filter(line => line !== '')
}

/**
 * Explains the failure of a command, all of whose last lines matter. `hasExited` says that the command has failed by
 * itself. Its last line is then its error message, unless the output has a recognised error.
 */
export function explainCommand(text: string, {hasExited = true} = {}): Explanation {
  const output = outputOf(linesOf(text))
  const found = errorIn(output)
  const quoted = found?.quoted ?? []
  const others = messagesIn(output).filter(at => !found || at < found.from || at >= found.to)
  const last = [...others, ...quoted].sort((a, b) => a - b).slice(-LAST_LINES)
  const displaced = quoted.filter(at => !last.includes(at))
  const shown = displaced.length === 0 ? last : [...quoted, ...others.slice(quoted.length - LAST_LINES)]
  return explanationOf(output, shown, found, hasExited)
}

/**
 * Explains the failure of a server, by its error or else by its last lines. A server's other lines are only its log.
 */
export function explainServer(lines: readonly string[], {hasExited = true} = {}): Excerpt {
  const output = outputOf(lines)
  const found = errorIn(output)
  const shown = found?.quoted ?? messagesIn(output).slice(-LAST_LINES)
  return {...explanationOf(output, shown, found, hasExited), isError: found !== undefined, index: shown[0] ?? 0}
}

/** The traceback of the error in the first line. */
export function tracebackFrom(lines: readonly string[]): string[] | undefined {
  const output = outputOf(lines)
  const read = FORMATS.find(({begins}) => begins.test(lines[0] ?? ''))?.read ?? goPanic
  const found = lines.length > 0 ? read(output, 0) : undefined
  return found && tracebackOf(output, found)
}

/**
 * The first line of a panic. Go prints `panic: ` and its message in two writes, so the log lines of other goroutines
 * can come between them.
 */
export function goPanicLine([first, ...rest]: readonly string[]): string {
  const [, prefix, text = ''] = /^(panic: |fatal error: )(.*)/.exec(first) ?? []
  const next = isStructured(text) ? rest.find(line => !isStructured(line)) : undefined
  return next && !GOROUTINE.test(next) ? `${prefix}${next}` : first
}

/** A sentence about a command, followed by the last two lines of its `output`. */
export function withLastLines(sentence: string, output: readonly string[]): string {
  return [sentence, ...output.slice(-2)].reduce((text, line) => `${text.replace(/:$/, '')}: ${line}`)
}

/** A line of a program. It is cut between words, because half a secret would not be redacted later. */
export function shownLine(text: string): string {
  const line = oneLine(knownSecrets.redactQuote(text).replaceAll('\t', '    '))
  if (line.length <= LINE_SHOWN_MAX) return line
  const start = line.slice(0, LINE_SHOWN_MAX)
  return `${start.slice(0, start.lastIndexOf(' ') + 1) || start}…`
}

function outputOf(lines: readonly string[]): Output {
  return {lines, isFrame: areFrames(lines)}
}

function messagesIn({isFrame}: Output): number[] {
  return isFrame.flatMap((is, at) => (is ? [] : at))
}

function errorIn(output: Output): Found | undefined {
  const messages = messagesIn(output)
  for (const {begins, isFinal, isFirstCause, read} of FORMATS) {
    const candidates = isFinal ? messages : messages.slice(-RECENT_LINES)
    const matches = (at: number): boolean => begins.test(output.lines[at])
    const at = isFirstCause ? candidates.find(matches) : candidates.findLast(matches)
    const found = at === undefined ? undefined : read(output, at)
    if (found) return found
  }
  return undefined
}

function explanationOf(output: Output, shown: number[], found: Found | undefined, hasExited: boolean): Explanation {
  const lines = shown.map(at => output.lines[at].trim())
  const last = hasExited ? lines.findLast(line => /\w/.test(line)) : undefined
  const error = found?.message ?? (last && loggedMessage(last))
  const traceback = found && tracebackOf(output, found)
  return {output: lines.map(shownLine), ...(error && {error: shownLine(error.trim())}), ...(traceback && {traceback})}
}

function tracebackOf({lines, isFrame}: Output, {from, to, message}: Found): string[] | undefined {
  const logged = loggedStack(lines[from])
  if (logged.length === 0 && !isFrame.slice(from, to).includes(true)) return undefined
  const all = logged.length > 0 ? [message, ...logged] : lines.slice(from, to)
  if (all.length <= TRACEBACK_LINES) return all.map(shownLine)
  const [start, end] = [all.slice(0, TRACEBACK_LINES / 2), all.slice(1 - TRACEBACK_LINES / 2)]
  return [...start, `[${all.length - start.length - end.length} lines are left out]`, ...end].map(shownLine)
}

/** The first index from `from` on that does not match. */
function endOf({lines}: Output, from: number, matches: (at: number) => boolean): number {
  let at = from
  while (at < lines.length && matches(at)) at++
  return at
}

/** Where the frames of the message in this line begin. Without frames: the next line. */
function framesAfter({isFrame}: Output, at: number): number {
  return at + 1 + Math.max(0, isFrame.slice(at + 1, at + 1 + MESSAGE_LINES).indexOf(true))
}

function linesWithWords(count: number): ErrorFormat['read'] {
  return ({lines}, from) => {
    const next = lines.slice(from, from + MESSAGE_LINES).flatMap((line, at) => (/\w/.test(line) ? from + at : []))
    return errorOfLines(lines, next.slice(0, count))
  }
}

/** RabbitMQ prints the message and also logs it. The lines of the two copies can be interleaved. */
function erlangBootFailure({lines}: Output, from: number): Found {
  const isPrinted = (line: string): boolean => /\w/.test(line) && !LOGGED_BY_ERLANG.test(line)
  const printed = lines.slice(from, from + TRACEBACK_LINES).flatMap((line, at) => (isPrinted(line) ? from + at : []))
  return errorOfLines(lines, printed.slice(0, 3))
}

function errorOfLines(lines: readonly string[], quoted: number[]): Found {
  return {quoted, message: quoted.map(at => lines[at].trim()).join(' '), from: quoted[0], to: Math.max(...quoted) + 1}
}

/** The first goroutine is the one that has panicked. */
function goPanic(output: Output, from: number): Found {
  const {lines, isFrame} = output
  let goroutines = 0
  const to = endOf(output, framesAfter(output, from), at => isFrame[at] && !(GOROUTINE.test(lines[at]) && goroutines++))
  return {quoted: [from], message: goPanicLine(lines.slice(from)).replace(/ \[recovered.*\]$/, ''), from, to}
}

/** Since 1.73, the message follows the location. */
function rustPanic(output: Output, from: number): Found {
  const {lines, isFrame} = output
  const ownEnd = Math.min(lines.length, from + (lines[from].endsWith(':') ? 2 : 1))
  const messageEnd = endOf(output, ownEnd, at => /^\s+(left|right): /.test(lines[at]))
  const quoted = Array.from({length: messageEnd - from}, (_, at) => from + at)
  const message = quoted.map(at => lines[at].trim()).join(' ')
  const to = endOf(output, messageEnd, at => isFrame[at])
  return {quoted, message: message.slice(message.indexOf('panicked at ')), from, to}
}

/** Reads a Python exception. The tracebacks of the exception's causes precede its own traceback. */
function pythonException(output: Output, last: number): Found | undefined {
  const {lines} = output
  const at = endOf(output, last + 1, at => /^\s/.test(lines[at]))
  if (at === lines.length) return undefined
  let from = last
  for (let before = last - 1; before >= 0 && PYTHON_CHAIN.test(lines[from - 1]); before--)
    if (PYTHON_TRACEBACK.test(lines[before])) from = before
  return {quoted: [at], message: lines[at], from, to: at + 1}
}

/**
 * Reads an exception with its innermost cause. Node.js prints the source line before the exception, and prints the
 * exception's properties and the version of Node.js after it.
 */
function thrownException(output: Output, at: number): Found {
  const {lines} = output
  const to = endOf(output, framesAfter(output, at), one => /^(\s|Caused by:|\}$|Node\.js v\d)/.test(lines[one]))
  const isOfNode = /^\s*\^+$/.test(lines[at - 1] ?? '') || lines[to - 1].startsWith('Node.js v')
  const place = [at - 3, at - 2, at - 1].find(one => /^\S.*:\d+$/.test(lines[one] ?? ''))
  const from = isOfNode ? (place ?? at) : at
  const head = lines[at].replace(/^Exception in thread ".*?" /, '').replace(BRACKETED_ERROR, '$1')
  const isContinued = head.endsWith(':') && at + 1 < to && !output.isFrame[at + 1]
  const first = isContinued ? `${head} ${lines[at + 1].trim()}` : head
  const cause = innermostCause(output, at, to)
  if (cause === undefined) return {quoted: [at], message: first, from, to}
  const root = lines[cause].replace(CAUSE, '').replace(/^\s+(\d+: )?/, '')
  return {quoted: [at, cause], message: first.includes(root) ? first : `${first}; caused by ${root}`, from, to}
}

/** Rust's anyhow lists all causes below one heading. */
function innermostCause({lines, isFrame}: Output, from: number, to: number): number | undefined {
  const isListed = lines[from + 1] === 'Caused by:'
  for (let at = to - 1; at > from; at--) if (isListed ? !isFrame[at] : CAUSE.test(lines[at])) return at
  return undefined
}

/** Reads a logged error, together with the exception on the next line if there is one. */
function loggedError(output: Output, from: number): Found {
  const message = loggedMessage(output.lines[from])
  if (!EXCEPTION.test(output.lines[from + 1] ?? ''))
    return {quoted: [from], message, from, to: endOf(output, from + 1, at => output.isFrame[at])}
  const thrown = thrownException(output, from + 1)
  return {quoted: [from, ...thrown.quoted], message: `${message}: ${thrown.message}`, from, to: thrown.to}
}
