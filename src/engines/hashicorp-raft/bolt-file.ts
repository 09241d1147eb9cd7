// Reads a bolt file without its lock. A running node reuses a page two transactions after it has replaced it, so what
// has been read counts only if no transaction has been committed meanwhile.
import {fstatSync} from 'node:fs'
import {FileReader, withFile} from '../../base/io/node/file-reader.ts'
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import type {DiskFile, FileChange} from '../api.ts'
import {BoltError, BoltWalk, type Flaw, type Leaf, type Meta, metaPages, NO_FREELIST, type Pair} from '../disk/bolt.ts'
import type {ReadCache} from '../disk/read-cache.ts'
import {CANNOT_TELL, type Damage, raftWill, refusal} from './store.ts'

/** Attempts in a row to read one leaf between two transactions. */
const ATTEMPTS_MAX = 2_000
/** The position of the transaction id and the checksum in a meta page. */
const TXID_AT = 64
const TXID_BYTES = 16
/** With the usual page size, one read then gets a page with its header, or both meta pages. */
const WINDOW_BYTES = 4_096 + TXID_AT + TXID_BYTES

export interface BoltLeaf extends Omit<Leaf, 'flaw'> {
  damage?: Damage
  /** With `damage`: the keys between `from` and `to` are lost, and whether bolt certainly fails on them too. */
  lost?: {isCertain: boolean}
}

/** The state of the file after one transaction. */
class Version {
  readonly #path: string
  readonly #file: FileReader
  readonly #metas: Meta[]
  readonly #walk: BoltWalk | undefined
  readonly #mark: Mark
  /** The first flaw since the last leaf, after which the walk has continued. */
  #flaw: Flaw | undefined

  static open(path: string): Version | undefined {
    const file = FileReader.open(path, WINDOW_BYTES)
    if (!file) return undefined
    let version: Version | undefined
    try {
      // The mark is older than everything else that is read, including the size of the file.
      const mark = markOf(file)
      file.refresh()
      if (fstatSync(file.fd).size === file.size) version = new Version(path, file, mark)
      const grown = version ? undefined : FileReader.open(path, WINDOW_BYTES)
      return grown ? new Version(path, grown, mark) : version
    } finally {
      if (!version) file.close()
    }
  }

  private constructor(path: string, file: FileReader, mark: Mark) {
    this.#path = path
    this.#file = file
    this.#mark = mark
    this.#metas = metaPages(file)
    const report = (flaw: Flaw): void => {
      this.#flaw ??= flaw
    }
    this.#walk = this.#metas[0] && new BoltWalk(file, this.#metas[0], report)
  }

  isCurrent(): boolean {
    this.#file.refresh()
    const {at, txid, newest} = this.#mark
    return newest === this.#metas[0]?.txid && this.#file.read(at, TXID_BYTES).equals(txid)
  }

