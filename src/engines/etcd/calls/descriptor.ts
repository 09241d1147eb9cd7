// Reads etcd's API from the protobuf descriptors that are compiled into its program.
import {inflateRawSync} from 'node:zlib'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {Message} from '../disk/message.ts'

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
/** `FieldDescriptorProto.Type`. The others are numbers. */
const KINDS: Record<number, Field['kind']> = {8: 'boolean', 9: 'string', 11: 'message', 12: 'bytes', 14: 'enum'}
const REPEATED = 3
/** The extension `google.api.http` of a method's options. */
const HTTP_RULE = 72_295_728
/** `syntax` is the last field of a file's descriptor. */
const END = Buffer.from('\x62\x06proto3')
const GZIP_HEADER = Buffer.from('1f8b08000000000002ff', 'hex')

export function apiOf(program: Buffer): Api {
  const api: Api = {methods: [], messages: new Map(), enums: new Map()}
  for (const [name, inPackage] of Object.entries(FILES)) {
    const file = descriptorOf(program, name, inPackage)
    addTypes(api, `.${inPackage}`, file.messages(4), file.messages(5))
    for (const service of file.messages(6))
      for (const method of service.messages(2)) {
        const path = text(method.message(4).message(HTTP_RULE), 4).replace('/v3/', '') || undefined
        api.methods.push({service: text(service, 1), name: text(method, 1), request: text(method, 2), path})
      }
  }
  return api
}

/** Releases before 3.7 have them compressed. */
function descriptorOf(program: Buffer, name: string, inPackage: string): Message {
  const counted = (word: string): string => String.fromCharCode(word.length) + word
  const start = Buffer.from(`\x0a${counted(name)}\x12${counted(inPackage)}`)
  const plain = program.indexOf(start)
  if (plain >= 0) return new Message(program.subarray(plain, program.indexOf(END, plain) + END.length))
  for (let at = program.indexOf(GZIP_HEADER); at >= 0; at = program.indexOf(GZIP_HEADER, at + 1)) {
    const bytes = inflated(program.subarray(at + GZIP_HEADER.length))
    if (bytes?.subarray(0, start.length).equals(start)) return new Message(bytes)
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

function addTypes(api: Api, parent: string, messages: Message[], enums: Message[]): void {
  for (const one of enums) {
    const values = one.messages(2).map(value => text(value, 1))
    api.enums.set(`${parent}.${text(one, 1)}`, values)
  }
  for (const message of messages) {
    const name = `${parent}.${text(message, 1)}`
    api.messages.set(name, message.messages(2).map(fieldOf))
    addTypes(api, name, message.messages(3), message.messages(4))
  }
}

function fieldOf(field: Message): Field {
  return {
    name: text(field, 1),
    kind: KINDS[field.number(5)] ?? 'integer',
    type: text(field, 6),
    isRepeated: field.number(4) === REPEATED,
    oneOf: field.fields.includes(9) ? field.number(9) : undefined,
  }
}

function text(message: Message, field: number): string {
  return message.bytes(field).toString()
}
