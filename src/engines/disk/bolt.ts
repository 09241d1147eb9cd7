/**
 * A file of bbolt or BoltDB: two meta pages, and a B+tree of buckets. All numbers are little-endian.
 *   page:           | id 8 | flags 2 | count 2 | overflow pages 4 | elements of 16 bytes | keys and values
 *   branch element: | key offset 4 | key size 4 | page 8 |
 *   leaf element:   | flags 4 | key offset 4 | key size 4 | value size 4 |
 *   bucket:         | root page 8, or 0 if its one page follows | sequence 8 |
 *   meta:           | magic 4 | version 4 | page size 4 | flags 4 | root bucket | freelist 8 | pages 8 |
 *                   | txid 8 | FNV-1a 8 |
 *   freelist:       | page ids of 8 bytes, after their number if `count` is 0xffff |
 */
import type {FileReader} from '../../base/io/node/file-reader.ts'

const HEADER = 16
const META_BYTES = 64
const CHECKSUM_AT = 56
const MAGIC = 0xed0cdaed
const BRANCH = 1
const LEAF = 2
const FREELIST = 16
export const NO_FREELIST = 2 ** 64
const PAGE_SIZES = [4_096, 8_192, 16_384, 32_768, 65_536]
const DEPTH_MAX = 64
/** The most that is read for one page with its overflow pages. */
const PAGE_BYTES_MAX = 1 << 30

/** What damage does to a program that reads the page. `unnoticed`: it gets wrong or no data. From best to worst. */
export const EFFECTS = ['unnoticed', 'unknown', 'fatal'] as const

export interface Flaw {
  why: string
  effect: (typeof EFFECTS)[number]
  page?: number
  /** The whole page is gone, so no release of bolt can find any key in it. */
  isUnreadable?: boolean
}

/** Damage that ends the walk. */
export class BoltError extends Error {
  readonly flaw: Flaw

  constructor(flaw: Flaw) {
    super(flaw.why)
    this.flaw = flaw
  }
}

export interface Meta {
  pageSize: number
  root: Buffer
  freelist: number
  /** The number of pages in use or free. */
  pages: number
  txid: number
}

export interface Pair {
  key: Buffer
  value: Buffer
  isBucket: boolean
  page: number
  /** The position of the value in the file. */
  at: number
}

/** The keys of a page are at least `from`, and below `to`. */
interface Bounds {
  from?: Buffer
  to?: Buffer
}

/** A leaf page, or with `flaw` and no pairs, a subtree that cannot be read. */
export interface Leaf extends Bounds {
  pairs: Pair[]
  flaw?: Flaw
}

export interface Direction {
  isReversed?: boolean
  /** Skips the pages that have no key beyond this one. */
  beyond?: Buffer
}

/** A page that is still to be read. */
interface Subtree extends Bounds {
  page: number
  depth: number
  /** The page of a small bucket, which is stored in the bucket's value. */
  inline?: {bytes: Buffer; at: number}
}

/** The valid meta pages, the newest first. */
export function metaPages(file: FileReader): Meta[] {
  const first = metaAt(file, 0)
  const second = (first ? [first.pageSize] : PAGE_SIZES).map(at => metaAt(file, at))
  return [first, ...second].filter(meta => meta !== undefined).sort((a, b) => b.txid - a.txid)
}

function metaAt(file: FileReader, at: number): Meta | undefined {
  const meta = file.read(at + HEADER, META_BYTES)
  if (meta.length < META_BYTES || meta.readUInt32LE(0) !== MAGIC || !hasValidChecksum(meta)) return undefined
  const pageSize = meta.readUInt32LE(8)
  if (!PAGE_SIZES.includes(pageSize) || (at > 0 && at !== pageSize)) return undefined
  const [freelist, pages, txid] = [32, 40, 48].map(field => uint64(meta, field))
  return {pageSize, root: meta.subarray(16, 32), freelist, pages, txid}
}

/** One pass over the tree, with the checks of `bbolt check`. Its methods throw `BoltError`. */
export class BoltWalk {
  readonly #file: FileReader
  readonly #meta: Meta
  readonly #report: (flaw: Flaw) => void
  /** 1 for each page that has been reached, or is free. */
  readonly #seen: Uint8Array
  /** Where no freelist is stored, as in etcd, bbolt checks the whole tree to build one. */
  readonly #inconsistent: Flaw['effect']

