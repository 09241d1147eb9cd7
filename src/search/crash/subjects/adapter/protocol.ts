// The requests and responses of an adapter, which are lines of words. docs/adapter-api.md defines them.
import {formatCount} from '../../../../base/units.ts'

export const STORE_KINDS = ['kv', 'log', 'queue'] as const
export type StoreKind = (typeof STORE_KINDS)[number]

export type Request = readonly string[]

export interface Response {
  is: 'ok' | 'error' | 'unsupported'
  /** The rest of its line. Two spaces in a row, or one at the end, give an empty word. */
  words: string[]
}

export interface Call {
  /** It counts from the first request of the run, and goes on in its recoveries. */
  number: number
  request: Request
  /** Absent: the program has crashed or exited first. */
  response?: Response
  /** Present if it was one of several concurrent calls. It is the first of those, without its response. */
  group?: Pick<Call, 'number' | 'request'>
  /** An error had been injected by the time of its response. */
  followsError?: true
  /** The power has failed since. */
  precedesPowerLoss?: true
}

const LOG_WRITES = ['append', 'truncate', 'compact', 'snapshot', 'vote']
const WRITES = new Set(['put', 'delete', 'batch', ...LOG_WRITES, 'push', 'pop', 'sync'])
const READS = new Set(['get', 'keys', 'read', 'voted'])
const WORD_CHARACTERS = 24
const LINE_CHARACTERS = 300

export function isWrite([name]: Request): boolean {
  return WRITES.has(name)
}

export function isRead([name]: Request): boolean {
  return READS.has(name)
}

/** Undefined: the line is no response. */
export function parseResponse(line: string): Response | undefined {
  const words = (line.endsWith('\r') ? line.slice(0, -1) : line).split(' ')
  const is = words.shift()
  return is === 'ok' || is === 'error' || is === 'unsupported' ? {is, words} : undefined
}

/** `v12.Ab3xQ…(9,000 bytes)`. Bytes that no value has are escaped. */
export function shortWord(word: string): string {
  const start = JSON.stringify(word.slice(0, word.length > WORD_CHARACTERS ? 12 : undefined)).slice(1, -1)
  return word.length > WORD_CHARACTERS ? `${start}…(${formatCount(word.length)} bytes)` : start
}

/** The only word of a response. Undefined: it has none. */
export function valueIn({response}: Call): string | undefined {
  return response?.words.join(' ').trimEnd() || undefined
}

export function requestText(request: Request): string {
  return request[0] === 'open' ? 'open DIR' : request.map(shortWord).join(' ')
}

export function responseText({is, words}: Response): string {
  const shown = is === 'ok' ? words.slice(0, LINE_CHARACTERS / 4).map(shortWord) : words
  return shortLine([is, ...shown].join(' '))
}

export function shortLine(line: string): string {
  return line.length > LINE_CHARACTERS ? `${line.slice(0, LINE_CHARACTERS)}…` : line
}

/** `"put k1 v3.Ab3xQ" (request 3)` */
export function callText({request, number}: Call): string {
  return `"${requestText(request)}" (request ${number})`
}

/** `put a`, if the call was sent while that request was in progress. */
export function concurrentWith({number, group}: Call): string | undefined {
  return group && group.number !== number ? requestText(group.request.slice(0, 2)) : undefined
}

/**
 * Returns a text that is equal for two conversations that had the same responses. It leaves out what may vary: the
 * order of the keys, and how much of a log has been compacted so far.
 */
export function outlineOf(calls: readonly Call[]): string {
  return calls
    .map(({request: [name], response}) => {
      const words = response?.words ?? []
      return name === 'keys' ? words.length : words.at(-1)?.slice(0, WORD_CHARACTERS)
    })
    .join(' ')
}
