import {existsSync} from 'node:fs'
import {dirname, resolve} from 'node:path'
import type {NamespaceBase, ReflectionObject, Type} from 'protobufjs'
import type {Schema} from './schema.ts'

/** In Confluent's framing, a message is preceded by the path of indexes that leads to its type within the file. */
export async function protobufSchema(file: string, name: string | undefined, isFramed: boolean): Promise<Schema> {
  const {default: protobuf} = await import('protobufjs')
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
      const fields = data as Record<string, unknown>
      const unknown = Object.keys(fields).find(field => !Object.hasOwn(type.fields, field))
      if (unknown !== undefined) throw new Error(`${type.name} has no field "${unknown}"`)
      const writer = protobuf.Writer.create()
      if (isFramed) for (const index of prefix) writer.sint32(index)
      return type.encode(type.fromObject(fields), writer).finish()
    },
    decode(bytes) {
      const reader = protobuf.Reader.create(bytes)
      if (isFramed) for (let left = reader.sint32(); left > 0; left--) reader.sint32()
      return type.toObject(type.decode(reader), {longs: String, enums: String, bytes: String})
    },
  }
}

/** Searches the folder and its parents. A missing import is skipped, since it may define only options. */
function findImport(folder: string, target: string): string | null {
  if (existsSync(resolve(folder, target))) return resolve(folder, target)
  return dirname(folder) === folder ? null : findImport(dirname(folder), target)
}
