import {fromHex, fromUtf8, readInt64, toHex, utf8, viewOf, writeInt64} from '../../base/bytes.ts'

/** The length of a string that is not compact is a signed 16-bit number. */
const STRING_BYTES_MAX = 32_767

/**
 * Kafka's id for "none".
 * @public Imported by the generated codecs, which knip skips because git ignores them.
 */
export const NO_UUID = '0'.repeat(32)

/** A message to be written: fields that are absent get their default, and bytes may come in pieces. */
export type Init<T> = T extends Uint8Array
  ? Uint8Array | readonly Uint8Array[]
  : T extends ReadonlyArray<infer Item>
    ? ReadonlyArray<Init<Item>>
    : T extends object
      ? {readonly [K in keyof T]?: Init<T[K]>}
      : T

/** A violation of Kafka's protocol, with its position. */
export class WireError extends Error {
  readonly at: number

  constructor(at: number, why: string) {
    super(`byte ${at}: ${why}`)
    this.name = 'WireError'
    this.at = at
  }
}

/** How many array elements and tagged fields may still be read. All readers of one message share it. */
export interface ItemsLeft {
  left: number
}

/**
 * Reads Kafka's primitive types. Every length is checked against the bytes that are left before anything is allocated.
 * Bytes and records are views. `items` limits how much memory a message of many tiny elements can take; without it
 * there is no limit.
 */
export class WireReader {
  readonly #bytes: Uint8Array
  readonly #view: DataView
  #at: number
  readonly #items: ItemsLeft | undefined

  constructor(bytes: Uint8Array, at = 0, items?: ItemsLeft) {
    this.#bytes = bytes
    this.#view = viewOf(bytes)
    this.#at = at
    this.#items = items
  }

  get at(): number {
    return this.#at
  }

  get left(): number {
    return this.#bytes.length - this.#at
  }

  #take(bytes: number): number {
    if (bytes < 0 || bytes > this.left)
      throw new WireError(this.#at, `${bytes} bytes are wanted, ${this.left} are left`)
    const at = this.#at
    this.#at += bytes
    return at
  }

