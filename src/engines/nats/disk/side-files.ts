// The files that streams, consumers and Raft groups have beside their blocks.
import {basename, join} from 'node:path'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {contentOf, filesIn} from '../../../base/io/node/live-files.ts'
import type {DiskFile, DiskProblem, NextStart} from '../../api.ts'
import {CHECKSUM_BYTES, checksumKey} from './checksum.ts'
import {highwayHash} from './highway-hash.ts'
import {decodeIndex, type StoreIndex} from './index-file.ts'

export type FileItem = DiskFile | DiskProblem

const INDEX_BYTES_MIN = 32
/** `minBlkKeySize` and `minMetaKeySize`. */
const KEY_BYTES_MIN = 64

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
  return isEncrypted(store) ? {item} : {item, index: decodeIndex(body)}
}

/** The files of a directory that no check covers. */
export function otherFiles(dir: string, known: RegExp): FileItem[] {
  return filesIn(dir).flatMap(name => {
    const file = join(dir, name)
    const content = known.test(name) || name.endsWith('.tmp') ? undefined : contentOf(file)
    if (!content) return []
    if (name.endsWith('.key')) return keyFile(file, content)
    return {file, bytes: content.length, summary: 'chronik does not decode it', checked: false}
  })
}

/** A key is itself encrypted, so it is never short, and never has a run of zeros. */
function keyFile(file: string, key: Buffer): FileItem {
  const place = {file, bytes: key.length}
  const isShort = key.length < KEY_BYTES_MIN
  if (!isShort && !key.includes(Buffer.alloc(CHECKSUM_BYTES)))
    return {...place, summary: 'an encryption key', checked: false}
  const why = `the encryption key ${isShort ? 'is empty or incomplete' : 'has been overwritten with zeros'}`
  if (basename(file) === 'meta.key')
    return {...place, problem: 'corrupt', why, nextStart: natsWill('none', 'not load what this key encrypts')}
  // NATS writes the key of a block before its first message.
  const problem = linkedFiles.stat(file.replace(/key$/, 'blk'))?.size ? 'corrupt' : 'torn'
  return {...place, problem, why, nextStart: natsWill('truncates', 'delete the block of this key')}
}
