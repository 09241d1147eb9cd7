/**
 * The protobuf wire format, as far as our formats use it: varints below 2^53, length-delimited fields, fixed32.
 * Encoding: https://protobuf.dev/programming-guides/encoding
 */

/** Bytes that are not a well-formed message; `at` is the offset where that was noticed. */
export class ProtobufError extends Error {
  readonly at: number
  constructor(at: number, why: string) {
    super(`${why} at byte ${at}`)
    this.at = at
  }
}

/**
 * Writes fields into a buffer that grows. As in proto3, the `…Field` methods leave out scalars that are 0 and empty
 * bytes.
 */
export class ProtobufWriter {
  #bytes: Uint8Array
  #at = 0

  /** `initial`: the buffer to start with, or its size. */
  constructor(initial: number | Uint8Array = 256) {
    this.#bytes = typeof initial === 'number' ? new Uint8Array(initial) : initial
  }

  get length(): number {
    return this.#at
  }

  /** A copy of what was written. */
  finish(): Uint8Array {
    return this.#bytes.slice(0, this.#at)
  }

  /** A view of what was written, valid until the next write. */
  written(): Uint8Array {
    return this.#bytes.subarray(0, this.#at)
  }

  reset(): void {
    this.#at = 0
  }

  #reserve(n: number): void {
    if (this.#at + n <= this.#bytes.length) return
    const bigger = new Uint8Array(Math.max(this.#bytes.length * 2, this.#at + n))
    bigger.set(this.#bytes.subarray(0, this.#at))
    this.#bytes = bigger
  }

  varint(value: number): void {
    // Most are tags and small numbers, of one byte.
    if (value < 128 && this.#at < this.#bytes.length) {
      this.#bytes[this.#at++] = value
      return
    }
    this.#reserve(10)
    const bytes = this.#bytes
    let at = this.#at
    let left = value
    while (left > 0x7fffffff) {
      bytes[at++] = (left % 128) | 0x80
      left = Math.floor(left / 128)
    }
    while (left > 127) {
      bytes[at++] = (left & 127) | 0x80
      left >>>= 7
    }
    bytes[at++] = left
    this.#at = at
  }

  numberField(field: number, value: number): void {
    if (value === 0) return
    const bytes = this.#bytes
    const at = this.#at
    if (field < 16 && value < 128 && at + 2 <= bytes.length) {
      bytes[at] = field << 3
      bytes[at + 1] = value
      this.#at = at + 2
      return
    }
    this.varint(field << 3)
    this.varint(value)
  }

  boolField(field: number, value: boolean): void {
    if (value) this.numberField(field, 1)
  }

  bytesField(field: number, value: Uint8Array): void {
    if (value.length > 0) this.messageField(field, value)
  }

  /** Also writes an empty message, which is not the same as none. */
  messageField(field: number, value: Uint8Array): void {
    this.varint((field << 3) | 2)
    this.varint(value.length)
    this.raw(value)
  }

  /** A field of `bytes` zeros. */
  zerosField(field: number, bytes: number): void {
    this.varint((field << 3) | 2)
    this.varint(bytes)
    this.#reserve(bytes)
    this.#bytes.fill(0, this.#at, this.#at + bytes)
    this.#at += bytes
  }

  packedField(field: number, values: readonly number[]): void {
    if (values.length === 0) return
    let size = 0
    for (const value of values) size += varintSize(value)
    this.varint((field << 3) | 2)
    this.varint(size)
    for (const value of values) this.varint(value)
  }

  fixed32Field(field: number, value: number): void {
    this.varint((field << 3) | 5)
    this.#reserve(4)
    new DataView(this.#bytes.buffer).setUint32(this.#at, value, true)
    this.#at += 4
  }

  raw(value: Uint8Array): void {
    this.#reserve(value.length)
    this.#bytes.set(value, this.#at)
    this.#at += value.length
  }
}

export function varintSize(value: number): number {
  let size = 1
  for (let left = value; left > 127; left = Math.floor(left / 128)) size++
  return size
}

export type Wire = 0 | 1 | 2 | 5

/** Reads one field after another. Every length is checked against the bytes that are left. */
export class ProtobufReader {
  readonly bytes: Uint8Array
  at: number
  readonly end: number
  field = 0
  wire: Wire = 0
  /** Where the tag of the current field begins. */
  tagAt = 0

  constructor(bytes: Uint8Array, from = 0, end = bytes.length) {
    this.bytes = bytes
    this.at = from
    this.end = end
  }

  /** Moves to the next field; false at the end of the message. */
  next(): boolean {
    const {at} = this
    if (at >= this.end) return false
    this.tagAt = at
    let tag = this.bytes[at]
    if (tag < 128) this.at = at + 1
    else tag = this.varint()
    const wire = tag % 8
    this.field = (tag - wire) / 8
    if (this.field === 0) throw new ProtobufError(this.tagAt, 'field number 0')
    if (wire !== 0 && wire !== 1 && wire !== 2 && wire !== 5) throw new ProtobufError(this.tagAt, `wire type ${wire}`)
    this.wire = wire
    return true
  }

  varint(): number {
    const {bytes} = this
    const start = this.at
    if (start < this.end && bytes[start] < 128) return bytes[this.at++]
    if (start + 1 < this.end && bytes[start + 1] < 128) {
      this.at = start + 2
      return (bytes[start] & 127) | (bytes[start + 1] << 7)
    }
    let value = 0
    let scale = 1
    for (let i = 0; i < 10; i++) {
      if (this.at >= this.end) throw new ProtobufError(start, 'varint ends early')
      const byte = bytes[this.at++]
      value += (byte & 127) * scale
      scale *= 128
      if (byte < 128) {
        if (!Number.isSafeInteger(value)) throw new ProtobufError(start, 'number beyond 2^53')
        return value
      }
    }
    throw new ProtobufError(start, 'varint of more than 10 bytes')
  }

  number(): number {
    if (this.wire !== 0) throw wrongWire(this, 0)
    return this.varint()
  }

  /** A view, not a copy. */
  view(): Uint8Array {
    if (this.wire !== 2) throw wrongWire(this, 2)
    const start = this.at
    const length = this.varint()
    if (length > this.end - this.at)
      throw new ProtobufError(start, `length ${length} of ${this.end - this.at} bytes left`)
    this.at += length
    return this.bytes.subarray(this.at - length, this.at)
  }

  /** A reader for the message in this field. It reports offsets in the whole input. */
  nested(): ProtobufReader {
    const length = this.view().length
    return new ProtobufReader(this.bytes, this.at - length, this.at)
  }

  /** A repeated number, packed or not: readers of proto3 accept both. */
  numbers(into: number[]): void {
    if (this.wire === 0) {
      into.push(this.varint())
      return
    }
    const start = this.at
    const inner = this.view()
    const reader = new ProtobufReader(this.bytes, this.at - inner.length, this.at)
    while (reader.at < reader.end) into.push(reader.varint())
    if (reader.at !== this.at) throw new ProtobufError(start, 'packed numbers overrun their length')
  }

  fixed32(): number {
    if (this.wire !== 5) throw wrongWire(this, 5)
    if (this.end - this.at < 4) throw new ProtobufError(this.at, 'fixed32 ends early')
    this.at += 4
    return new DataView(this.bytes.buffer, this.bytes.byteOffset).getUint32(this.at - 4, true)
  }

  /** Skips a field that this reader does not know. */
  skip(): void {
    if (this.wire === 0) this.varint()
    else if (this.wire === 2) this.view()
    else {
      const size = this.wire === 1 ? 8 : 4
      if (this.end - this.at < size) throw new ProtobufError(this.at, 'fixed field ends early')
      this.at += size
    }
  }
}

function wrongWire({field, tagAt, wire}: ProtobufReader, expected: Wire): ProtobufError {
  return new ProtobufError(tagAt, `field ${field} has wire type ${wire}, expected ${expected}`)
}
