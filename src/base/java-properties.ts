import {parseLines} from 'dot-properties'

/** Parses the syntax of `java.util.Properties`. The last value of a key wins. */
export function parseProperties(text: string): Map<string, string> {
  // The parser continues a key only after LF.
  const lines = parseLines(text.replace(/\r\n?/g, '\n'))
  return new Map(lines.flatMap(line => (Array.isArray(line) ? [[line[0], line[1]]] : [])))
}
