// Reads etcd's API from the protobuf descriptors that are compiled into its program.
import {inflateRawSync} from 'node:zlib'
import {ChronikError, EXIT} from '../../../base/errors.ts'

export interface Field {
  name: string
  kind: 'integer' | 'boolean' | 'string' | 'bytes' | 'enum' | 'message'
  /** The full name of an enum or message. */
  type: string
  isRepeated: boolean
  /** The index of its `oneof`. */
  oneOf?: number
}

export interface Method {
  service: string
  name: string
  /** The full name of the request message. */
  request: string
  /** Its path on the JSON gateway, after `/v3/`. */
  path?: string
}

export interface Api {
  methods: Method[]
  messages: Map<string, Field[]>
  enums: Map<string, string[]>
}

const FILES = {'rpc.proto': 'etcdserverpb', 'auth.proto': 'authpb', 'kv.proto': 'mvccpb'}
/** The other types are numbers. */
const KINDS: Record<string, Field['kind']> = {
  TYPE_BOOL: 'boolean',
  TYPE_STRING: 'string',
  TYPE_MESSAGE: 'message',
  TYPE_BYTES: 'bytes',
  TYPE_ENUM: 'enum',
}
/** The part of google/api/annotations.proto that gives a method's path on the JSON gateway. */
const HTTP_RULE = `package google.api;
  message HttpRule { optional string post = 4; }
  extend google.protobuf.MethodOptions { optional HttpRule http = 72295728; }`
/** `syntax` is the last field of a file's descriptor. */
const END = Buffer.from('\x62\x06proto3')
const GZIP_HEADER = Buffer.from('1f8b08000000000002ff', 'hex')

export async function apiOf(program: Buffer): Promise<Api> {
  const {default: protobuf} = await import('protobufjs')
  const {default: descriptorProto} = await import('protobufjs/google/protobuf/descriptor.json')
  const {root} = protobuf.parse(HTTP_RULE, protobuf.Root.fromJSON(descriptorProto))
  const File = root.lookupType('FileDescriptorProto')
  const api: Api = {methods: [], messages: new Map(), enums: new Map()}
  for (const [name, inPackage] of Object.entries(FILES)) {
    const file = File.toObject(File.decode(descriptorOf(program, name, inPackage)), {enums: String, arrays: true})
    addTypes(api, `.${inPackage}`, file.messageType, file.enumType)
    for (const service of file.service)
      for (const {name, inputType, options} of service.method) {
        const path = options?.['.google.api.http']?.post?.replace('/v3/', '')
        api.methods.push({service: service.name, name, request: inputType, path})
      }
  }
  return api
}

/** Releases before 3.7 have them compressed. */
function descriptorOf(program: Buffer, name: string, inPackage: string): Buffer {
  const counted = (word: string): string => String.fromCharCode(word.length) + word
  const start = Buffer.from(`\x0a${counted(name)}\x12${counted(inPackage)}`)
  const plain = program.indexOf(start)
  if (plain >= 0) return program.subarray(plain, program.indexOf(END, plain) + END.length)
  for (let at = program.indexOf(GZIP_HEADER); at >= 0; at = program.indexOf(GZIP_HEADER, at + 1)) {
    const bytes = inflated(program.subarray(at + GZIP_HEADER.length))
    if (bytes?.subarray(0, start.length).equals(start)) return bytes
  }
  const message = `The etcd program has no descriptor of ${name}. Pass etcd itself with --binary, not a script that starts it.`
  throw new ChronikError('CHRONIK_ENGINE_MISSING', EXIT.environment, message)
}

function inflated(bytes: Buffer): Buffer | undefined {
  try {
    return inflateRawSync(bytes)
  } catch {
    // Other data happens to look like a gzip header.
    return undefined
  }
}

/** A decoded `DescriptorProto`. */
interface MessageType {
  name: string
  field: Array<{name: string; type: string; typeName?: string; label?: string; oneofIndex?: number}>
  nestedType: MessageType[]
  enumType: Array<{name: string; value: Array<{name: string}>}>
}

function addTypes(api: Api, parent: string, messages: MessageType[], enums: MessageType['enumType']): void {
  for (const {name, value} of enums)
    api.enums.set(
      `${parent}.${name}`,
      value.map(one => one.name),
    )
  for (const {name, field, nestedType, enumType} of messages) {
    api.messages.set(`${parent}.${name}`, field.map(fieldOf))
    addTypes(api, `${parent}.${name}`, nestedType, enumType)
  }
}

function fieldOf({name, type, typeName = '', label, oneofIndex}: MessageType['field'][number]): Field {
  return {
    name,
    kind: KINDS[type] ?? 'integer',
    type: typeName,
    isRepeated: label === 'LABEL_REPEATED',
    oneOf: oneofIndex,
  }
}
