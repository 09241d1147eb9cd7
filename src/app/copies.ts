// Finds out whether a record contains an input or a rejected output, as a dead letter must.
import {isUtf8} from 'node:buffer'
import type {Copy} from './checks/dead-letters.ts'
import type {Content} from './serde/serde.ts'

/** The value of an input or of an output. */
export interface Original {
  text: string
  bytes: Uint8Array
}

const WORD = /[\p{L}\p{N}]+/gu
const BASE64 = /[\w+/-]{12,}/g

/** `decoded` is the text of the record's value. The first of the `originals` is the input, which has these `ids`. */
export function copyIn(record: Content, decoded: string, originals: readonly Original[], ids: readonly string[]): Copy {
  const value = Buffer.from(record.value ?? [])
  if (originals.some(({bytes}) => bytes.length > 0 && value.equals(bytes))) return 'present'
  const parts = [value, ...record.headers.map(header => Buffer.from(header.value ?? []))]
  const embedded = parts
    .flatMap(part => part.toString('latin1').match(BASE64) ?? [])
    .map(one => Buffer.from(one, 'base64'))
  const all = [...parts, ...embedded]
  const texts = [decoded, ...all.map(String)]
  const words = new Set(texts.flatMap(wordsOf))
  const contained = originals.filter(
    ({text, bytes}) =>
      all.some(part => part.includes(Buffer.from(bytes))) ||
      texts.some(one => one.includes(JSON.stringify(text).slice(1, -1))) ||
      jsonSpellings(text).some(json => wordsOf(json).every(word => words.has(word))),
  )
  if (contained.some(({text}) => hasMoreThan(ids, text))) return 'present'
  const isBinary = decoded.startsWith('0x') && (!isUtf8(value) || value.includes(0))
  return contained.length > 0 || isBinary || !hasMoreThan(ids, originals[0].text) ? 'unclear' : 'absent'
}

/** JSON may be embedded with other spacing, order, escapes or number formats, so only its words are compared. */
function jsonSpellings(text: string): string[] {
  const data = parsed(text)
  return typeof data === 'object' && data !== null ? [text, JSON.stringify(data)] : []
}

function wordsOf(text: string): string[] {
  const unescaped = text.replace(/\\+u([\da-f]{4})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  )
  return unescaped.replace(/\\+[nrt]/g, ' ').match(WORD) ?? []
}

/** Does the text have any data apart from these ids? The names of JSON fields are no data. */
function hasMoreThan(ids: readonly string[], text: string): boolean {
  const leavesOf = (data: unknown): string[] =>
    typeof data === 'object' && data !== null ? Object.values(data).flatMap(leavesOf) : [String(data)]
  const hasId = (word: string): boolean => ids.some(id => word.includes(id))
  return leavesOf(parsed(text) ?? text)
    .flatMap(leaf => leaf.split(/[^\p{L}\p{N}_-]+/u))
    .some(word => word !== '' && !hasId(word))
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
