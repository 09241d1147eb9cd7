import {getBOMEncoding} from '@exodus/bytes/encoding-lite.js'
import {concat} from './bytes.ts'
import {UsageError} from './errors.ts'

const LF = 10
const CR = 13
/** The longest byte order mark. */
const MARK_BYTES = 4
/** Up to this many bytes, the length of a line that is too long is counted exactly. */
const COUNTED_MAX = 1 << 30

/** A line that is longer than the limit. `whole` is false when it continues after `bytes`. */
export interface LongLine {
  number: number
  bytes: number
  whole: boolean
}

/**
 * Splits piped input into lines that end with LF or CRLF. No encoding is assumed, unless there is a byte order mark:
 * that of UTF-8 is dropped, and UTF-16 is converted to UTF-8.
 */
export class ByteLines {
  readonly #max: number
  #start: Uint8Array | undefined = new Uint8Array(0)
  #decoder: InstanceType<typeof TextDecoder> | undefined
  #rest: Uint8Array[] = []
  #restBytes = 0
  #count = 0
  #long: LongLine | undefined

  constructor(max: number) {
    this.#max = max
  }

  /** The first line that was too long. No line after it is returned. */
  get tooLong(): LongLine | undefined {
    return this.#long
  }

  /** The number of bytes of the incomplete last line. */
  get unended(): number {
    return this.#restBytes + (this.#start?.length ?? 0)
  }

  /** Returns the lines that are complete with these bytes. */
  push(chunk: Uint8Array): Uint8Array[] {
    if (!this.#start) return this.#cut(this.#decoded(chunk))
    const start = concat([this.#start, chunk])
    this.#start = start
    return start.length < MARK_BYTES && mayBeMark(start) ? [] : this.#begin(start)
  }

  /** The input has ended: its last line needs no line end. */
  end(): Uint8Array[] {
    const lines = this.#start ? this.#begin(this.#start) : []
    if (this.#decoder) lines.push(...this.#cut(this.#decoded(new Uint8Array(0), true)))
    if (this.#long && !this.#long.whole) this.#long.whole = true
    else if (this.#restBytes > 0) lines.push(...this.#cut(Uint8Array.of(LF)))
    return lines
  }

  #begin(start: Uint8Array): Uint8Array[] {
    this.#start = undefined
    const encoding = getBOMEncoding(start)
    if (!encoding) return this.#cut(start)
    if (encoding === 'utf-8') return this.#cut(start.subarray(3))
    if (encoding === 'utf-16le' && start[2] === 0 && start[3] === 0)
      throw new UsageError('The input is UTF-32. Convert it to UTF-8 first, for example with iconv.')
    this.#decoder = new TextDecoder(encoding, {fatal: true, ignoreBOM: true})
    return this.#cut(this.#decoded(start.subarray(2)))
  }

  #decoded(chunk: Uint8Array, last = false): Uint8Array {
    if (!this.#decoder) return chunk
    try {
      return Buffer.from(this.#decoder.decode(chunk, {stream: !last}), 'utf8')
    } catch {
      throw new UsageError(`The input has a UTF-16 byte order mark, but is not valid UTF-16 after line ${this.#count}.`)
    }
  }

  #cut(chunk: Uint8Array): Uint8Array[] {
    const lines: Uint8Array[] = []
    let from = 0
    for (let at = chunk.indexOf(LF); at >= 0 && !this.#long?.whole; at = chunk.indexOf(LF, from)) {
      this.#keep(chunk.subarray(from, at))
      from = at + 1
      const line = this.#long ? undefined : this.#taken()
      if (line && line.length <= this.#max) lines.push(line)
      else this.#long = {number: this.#long?.number ?? this.#count, bytes: line?.length ?? this.#restBytes, whole: true}
    }
    if (!this.#long?.whole) this.#keep(chunk.subarray(from))
    return lines
  }

  #taken(): Uint8Array {
    const line = this.#rest.length === 0 ? new Uint8Array(0) : concat(this.#rest)
    this.#rest = []
    this.#restBytes = 0
    this.#count++
    return line[line.length - 1] === CR ? line.subarray(0, -1) : line
  }

  #keep(piece: Uint8Array): void {
    if (piece.length === 0) return
    this.#restBytes += piece.length
    // A CR at its end would belong to the line end.
    if (!this.#long && this.#restBytes <= this.#max + 1) {
      this.#rest.push(piece)
      return
    }
    this.#rest = []
    this.#long ??= {number: this.#count + 1, bytes: 0, whole: false}
    this.#long.bytes = this.#restBytes
  }

  /** True when further input is useless: a line is too long, and it has ended or exceeds `COUNTED_MAX`. */
  get over(): boolean {
    return this.#long !== undefined && (this.#long.whole || this.#long.bytes > COUNTED_MAX)
  }
}

function mayBeMark(start: Uint8Array): boolean {
  return [
    [0xef, 0xbb, 0xbf],
    [0xff, 0xfe, 0, 0],
    [0xfe, 0xff],
  ].some(mark => start.every((byte, i) => i >= mark.length || byte === mark[i]))
}
