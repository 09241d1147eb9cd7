// Turns etcd's request messages into schemas of arguments, and generated arguments into requests.
import {utf8} from '../../../base/bytes.ts'
import {crc32} from '../../../base/crc32.ts'
import {type ArgumentSchema, SCOPE} from '../../api.ts'
import type {Api, Field} from './descriptor.ts'
import {type Body, base64, passwords, revisionOf} from './session.ts'

export const KEYS = ['a', 'b', 'c'].map(key => `${SCOPE}/${key}`)
export const USERS = [`${SCOPE}-u1`, `${SCOPE}-u1`, `${SCOPE}-u2`]
export const ROLES = [`${SCOPE}-r1`, `${SCOPE}-r1`, `${SCOPE}-r2`]
const LEASES = [1, 1, 1, 1, 2, -1]
/** Transactions contain transactions. */
const NESTING_MAX = 2

/** Values by `Message.field`; the first match counts. A number stands for a lease, a revision, a member or a size. */
const VALUES: ReadonlyArray<[RegExp, ArgumentSchema['enum']]> = [
  [/\.key$/, KEYS],
  // The first is the end of the scope's keys.
  [/\.range_end$/, [`${SCOPE}0`, `${SCOPE}0`, ...KEYS]],
  [/\.value$/, ['v1', 'v2', 'v3', '', 5000, 70_000]],
  [/\.lease$|^Lease.*\.ID$/, LEASES],
  // These do not expire during a run. The last is etcd's maximum.
  [/\.TTL$/, [3600, 86_400, 9_000_000_000]],
  [/revision$/, [0, 1, 2, 4]],
  [/\.(member|target)ID$/, [0, 1, 2]],
  [/^AuthUser.*\.role$/, [...ROLES, 'root']],
  [/^AuthRole.*\.(name|role)$/, ROLES],
  [/^Auth.*\.(name|user)$/, USERS],
  [/\.password$/, passwords()],
  // After CORRUPT, a member refuses all reads.
  [/\.alarm$/, ['NOSPACE', 'NONE']],
]
const REQUIRED =
  /\.(key|name|user|role|password|perm|permType|ID|TTL|success|action|alarm|targetID)$|^Put.*\.value$|^Compaction.*\.revision$/
/** Options that make a call refer to earlier ones are present more often. */
const FREQUENT = /^PutRequest\.lease$|\.range_end$|\.compare$/
/** They make a request fail more often than not. */
const SELDOM = /\.ignore_|^RangeRequest\./

function pathOf(message: string, field: Field): string {
  return `${message.split('.').at(-1)}.${field.name}`
}

export function schemaOf(api: Api, message: string, parents: readonly string[] = []): ArgumentSchema {
  const within = [...parents, message]
  const fields = (api.messages.get(message) ?? []).filter(
    field => within.filter(parent => parent === field.type).length < NESTING_MAX,
  )
  const objectOf = (chosen?: Field): ArgumentSchema => {
    const present = fields.filter(field => field.oneOf === undefined || field === chosen)
    return {
      properties: Object.fromEntries(present.map(field => [field.name, fieldSchema(api, field, within)])),
      required: present.filter(field => field === chosen || REQUIRED.test(pathOf(message, field))).map(f => f.name),
    }
  }
  const alternatives = fields.filter(field => field.oneOf !== undefined)
  return alternatives.length > 0 ? {oneOf: alternatives.map(objectOf)} : objectOf()
}

function fieldSchema(api: Api, field: Field, within: readonly string[]): ArgumentSchema {
  const path = pathOf(within[within.length - 1], field)
  const hinted = VALUES.find(([pattern]) => pattern.test(path))?.[1]
  const one = hinted
    ? {enum: hinted, expiring: path.endsWith('.TTL') ? [1] : undefined}
    : schemaByKind(api, field, within)
  const probability = SELDOM.test(path) ? 0.08 : FREQUENT.test(path) ? 0.4 : undefined
  return {...(field.isRepeated ? {type: 'array', items: one, maxItems: 3} : one), probability}
}

function schemaByKind(api: Api, {kind, type}: Field, within: readonly string[]): ArgumentSchema {
  if (kind === 'message') return schemaOf(api, type, within)
  if (kind === 'enum') return {enum: api.enums.get(type)}
  if (kind === 'integer') return {type: 'integer', minimum: 0}
  return kind === 'boolean' ? {type: 'boolean'} : {enum: [`${SCOPE}/a`, `${SCOPE}/b`]}
}

/** Lease ids are global, so each scope has its own. */
function leaseId(scope: string, lease: number): string {
  return String(Math.sign(lease) * (crc32(utf8(scope)) * 10 + Math.abs(lease)))
}

export function leasesOf(scope: string): string[] {
  return [...new Set(LEASES)].map(lease => leaseId(scope, lease))
}

export interface References {
  scope: string
  revisions: readonly string[]
  memberId(index: number): Promise<string>
}

/** A value, and an expression with which a script gets it. */
interface Resolved {
  value: unknown
  source: string
}

export async function requestOf(api: Api, message: string, args: Body, references: References): Promise<Resolved> {
  const value: Body = {}
  const sources: string[] = []
  for (const field of api.messages.get(message) ?? []) {
    const given = args[field.name]
    if (given === undefined) continue
    const items = await Promise.all(
      (field.isRepeated ? given : [given]).map((item: Body & (string | number)) =>
        field.kind === 'message'
          ? requestOf(api, field.type, item, references)
          : resolve(pathOf(message, field), field, item, references),
      ),
    )
    const source = items.map(item => item.source).join(', ')
    value[field.name] = field.isRepeated ? items.map(item => item.value) : items[0].value
    sources.push(`${field.name}: ${field.isRepeated ? `[${source}]` : source}`)
  }
  return {value, source: `{${sources.join(', ')}}`}
}

async function resolve(path: string, field: Field, given: string | number, references: References): Promise<Resolved> {
  const literal = (value: unknown): Resolved => ({value, source: JSON.stringify(value)})
  if (typeof given !== 'number')
    return field.kind === 'bytes' ? {value: base64(given), source: `base64(${JSON.stringify(given)})`} : literal(given)
  if (field.kind === 'bytes') return {value: base64('x'.repeat(given)), source: `base64('x'.repeat(${given}))`}
  if (/\.lease$|^Lease.*\.ID$/.test(path)) return literal(leaseId(references.scope, given))
  if (/revision$/.test(path)) return {value: revisionOf(references.revisions, given), source: `revision(${given})`}
  if (/\.(member|target)ID$/.test(path))
    return {value: await references.memberId(given), source: `await member(${given})`}
  return literal(given)
}
