// The entries that raft-wal reads from one segment, and the segment's damage. raft-wal itself checks only the CRC of
// the last batch of the last segment (`recoverTail` in segment/writer.go).
import {withFile} from '../../base/io/node/file-reader.ts'
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import {formatBytes} from '../../base/units.ts'
import {CANNOT_TELL, type Damage, entriesText, type LogItem, raftWill, refusal} from './store.ts'
import {
  type Batch,
  batchAt,
  endOfData,
  endsLikeBatch,
  entryAt,
  HEADER_BYTES,
  hasIndexAt,
  hasZeroSector,
  headerOf,
  type SegmentHeader,
  WORD,
} from './wal-frames.ts'

export const BINARY_CODEC = 1
/** One segment is in memory at a time. They have 64 MiB by default. */
const SEGMENT_BYTES_MAX = 2 ** 31 - 1
const INVALID_BATCHES_MAX = 100
const UNNOTICED = {nextStart: raftWill('none', 'not check this CRC'), caveat: 'with damaged data'}
const CANNOT_OPEN = refusal('raft-wal cannot open this segment')

/** What `wal-meta.db` says about a segment. Without that file, only what its name says. */
export interface SegmentInfo extends Partial<SegmentHeader> {
  file: string
  /** The entries below it have been removed. */
  minIndex?: number
  /** Present if the segment is sealed. The entries above `maxIndex` have been removed. */
  seal?: {maxIndex: number; indexStart: number}
  /** Present for the segment that raft-wal appends to: the size to which it preallocates it. */
  tailBytes?: number
}

interface Segment extends SegmentInfo {
  bytes: Buffer
  baseIndex: number
}

/** The committed batches from the start of a segment. */
interface Chain {
  entries: number[]
  invalid: Batch[]
  last?: Batch
  /** The frames after the last commit frame. */
  rest: Batch
}

export function readSegment(info: SegmentInfo): LogItem[] {
  const {file, seal} = info
  const size = linkedFiles.stat(file)?.kind === 'file' ? linkedFiles.stat(file)?.size : undefined
  if (size !== undefined && size > SEGMENT_BYTES_MAX) return [undecoded(info, `it has ${formatBytes(size)}`)]
  const bytes = size === undefined ? undefined : withFile(file, reader => reader.read(0, reader.size))
  if (!bytes) return [missing(info)]
  const header = headerOf(bytes)
  const codec = info.codec ?? header?.codec ?? BINARY_CODEC
  if (codec !== BINARY_CODEC) return [undecoded(info, `its entries have the program's own codec ${codec}`)]
  const segment = {...info, bytes, baseIndex: info.baseIndex ?? header?.baseIndex ?? 1}
  const chain = chainOf(bytes)
  if (!seal) dropTornBatch(chain)
  const isOwn =
    header?.baseIndex === segment.baseIndex && header.id === (info.id ?? header.id) && header.codec === codec
  const why = 'the header is invalid, or that of another segment'
  const inHeader: Damage = {file, at: 0, bytes: HEADER_BYTES, problem: 'corrupt', why, nextStart: CANNOT_OPEN}
  const items = [
    ...(isOwn || !(seal || chain.last) ? [] : [inHeader]),
    ...chain.invalid.map(batch => wrongCrc(segment, batch)),
    ...(seal ? sealedItems(segment, seal, chain) : tailItems(segment, chain)),
  ]
  return items.some(item => 'problem' in item) ? items.sort((a, b) => (a.at ?? 0) - (b.at ?? 0)) : items
}

function undecoded({file, baseIndex = 0, seal}: SegmentInfo, why: string): Damage {
  const unreadable = {from: baseIndex, to: seal?.maxIndex ?? Infinity, isCertain: false}
  return {file, problem: 'undecoded', why, unreadable, nextStart: CANNOT_TELL}
}

function missing({file, baseIndex = 0, minIndex = baseIndex, seal}: SegmentInfo): Damage {
  if (seal) {
    const unreadable = {from: minIndex, to: seal.maxIndex, isCertain: true}
    const why = `the segment with ${entriesText(unreadable)} is missing`
    return {file, problem: 'corrupt', why, unreadable, nextStart: CANNOT_OPEN}
  }
  const why = `the last segment is missing: a crash has prevented its creation, or entries from ${baseIndex} on are lost`
  return {file, problem: 'warning', loss: 'possible', why, nextStart: raftWill('repairs', 'create it again, empty')}
}

