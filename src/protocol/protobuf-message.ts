import {ProtobufError, ProtobufReader} from './protobuf.ts'

const EMPTY = Buffer.alloc(0)

/** A protobuf message, read by field number. An absent field has its default value. Throws `ProtobufError`. */
export class Message {
  /** The number of each field, in order. */
  readonly fields: number[] = []
  readonly #values: Array<number | bigint | Buffer> = []

  /** The lowest number of a field with a fixed width. */
  #firstFixed = Infinity

  constructor(bytes: Buffer) {
    const reader = new ProtobufReader(bytes)
    while (reader.next())
      if (reader.wire === 0 || reader.wire === 2) {
        this.fields.push(reader.field)
        this.#values.push(reader.wire === 0 ? uint64(reader) : (reader.view() as Buffer))
      } else {
        this.#firstFixed = Math.min(this.#firstFixed, reader.field)
        reader.skip()
      }
  }

  /** `types` has a letter for each field from 1: `n` for a number, and `b` for bytes. Further fields may have any. */
  hasTypes(types: string): boolean {
    const isWrong = (field: number, i: number): boolean =>
      field <= types.length && (typeof this.#values[i] === 'object') !== (types[field - 1] === 'b')
    return this.#firstFixed > types.length && !this.fields.some(isWrong)
  }

  number(field: number): number {
    const value = this.#last(field)
    return typeof value === 'object' ? 0 : Number(value ?? 0)
  }

  /** A 64-bit id in hex, as etcd prints it. */
  id(field: number): string {
    return this.ids(field).at(-1) ?? '0'
  }

  ids(field: number): string[] {
    return this.#all(field).flatMap(value => (typeof value === 'object' ? [] : value.toString(16)))
  }

  bytes(field: number): Buffer {
    const value = this.#last(field)
    return typeof value === 'object' ? value : EMPTY
  }

  all(field: number): Buffer[] {
    return this.#all(field).filter(value => typeof value === 'object')
  }

  message(field: number): Message {
    return new Message(this.bytes(field))
  }

  messages(field: number): Message[] {
    return this.all(field).map(value => new Message(value))
  }

  #last(field: number): number | bigint | Buffer | undefined {
    const i = this.fields.lastIndexOf(field)
    return i < 0 ? undefined : this.#values[i]
  }

  #all(field: number): Array<number | bigint | Buffer> {
    return this.#values.filter((_, i) => this.fields[i] === field)
  }
}

export function unlessMalformed<T>(decode: () => T): T | undefined {
  try {
    return decode()
  } catch (error) {
    if (error instanceof ProtobufError) return undefined
    throw error
  }
}

/** A varint of up to seven bytes fits in a number. */
function uint64(reader: ProtobufReader): number | bigint {
  const {bytes, at, end} = reader
  let last = at
  while (last - at < 10 && bytes[last] > 127) last++
  if (last - at < 7) return reader.varint()
  if (last >= end || last - at === 10) throw new ProtobufError(at, 'varint does not end')
  reader.at = last + 1
  let value = 0n
  for (let i = last; i >= at; i--) value = (value << 7n) | BigInt(bytes[i] & 127)
  return value
}
