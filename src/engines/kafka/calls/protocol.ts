// Kafka's protocol, driven by the message schemas in the jar of the release under test. chronik's generated codecs
// know only the releases before it. Scripts contain a copy of this module: see `sourceOfModule`.
import type Zlib from 'node:zlib'

// biome-ignore lint/suspicious/noExplicitAny: the installed release defines the messages
export type Body = Record<string, any>

export interface Field {
  name: string
  type: string
  versions: string
  nullableVersions?: string
  flexibleVersions?: string
  tag?: number
  default?: string | number | boolean
  entityType?: string
  fields?: Field[]
}

export interface Schema {
  name: string
  apiKey: number
  listeners?: string[]
  validVersions: string
  flexibleVersions: string
  fields: Field[]
  commonStructs?: Field[]
}

/** By name, such as `ProduceRequest`. */
export type Schemas = Record<string, Schema>

export function schemasIn(jar: Buffer, zlib: typeof Zlib): Schemas {
  const schemas: Schemas = {}
  // The offsets are those of a ZIP file's central directory and local headers.
  const end = jar.lastIndexOf('PK\x05\x06')
  for (let at = jar.readUInt32LE(end + 16); at < end; ) {
    const nameEnd = at + 46 + jar.readUInt16LE(at + 28)
    if (/^common\/message\/\w+(Request|Response)\.json$/.test(jar.toString('latin1', at + 46, nameEnd))) {
      const header = jar.readUInt32LE(at + 42)
      const start = header + 30 + jar.readUInt16LE(header + 26) + jar.readUInt16LE(header + 28)
      const stored = jar.subarray(start, start + jar.readUInt32LE(at + 20))
      const text = String(jar.readUInt16LE(at + 10) === 0 ? stored : zlib.inflateRawSync(stored))
      const schema: Schema = JSON.parse(text.replace(/^\s*\/\/.*$/gm, ''))
      // An API that was removed keeps a schema without fields.
      linkStructs(schema.fields ?? [], schema.commonStructs ?? [])
      schemas[schema.name] = schema
    }
    at = nameEnd + jar.readUInt16LE(at + 30) + jar.readUInt16LE(at + 32)
  }
  return schemas
}

export function linkStructs(fields: Field[], common: readonly Field[]): void {
  for (const field of fields) {
    field.fields ??= common.find(struct => struct.name === field.type.replace('[]', ''))?.fields
    if (field.fields) linkStructs(field.fields, common)
  }
}

/** `range` is like `3+`, `2-4`, `7` or `none`. */
export function hasVersion(range: string | undefined, version: number): boolean {
  const [first, last = first] = (range ?? 'none').replace('+', '-Infinity').split('-').map(Number)
  return first <= version && version <= last
}

export function varint(value: number): Buffer {
  const bytes: number[] = []
  let rest = value
  for (; rest > 127; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 128)
  return Buffer.from([...bytes, rest])
}

export function integer(bits: number, value: string | number | boolean): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64BE(BigInt(value))
  return bytes.subarray(8 - bits / 8)
}

/** Without the length that precedes it. */
export function encodeRequest(schema: Schema, version: number, body: Body): Buffer {
  const isFlexible = hasVersion(schema.flexibleVersions, version)
  const header = [
    integer(16, schema.apiKey),
    integer(16, version),
    integer(32, 0),
    integer(16, 7),
    Buffer.from('chronik'),
  ]
  return Buffer.concat([
    ...header,
    Buffer.alloc(Number(isFlexible)),
    encodeStruct(schema.fields, body, version, isFlexible),
  ])
}

export function encodeStruct(fields: readonly Field[], body: Body, version: number, isFlexible: boolean): Buffer {
  const present = fields.filter(field => hasVersion(field.versions, version))
  const encode = (field: Field): Buffer => encodeValue(field, field.type, body[field.name], version, isFlexible)
  const parts = present.filter(field => field.tag === undefined).map(encode)
  const tagged = present.filter(field => field.tag !== undefined && body[field.name] !== undefined)
  if (isFlexible) parts.push(varint(tagged.length))
  for (const field of tagged) parts.push(varint(Number(field.tag)), varint(encode(field).length), encode(field))
  return Buffer.concat(parts)
}

/** An absent value is the field's default, or null if it can be. Bytes and UUIDs are given in hex. */
export function encodeValue(
  field: Field,
  type: string,
  given: Body[string],
  version: number,
  flexible: boolean,
): Buffer {
  const isNull = given == null && type === field.type && hasVersion(field.nullableVersions, version)
  const isCompact = flexible && field.flexibleVersions !== 'none'
  const counted = (count: number, parts: Buffer[]): Buffer => {
    const length = isNull ? -1 : count
    return Buffer.concat([isCompact ? varint(length + 1) : integer(type === 'string' ? 16 : 32, length), ...parts])
  }
  if (type.startsWith('[]')) {
    const items = (given ?? []).map((item: unknown) => encodeValue(field, type.slice(2), item, version, flexible))
    return counted(items.length, items)
  }
  if (field.fields) {
    if (isNull) return integer(8, -1)
    const struct = encodeStruct(field.fields, given ?? {}, version, flexible)
    return type === field.type && field.nullableVersions ? Buffer.concat([integer(8, 1), struct]) : struct
  }
  const value = given ?? (field.default === 'null' ? undefined : field.default)
  if (type === 'bool') return integer(8, String(value) === 'true')
  if (type === 'uuid') return value ? Buffer.from(value, 'hex') : Buffer.alloc(16)
  if (type === 'float64') return Buffer.from(Float64Array.of(value ?? 0).buffer).reverse()
  if (type.includes('int')) return integer(Number(type.replace(/\D+/, '')), value ?? 0)
  const bytes = Buffer.from(value ?? '', type === 'string' ? 'utf8' : 'hex')
  return counted(bytes.length, [bytes])
}