function chainOf(bytes: Buffer): Chain {
  const chain: Chain = {entries: [], invalid: [], rest: batchAt(bytes, 0)}
  for (; chain.rest.isCommitted; chain.rest = batchAt(bytes, chain.rest.end)) {
    chain.last = chain.rest
    for (const at of chain.last.entries) chain.entries.push(at)
    if (!chain.last.isValid && chain.invalid.length < INVALID_BATCHES_MAX) chain.invalid.push(chain.last)
  }
  return chain
}

/** If entry frames follow the last commit frame, raft-wal accepts that batch without a check. */
function dropTornBatch(chain: Chain): void {
  const {last, rest} = chain
  if (!last || last.isValid || rest.entries.length > 0) return
  chain.entries.length -= last.entries.length
  chain.invalid = chain.invalid.filter(batch => batch !== last)
  chain.rest = last
  chain.last = last.at > 0 ? {...last, end: last.at, indexStart: undefined} : undefined
}

function wrongCrc({file}: Segment, {at, end}: Batch): Damage {
  const why = 'the CRC-32C of this batch does not match'
  return {file, at, bytes: end - at, problem: 'corrupt', why, ...UNNOTICED}
}

/** raft-wal finds the entries of a sealed segment through its index frame. */
function sealedItems(segment: Segment, {maxIndex, indexStart}: Required<SegmentInfo>['seal'], chain: Chain): LogItem[] {
  const {file, bytes, baseIndex, minIndex = baseIndex} = segment
  const count = Math.max(0, maxIndex - baseIndex + 1)
  const indexed = indexStart > 0 ? Math.max(0, Math.min(count, Math.floor((bytes.length - indexStart) / 4))) : 0
  const positions = chain.entries.slice()
  for (let i = 0; i < indexed; i++) positions[i] = bytes.readUInt32LE(indexStart + 4 * i)
  const items = entriesAt(segment, positions)
  const at = chain.rest.at
  if (indexed < count) {
    const unreadable = {from: Math.max(minIndex, baseIndex + indexed), to: maxIndex, isCertain: true}
    const cause = indexStart > 0 ? 'the file ends before its index' : 'it was sealed without an index'
    const why = `${cause}, so raft-wal cannot read ${entriesText(unreadable)}`
    // Up to 0.4.0, raft-wal writes no index when it truncates the end of the log.
    items.push({file, at, problem: indexStart > 0 ? 'corrupt' : 'warning', why, unreadable})
  } else if (at <= indexStart) {
    const why = 'the frames end before the index, so the CRCs from here on cannot be checked'
    items.push({file, at, bytes: bytes.length - at, problem: 'corrupt', why, ...UNNOTICED})
  } else if (chain.invalid.length === 0 && chain.last?.indexStart !== indexStart) {
    const why = 'the index is not where wal-meta.db says'
    items.push({file, at, problem: 'corrupt', why, nextStart: CANNOT_TELL})
  }
  return items
}

function tailItems(segment: Segment, chain: Chain): LogItem[] {
  const items = entriesAt(segment, chain.entries)
  const damage = [damagedEnd(segment, chain), shortTail(segment), sealedTail(segment, chain)]
  return [...items, ...damage.filter(one => one !== undefined)]
}

