// go-msgpack writes byte slices as strings, and a time as a msgpack timestamp or in Go's own binary format.
import {Decoder, type DecoderOptions, ExtData} from '@msgpack/msgpack'
import {isGoTime} from './store.ts'

/** The decoder allocates for every level of nesting and every array that is announced, so both are limited. */
const NESTED_BYTES_MAX = 600_000
const ARRAY_LENGTH_MAX = 256
const TIMESTAMP_BYTES = [4, 8, 12]

const OPTIONS: DecoderOptions = {
  rawStrings: true,
  extensionCodec: {tryToEncode: () => null, decode: (data, type) => new ExtData(type, data)},
}
const nested = new Decoder({...OPTIONS, maxArrayLength: ARRAY_LENGTH_MAX})
const flat = new Decoder({...OPTIONS, maxArrayLength: 0, maxMapLength: 0})

/** Strings are returned as bytes. Undefined: it is malformed, or too large. */
export function decodeValue(bytes: Uint8Array): unknown {
  if (bytes.length > NESTED_BYTES_MAX) return undefined
  try {
    return nested.decode(bytes)
  } catch {
    return undefined
  }
}

/** A map of up to 15 values that are neither maps nor arrays, of any size. Undefined: it is anything else. */
export function decodeFlatMap(bytes: Uint8Array): Map<string, unknown> | undefined {
  if (bytes[0] >> 4 !== 8) return undefined
  const length = 2 * (bytes[0] & 15)
  const values: unknown[] = []
  try {
    for (const value of flat.decodeMulti(bytes.subarray(1))) if (values.push(value) > length) return undefined
  } catch {
    return undefined
  }
  if (values.length < length) return undefined
  const map = new Map<string, unknown>()
  for (let i = 0; i < length; i += 2) map.set(textOf(values[i]) ?? '', values[i + 1])
  return map
}

/** Whether go-msgpack can read the value as a time. It may be absent. */
export function isTime(value: unknown): boolean {
  if (value instanceof ExtData) return value.type === -1 && TIMESTAMP_BYTES.includes(value.data.length)
  if (value instanceof Uint8Array) return isGoTime(value) || TIMESTAMP_BYTES.includes(value.length)
  return value === undefined || value === null
}

export function textOf(value: unknown): string | undefined {
  if (typeof value === 'string') return value
  return value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length).toString() : undefined
}

/** The value at a path of keys in nested maps. */
export function fieldOf(value: unknown, ...path: string[]): unknown {
  return path.reduce((owner, key) => (owner as Record<string, unknown> | null | undefined)?.[key], value)
}