/** `bytes` follow the length. Records stay a Buffer, and an integer beyond 2^53 becomes a string. */
export function decodeResponse(schema: Schema, version: number, bytes: Buffer): Body {
  const isFlexible = hasVersion(schema.flexibleVersions, version)
  let at = 4
  const take = (length: number): Buffer => {
    if (at + length > bytes.length) throw new Error(`${schema.name} v${version} ends early`)
    at += length
    return bytes.subarray(at - length, at)
  }
  const unsigned = (): number => {
    const [byte] = take(1)
    return byte < 128 ? byte : byte - 128 + 128 * unsigned()
  }
  const struct = (fields: readonly Field[]): Body => {
    const body: Body = {}
    for (const field of fields)
      if (field.tag === undefined && hasVersion(field.versions, version)) body[field.name] = value(field, field.type)
    for (let tags = isFlexible ? unsigned() : 0; tags > 0; tags--) {
      const tag = unsigned()
      const length = unsigned()
      const field = fields.find(one => Number(one.tag) === tag)
      if (field) body[field.name] = value(field, field.type)
      else take(length)
    }
    return body
  }
  const value = (field: Field, type: string): unknown => {
    if (/^(\[\]|string|bytes|records)/.test(type)) {
      const width = type === 'string' ? 2 : 4
      const length = isFlexible && field.flexibleVersions !== 'none' ? unsigned() - 1 : take(width).readIntBE(0, width)
      if (length < 0) return null
      if (type.startsWith('[]')) return Array.from({length}, () => value(field, type.slice(2)))
      return type === 'records' ? take(length) : take(length).toString(type === 'string' ? 'utf8' : 'hex')
    }
    if (field.fields)
      return type === field.type && field.nullableVersions && take(1).readInt8() < 0 ? null : struct(field.fields)
    if (type === 'bool') return take(1)[0] !== 0
    if (type === 'uuid') return take(16).toString('hex')
    if (type === 'float64') return take(8).readDoubleBE()
    if (type === 'uint16') return take(2).readUInt16BE()
    const width = Number(type.replace(/\D+/, '')) / 8
    if (width < 8) return take(width).readIntBE(0, width)
    const long = take(8).readBigInt64BE()
    return Number.isSafeInteger(Number(long)) ? Number(long) : String(long)
  }
  // The header's tagged fields.
  if (schema.name !== 'ApiVersionsResponse') struct([])
  return struct(schema.fields)
}

/** A generated batch of equal records. */
export interface Batch {
  count: number
  key?: string | null
  /** Null: tombstones. */
  valueBytes?: number | null
  /** Added to the current time. */
  timestampMs?: number
  gzip?: boolean
  header?: string
}

export interface BatchProducer {
  id: number
  epoch: number
  sequence: number
  isTransactional: boolean
}

export function encodeBatch(batch: Batch, producer: BatchProducer | undefined, zlib: typeof Zlib): Buffer {
  const {count, key = 'k1', valueBytes = 5, timestampMs = 0, gzip = false, header} = batch
  const sized = (text: string | null): Buffer[] =>
    text === null ? [varint(1)] : [varint(2 * text.length), Buffer.from(text)]
  const records = Array.from({length: count}, (_, n) => {
    const headers = header === undefined ? [varint(0)] : [varint(2), ...sized(header), ...sized(header)]
    const value = valueBytes === null ? null : 'x'.repeat(valueBytes)
    const record = Buffer.concat([varint(0), varint(0), varint(2 * n), ...sized(key), ...sized(value), ...headers])
    return Buffer.concat([varint(2 * record.length), record])
  })
  const time = integer(64, Date.now() + timestampMs)
  const checked = Buffer.concat([
    integer(16, Number(gzip) + (producer?.isTransactional ? 16 : 0)),
    integer(32, count - 1),
    time,
    time,
    integer(64, producer?.id ?? -1),
    integer(16, producer?.epoch ?? -1),
    integer(32, producer?.sequence ?? -1),
    integer(32, count),
    gzip ? zlib.gzipSync(Buffer.concat(records)) : Buffer.concat(records),
  ])
  const head = [integer(64, 0), integer(32, checked.length + 9), integer(32, -1), integer(8, 2)]
  return Buffer.concat([...head, integer(32, crc32c(checked)), checked])
}

export function crc32c(bytes: Buffer): number {
  let crc = -1
  for (const byte of bytes) {
    crc ^= byte
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0)
  }
  return ~crc >>> 0
}
