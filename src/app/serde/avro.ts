import type {Schema as Definition, Type, types} from 'avsc'
import {messageOf} from '../../base/errors.ts'
import {parseWithLongs} from './json.ts'
import {isObject, type Schema, UNKNOWN_FIELD, withField} from './schema.ts'

/** A number where that is exact, and otherwise its digits. */
type Long = number | string

const LONG = {
  fromBuffer(bytes: Buffer): Long {
    const long = bytes.readBigInt64LE()
    return Number.isSafeInteger(Number(long)) ? Number(long) : String(long)
  },
  toBuffer(long: Long): Buffer {
    const bytes = Buffer.alloc(8)
    bytes.writeBigInt64LE(BigInt(long))
    return bytes
  },
  fromJSON(value: unknown): Long {
    if (!isLong(value)) throw new Error(`invalid "long": ${JSON.stringify(value)}`)
    return value
  },
  toJSON: (long: Long): Long => long,
  isValid: isLong,
  compare: (a: Long, b: Long): number => Math.sign(Number(BigInt(a) - BigInt(b))),
}

function isLong(value: unknown): value is Long {
  if (typeof value !== 'string') return Number.isSafeInteger(value)
  return /^-?\d+$/.test(value) && !Number.isSafeInteger(Number(value))
}

export async function avroSchema(text: string, isFramed: boolean): Promise<Schema> {
  const {default: avro} = await import('avsc')
  const long = avro.types.LongType.__with(LONG)
  const typeOf = (wrapUnions: 'always' | 'auto'): Type =>
    avro.Type.forSchema(parseWithLongs(text) as Definition, {
      wrapUnions,
      registry: {long},
      typeHook: (definition: unknown) => (isObject(definition) && definition.type === 'long' ? long : undefined),
    })
  // A wrapped union accepts a value with or without the name of its branch.
  const [writer, reader] = [typeOf('always'), typeOf('auto')]
  // Confluent's serializers write a top-level `bytes` value without its length.
  const isRaw = isFramed && writer.typeName === 'bytes'
  return {
    type: 'AVRO',
    encode(data) {
      const value = fromJsonNamingField(writer, data)
      const kept = new Set(fieldNames(JSON.parse(JSON.stringify(value))))
      const unknown = fieldNames(data).find(name => !kept.has(name))
      if (unknown !== undefined) throw new Error(`the schema has no field "${unknown}"`)
      return isRaw ? (value as Buffer) : writer.toBuffer(value)
    },
    decode(bytes) {
      if (isRaw) return bytes
      const {value, offset} = reader.decode(bytes)
      if (offset < 0) throw new Error('it ends before the last field of the schema')
      return offset === bytes.length ? value : withField(value, UNKNOWN_FIELD, bytes.toString('latin1', offset))
    },
  }
}

/** Fills in the defaults. Avro's own JSON encoding has strings for bytes. */
function fromJson(type: Type, data: unknown): unknown {
  try {
    return type.clone(data, {coerceBuffers: true, wrapUnions: true})
  } catch {
    // No public method does both: `fromString` converts strings (`coerce`), and `clone` wraps unions (`wrap`).
    return (type as Type & {_copy(data: unknown, how: object): unknown})._copy(data, {coerce: 2, wrap: 1})
  }
}

/** The errors of avsc name a value, but not its field. */
function fromJsonNamingField(type: Type, data: unknown, path: readonly string[] = []): unknown {
  try {
    return fromJson(type, data)
  } catch (error) {
    if ('fields' in type && isObject(data))
      for (const field of (type as types.RecordType).fields) {
        const fieldPath = [...path, field.name]
        if (Object.hasOwn(data, field.name)) fromJsonNamingField(field.type, data[field.name], fieldPath)
        else if (field.defaultValue() === undefined) throw new Error(`the field "${fieldPath.join('.')}" is missing`)
      }
    throw path.length === 0 ? error : new Error(`the field "${path.join('.')}" does not fit: ${messageOf(error)}`)
  }
}

function fieldNames(data: unknown): string[] {
  if (Array.isArray(data)) return data.flatMap(fieldNames)
  return isObject(data) ? [...Object.keys(data), ...fieldNames(Object.values(data))] : []
}
