import {Buffer} from 'node:buffer'
import {parseLines} from 'dot-properties'
import {encodingOf, savedText} from './saved-text.ts'

/**
 * Reads a file as `java.util.Properties.load` does: Latin-1, and the last value of a key wins. Unlike Java, it also
 * accepts UTF-16 and UTF-8 with a byte order mark.
 */
export function parseProperties(bytes: Uint8Array): Map<string, string> {
  const isUnicode = encodingOf(bytes) !== 'utf-8' || (bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf)
  const text = isUnicode ? savedText(bytes) : Buffer.from(bytes).toString('latin1')
  // The parser continues a key only after LF.
  const lines = parseLines(text.replace(/\r\n?/g, '\n'))
  return new Map(lines.flatMap(line => (Array.isArray(line) ? [[line[0], line[1]]] : [])))
}
