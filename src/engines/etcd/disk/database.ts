// `member/snap/db` holds the state that results from the entries up to its consistent index.
import {BoltError, metaPages, pairsOf} from './bolt.ts'
import {type FileReader, withFile} from './file.ts'
import {isFile} from './layout.ts'
import {memberName} from './requests.ts'

const SMALL_BUCKETS = ['meta', 'cluster', 'members']

export interface Database {
  file: string
  /** 0 if it is missing or empty. */
  bytes: number
  consistentIndex: number
  clusterVersion?: string
  names: Map<string, string>
  hasInvalidMetaPage?: boolean
  /** `isChanging`: a running member may have reused the page while it was read. */
  damage?: {why: string; isChanging: boolean}
}

/** `all` also walks the pages of the keys, as etcd does at its start. */
export function readDatabase(path: string, buckets: 'small' | 'all'): Database {
  const database: Database = {file: path, bytes: 0, consistentIndex: 0, names: new Map()}
  if (isFile(path)) withFile(path, file => file.size > 0 && readInto(database, file, buckets))
  return database
}

function readInto(database: Database, file: FileReader, buckets: 'small' | 'all'): void {
  const [meta, older] = metaPages(file)
  database.bytes = file.size
  database.hasInvalidMetaPage = !older
  try {
    if (!meta) throw new BoltError('no valid meta page')
    for (const [name, bucket] of pairsOf(file, meta, meta.root)) {
      const isSmall = SMALL_BUCKETS.includes(`${name}`)
      if (!isSmall && buckets === 'small') continue
      for (const [key, value] of pairsOf(file, meta, bucket)) if (isSmall) take(database, `${name}`, `${key}`, value)
    }
  } catch (error) {
    if (!(error instanceof BoltError)) throw error
    file.refresh()
    database.damage = {why: error.message, isChanging: metaPages(file)[0]?.txid !== meta?.txid}
  }
}

function take(database: Database, bucket: string, key: string, value: Buffer): void {
  if (bucket === 'members') database.names.set(key, memberName(value) ?? key)
  else if (key === 'clusterVersion') database.clusterVersion = `${value}`
  else if (key === 'consistent_index' && value.length === 8) database.consistentIndex = Number(value.readBigUInt64BE())
}