  /** Throws `BoltError`. */
  buckets(): Pair[] {
    if (!this.#walk && this.#file.size > 0) throw new BoltError({why: 'no valid meta page', effect: 'fatal'})
    return this.#walk?.buckets() ?? []
  }

  *leaves(name: string, isReversed: boolean, beyond: Buffer | undefined): Generator<BoltLeaf> {
    const buckets = orFlaw(() => this.buckets())
    if (!Array.isArray(buckets)) return yield this.#lost({pairs: []}, buckets, true)
    // Each store creates all its buckets in one transaction.
    if (!this.#walk || (buckets.length === 0 && !this.#flaw)) return
    const bucket = buckets.find(({key, isBucket}) => isBucket && `${key}` === name)
    if (!bucket) return yield this.#lost({pairs: []}, {why: `the bucket "${name}" is missing`, effect: 'unknown'})
    for (const {flaw, ...leaf} of this.#walk.leavesOf(bucket, {isReversed, beyond})) {
      const minor = this.#flaw
      this.#flaw = undefined
      yield flaw ? this.#lost(leaf, flaw) : {...leaf, damage: minor && this.#damage(minor)}
    }
  }

  check(): Damage | undefined {
    const file = this.#path
    const fatal = orFlaw(() => {
      for (const bucket of this.buckets()) for (const _ of this.#walk?.pairsOf(bucket) ?? []);
      this.#walk?.checkFreePages()
      return undefined
    })
    const flaw = fatal ?? this.#flaw
    if (flaw) return this.#damage(flaw, flaw.page !== undefined && flaw.page === this.#metas[0]?.freelist)
    if (this.#metas.length !== 1) return undefined
    const why = 'one meta page is invalid; if it was the newer one, the last transaction is lost'
    return {file, problem: 'warning', loss: 'possible', why, nextStart: raftWill('repairs', 'use the other meta page')}
  }

  close(): void {
    this.#file.close()
  }

  #lost(leaf: Leaf, flaw: Flaw, isAlwaysRead = false): BoltLeaf {
    return {...leaf, damage: this.#damage(flaw, isAlwaysRead), lost: {isCertain: flaw.isUnreadable === true}}
  }

  #damage({why, effect, page, isUnreadable}: Flaw, isAlwaysRead = false): Damage {
    const [meta] = this.#metas
    const place = page && meta ? {at: page * meta.pageSize, bytes: meta.pageSize} : {}
    // Without a stored freelist, bolt reads every page to build one.
    const isRead = isAlwaysRead || meta?.freelist === NO_FREELIST
    const isFatal = meta ? isRead && isUnreadable : effect === 'fatal'
    const nextStart = isFatal ? refusal('bolt cannot open this file') : CANNOT_TELL
    return {file: this.#path, ...place, problem: 'corrupt', why, nextStart}
  }
}

/** The transaction id of the meta page that the next transaction will overwrite. */
interface Mark {
  at: number
  txid: Buffer
  /** The newest transaction before the mark was read. */
  newest?: number
}

function markOf(file: FileReader): Mark {
  const [meta] = metaPages(file)
  const at = (meta ? ((meta.txid + 1) % 2) * meta.pageSize : 0) + TXID_AT
  return {at, txid: file.read(at, TXID_BYTES), newest: meta?.txid}
}

function orFlaw<T>(read: () => T): T | Flaw {
  try {
    return read()
  } catch (error) {
    if (error instanceof BoltError) return error.flaw
    throw error
  }
}

function withVersion<T>(path: string, read: (version: Version) => T): T | undefined {
  const version = Version.open(path)
  try {
    return version && read(version)
  } finally {
    version?.close()
  }
}

/** The leaves of a bucket. After a transaction, it continues in the new tree from the last key that it has returned. */
export function* leavesOf(path: string, bucket: string, isReversed = false): Generator<BoltLeaf> {
  let last: Buffer | undefined
  for (let attempts = 0; attempts < ATTEMPTS_MAX; attempts++) {
    const version = Version.open(path)
    if (!version) return
    const beyond = last
    try {
      for (const leaf of version.leaves(bucket, isReversed, beyond)) {
        if (!version.isCurrent()) break
        const pairs = beyond ? leaf.pairs.filter(({key}) => key.compare(beyond) === (isReversed ? -1 : 1)) : leaf.pairs
        if (pairs.length > 0) [last, attempts] = [pairs.at(isReversed ? 0 : -1)?.key, 0]
        yield {...leaf, pairs}
        if (!leaf.damage && leaf[isReversed ? 'from' : 'to'] === undefined) return
      }
      if (version.isCurrent()) return
    } finally {
      version.close()
    }
  }
  const why = 'it changed all the time while it was read'
  yield {pairs: [], damage: {file: path, problem: 'undecoded', why, nextStart: CANNOT_TELL}}
}

/** The values of a small bucket by their keys, and its first damage. */
export function readBucket(path: string, bucket: string): {pairs: Map<string, Pair>; damage?: Damage} {
  const pairs = new Map<string, Pair>()
  for (const leaf of leavesOf(path, bucket)) {
    for (const pair of leaf.pairs) pairs.set(`${pair.key}`, pair)
    if (leaf.damage) return {pairs, damage: leaf.damage}
  }
  return {pairs}
}

/** Empty for a file of another format, or one that is too damaged to tell. */
export function bucketNames(path: string): string[] {
  for (let attempts = 0; attempts < ATTEMPTS_MAX; attempts++) {
    const buckets = withVersion(path, version => {
      const found = orFlaw(() => version.buckets())
      return version.isCurrent() && found
    })
    if (buckets !== false) return Array.isArray(buckets) ? buckets.map(({key}) => `${key}`) : []
  }
  return []
}

/** A transaction writes only free pages, and takes effect when it then writes one of the two meta pages. */
export function affectsBoltFile(path: string, {at, file, kind}: FileChange, cache: ReadCache): boolean {
  if (file !== path) return false
  if (kind !== 'write') return true
  const pageSize = cache.ofNames(`page size of ${path}`, () => withFile(path, metaPages)?.at(0)?.pageSize)
  return pageSize === undefined || at < 2 * pageSize
}

/** The checks of `bbolt check`. `content` says what the file holds. */
export function checkPages(file: string, content: string, holdsData = true): DiskFile | Damage {
  const found = withVersion(file, version => {
    const damage = version.check()
    return damage && !version.isCurrent() ? 'changing' : damage
  })
  if (typeof found === 'object') return found
  const limit = found ? 'it changed while its pages were checked' : 'its pages are valid, but bolt has no checksums'
  return {file, bytes: linkedFiles.stat(file)?.size, summary: `${content}; ${limit}`, checked: false, holdsData}
}
