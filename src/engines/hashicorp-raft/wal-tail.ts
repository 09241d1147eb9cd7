// Follows the segment to which raft-wal appends. That file is preallocated to 64 MiB, so only its new batches are read.
import {type FileReader, withFile} from '../../base/io/node/file-reader.ts'
import type {ReadCache} from '../disk/read-cache.ts'
import type {StoredLog} from './store.ts'
import {batchAt, entryAt, HEADER_BYTES, headerOf, WORD} from './wal-frames.ts'
import {BINARY_CODEC, type SegmentInfo} from './wal-segment.ts'

const WINDOW_BYTES = 4_096
const PART_LENGTH = 8

/** The valid batches at the start of a segment. */
interface Tail {
  end: number
  entries: StoredLog[]
}

/**
 * Its entries in parts, the newest first. Undefined unless it is unsealed, and has only valid batches that are followed
 * by zeros. `readSegment` must then judge it.
 */
export function tailFromEnd(segment: SegmentInfo, cache: ReadCache): Iterable<StoredLog[]> | undefined {
  const {baseIndex = 1, codec, file, minIndex = baseIndex, tailBytes} = segment
  if (tailBytes === undefined || codec !== BINARY_CODEC) return undefined
  const tail = cache.ofPrefix(file, (): Tail => ({end: 0, entries: []}))
  const isIntact = withFile(file, reader => reader.size >= tailBytes && readNewBatches(reader, segment, tail))
  return isIntact ? partsOf(tail.entries, Math.max(0, minIndex - baseIndex)) : undefined
}

function* partsOf(entries: readonly StoredLog[], first: number): Generator<StoredLog[]> {
  for (let end = entries.length; end > first; end -= PART_LENGTH)
    yield entries.slice(Math.max(first, end - PART_LENGTH), end)
}

function readNewBatches(reader: FileReader, segment: SegmentInfo, tail: Tail): boolean {
  const {baseIndex = 1, file} = segment
  for (let length = WINDOW_BYTES; ; ) {
    // `batchAt` expects the header at 0, so any other window begins before its batch.
    const from = Math.max(0, tail.end - WORD)
    const bytes = reader.read(from, length)
    const start = tail.end - from
    const batch = batchAt(bytes, start)
    if (!batch.isCommitted) {
      const isCutOff = batch.end + WORD > bytes.length && bytes.length === length
      if (!isCutOff) return !bytes.subarray(start, start + HEADER_BYTES + WORD).some(Boolean)
      length *= 2
      continue
    }
    if (!batch.isValid || batch.indexStart !== undefined || (start === 0 && !hasOwnHeader(bytes, segment))) return false
    // A copy, so that an entry does not keep its whole window in memory.
    const stored = Buffer.from(bytes.subarray(0, batch.end))
    const first = baseIndex + tail.entries.length
    const entries = batch.entries.flatMap((at, i) => {
      const entry = entryAt(stored, at)
      return entry?.index === first + i ? {...entry, file, at: from + at} : []
    })
    if (entries.length < batch.entries.length) return false
    for (const entry of entries) tail.entries.push(entry)
    tail.end = from + batch.end
    length = WINDOW_BYTES
  }
}

function hasOwnHeader(bytes: Buffer, {baseIndex, codec, id}: SegmentInfo): boolean {
  const header = headerOf(bytes)
  return header !== undefined && header.baseIndex === baseIndex && header.id === id && header.codec === codec
}
