import type {LogLine} from '../base/contracts/node-state.ts'
import {type Encoding, encodingOf} from '../base/saved-text.ts'

export interface Line extends LogLine {
  /** The program's own text, without leading timestamps and container names. */
  text: string
}

/** How much of a line is read: all patterns match near its beginning. */
const LINE_BYTES = 4_096
/** A line of JSON has to be read completely. Docker splits output into chunks of 16 KiB. */
const JSON_BYTES = 256 * 1_024

/** Terminal escape sequences: colours, cursor movements and titles. */
const ESCAPE_SEQUENCES = /\u001b(?:\[[0-?]*[ -/]*[@-~]|\][^\u0007\u001b]*(?:\u0007|\u001b\\)?|[@-Z\\-_])/g
/** `node1-1  | `, when a time, a bracket or a line of JSON follows. */
const CONTAINER = /^([\w.-]{1,100}) *\| (?=\s*(?:\d{4}-\d\d-\d\d|\[|\{))/
/** `server.exe : `: Windows PowerShell puts the program's name in front of the first line of its standard error. */
const PROGRAM = /^[^\s:]{1,100} : (?=\s*\[?\d{4}-\d\d-\d\d)/
/**
 * `2026-11-23T21:12:12.286253Z`, or `[2026-11-23 21:12:12,286]` as Kafka writes it. A container runtime may add `stdout
 * F` to its own.
 */
const TIME =
  /^\s*\[?(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d{1,9}))?(Z|[+-]\d\d:?\d\d)?\]?(?=\s|$)(?: std(?:out|err) [FP](?= ))? ?/

/**
 * The lines of a saved log, with their positions. Undoes what shells and container runtimes add to a program's output:
 * other encodings, CR LF, JSON wrapping, colours, and leading names and timestamps.
 */
export function* logLines(log: Uint8Array, encoding = encodingOf(log)): Generator<Line> {
  for (const {at, bytes, text} of savedLines(log, encoding)) yield {at, bytes, ...programText(text)}
}

/**
 * The lines as saved, without terminal escape sequences. A program may log any bytes, and a crash may cut a character,
 * so invalid bytes become U+FFFD and the other lines stay readable.
 */
function* savedLines(log: Uint8Array, encoding: Encoding): Generator<Line> {
  const bytes = Buffer.from(log.buffer, log.byteOffset, log.byteLength)
  const decoder = new TextDecoder(encoding)
  for (let at = 0; at < bytes.length; ) {
    const {end, next} = endOfLine(bytes, at, encoding)
    const read = (most: number): string => decoder.decode(bytes.subarray(at, Math.min(end, at + most)))
    let text = read(LINE_BYTES)
    if (end - at > LINE_BYTES && text.includes('{"')) text = read(JSON_BYTES)
    text = text.replace(/\r$/, '')
    yield {at, bytes: end - at, text: text.includes('\u001b') ? text.replace(ESCAPE_SEQUENCES, '') : text}
    at = next
  }
}

/**
 * The containers with lines in this log: `docker compose logs` puts the name in front of each line, and saves several
 * nodes in one file.
 */
export function containersIn(log: Uint8Array): string[] {
  const found = new Set<string>()
  for (const {text} of savedLines(log, encodingOf(log))) {
    const container = CONTAINER.exec(text)?.[1]
    if (container !== undefined) found.add(container)
  }
  return [...found]
}

function endOfLine(bytes: Buffer, at: number, encoding: Encoding): {end: number; next: number} {
  if (encoding === 'utf-8') {
    const newline = bytes.indexOf(10, at)
    return newline < 0 ? {end: bytes.length, next: bytes.length} : {end: newline, next: newline + 1}
  }
  for (let i = at; i + 1 < bytes.length; i += 2) if (isNewline(bytes, i, encoding)) return {end: i, next: i + 2}
  return {end: bytes.length, next: bytes.length}
}

function isNewline(bytes: Buffer, at: number, encoding: Encoding): boolean {
  return encoding === 'utf-16le' ? bytes[at] === 10 && bytes[at + 1] === 0 : bytes[at] === 0 && bytes[at + 1] === 10
}

/** The text of a line, without prefixes or JSON wrapping. */
export function programText(saved: string): Pick<Line, 'text' | 'wallMs'> {
  const outer = withoutTimes(saved.replace(CONTAINER, '').replace(PROGRAM, ''))
  const json = outer.text.startsWith('{') ? messageIn(outer.text) : undefined
  const inner = json ? withoutTimes(json.text.replace(ESCAPE_SEQUENCES, '').replace(/\r?\n$/, '')) : outer
  const wallMs = outer.wallMs ?? json?.wallMs ?? inner.wallMs
  return {text: inner.text, wallMs}
}

/**
 * The first timestamp with a time zone counts. One without is read as UTC, so only the intervals between such lines are
 * right.
 */
function withoutTimes(line: string): {text: string; wallMs?: number} {
  let text = line
  let zoned: number | undefined
  let unzoned: number | undefined
  for (let time = TIME.exec(text); time; time = TIME.exec(text)) {
    const [whole, day, clock, fraction = '0', zone] = time
    const ms = Date.parse(`${day}T${clock}.${fraction.slice(0, 3).padEnd(3, '0')}${zone ?? 'Z'}`)
    if (Number.isNaN(ms)) break
    if (zone) zoned ??= ms
    else unzoned ??= ms
    text = text.slice(whole.length)
  }
  const wallMs = zoned ?? unzoned
  return {text, wallMs}
}

/** A line of JSON: Docker's field is `log`, the others are those of programs that log JSON. */
export function messageIn(text: string): {text: string; wallMs?: number} | undefined {
  let found: Record<string, unknown>
  try {
    found = JSON.parse(text) as Record<string, unknown>
  } catch {
    return undefined
  }
  const fields = found.fields as {message?: unknown} | undefined
  const message = [found.log, found.message, found.msg, found.MESSAGE, fields?.message].find(m => typeof m === 'string')
  if (message === undefined) return undefined
  const time = [found.time, found.timestamp, found['@timestamp'], found.ts].find(t => typeof t === 'string')
  const wallMs = Date.parse(String(time))
  return {text: message as string, ...(Number.isNaN(wallMs) ? {} : {wallMs})}
}
