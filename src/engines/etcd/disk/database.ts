// `member/snap/db` holds the state that results from the entries up to its consistent index.

import {type FileReader, withFile} from '../../../base/io/node/file-reader.ts'
import {BoltError, BoltWalk, EFFECTS, type Flaw, metaPages, type Pair} from '../../disk/bolt.ts'
import {BUCKETS, flawOfPair} from './buckets.ts'
import {isFile} from './layout.ts'
import {memberName, type Peer, peerOf} from './requests.ts'
import {Revisions} from './revisions.ts'

const SMALL_BUCKETS = ['meta', 'cluster', 'members']

export interface Database {
  file: string
  /** The id of its member, if that is known. */
  self?: string
  /** 0 if it is missing or empty. */
  bytes: number
  consistentIndex: number
  clusterVersion?: string
  names: Map<string, string>
  peers: Map<string, Peer>
  revisions: Revisions
  hasInvalidMetaPage?: boolean
  /** The worst one. `isChanging`: a running member may have reused the page while it was read. */
  damage?: Flaw & {at?: number; bytes?: number; isChanging: boolean}
}

/** `all` reads every page and record, as etcd does at its start. */
export function readDatabase(path: string, buckets: 'small' | 'all', self?: string): Database {
  const database: Database = {
    file: path,
    self,
    bytes: 0,
    consistentIndex: 0,
    names: new Map(),
    peers: new Map(),
    revisions: new Revisions(),
  }
  if (isFile(path)) withFile(path, file => file.size > 0 && readInto(database, file, buckets))
  return database
}

/** Other programs use bbolt too. A tree that is too damaged to tell is taken for etcd's. */
export function isDatabase(file: FileReader): boolean {
  const [meta] = metaPages(file)
  if (!meta) return false
  try {
    const names = new BoltWalk(file, meta, () => undefined).buckets().map(({key}) => `${key}`)
    return BUCKETS.filter(name => names.includes(name)).length > BUCKETS.length / 2
  } catch (error) {
    if (error instanceof BoltError) return true
    throw error
  }
}

function readInto(database: Database, file: FileReader, buckets: 'small' | 'all'): void {
  const [meta, older] = metaPages(file)
  database.bytes = file.size
  database.hasInvalidMetaPage = !older
  let worst: Flaw | undefined
  const report = (flaw: Flaw | undefined): void => {
    if (flaw && (!worst || EFFECTS.indexOf(flaw.effect) > EFFECTS.indexOf(worst.effect))) worst = flaw
  }
  try {
    if (!meta) throw new BoltError({why: 'no valid meta page', effect: 'fatal'})
    readBuckets(database, new BoltWalk(file, meta, report), buckets, report)
  } catch (error) {
    if (!(error instanceof BoltError)) throw error
    report(error.flaw)
  }
  if (!worst) return
  file.refresh()
  const place = worst.page === undefined ? {} : {at: worst.page * meta.pageSize, bytes: meta.pageSize}
  database.damage = {...worst, ...place, isChanging: metaPages(file)[0]?.txid !== meta?.txid}
}

function readBuckets(database: Database, walk: BoltWalk, which: 'small' | 'all', report: (flaw?: Flaw) => void): void {
  const buckets = walk.buckets()
  // The checks of the others need the version and the compacted revision.
  const isFirst = ({key}: Pair): number => Number(SMALL_BUCKETS.includes(`${key}`))
  for (const bucket of buckets.toSorted((a, b) => isFirst(b) - isFirst(a))) {
    const name = `${bucket.key}`
    if (!bucket.isBucket) report({why: `page ${bucket.page} has a value in place of a bucket`, effect: 'fatal'})
    else if (which === 'all' || SMALL_BUCKETS.includes(name))
      for (const pair of walk.pairsOf(bucket)) {
        const flaw =
          flawOfPair(name, pair, {self: database.self, version: database.clusterVersion}) ?? take(database, name, pair)
        if (flaw) report({...flaw, why: `page ${pair.page}: ${flaw.why}`, page: pair.page})
      }
  }
  if (which === 'small') return
  walk.checkFreePages()
  const missing = BUCKETS.find(name => !buckets.some(({key}) => `${key}` === name))
  // A member that has applied nothing may have been stopped while it created them.
  if (missing && (database.consistentIndex > 0 || buckets.length >= BUCKETS.length))
    report({why: `the bucket "${missing}" is missing`, effect: missing === 'members' ? 'unknown' : 'unnoticed'})
}

function take(database: Database, bucket: string, {key, value}: Pair): Flaw | undefined {
  if (bucket === 'key') return database.revisions.add(key, value)
  const name = `${key}`
  if (bucket === 'members') {
    database.names.set(name, memberName(value) ?? name)
    database.peers.set(name, peerOf(value))
  } else if (bucket === 'cluster' && name === 'clusterVersion') database.clusterVersion = `${value}`
  else if (bucket === 'meta' && name === 'consistent_index') database.consistentIndex = Number(value.readBigUInt64BE())
  else if (bucket === 'meta' && name.endsWith('CompactRev')) database.revisions.compactTo(value)
  return undefined
}
