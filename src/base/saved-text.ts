import {getBOMEncoding} from '@exodus/bytes/encoding-lite.js'
import {UsageError} from './errors.ts'
import {oneLine} from './one-line.ts'

export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be'

/** The encoding that the byte order mark names, or UTF-8 without a mark. */
export function encodingOf(bytes: Uint8Array): Encoding {
  return getBOMEncoding(bytes) ?? 'utf-8'
}

/** The text of a user's file, without its byte order mark. Throws a `UsageError` if the bytes are not text. */
export function savedText(bytes: Uint8Array, path: string): string {
  const encoding = encodingOf(bytes)
  const refusal = (textBefore: string, cause: string): UsageError =>
    new UsageError(`Line ${textBefore.split('\n').length} of ${oneLine(path)} ${cause}. Save the file as UTF-8.`)
  let text: string
  try {
    text = new TextDecoder(encoding, {fatal: true}).decode(bytes)
  } catch {
    const [before] = new TextDecoder(encoding).decode(bytes).split('\ufffd', 1)
    throw refusal(before, `is not valid ${encoding.toUpperCase()}`)
  }
  if (!text.includes('\0')) return text
  throw refusal(text.split('\0', 1)[0], 'has a NUL character, as in UTF-16 without a byte order mark, or UTF-32')
}