  /** Every element takes at least `bytesMin`, so a count that cannot fit is refused before anything is allocated. */
  #count(count: number, bytesMin: number, what: string): void {
    if (count < 0 || count > this.left / bytesMin)
      throw new WireError(this.#at, `${what}: ${count} of them, ${this.left} bytes are left`)
    if (!this.#items) return
    this.#items.left -= count
    if (this.#items.left < 0) throw new WireError(this.#at, `${what}: more elements than one message may have`)
  }

  bool(): boolean {
    return this.#view.getInt8(this.#take(1)) !== 0
  }

  int8(): number {
    return this.#view.getInt8(this.#take(1))
  }

  int16(): number {
    return this.#view.getInt16(this.#take(2))
  }

  uint16(): number {
    return this.#view.getUint16(this.#take(2))
  }

  int32(): number {
    return this.#view.getInt32(this.#take(4))
  }

  uint32(): number {
    return this.#view.getUint32(this.#take(4))
  }

  /** Beyond ±2^53 the nearest safe number: no offset, id or time of this broker comes near that. */
  int64(): number {
    const at = this.#take(8)
    const value = readInt64(this.#view, at, false)
    if (value !== undefined) return value
    return this.#view.getInt8(at) < 0 ? Number.MIN_SAFE_INTEGER : Number.MAX_SAFE_INTEGER
  }

  float64(): number {
    return this.#view.getFloat64(this.#take(8))
  }

  /** 32 hex digits. */
  uuid(): string {
    const at = this.#take(16)
    return toHex(this.#bytes.subarray(at, at + 16))
  }

  /** The value of a UUID field that the message does not have. */
  noUuid(): string {
    return NO_UUID
  }

  varint(): number {
    let value = 0
    for (let n = 0; n < 5; n++) {
      const byte = this.#view.getUint8(this.#take(1))
      value += (byte & 0x7f) * 2 ** (7 * n)
      if (byte < 0x80) {
        if (value > 0xffffffff) break
        return value
      }
    }
    throw new WireError(this.#at, 'a varint that does not end')
  }

  string(flexible: boolean): string {
    const text = this.nullableString(flexible)
    if (text === null) throw new WireError(this.#at, 'null where a string must be')
    return text
  }

  nullableString(flexible: boolean): string | null {
    const length = flexible ? this.varint() - 1 : this.int16()
    if (length === -1) return null
    const at = this.#take(length)
    return fromUtf8(this.#bytes.subarray(at, at + length))
  }

  bytes(flexible: boolean): Uint8Array {
    const bytes = this.nullableBytes(flexible)
    if (bytes === null) throw new WireError(this.#at, 'null where bytes must be')
    return bytes
  }

  nullableBytes(flexible: boolean): Uint8Array | null {
    const length = flexible ? this.varint() - 1 : this.int32()
    if (length === -1) return null
    const at = this.#take(length)
    return this.#bytes.subarray(at, at + length)
  }

  array<T>(flexible: boolean, read: () => T): T[] {
    const items = this.nullableArray(flexible, read)
    if (items === null) throw new WireError(this.#at, 'null where an array must be')
    return items
  }

  nullableArray<T>(flexible: boolean, read: () => T): T[] | null {
    const count = flexible ? this.varint() - 1 : this.int32()
    if (count === -1) return null
    this.#count(count, 1, 'an array')
    const items: T[] = []
    for (let n = 0; n < count; n++) items.push(read())
    return items
  }

  /**
   * Reads tagged fields (KIP-482). `field` reads those that it knows and returns whether it did; others are skipped.
   */
  tagged(field?: (tag: number, inner: WireReader) => void): void {
    const count = this.varint()
    this.#count(count, 2, 'tagged fields')
    for (let n = 0; n < count; n++) {
      const tag = this.varint()
      const size = this.varint()
      const at = this.#take(size)
      field?.(tag, new (this.constructor as typeof WireReader)(this.#bytes.subarray(at, at + size), 0, this.#items))
    }
  }
}

/** Writes Kafka's primitive types into one growing buffer. */
export class WireWriter {
  #bytes: Uint8Array
  #view: DataView
  #at = 0

  /** `initial`: the buffer to start with, or its size. */
  constructor(initial: number | Uint8Array = 512) {
    this.#bytes = typeof initial === 'number' ? new Uint8Array(initial) : initial
    this.#view = viewOf(this.#bytes)
  }

  get length(): number {
    return this.#at
  }

  written(): Uint8Array {
    return this.#bytes.subarray(0, this.#at)
  }

  #reserve(bytes: number): number {
    const at = this.#at
    this.#at += bytes
    if (this.#at > this.#bytes.length) {
      const grown = new Uint8Array(Math.max(this.#at, this.#bytes.length * 2))
      grown.set(this.#bytes.subarray(0, at))
      this.#bytes = grown
      this.#view = viewOf(grown)
    }
    return at
  }

  bool(value: boolean): void {
    this.int8(value ? 1 : 0)
  }

  int8(value: number): void {
    const at = this.#reserve(1)
    this.#view.setInt8(at, value)
  }

  int16(value: number): void {
    const at = this.#reserve(2)
    this.#view.setInt16(at, value)
  }

  uint16(value: number): void {
    this.int16(value)
  }

  int32(value: number): void {
    const at = this.#reserve(4)
    this.#view.setInt32(at, value)
  }

  uint32(value: number): void {
    this.int32(value)
  }

  int64(value: number): void {
    const at = this.#reserve(8)
    writeInt64(this.#view, at, value, false)
  }

  float64(value: number): void {
    const at = this.#reserve(8)
    this.#view.setFloat64(at, value)
  }

  uuid(value: string): void {
    this.raw(fromHex(value))
  }

  varint(value: number): void {
    let rest = value
    for (; rest >= 128; rest = Math.floor(rest / 128)) this.int8((rest % 128) | 0x80)
    this.int8(rest)
  }

  raw(bytes: Uint8Array): void {
    const at = this.#reserve(bytes.length)
    this.#bytes.set(bytes, at)
  }

  string(value: string | null, flexible: boolean): void {
    if (value === null) {
      if (flexible) this.varint(0)
      else this.int16(-1)
      return
    }
    const bytes = utf8(value)
    if (flexible) this.varint(bytes.length + 1)
    else if (bytes.length > STRING_BYTES_MAX) throw new RangeError(`a string of ${bytes.length} bytes`)
    else this.int16(bytes.length)
    this.raw(bytes)
  }

  bytes(value: Uint8Array | readonly Uint8Array[] | null, flexible: boolean): void {
    const pieces = value === null || value instanceof Uint8Array ? value : [...value]
    const length =
      pieces === null ? -1 : pieces instanceof Uint8Array ? pieces.length : pieces.reduce((n, p) => n + p.length, 0)
    if (flexible) this.varint(length + 1)
    else this.int32(length)
    if (pieces instanceof Uint8Array) this.raw(pieces)
    else if (pieces) for (const piece of pieces) this.raw(piece)
  }

  array<T>(value: readonly T[] | null, flexible: boolean, write: (item: T) => void): void {
    const count = value === null ? -1 : value.length
    if (flexible) this.varint(count + 1)
    else this.int32(count)
    if (value) for (const item of value) write(item)
  }

  /** A nullable struct, which is preceded by a presence byte. */
  nullable<T>(value: T | null, write: (value: T) => void): void {
    this.int8(value === null ? -1 : 1)
    if (value !== null) write(value)
  }

  /** `false` stands for a field that is left out. */
  tagged(fields: ReadonlyArray<readonly [tag: number, write: (w: WireWriter) => void] | false> = []): void {
    this.varint(fields.reduce((count, field) => (field ? count + 1 : count), 0))
    for (const field of fields) {
      if (!field) continue
      const inner = new WireWriter(64)
      field[1](inner)
      this.varint(field[0])
      this.varint(inner.length)
      this.raw(inner.written())
    }
  }
}