  /** `report` gets the damage after which the walk can continue. */
  constructor(file: FileReader, meta: Meta, report: (flaw: Flaw) => void) {
    this.#file = file
    this.#meta = meta
    this.#report = report
    this.#seen = new Uint8Array(Math.min(meta.pages, Math.ceil(file.size / meta.pageSize)))
    this.#inconsistent = meta.freelist === NO_FREELIST ? 'fatal' : 'unknown'
  }

  /** The buckets at the top. */
  buckets(): Pair[] {
    return [...this.pairsOf({value: this.#meta.root, page: 0, at: 0})]
  }

  *pairsOf(bucket: Pick<Pair, 'value' | 'page' | 'at'>): Generator<Pair> {
    for (const {pairs, flaw} of this.leavesOf(bucket)) {
      if (flaw) throw new BoltError(flaw)
      yield* pairs
    }
  }

  /** It does not throw, but continues after a damaged page. The pairs of each leaf are in ascending order. */
  *leavesOf(bucket: Pick<Pair, 'value' | 'page' | 'at'>, {isReversed, beyond}: Direction = {}): Generator<Leaf> {
    const {value, page, at} = bucket
    const root = value.length < HEADER ? 0 : uint64(value, 0)
    if (root === 0 && (value.length < 2 * HEADER || value.readUInt16LE(HEADER + 8) !== LEAF))
      return yield {pairs: [], flaw: fatal(page, 'has a bucket without a root page').flaw}
    const inline = root === 0 ? {bytes: value.subarray(HEADER), at: at + HEADER} : undefined
    const isWanted = ({from, to}: Bounds): boolean =>
      !beyond || (isReversed ? !from || from.compare(beyond) < 0 : !to || to.compare(beyond) > 0)
    const pending: Subtree[] = [{page: root || page, depth: 0, inline}]
    for (let next = pending.pop(); next; next = pending.pop()) {
      const content = this.#read(next)
      if (!Array.isArray(content)) yield content
      else for (const child of isReversed ? content : content.reverse()) if (isWanted(child)) pending.push(child)
    }
  }

  /** Call it after every bucket has been read. */
  checkFreePages(): void {
    const {freelist, pages, pageSize} = this.#meta
    if (this.#file.size < pages * pageSize)
      this.#report({effect: 'unnoticed', why: `the file ends before the last of its ${pages} pages`})
    if (freelist === NO_FREELIST) return
    const page = this.#take(freelist)
    const isLong = page.readUInt16LE(10) === 0xffff
    const first = isLong ? HEADER + 8 : HEADER
    const end = first + 8 * (isLong ? uint64(page, HEADER) : page.readUInt16LE(10))
    if (page.readUInt16LE(8) !== FREELIST || end > page.length) throw fatal(freelist, 'is not a valid freelist')
    for (let at = first; at < end; at += 8) {
      const id = uint64(page, at)
      if (id < 2 || id >= pages) throw flawed(freelist, `lists page ${id} as free, which is out of range`, 'unknown')
      if (this.#seen[id]) throw flawed(id, 'is listed as free, but is in use or listed twice', 'unknown')
      this.#seen[id] = 1
    }
    const lost = this.#seen.indexOf(0, 2)
    if (lost >= 0) throw flawed(lost, 'is neither reachable nor free', 'unnoticed')
  }

  #take(id: number): Buffer {
    const {pageSize, pages} = this.#meta
    if (id < 2 || id >= pages) throw new BoltError({effect: 'fatal', why: `page ${id} is out of range`})
    const header = this.#file.read(id * pageSize, HEADER)
    if (header.length < HEADER) throw unreadable(id, 'is beyond the end of the file')
    if (uint64(header, 0) !== id) throw (header.some(Boolean) ? fatal : unreadable)(id, 'has an invalid header')
    const end = id + 1 + header.readUInt32LE(12)
    if (end > this.#seen.length) throw fatal(id, 'continues beyond the last page')
    // This also ends a cycle.
    const twice = this.#seen.subarray(id, end).indexOf(1)
    if (twice >= 0) throw flawed(id + twice, 'is referenced twice', this.#inconsistent)
    const length = (end - id) * pageSize
    if (length > PAGE_BYTES_MAX) throw flawed(id, `claims to have ${length} bytes`, 'unknown')
    this.#seen.fill(1, id, end)
    const bytes = this.#file.read(id * pageSize, length)
    // A mapping has zeros after the end of its file.
    return bytes.length < length ? Buffer.concat([bytes], length) : bytes
  }

  #read(subtree: Subtree): Leaf | Subtree[] {
    try {
      return this.#contentOf(subtree)
    } catch (error) {
      if (error instanceof BoltError) return {from: subtree.from, to: subtree.to, pairs: [], flaw: error.flaw}
      throw error
    }
  }

  #contentOf({page, depth, inline, from, to}: Subtree): Leaf | Subtree[] {
    const {bytes, at} = inline ?? {bytes: this.#take(page), at: page * this.#meta.pageSize}
    const disorder = inline ? 'unknown' : this.#inconsistent
    const flags = bytes.readUInt16LE(8)
    if (flags !== BRANCH && flags !== LEAF) throw fatal(page, 'is neither a branch nor a leaf')
    const elements = this.#elementsOf(bytes, page, at, flags === BRANCH)
    if (depth > DEPTH_MAX || (flags === BRANCH && elements.length === 0)) throw fatal(page, 'is an invalid branch')
    if (!isOrdered(elements, {from, to})) this.#report(flawed(page, 'has keys out of order', disorder).flaw)
    if (depth > 0 && elements.length === 0) this.#report(flawed(page, 'is an empty leaf', 'unnoticed').flaw)
    if (flags === LEAF) return {from, to, pairs: elements}
    // Checked first, because the keys of a repeated child are also out of order.
    const ids = elements.map((_, i) => uint64(bytes, HEADER * (i + 1) + 8))
    const repeated = ids.toSorted((a, b) => a - b).find((id, i, all) => id === all[i - 1])
    if (repeated !== undefined) throw flawed(repeated, `is referenced twice by page ${page}`, this.#inconsistent)
    return ids.map((id, i) => ({page: id, depth: depth + 1, from: elements[i].key, to: elements[i + 1]?.key ?? to}))
  }

  #elementsOf(bytes: Buffer, page: number, pageAt: number, isBranch: boolean): Pair[] {
    const end = HEADER * (1 + bytes.readUInt16LE(10))
    if (end > bytes.length) throw fatal(page, 'has more elements than fit')
    const elements: Pair[] = []
    // bbolt writes keys and values without gaps, directly after the elements.
    for (let at = HEADER, next = end; at < end; at += HEADER) {
      const fields = isBranch ? at : at + 4
      const keyAt = at + bytes.readUInt32LE(fields)
      const valueAt = keyAt + bytes.readUInt32LE(fields + 4)
      const valueEnd = valueAt + (isBranch ? 0 : bytes.readUInt32LE(at + 12))
      if (valueEnd > bytes.length) throw fatal(page, 'has an element that ends outside it')
      if (keyAt !== next) this.#report(flawed(page, 'has a wrong count, offset or length', 'unnoticed').flaw)
      next = valueEnd
      const key = bytes.subarray(keyAt, valueAt)
      const value = bytes.subarray(valueAt, valueEnd)
      elements.push({key, value, isBucket: !isBranch && (bytes[at] & 1) === 1, page, at: pageAt + valueAt})
    }
    return elements
  }
}

function isOrdered(elements: readonly Pair[], {from, to}: Bounds): boolean {
  return elements.every(({key}, i) => {
    const isAfter = i === 0 ? !from || key.compare(from) >= 0 : key.compare(elements[i - 1].key) > 0
    return isAfter && (!to || key.compare(to) < 0)
  })
}

function flawed(page: number, what: string, effect: Flaw['effect']): BoltError {
  return new BoltError({why: `page ${page} ${what}`, effect, page})
}

function fatal(page: number, what: string): BoltError {
  return flawed(page, what, 'fatal')
}

function unreadable(page: number, what: string): BoltError {
  return new BoltError({...fatal(page, what).flaw, isUnreadable: true})
}

function uint64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at + 4) * 2 ** 32 + bytes.readUInt32LE(at)
}

/** FNV-1a in two halves of 32 bits, because BigInt is slow. Its prime is 2^40 + 0x1b3. */
function hasValidChecksum(meta: Buffer): boolean {
  let [high, low] = [0xcbf29ce4, 0x84222325]
  for (let at = 0; at < CHECKSUM_AT; at++) {
    low = (low ^ meta[at]) >>> 0
    const product = low * 0x1b3
    high = (high * 0x1b3 + (low << 8) + Math.floor(product / 2 ** 32)) >>> 0
    low = product >>> 0
  }
  return meta.readUInt32LE(CHECKSUM_AT) === low && meta.readUInt32LE(CHECKSUM_AT + 4) === high
}
