// A file name is bytes. As in Python, a byte that is not part of valid UTF-8 becomes a lone surrogate from U+DC80 on.
import {isUtf8} from 'node:buffer'

const ESCAPES = 0xdc00
const ESCAPE = /([\udc80-\udcff])/u

export function decodeName(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString()
  let name = ''
  for (let at = 0; at < bytes.length; ) {
    const length = [1, 2, 3, 4].find(one => isUtf8(bytes.subarray(at, at + one)))
    name += length ? bytes.toString('utf8', at, at + length) : String.fromCharCode(ESCAPES + bytes[at])
    at += length ?? 1
  }
  return name
}

export function encodeName(name: string): Buffer {
  const parts = name.split(ESCAPE)
  return Buffer.concat(parts.map((part, at) => (at % 2 ? Buffer.of(part.charCodeAt(0) - ESCAPES) : Buffer.from(part))))
}

export function isUtf8Name(name: string): boolean {
  return !ESCAPE.test(name)
}

/** A path as `node:fs` needs it. */
export function pathBytes(path: string): string | Buffer {
  return isUtf8Name(path) ? path : encodeName(path)
}
