import {closeSync, openSync, readSync, writeSync} from 'node:fs'
import {StringDecoder} from 'node:string_decoder'

const CHUNK_BYTES = 1 << 20
/** The longest line that chronik writes is a fetch response of a few megabytes. */
const LINE_CHARS_MAX = 64 << 20

/** The lines of a text that arrives in chunks. An unterminated last line is dropped: its writer crashed. */
export function* linesIn(pieces: Iterable<Uint8Array>, path: string): Generator<string> {
  const text = new StringDecoder('utf8')
  let rest = ''
  for (const piece of pieces) {
    const lines = (rest + text.write(Buffer.from(piece.buffer, piece.byteOffset, piece.length))).split('\n')
    rest = lines.pop() as string
    if (rest.length > LINE_CHARS_MAX) throw new Error(`${path}: unterminated line`)
    yield* lines
  }
}

/** Yields chunks of whole lines. The last one may lack a line terminator. */
export function* wholeLines(pieces: Iterable<Uint8Array>): Generator<string> {
  const text = new StringDecoder('utf8')
  let rest = ''
  for (const piece of pieces) {
    const more = text.write(Buffer.from(piece.buffer, piece.byteOffset, piece.length))
    const end = more.lastIndexOf('\n') + 1
    if (end > 0) yield rest + more.slice(0, end)
    rest = end > 0 ? more.slice(end) : rest + more
  }
  rest += text.end()
  if (rest !== '') yield rest
}

/** Yields the chunks of a file. Each is valid until the next one is read. */
export function* piecesOf(path: string): Generator<Uint8Array> {
  const fd = openSync(path, 'r')
  try {
    const chunk = Buffer.alloc(CHUNK_BYTES)
    for (;;) {
      const bytes = readSync(fd, chunk)
      if (bytes === 0) return
      yield chunk.subarray(0, bytes)
    }
  } finally {
    closeSync(fd)
  }
}

/** Appends lines to a file in batches. `encode` converts a batch to bytes. */
export function addLines(path: string, lines: Iterable<string>, encode: (text: string) => Uint8Array = plain): void {
  const fd = openSync(path, 'a', 0o600)
  const write = (text: string): void => {
    const bytes = encode(text)
    for (let at = 0; at < bytes.length; ) at += writeSync(fd, bytes, at)
  }
  try {
    let waiting: string[] = []
    let chars = 0
    for (const line of lines) {
      waiting.push(line, '\n')
      chars += line.length
      if (chars < CHUNK_BYTES) continue
      write(waiting.join(''))
      waiting = []
      chars = 0
    }
    if (waiting.length > 0) write(waiting.join(''))
  } finally {
    closeSync(fd)
  }
}

function plain(text: string): Uint8Array {
  return Buffer.from(text)
}
