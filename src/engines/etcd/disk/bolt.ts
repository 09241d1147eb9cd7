/**
 * A bbolt file: two meta pages, and a B+tree of buckets. All numbers are little-endian.
 *   page:           | id 8 | flags 2 | count 2 | overflow pages 4 | elements of 16 bytes | keys and values
 *   branch element: | key offset 4 | key size 4 | page 8 |
 *   leaf element:   | flags 4 | key offset 4 | key size 4 | value size 4 |
 *   bucket:         | root page 8, or 0 if its one page follows | sequence 8 |
 *   meta:           | magic 4 | version 4 | page size 4 | flags 4 | root bucket | freelist 8 | pages 8 |
 *                   | txid 8 | FNV-1a 8 |
 */
import type {FileReader} from './file.ts'

const HEADER = 16
const META_BYTES = 64
const MAGIC = 0xed0cdaed
const [BRANCH, LEAF] = [1, 2]
const PAGE_SIZES = [4_096, 8_192, 16_384, 65_536]
const DEPTH_MAX = 64

export class BoltError extends Error {}

interface Meta {
  pageSize: number
  root: Buffer
  txid: number
}

type Pair = [key: Buffer, value: Buffer]

/** The valid meta pages, the newest first. */
export function metaPages(file: FileReader): Meta[] {
  const valid = [0, ...PAGE_SIZES].flatMap(at => {
    const meta = file.read(at + HEADER, META_BYTES)
    if (meta.length < META_BYTES || meta.readUInt32LE(0) !== MAGIC) return []
    if (meta.readBigUInt64LE(56) !== fnv1a(meta.subarray(0, 56))) return []
    return {pageSize: meta.readUInt32LE(8), root: meta.subarray(16, 32), txid: uint64(meta, 48)}
  })
  return valid.sort((a, b) => b.txid - a.txid)
}

/** The keys and values of a bucket. Throws `BoltError` at a damaged page. */
export function pairsOf(file: FileReader, {pageSize}: Meta, bucket: Buffer): Iterable<Pair> {
  let pagesLeft = file.size / pageSize

  function pageAt(id: number): Buffer {
    const page = file.read(id * pageSize, pageSize)
    if (page.length < HEADER) throw new BoltError(`page ${id} is beyond the end of the file`)
    const pages = 1 + page.readUInt32LE(12)
    pagesLeft -= pages
    if (uint64(page, 0) !== id || pagesLeft < 0) throw new BoltError(`page ${id} has an invalid header`)
    return file.read(id * pageSize, pages * pageSize)
  }

  function* pairsIn(page: Buffer, depth: number): Generator<Pair> {
    const invalid = (): BoltError => new BoltError(`page ${uint64(page, 0)} has invalid elements`)
    const [flags, end] = [page.readUInt16LE(8), HEADER * (1 + page.readUInt16LE(10))]
    if ((flags !== BRANCH && flags !== LEAF) || end > page.length || depth > DEPTH_MAX) throw invalid()
    for (let at = HEADER; at < end; at += HEADER)
      if (flags === BRANCH) yield* pairsIn(pageAt(uint64(page, at + 8)), depth + 1)
      else {
        const keyAt = at + page.readUInt32LE(at + 4)
        const valueAt = keyAt + page.readUInt32LE(at + 8)
        const valueEnd = valueAt + page.readUInt32LE(at + 12)
        if (keyAt < end || valueEnd > page.length) throw invalid()
        yield [page.subarray(keyAt, valueAt), page.subarray(valueAt, valueEnd)]
      }
  }

  const root = bucket.length < HEADER ? 0 : uint64(bucket, 0)
  if (root === 0 && bucket.length < 2 * HEADER) throw new BoltError('a bucket has no root page')
  return pairsIn(root === 0 ? bucket.subarray(HEADER) : pageAt(root), 0)
}

function uint64(bytes: Buffer, at: number): number {
  return Number(bytes.readBigUInt64LE(at))
}

function fnv1a(bytes: Buffer): bigint {
  return bytes.reduce((hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n), 0xcbf29ce484222325n)
}
