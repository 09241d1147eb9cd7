// Erlang's external term format, in which Ra stores commands and metadata.
import {isUtf8} from 'node:buffer'
import {Erlang} from 'erlang_js'

/** Atoms and binaries are strings; tuples and lists are arrays; `undefined`, pids and functions are null. */
export type Term = string | number | boolean | null | Term[] | {[key: string]: Term}

const COMPRESSED = 80
const BODY_CHARS = 80

/** Undefined: the bytes are no term, or a compressed one. */
export function decodeTerm(bytes: Buffer): Term | undefined {
  let decoded: Term | undefined
  if (bytes[1] === COMPRESSED) return undefined
  Erlang.binary_to_term(bytes, (error, term) => {
    if (!error) decoded = plain(term)
  })
  return decoded
}

/** Keys are sorted, because their stored order differs between nodes. */
function plain(term: unknown): Term {
  if (term === null || typeof term !== 'object') return term as Term
  if (Buffer.isBuffer(term)) return term.toString('latin1')
  if (Array.isArray(term)) return term.map(plain)
  const {utf8, value} = term as {utf8?: boolean; value?: string}
  // The library passes this to its callback.
  if (utf8 && !isUtf8(Buffer.from(value ?? '', 'latin1'))) throw new Error('invalid atom')
  if (!(term instanceof Map)) return 'value' in term && !('tag' in term) ? plain(term.value) : null
  const entries = [...term].map(([key, value]) => [String(plain(key)), plain(value)] as const)
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)))
}

/**
 * An entry is `{Type, Metadata, Command, ReplyMode}`. Only the command's name and a message's body are shown: other
 * arguments include password hashes.
 */
export function describeEntry(bytes: Buffer): {summary: string; content?: string} {
  const entry = decodeTerm(bytes)
  if (!Array.isArray(entry))
    return entry === null ? {summary: 'start of the log', content: ''} : {summary: 'not decoded'}
  const [type, , command] = entry
  const content = JSON.stringify([type, command])
  if (type !== '$usr') return {summary: String(type).replace('$ra_', ''), content}
  const body = bodyIn(command)
  if (body === undefined) return {summary: String([command].flat()[0]), content}
  return {summary: `enqueue ${JSON.stringify(Buffer.from(body.slice(0, BODY_CHARS), 'latin1').toString())}`, content}
}

/** The record `content` of AMQP 0-9-1 ends with the fragments of the body, in reverse. */
function bodyIn(term: Term): string | undefined {
  if (!Array.isArray(term)) return undefined
  if (term[0] === 'content') return [term.at(-1)].flat().reverse().join('')
  return term.map(bodyIn).find(body => body !== undefined)
}

/** When the leader appended an entry, in milliseconds since the epoch. */
export function timeOf(bytes: Buffer): number | undefined {
  const entry = decodeTerm(bytes)
  const {ts} = Object(Array.isArray(entry) ? entry[1] : undefined)
  return typeof ts === 'number' ? ts : undefined
}
