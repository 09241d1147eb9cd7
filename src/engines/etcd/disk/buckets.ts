// The records that etcd decodes from its database at each start (its package storage/schema).
import {isUtf8} from 'node:buffer'
import {Message, unlessMalformed} from '../../../protocol/protobuf-message.ts'
import {isOlder} from '../../api.ts'
import type {Flaw, Pair} from '../../disk/bolt.ts'
import {isRevision} from './revisions.ts'

export const BUCKETS = 'alarm auth authRoles authUsers cluster key lease members members_removed meta'.split(' ')

const MEMBER_ID = /^[\da-f]{1,16}$/i
const PEER_URL = /^(https?:\/\/.+:\d+|unixs?:.+)$/
const VERSION = /^3\.\d+\.\d+(-[\w.-]+)?$/

export interface Reader {
  /** The id of the member that has the database. */
  self?: string
  /** The cluster's version, which stands for the release that will read it. */
  version?: string
}

type Check = (key: Buffer, value: Buffer, reader: Reader) => Flaw | undefined

/** The values of the buckets `meta`, `cluster` and `auth`, by key. */
const SETTINGS = new Map<string, [isValid: (value: Buffer) => boolean, otherwise: Flaw['effect']]>([
  ['consistent_index', [value => value.length >= 8, 'fatal']],
  ['term', [value => value.length >= 8, 'fatal']],
  ['authRevision', [value => value.length >= 8, 'fatal']],
  ['finishedCompactRev', [isRevision, 'fatal']],
  ['scheduledCompactRev', [isRevision, 'fatal']],
  ['clusterVersion', [value => VERSION.test(`${value}`), 'fatal']],
  ['downgrade', [isJson, 'fatal']],
  ['confState', [isJson, 'unnoticed']],
  // Whether this one stops etcd depends on its release.
  ['storageVersion', [value => value.length === 0 || VERSION.test(`${value}`), 'unknown']],
])

const setting: Check = (key, value) => {
  const [isValid, effect] = SETTINGS.get(`${key}`) ?? []
  return effect && !isValid?.(value) ? {why: `the value of ${key} is invalid`, effect} : undefined
}

const CHECKS = new Map<string, Check>([
  ['key', (_key, value, reader) => mistyped('a revision', decoded(value)?.hasTypes('bnnnbn') ?? true, reader)],
  ['meta', setting],
  ['cluster', setting],
  ['auth', setting],
  ['members', member],
  ['members_removed', key => (MEMBER_ID.test(`${key}`) ? undefined : undecodable('a removed member'))],
  ['alarm', alarm],
  ['lease', lease],
  ['authUsers', user],
  ['authRoles', role],
])

export function flawOfPair(bucket: string, {key, value, isBucket}: Pair, reader: Reader): Flaw | undefined {
  if (isBucket && BUCKETS.includes(bucket)) return {why: 'a value is marked as a bucket', effect: 'fatal'}
  const flaw = CHECKS.get(bucket)?.(key, value, reader)
  // Earlier releases take the members from the snapshot file.
  const isUnread = bucket.startsWith('members') && isOlder(reader.version ?? '3.6', '3.6')
  return flaw && isUnread ? {...flaw, effect: 'unnoticed'} : flaw
}

function member(key: Buffer, value: Buffer, {self}: Reader): Flaw | undefined {
  if (!MEMBER_ID.test(`${key}`) || !isJson(value)) return undecodable('a member')
  // JSON.parse would round the id.
  const id = /"id":(\d+)/i.exec(`${value}`)?.[1]
  const ids = [BigInt(`0x${key}`), BigInt(id ?? `0x${key}`)].map(one => one.toString(16))
  const isSelf = ids.includes(self ?? '')
  if (ids[0] !== ids[1])
    return {why: `member ${key} has another id in its record`, effect: isSelf ? 'fatal' : 'unknown'}
  const urls: unknown = JSON.parse(`${value}`)?.peerURLs
  if (Array.isArray(urls) && urls.every(url => PEER_URL.test(`${url}`))) return undefined
  // A member connects only to the others.
  return {why: `member ${key} has an invalid peer URL`, effect: isSelf ? 'unnoticed' : 'unknown'}
}

function alarm(key: Buffer, _value: Buffer, reader: Reader): Flaw | undefined {
  const record = decoded(key)
  return record ? mistyped('an alarm', record.hasTypes('nn'), reader) : undecodable('an alarm')
}

function lease(key: Buffer, value: Buffer, reader: Reader): Flaw | undefined {
  const record = decoded(value)
  if (!record) return undecodable('a lease')
  const isFiled = record.id(1).padStart(16, '0') === key.toString('hex')
  return mistyped('a lease', record.hasTypes('nnn'), reader) ?? (isFiled ? undefined : misfiled('a lease'))
}

function user(key: Buffer, value: Buffer, reader: Reader): Flaw | undefined {
  const record = decoded(value)
  const options = record && decoded(record.bytes(4))
  if (!record || !options) return undecodable('a user')
  return (
    mistyped('a user', record.hasTypes('bbbb') && options.hasTypes('n'), reader) ??
    misnamed('a user', key, [record.bytes(1), ...record.all(3)])
  )
}

function role(key: Buffer, value: Buffer, reader: Reader): Flaw | undefined {
  const record = decoded(value)
  const permissions = record && unlessMalformed(() => record.messages(2))
  if (!record || !permissions) return undecodable('a role')
  const hasTypes = record.hasTypes('bb') && permissions.every(one => one.hasTypes('nbb'))
  return mistyped('a role', hasTypes, reader) ?? misnamed('a role', key, [record.bytes(1)])
}

/** The first of `names` is that of the record. */
function misnamed(what: string, key: Buffer, names: readonly Buffer[]): Flaw | undefined {
  if (!names.every(name => isUtf8(name))) return {why: `${what} has a name that is not UTF-8`, effect: 'unknown'}
  return names[0].equals(key) ? undefined : misfiled(what)
}

/** From 3.7, etcd's protobuf library skips a field of the wrong type. */
function mistyped(what: string, hasTypes: boolean, {version = '3.4'}: Reader): Flaw | undefined {
  if (hasTypes) return undefined
  return {why: `${what} has a field of the wrong type`, effect: isOlder(version, '3.7') ? 'fatal' : 'unnoticed'}
}

function decoded(bytes: Buffer): Message | undefined {
  return unlessMalformed(() => new Message(bytes))
}

function undecodable(what: string): Flaw {
  return {why: `${what} cannot be decoded`, effect: 'fatal'}
}

function misfiled(what: string): Flaw {
  return {why: `${what} does not match its key`, effect: 'unnoticed'}
}

function isJson(bytes: Buffer): boolean {
  try {
    return typeof JSON.parse(`${bytes}`) === 'object'
  } catch {
    return false
  }
}
