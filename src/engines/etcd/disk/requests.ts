// Describes the data of an entry. The field numbers are those of etcd's raft_internal.proto and rpc.proto.
import {isUtf8} from 'node:buffer'
import {countWithCommas} from '../../../base/plural.ts'
import {Message, unlessMalformed} from '../../../protocol/protobuf-message.ts'
import type {WalEntry} from './records.ts'

const KEY_BYTES = 200
const VALUE_BYTES = 48
const TXN_DEPTH = 8
/** etcd's default limit of operations also limits the nesting of transactions. */
const NESTING_MAX = 128
const CONF_CHANGE = 1
const HEADER = 100
const CLUSTER_VERSION = 1300
const VERSION_ENTRY_BYTES_MAX = 100
const CHANGES = ['add member', 'remove member', 'update member', 'add learner']
const TARGETS = ['version', 'create', 'mod', 'value', 'lease']

type Describe = (request: Message) => string

/** The fields of `InternalRaftRequest`. Of an auth request, only the names of users and roles are read. */
const REQUESTS: Record<number, Describe> = {
  3: get,
  4: put,
  5: deleteRange,
  6: request => txn(request, 0),
  7: request => `compact to revision ${request.number(1)}`,
  8: request => `lease grant ${request.id(2)} for ${request.number(1)} s`,
  9: request => `lease revoke ${request.id(1)}`,
  10: alarm,
  11: named('lease checkpoint'),
  1000: named('auth enable'),
  1011: named('auth disable'),
  1012: named('authenticate', 1),
  1013: named('auth status'),
  1100: named('user add', 1),
  1101: named('user delete', 1),
  1102: named('user get', 1),
  1103: named('user passwd', 1),
  1104: named('user grant-role', 1, 2),
  1105: named('user revoke-role', 1, 2),
  1106: named('user list'),
  1107: named('role list'),
  1200: named('role add', 1),
  1201: named('role delete', 1),
  1202: named('role get', 1),
  1203: named('role grant-permission', 1),
  1204: named('role revoke-permission', 1),
  [CLUSTER_VERSION]: named('cluster version', 1),
  1301: request => `member ${request.id(1)} is ${quoted(request.message(2).bytes(1))}`,
  1302: request => (request.number(1) ? `downgrade to ${quoted(request.bytes(2))}` : 'downgrade cancel'),
}

export function describeEntry({type, data}: WalEntry): string {
  if (data.length === 0) return 'empty'
  const describe = [describeRequest, describeChange].at(type)
  return unlessMalformed(() => describe?.(new Message(data))) ?? `unknown request of ${data.length} bytes`
}

/** For the WAL of another program, of whose entries only Raft's own changes of the configuration are known. */
export function describeOtherEntry(entry: WalEntry): string {
  if (entry.data.length === 0 || entry.type === CONF_CHANGE) return describeEntry(entry)
  return `${entry.type === 0 ? 'command' : 'configuration change'} of ${countWithCommas(entry.data.length, 'byte')}`
}

/** etcd gives each request a header, apart from those of its v2 API, and describes each new member in JSON. */
export function isEtcdEntry({type, data}: WalEntry): boolean {
  const message = unlessMalformed(() => new Message(data))
  if (!message) return false
  return type === CONF_CHANGE
    ? message.bytes(4).includes('"peerURLs"')
    : message.fields.includes(HEADER) || !!v2(message)
}

/** The id and name of the member that an entry adds. Only the first members have a name at that point. */
export function addedMember({type, data}: WalEntry): [id: string, name: string] | undefined {
  const change = type === CONF_CHANGE ? unlessMalformed(() => new Message(data)) : undefined
  const name = change && memberName(change.bytes(4))
  return name ? [change.id(3), name] : undefined
}

/** The version that an entry gives the cluster. Up to 3.5, that is a request of the v2 API. */
export function clusterVersionIn({type, data}: WalEntry): string | undefined {
  if (type !== 0 || data.length > VERSION_ENTRY_BYTES_MAX) return undefined
  return unlessMalformed(() => {
    const request = new Message(data)
    if (request.fields.includes(CLUSTER_VERSION)) return `${request.message(CLUSTER_VERSION).bytes(1)}`
    return /^v2 PUT "\/0\/version" = "(.+)"$/.exec(v2(request) ?? '')?.[1]
  })
}

/** The member that an entry adds or updates, or without `peer`, removes. */
export function memberChange({type, data}: WalEntry): {id: string; peer?: Peer} | undefined {
  const change = type === CONF_CHANGE ? unlessMalformed(() => new Message(data)) : undefined
  if (!change) return undefined
  return {id: change.id(3), peer: CHANGES[change.number(2)] === 'remove member' ? undefined : peerOf(change.bytes(4))}
}

export interface Peer {
  name?: string
  urls?: string[]
}

export function peerOf(json: Buffer): Peer {
  try {
    const {peerURLs} = JSON.parse(`${json}`)
    return {name: memberName(json) || undefined, urls: peerURLs.map(String)}
  } catch {
    // The checks of the database and the WAL report a record that is damaged.
    return {}
  }
}

