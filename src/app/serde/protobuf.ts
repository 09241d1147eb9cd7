import {existsSync} from 'node:fs'
import {dirname, resolve} from 'node:path'
import type {NamespaceBase, Reader, ReflectionObject, Type} from 'protobufjs'
import {isObject, type Schema, UNKNOWN_FIELD, withField} from './schema.ts'

/** The well-known types that ProtoJSON writes as a single value. */
const SCALAR_MESSAGE = /^\.google\.protobuf\.(Timestamp|Duration|FieldMask|(?!List)\w+Value)$/

/** In Confluent's framing, a message is preceded by the path of indexes that leads to its type within the file. */
export async function protobufSchema(file: string, name: string | undefined, isFramed: boolean): Promise<Schema> {
  const {default: protobuf} = await import('protobufjs')
  const {default: protojson} = await import('protobufjs/ext/protojson.js')
  const root = new protobuf.Root()
  root.resolvePath = (_, target) => findImport(dirname(file), target)
  root.loadSync(file, {keepCase: true}).resolveAll()
  const messagesIn = (parent: NamespaceBase): Type[] =>
    parent.nestedArray.flatMap(one => {
      if (one instanceof protobuf.Type) return one.filename === root.files[0] ? [one] : []
      return one instanceof protobuf.Namespace ? messagesIn(one) : []
    })
  const type = name === undefined ? messagesIn(root)[0] : root.lookupType(name)
  if (!type) throw new Error('it defines no message')
  const path: number[] = []
  for (let at: ReflectionObject | null = type; at instanceof protobuf.Type; at = at.parent)
    path.unshift(messagesIn(at.parent ?? root).indexOf(at))
  // The path [0] is abbreviated as an empty one.
  const prefix = path.length === 1 && path[0] === 0 ? [0] : [path.length, ...path]
  return {
    type: 'PROTOBUF',
    encode(data) {
      const message = protojson.fromJson(type, withScalarMessages(type, data, protojson.toJson))
      const writer = protobuf.Writer.create()
      if (isFramed) for (const index of prefix) writer.sint32(index)
      return type.encode(message, writer).finish()
    },
    decode(bytes) {
      const reader = protobuf.Reader.create(bytes)
      const indexes = isFramed ? readIndexes(reader) : path
      if (indexes.join() === path.join()) return readMessage(type, reader)
      const written = indexes.reduce<NamespaceBase | undefined>((parent, at) => parent && messagesIn(parent)[at], root)
      if (written instanceof protobuf.Type)
        return withField(readMessage(written, reader), '@type', written.fullName.slice(1))
      return {'@type': indexes.join('.'), [UNKNOWN_FIELD]: bytes.toString('latin1', reader.pos)}
    },
  }
}

function readIndexes(reader: Reader): number[] {
  const indexes: number[] = []
  for (let left = reader.sint32(); left > 0; left--) indexes.push(reader.sint32())
  return indexes.length > 0 ? indexes : [0]
}

function readMessage(type: Type, reader: Reader): object {
  reader.discardUnknown = false
  const message = type.decode(reader)
  const data = type.toObject(message, {longs: String, enums: String, bytes: String})
  copyUnknownFields(message, data)
  return data
}

/** `toObject` leaves them out. */
function copyUnknownFields(message: unknown, data: unknown): void {
  if (typeof data !== 'object' || data === null) return
  const fields = message as Record<string, unknown> & {$unknowns?: Uint8Array[]}
  for (const [name, part] of Object.entries(data)) copyUnknownFields(fields[name] ?? {}, part)
  if (fields.$unknowns?.length)
    Object.assign(data, {[UNKNOWN_FIELD]: Buffer.concat(fields.$unknowns).toString('latin1')})
}

/** Converts well-known types that are written with their fields, such as `{"seconds": 5}`, to ProtoJSON. */
function withScalarMessages(type: Type, data: unknown, toJson: (type: Type, message: object) => unknown): unknown {
  if (Array.isArray(data)) return data.map(item => withScalarMessages(type, item, toJson))
  if (!isObject(data)) return data
  if (SCALAR_MESSAGE.test(type.fullName))
    return Object.keys(data).every(name => name in type.fields) ? toJson(type, type.fromObject(data)) : data
  const entries = Object.entries(data).map(([name, value]) => {
    const field = type.fieldsArray.find(one => one.name === name || one.jsonName === name)
    const inner = field?.map ? undefined : field?.resolvedType
    return [name, inner && 'fields' in inner ? withScalarMessages(inner, value, toJson) : value]
  })
  return Object.fromEntries(entries)
}

/** Searches the folder and its parents. A missing import is skipped, since it may define only options. */
function findImport(folder: string, target: string): string | null {
  if (existsSync(resolve(folder, target))) return resolve(folder, target)
  return dirname(folder) === folder ? null : findImport(dirname(folder), target)
}
