// The commands of the programs that are known. Consul and Nomad write a byte for the type, and then msgpack. Vault and
// rqlite write Protobuf.
import {some} from '../../base/lists.ts'
import {countWithCommas} from '../../base/plural.ts'
import {Message, unlessMalformed} from '../../protocol/protobuf-message.ts'
import {decodeValue, fieldOf, textOf} from './msgpack.ts'

export type Program = 'consul' | 'nomad' | 'vault' | 'rqlite'

/** Each returns undefined for a command that it cannot decode. */
export const COMMANDS: Record<Program, (data: Uint8Array) => string | undefined> = {consul, nomad, vault, rqlite}

const NAME_LENGTH_MAX = 200
/** The flag of a type that older servers may ignore. */
const OPTIONAL = 128

/** A type's name, and the fields that name its subject. Only the fields that are listed here are ever shown. */
type Types = Record<number, [name: string, ...fields: string[]] | undefined>

const CONSUL_TYPES: Types = {
  0: ['register', 'Node', 'Service.ID', 'Check.CheckID'],
  1: ['deregister', 'Node', 'ServiceID', 'CheckID'],
  3: ['session'],
  4: ['legacy ACL'],
  5: ['tombstones'],
  6: ['update coordinates'],
  7: ['prepared query'],
  9: ['autopilot configuration'],
  11: ['ACL bootstrap'],
  12: ['intention'],
  13: ['connect CA'],
  17: ['set ACL token'],
  18: ['delete ACL token'],
  19: ['set ACL policy'],
  20: ['delete ACL policy'],
  21: ['connect CA leaf'],
  22: ['config entry'],
  23: ['set ACL role'],
  24: ['delete ACL role'],
  25: ['set ACL binding rule'],
  26: ['delete ACL binding rule'],
  27: ['set ACL auth method'],
  28: ['delete ACL auth method'],
  30: ['federation state'],
  31: ['system metadata'],
}

const NOMAD_TYPES: Types = {
  0: ['register node', 'Node.ID'],
  1: ['deregister node', 'NodeID'],
  2: ['node status', 'NodeID', 'Status'],
  3: ['drain node', 'NodeID'],
  4: ['register job', 'Job.ID'],
  5: ['deregister job', 'JobID'],
  6: ['update evaluations'],
  7: ['delete evaluations'],
  8: ['update allocations'],
  9: ['allocation status'],
  13: ['apply plan'],
  14: ['deployment status'],
  21: ['set ACL token'],
  22: ['delete ACL token'],
  23: ['ACL bootstrap'],
  24: ['autopilot configuration'],
  30: ['scheduler configuration'],
  32: ['cluster metadata'],
  47: ['register services'],
  50: ['variable', 'Var.Path'],
  59: ['set node pool'],
  62: ['set root keys'],
  64: ['set namespace'],
}

const VAULT_OPERATIONS: Record<number, string | undefined> = {1: 'delete', 2: 'put', 4: 'restore', 8: 'get'}
const RQLITE_TYPES = [undefined, 'query', 'execute', 'no-op', 'load', 'join', 'execute or query', 'load chunk']

/** The program whose command this is, if its content shows that. */
export function programOf(data: Uint8Array): Program | undefined {
  const request = decodeValue(data.subarray(1))
  const has = (...names: string[]): boolean => names.every(name => fieldOf(request, name) !== undefined)
  if (has('Datacenter', 'Token')) return 'consul'
  if (has('Region', 'AuthToken')) return 'nomad'
  return /^(put|delete) "(core|sys|logical|auth)\//.test(vault(data) ?? '') ? 'vault' : undefined
}

function consul(data: Uint8Array): string | undefined {
  const type = data[0] & ~OPTIONAL
  if (type !== 2 && type !== 8) return typed(CONSUL_TYPES, data)
  const request = decodeValue(data.subarray(1))
  if (type === 2) return kv(request, 'Op')
  const operations = fieldOf(request, 'Ops')
  if (!Array.isArray(operations)) return undefined
  return `txn: ${some(operations.map(one => kv(fieldOf(one, 'KV'), 'Verb') ?? 'catalog operation'))}`
}

function kv(request: unknown, verbField: string): string | undefined {
  const [verb, key] = [textOf(fieldOf(request, verbField)), textOf(fieldOf(request, 'DirEnt', 'Key'))]
  if (!verb || key === undefined || !/^[a-z-]{1,20}$/.test(verb)) return undefined
  const value = fieldOf(request, 'DirEnt', 'Value')
  return `kv ${verb} ${quoted(key)}${value instanceof Uint8Array ? ` (${countWithCommas(value.length, 'byte')})` : ''}`
}

function nomad(data: Uint8Array): string | undefined {
  return typed(NOMAD_TYPES, data)
}

function typed(types: Types, data: Uint8Array): string | undefined {
  if (data.length === 0) return undefined
  const type = data[0] & ~OPTIONAL
  const [name, ...fields] = types[type] ?? [`request of type ${type}`]
  const request = fields.length > 0 ? decodeValue(data.subarray(1)) : undefined
  const subjects = fields.flatMap(field => textOf(fieldOf(request, ...field.split('.'))) || [])
  return [name, ...subjects.map(quoted)].join(' ')
}

/** Vault encrypts its values, and hashes the tokens that are a part of a key. */
function vault(data: Uint8Array): string | undefined {
  const text = (operation: Message): string => {
    const key = `${operation.bytes(3)}`
    const name = VAULT_OPERATIONS[operation.number(1)] ?? `operation ${operation.number(1)}`
    return key ? `${name} ${quoted(key)}` : name
  }
  return unlessMalformed(() => some(messageOf(data).messages(1).map(text))) || undefined
}

/** The statements may contain secrets. */
function rqlite(data: Uint8Array): string | undefined {
  const type = unlessMalformed(() => RQLITE_TYPES[messageOf(data).number(1)])
  return type && `${type} (${countWithCommas(data.length, 'byte')})`
}

function messageOf(data: Uint8Array): Message {
  return new Message(Buffer.from(data.buffer, data.byteOffset, data.length))
}

function quoted(name: string): string {
  return name.length > NAME_LENGTH_MAX ? `${JSON.stringify(name.slice(0, NAME_LENGTH_MAX))}…` : JSON.stringify(name)
}