export interface Put {
  key: Buffer
  value: Buffer
  lease: string
  /** It keeps the key's value or lease. */
  isPartial: boolean
  /** It is in a transaction that compares something. */
  isConditional: boolean
}

export function putsOf({type, data}: WalEntry): Put[] {
  return (type === 0 && unlessMalformed(() => putsInOneOf(new Message(data), [4, 6], false, 0))) || []
}

/** `owner` has a put or a transaction in one of two fields. */
function putsInOneOf(owner: Message, [putField, txnField]: number[], isConditional: boolean, depth: number): Put[] {
  if (owner.fields.includes(putField)) {
    const one = owner.message(putField)
    const isPartial = one.number(5) + one.number(6) > 0
    return [{key: one.bytes(1), value: one.bytes(2), lease: one.id(3), isPartial, isConditional}]
  }
  if (!owner.fields.includes(txnField) || depth > NESTING_MAX) return []
  const nested = owner.message(txnField)
  const compares = isConditional || nested.fields.includes(1)
  return [2, 3].flatMap(branch =>
    nested.messages(branch).flatMap(one => putsInOneOf(one, [2, 4], compares || branch === 3, depth + 1)),
  )
}

export function memberName(json: Buffer): string | undefined {
  return /"name":"([^"]+)"/.exec(json.toString())?.[1]
}

function describeChange(change: Message): string {
  const context = change.bytes(4)
  const action = context.includes('"isPromote":true') ? 'promote learner' : CHANGES[change.number(2)]
  return [action, change.id(3), memberName(context)].filter(Boolean).join(' ')
}

function describeRequest(request: Message): string | undefined {
  if (request.fields.includes(2)) return v2(request)
  const field = request.fields.find(field => field in REQUESTS)
  return field === undefined ? undefined : REQUESTS[field](request.message(field))
}

/** Up to 3.5, members announce themselves with the v2 API. Its users and their passwords are below `/2`. */
function v2(request: Message): string | undefined {
  const [method, path, value] = [2, 3, 4].map(field => request.bytes(field))
  if (!/^[A-Z]+$/.test(`${method}`)) return undefined
  const isShown = value.length > 0 && /^\/[01]\//.test(`${path}`)
  return `v2 ${method} ${quoted(path)}${isShown ? ` = ${quoted(value, VALUE_BYTES)}` : ''}`
}

function named(command: string, ...fields: number[]): Describe {
  return request => [command, ...fields.map(field => quoted(request.bytes(field)))].join(' ')
}

function get(request: Message): string {
  return `get ${keyRange(request.bytes(1), request.bytes(2))}`
}

function deleteRange(request: Message): string {
  return `delete ${keyRange(request.bytes(1), request.bytes(2))}`
}

function put(request: Message): string {
  const value = request.number(5) ? '' : ` = ${quoted(request.bytes(2), VALUE_BYTES)}`
  return `put ${quoted(request.bytes(1))}${value}${request.number(3) ? ` lease ${request.id(3)}` : ''}`
}

function txn(request: Message, depth: number): string {
  if (depth > TXN_DEPTH) return 'txn …'
  const kinds: Describe[] = [get, put, deleteRange, nested => `(${txn(nested, depth + 1)})`]
  const operation: Describe = one => kinds[one.fields[0] - 1]?.(one.message(one.fields[0])) ?? 'unknown'
  const clause = (word: string, field: number, describe: Describe): string =>
    request.fields.includes(field) ? ` ${word} ${request.messages(field).map(describe).join(', ')}` : ''
  return `txn${clause('if', 1, comparison)}${clause('then', 2, operation)}${clause('else', 3, operation)}`
}

/** The operand of each target has a field of its own, from 4. */
function comparison(compare: Message): string {
  const target = TARGETS[compare.number(2)]
  const field = 4 + compare.number(2)
  const number = target === 'lease' ? compare.id(field) : compare.number(field)
  const operand = target === 'value' ? quoted(compare.bytes(field), VALUE_BYTES) : number
  const operator = ['=', '>', '<', '!='][compare.number(1)]
  return `${target}(${keyRange(compare.bytes(3), compare.bytes(64))}) ${operator} ${operand}`
}

function alarm(request: Message): string {
  if (request.number(1) === 0) return 'alarm list'
  const type = ['NONE', 'NOSPACE', 'CORRUPT'][request.number(3)]
  return `alarm ${request.number(1) === 1 ? 'activate' : 'disarm'} ${type} of member ${request.id(2)}`
}

function keyRange(key: Buffer, end: Buffer): string {
  return end.length > 0 ? `${quoted(key)}..${quoted(end)}` : quoted(key)
}

function quoted(bytes: Buffer, limit = KEY_BYTES): string {
  const isText = isUtf8(bytes)
  const head = bytes.subarray(0, isText ? limit : limit / 2)
  const shown = isText ? JSON.stringify(head.toString()) : `0x${head.toString('hex')}`
  return head.length < bytes.length ? `${shown}… (${bytes.length} bytes)` : shown
}
