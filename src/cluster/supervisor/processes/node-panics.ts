// Finds a panic, a fatal error or an unexpected exception in the output of a node, which may still be running.
import {oneLine} from '../../../base/one-line.ts'
import {EXCEPTION, type Explanation, FATAL_LEVEL, goPanicLine, tracebackFrom} from '../../../base/program-output.ts'
import {knownSecrets} from '../../../base/redaction/known-secrets.ts'
import {linesWithFrames, textsOf} from './node-output.ts'

const MESSAGE_MAX = 300
/** How far a stack trace is followed. */
const TRACE_LINES = 200

export interface Panic {
  /** The position of its first line in the log. */
  at: number
  message: string
  /** `raft.go:937`. Absent if the message has it, or the output has none. */
  location?: string
}

type Found = Omit<Panic, 'at'>

interface PanicFormat {
  begins: RegExp
  /** Gets the lines from the match on. Undefined: it is harmless, or is no such error after all. */
  read(lines: string[]): Found | undefined
}

/** What a healthy node throws when a peer or a client is gone, or when it does not lead. */
const EXPECTED =
  /connect|socket|time[d ]?out|broken ?pipe|closed ?channel|channel ?closed|unreachable|unavailable|not ?(the )?leader|interrupt|cancel|abort|fetch failed|\bEOF(Error|Exception)|IncompleteRead|\bEPIPE\b/i
/** A mistake in the code, whatever its message mentions. */
const PROGRAMMING_ERROR =
  /\b(NullPointer|\w*IndexOutOfBounds|ClassCast|ConcurrentModification|Assertion|OutOfMemory|StackOverflow|Attribute|Key|Index|Name|Reference|Range)(Exception|Error)\b|\bTypeError: (?!fetch failed|terminated)/
const STACK_FRAME = /^\s+at (?:.*\()?([^()]+?:\d+)(?::\d+)?\)?(?: ~?\[.*\]| \{)?$/
const RUNTIME_FRAME = /^\s+at (java|jdk|sun)\.|\bnode:/
const CAUSE = /^\s*(Caused by|\[cause\]): /

/** In order of precedence. */
const FORMATS: readonly PanicFormat[] = [
  {begins: /^(panic|fatal error): |\bhttp2?: panic serving /, read: goPanic},
  // Rust. Since 1.73, the message follows the location.
  {
    begins: /\bpanicked at /,
    read: ([first, next = '']) => ({message: first.endsWith(':') ? `${first} ${next}` : first}),
  },
  // C and C++
  {begins: /\bAssertion .*failed|^==\d+==ERROR: |^Segmentation fault/, read: ([message]) => ({message})},
  {begins: /^terminate called /, read: ([first, what = '']) => ({message: `${first} ${what.trim()}`})},
  {begins: /^Traceback \(most recent call last\):/, read: pythonException},
  {begins: new RegExp(`^Exception in thread |${EXCEPTION.source}`), read: thrownException},
  {begins: FATAL_LEVEL, read: ([message]) => ({message})},
]

/** The first one from byte `from` of a log, because it causes the later ones. */
export function panicIn(logFile: string, from: number): Panic | undefined {
  const lines = linesWithFrames(logFile, from)
  for (const {begins, read} of FORMATS)
    for (const [index, {at, text}] of lines.entries()) {
      const found = begins.test(text) ? read(textsOf(lines.slice(index, index + TRACE_LINES))) : undefined
      if (found) return {at, message: quoted(found.message), ...(found.location && {location: quoted(found.location)})}
    }
  return undefined
}

/** The place of the panic or exception with which a traceback begins. */
export function panicLocationIn(traceback: readonly string[]): string | undefined {
  for (const {begins, read} of FORMATS) {
    const index = traceback.findIndex(text => begins.test(text))
    const location = index < 0 ? undefined : read(traceback.slice(index))?.location
    if (location) return location
  }
  return undefined
}

/** The first panic of a node that is still running. */
export function explainPanic(logFile: string, name: string): Explanation | undefined {
  const panic = panicIn(logFile, 0)
  if (!panic) return undefined
  const traceback = tracebackFrom(textsOf(linesWithFrames(logFile, panic.at).slice(0, TRACE_LINES)))
  return {output: [`${name}: ${describePanic(panic)}`], error: panic.message, ...(traceback && {traceback})}
}

export function describePanic({message, location}: Found): string {
  return location ? `${message} (${location})` : message
}

/** Text of a node or a client, on one line. It is cut between words, because half a secret would not be redacted. */
export function quoted(text: string): string {
  const line = oneLine(knownSecrets.redactQuote(text.trim()))
  if (line.length <= MESSAGE_MAX) return line
  return `${line.slice(0, line.lastIndexOf(' ', MESSAGE_MAX) + 1)}…`
}

/** Each frame is a function, and its file on the next line. Those above the last `panic(` handle the panic. */
function goPanic(lines: string[]): Found {
  const rest = lines.slice(1)
  const frames = rest.flatMap((text, at) => {
    const location = /^\t(\S+\.go:\d+)/.exec(text)?.[1]
    return location ? {name: rest[at - 1] ?? '', location} : []
  })
  const below = frames.slice(frames.findIndex(({name}) => name.startsWith('panic(')) + 1)
  const isOwn = ({name}: {name: string}): boolean => !/^(runtime[./]|internal\/|log\.|go\.uber\.org\/zap)/.test(name)
  return {message: goPanicLine(lines), location: below.find(isOwn)?.location}
}

function pythonException([, ...rest]: string[]): Found | undefined {
  const end = rest.findIndex(text => /^\S/.test(text))
  if (end < 0 || isExpected(rest[end])) return undefined
  const frame = rest.slice(0, end).findLast(text => /^\s+File "/.test(text))
  const [, file, line] = /File "(.*)", line (\d+)/.exec(frame ?? '') ?? []
  return {message: rest[end], location: file && `${file}:${line}`}
}

/** Java and JavaScript. A JVM program logs many exceptions of its own that it has handled. */
function thrownException([first, ...rest]: string[]): Found | undefined {
  const end = rest.findIndex(text => /^\S/.test(text) && !CAUSE.test(text))
  const trace = [first, ...(end < 0 ? rest : rest.slice(0, end))]
  const innermost = Math.max(
    0,
    trace.findLastIndex(text => CAUSE.test(text)),
  )
  const message = innermost > 0 ? `${first}; ${trace[innermost].trim()}` : first
  const frames = trace.slice(innermost).filter(text => STACK_FRAME.test(text))
  const isUncaught = /^(Exception in thread|Uncaught|Unhandled)/.test(first)
  const isHandled = !isUncaught && /^\w+\.[\w.$]+/.test(first) && !/\bjava\.(lang|util)\.[A-Z]/.test(message)
  if (isHandled || isExpected(message) || (frames.length === 0 && !isUncaught)) return undefined
  const frame = frames.find(text => !RUNTIME_FRAME.test(text)) ?? frames[0]
  return {message, location: STACK_FRAME.exec(frame ?? '')?.[1]}
}

function isExpected(message: string): boolean {
  const withoutThread = message.replace(/^Exception in thread ".*?" /, '')
  return (
    (EXPECTED.test(withoutThread) || /\bE(CONN|HOST|NET)[A-Z]+\b/.test(message)) && !PROGRAMMING_ERROR.test(message)
  )
}
