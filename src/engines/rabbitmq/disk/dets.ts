/**
 * Erlang's disk tables, version 9 (dets_v9.erl). Big-endian. Only the header has a checksum.
 *
 *   0            4       8        12     16        20      168   184    312          1336
 *   | free lists | magic | closed | type | version | sizes | MD5 | base | part table | parts, slots and blocks
 *
 * A block is size:32, status:32, and size:32 and a term for each row. The free lists and the file's size come last.
 */
import {createHash} from 'node:crypto'
import {decodeTerm, type Term} from './terms.ts'

const MAGIC = 0xabcdef
const VERSION = 9
const IN_USE = 0x12345678
const FREE = 0x3abcdef
const END_OF_FREE_LISTS = 12_345
const HEADER_BYTES = 188
const PART_TABLE_AT = 312
const BLOCKS_AT = 1_336
const SEGMENTS_PER_PART = 512
const SLOTS_PER_SEGMENT = 256
const ALIGNMENT = 16

export interface Row {
  at: number
  bytes: number
  term: Term[]
}

export interface Table {
  /** What a repair would find, in file order. A crash may leave a key twice. */
  rows: Row[]
  /** What fails in Erlang. `table`: opening it or listing its rows. `lookup`: finding some keys. */
  damage?: {fails: 'table' | 'lookup' | 'none'; why: string}
}

interface Extent {
  at: number
  size: number
}

export function readTable(bytes: Buffer): Table {
  const {rows, invalidAt} = scanBlocks(bytes)
  const damaged = (fails: 'table' | 'lookup' | 'none', why: string): Table => ({rows, damage: {fails, why}})
  const why = headerDamage(bytes)
  if (why) return damaged('table', why)
  const free = freeListsOf(bytes)
  // Erlang rebuilds a table that was not closed from its valid blocks.
  if (!free) return {rows}
  const slots = slotsOf(bytes)
  if (!slots) return damaged('table', 'the hash table is not in the file')
  if (invalidAt !== undefined) return damaged('table', `invalid row at byte ${invalidAt}`)
  const valid = slots.filter(({at, size}) => blockAt(bytes, at)?.size === size)
  if (!coversSpace([...free, ...valid], bytes.length)) return damaged('table', 'the lists of free space are wrong')
  const found = valid.flatMap(({at}) => blockAt(bytes, at)?.rows).length
  const expected = bytes.readUInt32BE(32)
  const hasInvalidSlot = valid.length < slots.length
  if (found === expected) return hasInvalidSlot ? damaged('none', 'an unused slot is not empty') : {rows}
  return damaged(hasInvalidSlot ? 'lookup' : 'none', `the hash table leads to ${found} of ${expected} rows`)
}

function headerDamage(bytes: Buffer): string | undefined {
  if (bytes.length < HEADER_BYTES) return bytes.length === 0 ? 'the file is empty' : 'the file ends in its header'
  if (bytes.readUInt32BE(4) !== MAGIC || bytes.readUInt32BE(8) > 1 || bytes.readUInt32BE(16) !== VERSION)
    return 'the header is not that of a DETS table'
  const stored = bytes.subarray(168, 184)
  const isValid =
    stored.every(byte => byte === 0) || createHash('md5').update(bytes.subarray(12, 168)).digest().equals(stored)
  return isValid ? undefined : 'wrong checksum of the header'
}

/** Undefined unless the table was closed, and ends in its size. A list is size:32, status:32, order:32, addresses. */
function freeListsOf(bytes: Buffer): Extent[] | undefined {
  if (bytes.readUInt32BE(8) !== 1 || bytes.readUInt32BE(bytes.length - 4) + bytes.readUInt32BE(184) !== bytes.length)
    return undefined
  const free: Extent[] = []
  for (let list = bytes.readUInt32BE(0); list + 12 <= bytes.length && bytes.readUInt32BE(list + 4) === FREE; ) {
    const order = bytes.readUInt32BE(list + 8)
    if (order === END_OF_FREE_LISTS) return free
    const end = list + bytes.readUInt32BE(list)
    if (order < 1 || order > 32 || end < list + 12 || end > bytes.length) break
    for (list += 12; list + 4 <= end; list += 4) free.push({at: bytes.readUInt32BE(list), size: 2 ** (order - 1)})
  }
  return undefined
}

/** No two extents overlap, and what lies between them fits in the file. */
function coversSpace(extents: Extent[], fileBytes: number): boolean {
  const sorted = extents.toSorted((a, b) => a.at - b.at)
  const gaps = sorted.slice(1).map(({at}, n) => ({at, size: at - sorted[n].at - sorted[n].size}))
  return gaps.every(
    ({at, size}) =>
      size === 0 || (size > 0 && (at - BLOCKS_AT) % ALIGNMENT === 0 && at - size < fileBytes && size < fileBytes),
  )
}

/** The slots in use. Undefined: a pointer to them leads out of the file. */
function slotsOf(bytes: Buffer): Extent[] | undefined {
  const word = (at: number): number => (at + 4 <= bytes.length ? bytes.readUInt32BE(at) : Number.NaN)
  const slots: Extent[] = []
  for (let slot = 0; slot < Math.min(bytes.readUInt32BE(24), bytes.length / 8); slot++) {
    const segment = Math.floor(slot / SLOTS_PER_SEGMENT)
    const part = word(PART_TABLE_AT + 4 * Math.floor(segment / SEGMENTS_PER_PART))
    if (!(part < bytes.length)) return undefined
    const place = word(part + 4 * (segment % SEGMENTS_PER_PART)) + 8 * (slot % SLOTS_PER_SEGMENT)
    if (word(place + 4) !== 0 || word(place) !== 0) slots.push({size: word(place), at: word(place + 4)})
  }
  return slots
}

/** `invalidAt`: the first block in use whose rows cannot be decoded. */
function scanBlocks(bytes: Buffer): {rows: Row[]; invalidAt?: number} {
  const rows: Row[] = []
  let invalidAt: number | undefined
  for (let at = BLOCKS_AT; at + 8 <= bytes.length; ) {
    const block = blockAt(bytes, at)
    if (block) rows.push(...block.rows)
    else if (bytes.readUInt32BE(at + 4) === IN_USE) invalidAt ??= at
    at += Math.ceil((block?.size ?? 1) / ALIGNMENT) * ALIGNMENT
  }
  return {rows, invalidAt}
}

function blockAt(bytes: Buffer, start: number): {size: number; rows: Row[]} | undefined {
  if (!(start + 8 <= bytes.length) || bytes.readUInt32BE(start + 4) !== IN_USE) return undefined
  const size = bytes.readUInt32BE(start)
  const end = start + size
  const rows: Row[] = []
  let at = start + 8
  for (; at + 4 < end && end <= bytes.length; at += bytes.readUInt32BE(at)) {
    const length = bytes.readUInt32BE(at) - 4
    const term = length > 0 ? decodeTerm(bytes.subarray(at + 4, at + 4 + length)) : undefined
    if (!Array.isArray(term)) return undefined
    rows.push({at: at + 4, bytes: length, term})
  }
  return at === end && rows.length > 0 ? {size, rows} : undefined
}
