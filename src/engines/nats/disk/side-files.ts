// The files that streams, consumers and Raft groups have beside their blocks.
import {basename, join} from 'node:path'
import {contentOf, filesIn} from '../../../io/node/live-files.ts'
import type {DiskFile, DiskProblem, NextStart} from '../../api.ts'
import {CHECKSUM_BYTES, checksumKey} from './checksum.ts'
import {highwayHash} from './highway-hash.ts'

export type FileItem = DiskFile | DiskProblem

/** From `msgs/index.db`, which NATS writes every two minutes and when it stops. */
export interface StoreIndex {
  first: number
  last: number
  /** The checksum of the last record at that time. */
  lastChecksum: bigint
}

const INDEX_BYTES_MIN = 32

export function natsWill(action: NextStart['action'], text: string): NextStart {
  return {action, text: `NATS will ${text}.`}
}

/** Undefined if there is no regular file of that name. */
export function bytesOf(dir: string, name: string): Buffer | undefined {
  return filesIn(dir).includes(name) ? contentOf(join(dir, name)) : undefined
}

export function isEncrypted(dir: string): boolean {
  return filesIn(dir).includes('meta.key')
}

/** Checks `meta.inf` against `meta.sum`. `key` is the name that the checksum is derived from. */
export function configProblem(dir: string, key: string): Omit<DiskProblem, 'nextStart'> | undefined {
  const [config, sum] = ['meta.inf', 'meta.sum'].map(name => bytesOf(dir, name))
  // A crash can separate the writes of the two files.
  if (!config || !sum)
    return {file: join(dir, config ? 'meta.sum' : 'meta.inf'), problem: 'warning', why: 'it is missing'}
  if (checksumOf(key, config) === `${sum}`) return undefined
  if (!/^[\da-f]{16}$/.test(`${sum}`))
    return {file: join(dir, 'meta.sum'), bytes: sum.length, problem: 'corrupt', why: 'it is not a checksum'}
  const why = 'it does not match the checksum in meta.sum'
  return {file: join(dir, 'meta.inf'), bytes: config.length, problem: 'corrupt', why}
}

/** The content of `meta.inf`. Undefined if that is encrypted, or does not match its checksum. */
export function trustedConfig<Config>(dir: string, key: string): Config | undefined {
  if (configProblem(dir, key)) return undefined
  try {
    return {...JSON.parse(`${bytesOf(dir, 'meta.inf')}`)}
  } catch {
    return undefined
  }
}

/** The content of `meta.sum`. */
export function checksumOf(key: string, config: Buffer): string {
  const checksum = Buffer.alloc(CHECKSUM_BYTES)
  checksum.writeBigUInt64LE(highwayHash(checksumKey(key), config))
  return checksum.toString('hex')
}

export function configFiles(dir: string): DiskFile[] {
  return ['meta.inf', 'meta.sum'].flatMap(name => {
    const bytes = bytesOf(dir, name)?.length
    return bytes === undefined ? [] : {file: join(dir, name), bytes, summary: 'configuration', checked: true}
  })
}

export function readIndex(store: string): {item?: FileItem; index?: StoreIndex} {
  const bytes = bytesOf(join(store, 'msgs'), 'index.db')
  if (!bytes) return {}
  const position = {file: join(store, 'msgs/index.db'), bytes: bytes.length}
  const body = bytes.subarray(0, -CHECKSUM_BYTES)
  const key = checksumKey(basename(store))
  if (bytes.length < INDEX_BYTES_MIN || highwayHash(key, body) !== bytes.readBigUInt64LE(body.length)) {
    const nextStart = natsWill('repairs', 'rebuild it from the blocks')
    return {item: {...position, problem: 'warning', why: 'checksum mismatch', nextStart}}
  }
  const item = {...position, summary: 'index of the blocks', checked: true}
  // After the magic and the version: messages, bytes, first sequence, its time, last sequence.
  const [, , first, , last] = varints(body.subarray(2), 5)
  if (isEncrypted(store) || last === undefined) return {item}
  return {item, index: {first, last, lastChecksum: body.readBigUInt64LE(body.length - CHECKSUM_BYTES)}}
}

/** The files of a directory that no check covers. */
export function otherFiles(dir: string, known: RegExp): DiskFile[] {
  return filesIn(dir).flatMap(name => {
    const bytes = known.test(name) || name.endsWith('.tmp') ? undefined : contentOf(join(dir, name))?.length
    const summary = name.endsWith('.key') ? 'an encryption key' : 'chronik does not decode it'
    return bytes === undefined ? [] : {file: join(dir, name), bytes, summary, checked: false}
  })
}

/** Up to `count` unsigned varints. Large ones are rounded. */
export function varints(bytes: Buffer, count: number): number[] {
  const numbers: number[] = []
  let value = 0
  let scale = 1
  for (let at = 0; at < bytes.length && numbers.length < count; at++) {
    value += (bytes[at] & 0x7f) * scale
    scale *= 128
    if (bytes[at] >= 0x80) continue
    numbers.push(value)
    value = 0
    scale = 1
  }
  return numbers
}
