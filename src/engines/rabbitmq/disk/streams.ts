/**
 * A stream's log (osiris_log.erl). Big-endian. A segment is `OSIL`, version:32 and chunks:
 *
 *   0       1      2         4         8      16      24       32      36                              48
 *   | magic | type | entries | records | time | epoch | offset | crc32 | data:32 trailer:32 filter:8 0 |
 *
 * The filter, data and trailer of these lengths follow.
 * Its index is `OSII`, version:32, and for each chunk offset:64, time:64, epoch:64, position:32 and type:8.
 */

import {join} from 'node:path'
import {crc32} from '../../../base/crc32.ts'
import {contentOf, filesIn} from '../../../base/io/node/live-files.ts'
import type {DiskFile, DiskProblem} from '../../api.ts'
import {DROPS_TAIL, LOSES_STREAM} from './next-start.ts'

const FILE_HEADER_BYTES = 8
const CHUNK_HEADER_BYTES = 48
const CHUNK_MAGIC = 0x50
const INDEX_ROW_BYTES = 29

type Damage = Pick<DiskProblem, 'file' | 'at' | 'why'> & {
  isAtEnd?: boolean
  /** Only the last chunk is affected, and has no row yet, so it was not confirmed. */
  isUnconfirmed?: boolean
}

export function* streamFiles(dir: string): Generator<DiskFile | DiskProblem> {
  const bases = [...new Set(filesIn(dir).flatMap(name => /^(\d{20})\.(segment|index)$/.exec(name)?.[1] ?? []))]
  let next: number | undefined
  for (const base of bases) {
    // A running node appends to the segment first.
    const [index, segment] = ['index', 'segment'].map(extension => {
      const file = join(dir, `${base}.${extension}`)
      return {file, bytes: contentOf(file)}
    })
    if (index.bytes) yield {file: index.file, bytes: index.bytes.length, summary: 'index of a stream', checked: true}
    if (segment.bytes) yield {file: segment.file, bytes: segment.bytes.length, summary: 'stream', checked: true}
    const isAfterGap = next !== undefined && next !== Number(base)
    const found = isAfterGap ? {file: segment.file, why: `offset ${next} should come next`} : compare(segment, index)
    next = typeof found === 'number' ? found : undefined
    if (typeof found === 'number') continue
    // Streams are not synced, so a power loss can cut either file of the last segment.
    const {isAtEnd, isUnconfirmed, ...damage} = found as Damage
    const loss = isUnconfirmed ? undefined : 'possible'
    if (isAtEnd && base === bases.at(-1)) yield {...damage, problem: 'torn', loss, nextStart: DROPS_TAIL}
    else yield {...damage, problem: 'corrupt', nextStart: LOSES_STREAM}
  }
}

/** Returns the offset after the segment, or the first damage. */
function compare(...pair: Array<{file: string; bytes: Buffer | undefined}>): number | Damage {
  for (const [n, {file, bytes}] of pair.entries()) {
    if (!bytes) return {file, why: 'the file is missing'}
    if (bytes.length < FILE_HEADER_BYTES) return {file, why: 'the file ends in its header'}
    if (bytes.toString('latin1', 0, FILE_HEADER_BYTES) !== `OSI${'LI'[n]}\0\0\0\x01`) return {file, why: 'wrong magic'}
  }
  const [{file, bytes}, index] = pair as Array<{file: string; bytes: Buffer}>
  let next = Number(/\d+(?=\.segment$)/.exec(file))
  let row = FILE_HEADER_BYTES
  for (let at = FILE_HEADER_BYTES; at < bytes.length || row < index.bytes.length; row += INDEX_ROW_BYTES) {
    const hasRow = row + INDEX_ROW_BYTES <= index.bytes.length
    const cutOff = {file, at, why: `offset ${next} is cut off`, isAtEnd: true, isUnconfirmed: !hasRow}
    if (at + CHUNK_HEADER_BYTES > bytes.length) return cutOff
    const dataAt = at + CHUNK_HEADER_BYTES + bytes[at + 44]
    const dataEnd = dataAt + bytes.readUInt32BE(at + 36)
    const end = dataEnd + bytes.readUInt32BE(at + 40)
    const isLast = row + INDEX_ROW_BYTES >= index.bytes.length
    if (bytes[at] !== CHUNK_MAGIC || Number(bytes.readBigUInt64BE(at + 24)) !== next)
      return {file, at, why: `no chunk at offset ${next}`, isAtEnd: bytes.subarray(at).every(byte => byte === 0)}
    if (end > bytes.length) return cutOff
    if (bytes.readUInt32BE(at + 32) !== crc32(bytes.subarray(dataAt, dataEnd)))
      return {file, at, why: `wrong checksum at offset ${next}`, isAtEnd: isLast && bytes[end - 1] === 0}
    const expected = Buffer.concat([bytes.subarray(at + 24, at + 32), bytes.subarray(at + 8, at + 24), Buffer.alloc(5)])
    expected.writeUInt32BE(at, 24)
    expected[28] = bytes[at + 1]
    const found = index.bytes.subarray(row, row + INDEX_ROW_BYTES)
    if (!expected.equals(found))
      return {
        file: index.file,
        at: row,
        why: `no valid row for offset ${next}`,
        isAtEnd: !hasRow,
        isUnconfirmed: end === bytes.length,
      }
    next += bytes.readUInt32BE(at + 4)
    at = end
  }
  return next
}