/** `positions` has the frame of each entry from the base index on. Neighbours that cannot be read are one item. */
function entriesAt(segment: Segment, positions: readonly number[]): LogItem[] {
  const {file, bytes, baseIndex, minIndex = baseIndex, seal} = segment
  const items: LogItem[] = []
  let end = 0
  for (let i = Math.max(0, minIndex - baseIndex); i < positions.length; i++) {
    const [index, at] = [baseIndex + i, positions[i]]
    const entry = entryAt(bytes, at)
    const isTruncated = seal && index > seal.maxIndex
    if (entry?.index === index && at >= end) {
      const {term, type, data, extensions} = entry
      items.push({file, at, bytes: entry.bytes, index, term, type, data, extensions, isTruncated})
      end = at + entry.bytes
    } else if (!isTruncated) {
      const previous = items.at(-1)
      const earlier = previous && 'problem' in previous ? (items.pop() as Damage).unreadable : undefined
      const isCertain = entry === undefined
      const isJoined = earlier?.isCertain === isCertain
      if (earlier && !isJoined) items.push(previous as Damage)
      const unreadable = {from: isJoined ? earlier.from : index, to: index, isCertain}
      const why = `${entriesText(unreadable)} cannot be decoded`
      items.push({file, at: end || HEADER_BYTES, problem: 'corrupt', why, unreadable})
    }
  }
  return items
}

/** The bytes after the last batch that raft-wal accepts. It overwrites them, but never clears them. */
function damagedEnd({file, bytes, baseIndex}: Segment, {entries, rest: {at}}: Chain): Damage | undefined {
  const end = endOfData(bytes, at)
  if (end <= at || isCompleteNow(file, at)) return undefined
  const next = baseIndex + entries.length
  const damage = {file, at, bytes: Math.min(end, bytes.length) - at}
  const dropped = raftWill('truncates', `drop the entries from ${next} on`)
  const later = laterBatch(bytes, at, end, next)
  if (later === 'gave up')
    return {...damage, problem: 'undecoded', why: 'the frames end here, but data follows', nextStart: dropped}
  if (later !== undefined) {
    const why = `the frames end here, but entry ${later} follows, so the entries before it had been fsynced`
    return {...damage, problem: 'corrupt', why, nextStart: dropped, caveat: 'without entries that it had fsynced'}
  }
  const first = at || HEADER_BYTES
  const isCurrent = hasIndexAt(bytes, first, next) || entryAt(bytes, first) !== undefined
  const isWhole = isCurrent && !hasZeroSector(bytes, at, end) && endsLikeBatch(bytes, at, end)
  if (!isWhole) return {...damage, problem: 'torn', why: 'an incomplete batch', nextStart: dropped}
  const why = 'the last batch is damaged, but no part of it is missing, so it may have been fsynced'
  return {...damage, problem: 'warning', loss: 'possible', why, nextStart: dropped}
}

/** A running node has completed its write since the file was read. */
function isCompleteNow(file: string, at: number): boolean {
  return withFile(file, reader => batchAt(reader.read(0, reader.size), at).isValid) ?? false
}

/** The first index, above `next`, of a valid batch in this range. The work is limited to a few passes. */
function laterBatch(bytes: Buffer, from: number, to: number, next: number): number | 'gave up' | undefined {
  let work = 0
  for (let at = from + WORD; at < to; at += WORD) {
    const index = bytes[at] === 1 ? entryAt(bytes, at)?.index : undefined
    if (index === undefined || index <= next) continue
    const batch = batchAt(bytes, at)
    if (batch.isValid) return index
    // The other entries of this batch begin none, unless the commit frame between two batches is damaged.
    if (batch.entries.length > 1) at = batch.entries[batch.entries.length - 1]
    work += batch.isCommitted ? batch.end - batch.at : WORD
    if (work > 4 * bytes.length) return 'gave up'
  }
  return undefined
}

function shortTail({file, bytes, tailBytes = 0}: Segment): Damage | undefined {
  if (bytes.length >= tailBytes) return undefined
  const why = `it has only ${bytes.length} of its ${tailBytes} preallocated bytes, so later entries may be lost`
  const nextStart = raftWill('none', 'not notice this')
  return {file, at: bytes.length, problem: 'warning', loss: 'possible', why, nextStart}
}

/** A crash between the two steps of sealing a segment leaves this. */
function sealedTail({file, tailBytes}: Segment, {last}: Chain): Damage | undefined {
  if (tailBytes === undefined || last?.indexStart === undefined) return undefined
  const caveat = 'every append will fail with "segment sealed"'
  const [why, nextStart] = ['it is sealed, but no segment follows', raftWill('none', `start, but ${caveat}`)]
  return {file, at: last.indexStart - WORD, problem: 'warning', why, nextStart, caveat}
}
